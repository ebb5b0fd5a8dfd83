// What a step's own `expect` has found: the evidence for its claim. A change shows both runs.
import { dollars, duration, number, percent, spaced } from '../base/format';
import { useAsync } from '../base/hooks';
import { SECOND } from '../base/span';
import { withExpectation } from '../engine/task';
import type { Check, LessonStep, Result, RunSpec } from '../engine/types';
import { withSets } from '../link/link';
import { engine } from '../state/session';

/** A bound's detail begins with its value, which has as many digits as the comparison needs. */
function found({ name, bound, detail, verdict }: Check, measures: Result['measures']) {
  if (!bound) return verdict === 'vacuous' ? 'not tested' : verdict;
  const text = detail.split(/ \(|;/)[0];
  const [, digits, unit] = /^([\d.]+)\s?(s|%|dollars|)$/.exec(text) ?? [];
  const value = Number(digits);
  if (!digits) return text;
  if (unit !== 's')
    return unit === '%' ? percent(value / 100) : unit ? dollars(value * 1e9) : number(value);
  const ns = measures[`${name}_ns`] ?? value * SECOND;
  return ns || digits === '0' ? duration(ns) : 'below 1 ms';
}

export function Evidence({ spec, step }: { spec: RunSpec; step: LessonStep }) {
  const { value, pending } = useAsync(
    async (signal) => {
      if (!Object.keys(step.expect).length) return '';
      const judge = async (sets: string[]) => {
        const run = withExpectation(withSets(spec, sets), step);
        const { checks, measures } = await engine.judge(run, { signal });
        return checks.map((check) => ({ ...check, text: found(check, measures) }));
      };
      const after = (await judge(step.sets)).filter(({ expected, bound }) => expected || bound);
      // The original may lack what a change has brought in.
      const before = step.kind === 'change' ? await judge([]).catch(() => []) : [];
      const lines = after.map(({ name, text }) => {
        const earlier = before.find((check) => check.name === name)?.text ?? text;
        const label = spaced(name)
          .replace(/^workload:|[.:]/g, ' ')
          .replace('acked', 'acknowledged');
        return `${label}: ${text}${earlier === text ? '' : ` (was ${earlier})`}`;
      });
      return `Measured: ${lines.join(' · ')}`;
    },
    [step],
  );
  return (
    <span class="evidence" aria-busy={pending}>
      {value}
    </span>
  );
}
