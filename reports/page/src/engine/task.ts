// Grades an attempt at a lesson's task. A link can carry any change, so the rules admit only what
// the task's own controls can make, and the faults of its solution.
import type { Scenario } from './scenario';
import type { LessonStep, NodeInfo, RunSpec } from './types';

/** The changes that make a task's situation, and then those of an attempt. */
export const situated = ({ given }: LessonStep, sets: string[]) => [
  ...given,
  ...sets.filter((set) => !given.includes(set)),
];

/** The run whose exit code says whether a step's expectation is met. */
export function withExpectation(spec: RunSpec, step: LessonStep): RunSpec {
  return { ...spec, sets: [...situated(step, spec.sets), `expect=${JSON.stringify(step.expect)}`] };
}

const FAULT_KEYS = /^at (crash|pause|isolate|disconnect|partition|reseed)( for)?$/;
const FATE_KEYS = /^from to ordinal (drop|duplicate|delay)$/;

/** Does it add one fault of one server or link, or the fate of one message? */
function addsOneFault(set: string, scenario: Scenario, nodes: NodeInfo[]): boolean {
  const [, list, index, text] = /^(faults|fates)\[(\d+)\]=(\{.*\})$/.exec(set) ?? [];
  if (!list || Number(index) < (scenario[list as 'faults' | 'fates']?.length ?? 0)) return false;
  const change = JSON.parse(text);
  if (JSON.stringify(change) !== text) return false; // A repeated key could hide a value.
  const keys = Object.keys(change);
  const nodeOf = (name: unknown) => nodes.find((node) => node.name === name);
  if (list === 'fates')
    return (
      FATE_KEYS.test(keys.join(' ')) && change.ordinal > 0 && [change.from, change.to].every(nodeOf)
    );
  const targets = keys[1] === 'reseed' ? [] : [change[keys[1]]].flat();
  return (
    FAULT_KEYS.test(keys.join(' ')) &&
    targets.length <= (keys[1] === 'partition' ? 2 : 1) &&
    targets.every((name) => nodeOf(name)?.client === false)
  );
}

/** `scenario` is the unchanged text of `base`, the run whose step it is. */
export function brokenRules(
  step: LessonStep,
  scenario: Scenario,
  { spec: base, nodes }: { spec: RunSpec; nodes: NodeInfo[] },
  attempt: RunSpec,
): string[] {
  const knobs = step.knobs.flatMap(({ path, values }) => values.map((value) => `${path}=${value}`));
  const others = attempt.sets.filter((set) => !knobs.includes(set) && !step.given.includes(set));
  const faults = others.filter(
    (set) => step.sets.includes(set) || addsOneFault(set, scenario, nodes),
  );
  const forbidden = new Set([...base.sets, ...others.filter((set) => !faults.includes(set))]);
  if (attempt.name !== base.name || attempt.text !== base.text) forbidden.add('another scenario');
  if (attempt.seed && attempt.seed !== `${scenario.seed ?? 1}`) forbidden.add('another seed');
  const reasons = [...forbidden].map((what) => `The task does not allow ${what}.`);
  if (faults.length > step.faults)
    reasons.push(
      `Too many faults: the task allows ${step.faults}, and the run adds ${faults.length}.`,
    );
  return reasons;
}
