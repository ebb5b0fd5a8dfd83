// What a step's own `expect` has found: the evidence for its claim. A change shows both runs.
import { useAsync } from '../base/hooks';
import { withExpectation } from '../engine/task';
import type { LessonStep, RunSpec } from '../engine/types';
import { withSets } from '../link/link';
import { engine } from '../state/session';
import { evidenceOf } from '../words/findings';

export function Evidence({ spec, step }: { spec: RunSpec; step: LessonStep }) {
  const { value, pending } = useAsync(
    async (signal) => {
      if (!Object.keys(step.expect).length) return '';
      const judge = (sets: string[]) =>
        engine.judge(withExpectation(withSets(spec, sets), step), { signal });
      const after = await judge(step.sets);
      // The original may lack what a change has brought in.
      const before = step.kind === 'change' ? await judge([]).catch(() => undefined) : undefined;
      return `Measured: ${evidenceOf(step, after, before).join(' · ')}`;
    },
    [step],
  );
  return (
    <span class="evidence" aria-busy={pending}>
      {value}
    </span>
  );
}
