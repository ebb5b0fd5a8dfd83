// What a step's own `expect` has found: the evidence for its claim. A change shows both runs.
import { spaced } from '../base/format';
import { useAsync } from '../base/hooks';
import { withExpectation } from '../engine/task';
import type { Check, LessonStep, RunSpec } from '../engine/types';
import { withSets } from '../link/link';
import { engine } from '../state/session';

const found = ({ bound, detail, verdict }: Check) => (bound ? detail.split(/ \(|;/)[0] : verdict);

export function Evidence({ spec, step }: { spec: RunSpec; step: LessonStep }) {
  const { value, pending } = useAsync(
    async (signal) => {
      if (!Object.keys(step.expect).length) return '';
      const judge = async (sets: string[]) =>
        (await engine.judge(withExpectation(withSets(spec, sets), step), { signal })).checks;
      const after = (await judge(step.sets)).filter(({ expected, bound }) => expected || bound);
      // The original may lack what a change has brought in.
      const before = step.kind === 'change' ? await judge([]).catch(() => []) : [];
      const lines = after.map((check) => {
        const earlier = before.find(({ name }) => name === check.name);
        const was = earlier && found(earlier) !== found(check) ? ` (was ${found(earlier)})` : '';
        return `${spaced(check.name).replace(/^workload:|\./g, ' ')}: ${found(check)}${was}`;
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
