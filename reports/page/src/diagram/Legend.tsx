import { signal } from '@preact/signals';
import { runs } from '../state/runs';
import { MARKS, type Mark } from './marks/scene';

/** By run. */
const drawn = [0, 1].map(() => signal(new Set<Mark>()));

export function noteMarks(runIndex: number, marks: Set<Mark>) {
  drawn[runIndex].value = marks;
}

/** Explains the marks that are in view. */
export function Legend() {
  const marks = MARKS.filter((mark) => runs.value.some((_, i) => drawn[i].value.has(mark)));
  return (
    <ul class="legend" aria-label="Legend">
      {marks.map((mark) => (
        <li key={mark} data-mark={mark}>
          {mark}
        </li>
      ))}
    </ul>
  );
}
