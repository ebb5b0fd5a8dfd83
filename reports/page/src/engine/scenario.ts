// The parts of a scenario that the page reads itself; docs/scenarios.md has all.
import type { LessonStep } from './types';
import { limited } from './words';

type Changes = Record<string, unknown>;

interface Step extends Partial<Record<LessonStep['kind'], string>> {
  at?: string;
  for?: string;
  choices?: string[];
  correct?: number;
  because?: string;
  set?: Changes;
  solution?: Changes;
  knobs?: Record<string, unknown[]>;
  faults?: number;
  terms?: string;
  names?: Record<string, string | string[]>;
  show?: string[];
  draw?: string[];
  messages?: string;
  expect?: LessonStep['expect'];
}

export interface Scenario {
  title?: string;
  why?: string;
  lesson?: string;
  source?: string;
  seed?: number | string;
  duration?: string;
  steps?: Step[];
  faults?: unknown[];
  fates?: unknown[];
}

const STEP_KINDS = ['predict', 'run', 'see', 'change', 'task'] as const;
/** By the first letters of a unit's spellings, which the loader has accepted. */
const UNITS_NS: [RegExp, number][] = [
  [/^n/i, 1],
  [/^[uµμ]/i, 1e3],
  [/^ms/i, 1e6],
  [/^s/i, 1e9],
  [/^m/i, 6e10],
  [/^h/i, 3.6e12],
  [/^d/i, 8.64e13],
];

export function parseDuration(text: string | undefined): number | null {
  const parts = [...(text?.matchAll(/([\d.]+)\s*([^\d\s]+)/g) ?? [])].map(
    ([, number, unit]) => Number(number) * (UNITS_NS.find(([name]) => name.test(unit))?.[1] ?? 0),
  );
  return parts.length ? Math.round(parts.reduce((sum, ns) => sum + ns)) : null;
}

/** Exact to the nanosecond: "2.5s". */
export function formatDuration(ns: number): string {
  return `${(Math.floor(ns) / 1e9).toFixed(9).replace(/\.?0+$/, '')}s`;
}

/** A value as `--set` takes it. A text needs quotes only if it would be read as JSON. */
function formatValue(value: unknown): string {
  const plain = typeof value === 'string' && !/^(true|false|null|[-\d.e]+|["[{].*)$/.test(value);
  return plain ? value : JSON.stringify(value);
}

/** The value that a scenario has at a path, as `--set` takes it. */
export function valueAt(scenario: unknown, path: string): string | undefined {
  const [outer, ...setting] = path.split('.config.');
  const keys = [
    ...outer.split(/[.[\]]+/).filter(Boolean),
    ...setting.flatMap((name) => ['config', name]),
  ];
  const value = keys.reduce((object, key) => (object as Changes | undefined)?.[key], scenario);
  return value === undefined ? value : formatValue(value);
}

const setsOf = (changes: Changes = {}) =>
  Object.entries(changes).map(([path, value]) => `${path}=${formatValue(value)}`);

export function lessonSteps(scenario: Scenario): LessonStep[] {
  return (scenario.steps ?? []).map((step) => {
    const kind = STEP_KINDS.find((key) => key in step) ?? 'run';
    return {
      kind,
      text: limited(step[kind]),
      atNs: parseDuration(step.at),
      forNs: parseDuration(step.for),
      choices: step.choices?.map(limited) ?? [],
      correct: (step.correct ?? 0) - 1,
      because: limited(step.because),
      sets: setsOf(step.solution ?? step.set),
      given: setsOf(step.solution && step.set),
      knobs: Object.entries(step.knobs ?? {}).map(([path, values]) => ({
        path,
        values: values.map(formatValue),
      })),
      faults: step.faults ?? 0,
      terms: limited(step.terms),
      names: Object.fromEntries(
        Object.entries(step.names ?? {}).map(([path, names]) => [
          path,
          [names].flat().map(limited),
        ]),
      ),
      show: step.show ?? [],
      draw: step.draw ?? [],
      messages: limited(step.messages),
      expect: step.expect ?? {},
    };
  });
}
