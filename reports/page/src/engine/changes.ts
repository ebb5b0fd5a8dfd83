// Every change to a run is one more PATH=VALUE, so a link and a command line can both carry it.
import { formatDuration, type Scenario } from './scenario';
import type { LessonStep, Result, Run, RunSpec, TaskResult, WhatIf } from './types';
import { clean } from './words';

function fateOf({ nodes, messages }: Run, change: Extract<WhatIf, { message: number }>) {
  return {
    from: nodes[messages.from[change.message]].name,
    to: nodes[messages.to[change.message]].name,
    ordinal: messages.ordinal[change.message],
    [change.kind]: change.kind === 'delay' ? formatDuration(change.delayNs) : true,
  };
}

function faultOf({ nodes }: Run, change: Exclude<WhatIf, { message: number }>) {
  const at = formatDuration(change.timeNs + 1);
  if (change.kind === 'reseed') return { at, reseed: change.salt };
  const { name } = nodes[change.node];
  return {
    at,
    ...(change.kind === 'cut'
      ? { partition: [name, nodes[change.peer].name] }
      : { [change.kind]: name }),
    for: change.forNs && change.kind !== 'disconnect' ? formatDuration(change.forNs) : undefined,
  };
}

/** The run with the same past, and one more fault or fate. */
export function whatIf(run: Run, change: WhatIf): RunSpec {
  const { faults = [], fates = [] }: Scenario = JSON.parse(run.scenario);
  const set =
    'message' in change
      ? `fates[${fates.length}]=${JSON.stringify(fateOf(run, change))}`
      : `faults[${faults.length}]=${JSON.stringify(faultOf(run, change))}`;
  return { ...run.spec, sets: [...run.spec.sets, set] };
}

/** "raft/x" for a scenario of the catalogue, else "x.json". */
export function nameOfFile(file: string): string {
  return file.match(/(?:^|\/)scenarios\/(.+)\.json$/)?.[1] ?? file.replace(/^\/.*\//, '');
}

export function fileOfSpec({ name, text }: RunSpec): string {
  if (text !== undefined) return 'scenario.json';
  const original = name.replace(/ \(2\)$/, '');
  return original.endsWith('.json') ? original : `scenarios/${original}.json`;
}

export function commandLine(spec: RunSpec): string {
  const seed = spec.seed === undefined ? [] : ['--seed', spec.seed];
  return [
    'fallacy',
    'run',
    fileOfSpec(spec),
    ...seed,
    ...spec.sets.flatMap((set) => ['--set', set]),
  ]
    .map((word) => clean(word).replace(/[\n\t]/g, ' ')) // A terminal acts on pasted control characters.
    .map((word) => (/^[\w./=-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`))
    .join(' ');
}

/** The run whose exit code says whether a step's expectation is met. */
export function withExpectation(spec: RunSpec, step: LessonStep): RunSpec {
  return { ...spec, sets: [...spec.sets, `expect=${JSON.stringify(step.expect)}`] };
}

function brokenRules(step: LessonStep, scenario: Scenario, sets: string[]): string[] {
  const allowed = step.knobs.flatMap(({ path, values }) =>
    values.map((value) => `${path}=${value}`),
  );
  const others = sets.filter((set) => !allowed.includes(set));
  const added = others.filter((set) => {
    const match = set.match(/^(faults|fates)\[(\d+)\]=/);
    return match && Number(match[2]) >= (scenario[match[1] as 'faults' | 'fates']?.length ?? 0);
  });
  const reasons = others
    .filter((set) => !added.includes(set))
    .map((set) => `The task does not allow ${set}.`);
  if (added.length > step.faults)
    reasons.push(
      `Too many faults: the task allows ${step.faults}, and the run adds ${added.length}.`,
    );
  return reasons;
}

/** `sets` are the reader's changes; `spec` and `result` belong to the run `withExpectation`. */
export function gradeTask(
  step: LessonStep,
  scenario: Scenario,
  sets: string[],
  spec: RunSpec,
  result: Result,
): TaskResult {
  const unmet = result.checks
    .filter(({ met }) => !met)
    .map(({ name, verdict, expected, detail, bound }) =>
      bound
        ? `${name}: ${detail}`
        : `The verdict of ${name} is "${verdict}", not "${expected ?? 'holds'}".`,
    );
  const reasons = [...brokenRules(step, scenario, sets), ...unmet];
  const solved = reasons.length === 0;
  return {
    solved,
    reasons,
    hash: result.hash,
    line: `${solved ? 'Solved' : 'Not solved'}, hash ${result.hash}: ${commandLine(spec)}`,
  };
}
