// The steps of a violation's story.
//
// The causes are what happened before the violation at the node that showed it. That can omit
// what a reader needs: a stale leader never hears of the election that has replaced it. So
// the story adds the timeline and the operations as context, each if it is short.
import { memoize } from '../base/collections';
import { shorten } from '../base/format';
import type { Cause, RunData } from '../engine/types';
import { hasPlainWitness, violationWords } from './findings';

const TIMELINE_MAX = 30;
const OPERATIONS_MAX = 8;
/** In characters. The whole detail of a violation stands below the diagram. */
export const HEADLINE_DETAIL_MAX = 140;
const DETAIL_MAX = 240;

/** In order of time, with the violation last. */
export const causesOf = memoize((run: RunData): Cause[] => {
  if (!run.violation) return [];
  const { check, timeNs, detail } = run.violation;
  // The last step has the detail, unless the headline shows all of it.
  const untold =
    detail && hasPlainWitness(check) && (run.answer || detail.length > HEADLINE_DETAIL_MAX);
  const causes = run.violation.causes.map((cause, i, all) => {
    if (i < all.length - 1) return cause;
    const what = violationWords(run) ?? cause.text;
    const parts = untold ? [what, `: ${shorten(detail, DETAIL_MAX)}`] : [what];
    return { ...cause, parts, text: parts.join('') };
  });
  const told = new Set(causes.map((cause) => cause.timeNs));
  const timeline = run.story.filter((line) => line.timeNs < timeNs);
  const operations = run.operations.filter(({ invokeNs }) => invokeNs < timeNs);
  const requests = (operations.length <= OPERATIONS_MAX ? operations : []).map(
    ({ invokeNs, client, text }) => ({
      timeNs: invokeNs,
      text: `${run.nodes[client].name}: ${text}`,
    }),
  );
  const context = [...(timeline.length <= TIMELINE_MAX ? timeline : []), ...requests]
    .filter((line) => !told.has(line.timeNs))
    .map(({ timeNs, text }) => {
      const parts = [text, ' (context)'];
      return { timeNs, parts, text: parts.join(''), node: -1, messages: [] };
    });
  return [...context, ...causes].sort((a, b) => a.timeNs - b.timeNs);
});
