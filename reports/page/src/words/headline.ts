// The sentence that tells the outcome, the line below it, and the names of the runs.
import { duration, instant, shorten, spaced } from '../base/format';
import { firstDifference } from '../engine';
import type { Parts, Run, RunData, Violation } from '../engine/types';
import { HEADLINE_DETAIL_MAX } from './causes';
import { FIGURES, valueIn } from './figures';
import { hasPlainWitness, violationWords } from './findings';
import { premiseOf } from './premise';

export interface Headline {
  /** One for each run, or one for both. */
  sentences: Sentence[];
  reason: string;
  runNames: string[];
}

export interface Sentence {
  /** Precedes the text, without emphasis. */
  premise?: string;
  /** The first piece that is apart gets the emphasis. */
  parts: Parts;
  /** Its number is a failure. */
  bad: boolean;
}

export const textOf = ({ premise = '', parts }: Sentence) => premise + parts.join('');

/** Adds the full stop. */
const ended = (parts: Parts): Parts =>
  /[.?!…]$/.test(parts.join('')) ? parts : [...parts, ...(parts.length % 2 ? ['', '.'] : ['.'])];

/** Changes the first letter, unless it begins a name such as n1 or ISR. */
function withCase(parts: Parts, change: (letter: string) => string): Parts {
  const first = parts.findIndex(Boolean);
  return parts.map((part, i) =>
    i === first ? part.replace(/^\p{L}(?=[a-z]*[ ,])/u, change) : part,
  );
}

const asSentence = (parts: Parts) => ended(withCase(parts, (letter) => letter.toUpperCase()));
const asClause = (parts: Parts) => ended(withCase(parts, (letter) => letter.toLowerCase()));

const failed = (run: RunData) =>
  run.violation !== null ||
  run.outages.length > 0 ||
  FIGURES.some((figure) => figure.bad && valueIn(run, figure) > 0);

/** An author's leading "Yes:" answers the title, and may be wrong for a changed run. */
const answerOf = ({ answer }: RunData) =>
  answer?.parts.map((part, i) => {
    if (i % 2) return part.replace(/\.0+(?= )/, '');
    return i ? part : part.replace(/^(Yes|No)[:,.] /, '');
  });

function violationParts(run: RunData, { check, detail }: Violation): Parts {
  const words = violationWords(run);
  const told = detail && (!words || hasPlainWitness(check));
  const witness = told ? `: ${shorten(detail, HEADLINE_DETAIL_MAX)}` : '';
  return words ? ['', words, witness] : [`${spaced(check)} is `, 'violated', witness];
}

function outcome(run: RunData): Parts {
  const { violation, summary } = run;
  if (!run.result.hash && !violation)
    return [`This run is unfinished: it ends at ${instant(run.endNs)}.`];
  const found = violation && violationParts(run, violation);
  return asSentence(
    answerOf(run) ?? found ?? (summary.length ? summary : ['no check was violated']),
  );
}

function verdictContrast(first: RunData, second: RunData): Parts | null {
  const [a, b] = [first.violation, second.violation];
  const isChecked = (run: RunData) => run.result.checks.some(({ name }) => name === a?.check);
  if (a && !b && isChecked(first) && !isChecked(second))
    return ['', 'no check', ` is violated, but ${spaced(a.check)} is not checked`];
  if (!b) return a && ['', 'no check', ' is violated'];
  if (a?.check !== b.check)
    return [...violationParts(second, b).slice(0, 2), ` at ${instant(b.timeNs)}`];
  // A check of the whole history may name different witnesses, even before the runs differ.
  if ((firstDifference(first, second) ?? 0) > Math.min(a.timeNs, b.timeNs))
    return ['the change comes too late: the violation has already occurred'];
  const laterNs = b.timeNs - a.timeNs;
  return laterNs
    ? [
        'the violation occurs ',
        `${duration(Math.abs(laterNs))} ${laterNs > 0 ? 'later' : 'earlier'}`,
      ]
    : ['the violation ', 'still occurs', ' at the same time'];
}

