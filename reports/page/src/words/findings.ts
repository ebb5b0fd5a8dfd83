// Verdicts and measures in a student's words: a step's evidence, and what an attempt still lacks.
import { spaced } from '../base/format';
import type { Check, LessonStep, Result, RunData } from '../engine/types';
import { measureWords } from './descriptions';
import { CHECKS, MEASURES, MODELS } from './vocabulary';

type Names = LessonStep['names'];

/** "workload:west.acked" has the place "workload:west" and the subject "acked". */
export function partsOf(name: string) {
  const dot = name.lastIndexOf('.');
  return { place: name.slice(0, Math.max(dot, 0)), subject: name.slice(dot + 1) };
}

/** Puts the place where the phrase has "@", or else behind it. */
function located(phrase: string, place: string, names: Names): string {
  const own = spaced(place.replace('workload:', '').replace('zone:', 'zone '));
  const name = names[place]?.[0] ?? own;
  if (phrase.includes('@')) return phrase.replace('@', place && ` of ${name}`);
  return place ? `${phrase} (${name})` : phrase;
}

/** What a check has found: "a read of the stock missed an acknowledged write". */
function verdictWords({ name, verdict, stale }: Check, names: Names = {}): string {
  const { place, subject } = partsOf(name);
  const [holds, violated] = CHECKS.get(subject) ?? [];
  const known = new Map([
    ['holds', holds],
    ['violated', stale ? 'a read@ missed an acknowledged write' : violated],
    ['vacuous', holds && `the run does not show whether ${holds}`],
  ]).get(verdict);
  const state = { holds: 'holds', vacuous: 'was not tested' }[verdict] ?? `is ${verdict}`;
  return located(known ?? `${spaced(subject)} ${state}`, place, names);
}

/** The witness of a consistency model lists operations in the checker's terms. */
export const hasPlainWitness = (check: string) => !MODELS.has(partsOf(check).subject);

/** The first violation of a run; undefined if there are no words for its check. */
export function violationWords({ violation, result }: RunData): string | undefined {
  const check = result.checks.find(({ name }) => name === violation?.check);
  if (!check || !CHECKS.has(partsOf(check.name).subject)) return undefined;
  return verdictWords({ ...check, verdict: 'violated' });
}

function labelOf({ name }: Check, names: Names): string {
  const { place, subject } = partsOf(name);
  return located(MEASURES.get(subject) ?? spaced(subject), place, names);
}

function amountOf({ limit }: Check, { measures }: Result): string {
  const value = limit && measures[limit.measure];
  return limit && value !== undefined ? measureWords(limit.measure).format(value) : 'not measured';
}

/** A phrase for each check and measure that a step names. `before` is the run without its change. */
export function evidenceOf({ names }: LessonStep, after: Result, before?: Result): string[] {
  return after.checks
    .filter(({ expected, bound }) => expected || bound)
    .map((check) => {
      const old = before?.checks.find(({ name }) => name === check.name);
      if (!check.bound) {
        const changed = old && old.verdict !== check.verdict;
        return `${verdictWords(check, names)}${changed ? ', unlike before' : ''}`;
      }
      const amount = amountOf(check, after);
      const earlier = before && old ? amountOf(old, before) : amount;
      return `${labelOf(check, names)}: ${amount}${earlier === amount ? '' : ` (was ${earlier})`}`;
    });
}

/** In the order of `enum sim_relation`. */
const RELATIONS = ['at most ', 'less than ', 'at least ', 'more than ', '', 'between '];

function shortfall(check: Check, result: Result, names: Names): string {
  const { limit, expected, verdict } = check;
  if (!limit) {
    const found = verdictWords(check, names);
    return verdict === 'holds' && expected ? `${found}, but the task asks for the opposite` : found;
  }
  const { format } = measureWords(limit.measure);
  const range = RELATIONS[limit.relation] === 'between ' ? ` and ${format(limit.high)}` : '';
  const amount = amountOf(check, result);
  // Rounding must not make a value look like the limit that it misses.
  const gap = amount === format(limit.value) ? result.measures[limit.measure] - limit.value : 0;
  const near = gap < 0 ? 'just under ' : gap > 0 ? 'just over ' : '';
  return `${labelOf(check, names)}: ${near}${amount}, but the task needs ${RELATIONS[limit.relation]}${format(limit.value)}${range}`;
}

/** Why a run does not solve a task. */
export const shortfallsOf = (result: Result, { names }: LessonStep): string[] =>
  result.checks.filter(({ met }) => !met).map((check) => shortfall(check, result, names));
