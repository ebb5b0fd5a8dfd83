// The course's table of contents (scenarios/course/lessons.index), and how far the reader has come.
import { signal } from '@preact/signals';
import { engine } from '../state/session';

interface Index {
  from_zero?: boolean;
  lessons: { title?: string; minutes: number; goal?: string; scenarios: string[] }[];
  statements?: { lessons: number[]; claim: string; verdict: string }[];
}

export function lessons() {
  const index = engine.course as Index | undefined;
  return (index?.lessons ?? []).map(({ title, minutes, goal, scenarios }, i) => {
    const number = index?.from_zero ? i : i + 1;
    return {
      ...{ number, minutes, title: `${title ?? ''}`, goal: `${goal ?? ''}` },
      parts: scenarios.flatMap(
        (part) => engine.catalogue.find(({ name }) => [part, `${part}.json`].includes(name)) ?? [],
      ),
      statements: index?.statements?.filter((each) => each.lessons?.includes(number)) ?? [],
    };
  });
}

export const lessonOf = (scenario: string) =>
  lessons().find(({ parts }) => parts.some(({ name }) => name === scenario));

const KEY = 'fallacy-course';

/** A browser may forbid storage, and another program may have written anything there. */
function stored(): Record<string, unknown> {
  try {
    return { ...JSON.parse(localStorage.getItem(KEY) ?? '{}') };
  } catch {
    return {};
  }
}

const progress = signal(stored());

/** The furthest step of a scenario that the reader has seen; 0: none. */
export const reached = (scenario: string) =>
  Math.max(0, Math.floor(Number(progress.value[scenario])) || 0);

function keep(steps: Record<string, unknown>) {
  progress.value = steps;
  try {
    localStorage.setItem(KEY, JSON.stringify(steps));
  } catch {
    // It then lasts only until the page is closed.
  }
}

export function noteStep(scenario: string, step: number) {
  if (step > reached(scenario)) keep({ ...stored(), ...progress.value, [scenario]: step });
}

export const forgetProgress = () => keep({});