/** The first figure that differs by a factor of two, else by a tenth, else visibly. */
function differingFigure(a: RunData, b: RunData) {
  return [0.5, 0.9, 1]
    .flatMap((ratioMax) =>
      FIGURES.filter((figure) => {
        const [x, y] = [valueIn(a, figure), valueIn(b, figure)];
        const measured = [a, b].every(
          (run) => figure.value(run.result.measures, run) !== undefined,
        );
        return (
          measured &&
          figure.format(x) !== figure.format(y) &&
          Math.min(x, y) <= ratioMax * Math.max(x, y)
        );
      }),
    )
    .at(0);
}

/** The second of two answers that differ only in one or two numbers, with "(was ...)" after each. */
function withOldNumbers(old: Parts, parts: Parts): Parts | null {
  const changed = parts.flatMap((part, i) => (part === old[i] ? [] : [i]));
  if (old.length !== parts.length || changed.length > 2 || changed.some((i) => i % 2 === 0))
    return null;
  const [first] = changed;
  const marked = parts.map((part, i) =>
    changed.includes(i - 1) ? ` (was ${old[i - 1]})${part}` : part,
  );
  return [marked.slice(0, first).join(''), ...marked.slice(first)];
}

function contrast(a: RunData, b: RunData, premise: string): Sentence[] {
  const one = (parts: Parts, bad: boolean) => [{ premise, parts: asClause(parts), bad }];
  const both = ([first, second]: Parts[], bad: boolean[]) => [
    { parts: asSentence(first), bad: bad[0] },
    ...one(second, bad[1]),
  ];
  if (!a.result.hash || !b.result.hash)
    return [{ parts: ['An unfinished run has no outcome to compare.'], bad: false }];
  if (a.result.hash === b.result.hash) return one(['nothing changes'], false);
  const [x, y] = [a, b].map(answerOf);
  if (x && y && x.join('') !== y.join('')) {
    const merged = withOldNumbers(x, y);
    return merged ? one(merged, failed(b)) : both([x, y], [a, b].map(failed));
  }
  const verdict = verdictContrast(a, b);
  if (verdict) return one(verdict, b.violation !== null);
  const figure = differingFigure(a, b);
  if (!figure) return one(['the outcome is the same'], false);
  const [before, after] = [valueIn(a, figure), valueIn(b, figure)];
  const change =
    before && after
      ? [`that ${after < before ? 'falls' : 'rises'} to `, figure.format(after)]
      : figure.clause(after);
  return both(
    [figure.clause(before), change],
    [before > after, after > before].map((more) => more && figure.bad === true),
  );
}

function sharedPart(a: RunData, b: RunData): string {
  const differenceNs = firstDifference(a, b);
  if (differenceNs === null) return 'Both runs have the same events. ';
  // A recording without messages differs from every run.
  const comparable = differenceNs > 0 && a.messages.count > 0 === b.messages.count > 0;
  return comparable ? `Both runs are the same until ${instant(differenceNs)}. ` : '';
}

/** A figure such as the length of an outage hides that the outage never ended. */
export function lastingOutage(
  { outages, endNs, result, operations }: RunData,
  name: string,
): string[] {
  const outage = outages.find(({ reads, untilNs }) => !reads && untilNs >= endNs);
  if (!outage || !result.hash) return [];
  const hidden =
    result.measures.operations > operations.length
      ? ' Writes that are still pending at the end are not drawn.'
      : '';
  return [`A write outage lasts from ${instant(outage.fromNs)} to the end of ${name}.${hidden}`];
}

export function headlineOf([a, b]: Run[]): Headline {
  if (!b)
    return {
      sentences: [{ parts: outcome(a), bad: failed(a) }],
      reason: a.why,
      runNames: [a.title],
    };
  const premise = premiseOf(a, b);
  return {
    sentences: contrast(a, b, `${premise ?? 'In the second run'}, `),
    reason:
      a.title === b.title ? `${sharedPart(a, b)}In the original: ${outcome(a).join('')}` : a.why,
    runNames: premise ? ['Original run', premise] : [a.title, b.title],
  };
}
