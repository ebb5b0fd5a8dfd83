// The story form: which time it covers, and how much room each step's text needs.
import { groupBy, sum } from '../../base/collections';
import { contains, MS } from '../../base/span';
import type { Cause, RunData, Span } from '../../engine/types';
import { causesOf } from '../../words/causes';
import { textWidth } from '../surface/surface';
import type { Room } from './scale';

export const STORY_LINE = 17;
export const STORY_TYPE = 13;
const STEP_GAP = 13;
const FIRST_SCREEN = { width: 490, height: 450 };

/** The times of the causes, and of the sending of their messages. */
export const storyMoments = (run: RunData): number[] =>
  causesOf(run).flatMap((cause) => [
    cause.timeNs,
    ...cause.messages.map((message) => run.messages.sentNs[message]),
  ]);

/** How many of the last causes fit on the first screen of a laptop. */
function fittingCount(run: RunData): number {
  const steps = storySteps(run, { fromNs: 0, untilNs: Infinity }, FIRST_SCREEN.width);
  while (steps.length > 1 && sum(steps.map((step) => step.size)) > FIRST_SCREEN.height)
    steps.shift();
  return sum(steps.map((step) => step.causes.length));
}

/** A view of the last `causeCount` causes of each run, and of the moments in `alsoNs`. */
export function storyView(runs: RunData[], causeCount?: number, alsoNs: number[] = []): Span {
  const causes = runs.flatMap((run) => causesOf(run).slice(-(causeCount ?? fittingCount(run))));
  const times = [...causes.map((cause) => cause.timeNs), ...alsoNs];
  return { fromNs: Math.max(0, Math.min(...times) - MS), untilNs: Math.max(...times) + 5 * MS };
}

/** Breaks a text into lines of at most `width` pixels. */
export function wrap(text: string, size: number, width: number): string[] {
  const lines: string[] = [];
  for (const word of text.split(' ')) {
    const longer = `${lines.at(-1)} ${word}`;
    if (lines.length && textWidth(longer, size) <= width) lines[lines.length - 1] = longer;
    else lines.push(word);
  }
  return lines;
}

/** The causes of one moment. */
export interface StoryStep extends Room {
  causes: Cause[];
}

export function storySteps(run: RunData, view: Span, width: number): StoryStep[] {
  const inView = causesOf(run).filter((cause) => contains(view, cause.timeNs));
  return groupBy(inView, (cause) => cause.timeNs).map((causes) => {
    const lineCount = sum(causes.map((cause) => wrap(cause.text, STORY_TYPE, width).length));
    return { timeNs: causes[0].timeNs, causes, size: lineCount * STORY_LINE + STEP_GAP };
  });
}
