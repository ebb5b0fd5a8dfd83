// Chooses the messages to draw at a zoom level, and computes their lines.
import { lowerBound, memoize } from '../../base/collections';
import { MessageClass, MessageFlag, MessageOutcome, type Messages } from '../../engine/types';
import { messageMatcher } from '../../words/search';
import type { Point } from '../surface/surface';
import { barThickness, type Scene, visible } from './scene';

export interface Arrow {
  message: number;
  from: Point;
  to: Point;
  /** A message that is lost or held back is a stub: its line would span seconds. */
  stub: boolean;
  causal: boolean;
}

/** Messages per pixel of the time axis up to which those of each rank are drawn. */
const DENSITY_MAX = { essential: 3, keepAlive: 1.2, crowd: 0.12 };

const arrives = (messages: Messages, i: number) =>
  messages.outcome[i] === MessageOutcome.delivered && !(messages.flags[i] & MessageFlag.held);

const lineEndNs = (messages: Messages, i: number) =>
  arrives(messages, i) ? messages.endNs[i] : messages.sentNs[i];

/** The running maximum of the lines' ends: a binary search in it finds the first line in view. */
const reachNs = memoize((messages: Messages) => {
  const reach = new Float64Array(messages.count);
  for (let i = 0, latest = 0; i < messages.count; i++) {
    latest = Math.max(latest, lineEndNs(messages, i));
    reach[i] = latest;
  }
  return reach;
});

/** The messages in view that pass the reader's filters, by rank; null if there are too many. */
function ranked(scene: Scene, countMax: number) {
  const { messages } = scene.run;
  const { fromNs, untilNs } = visible(scene);
  const matches = messageMatcher(scene.run, scene.query);
  const ranks = { essential: [] as number[], keepAlive: [] as number[], crowd: [] as number[] };
  const end = lowerBound(messages.sentNs, untilNs);
  for (let i = lowerBound(reachNs(messages), fromNs); i < end; i++) {
    const from = scene.laneOf[messages.from[i]];
    const to = scene.laneOf[messages.to[i]];
    const kind = messages.class[i];
    if (from === to || lineEndNs(messages, i) < fromNs) continue;
    if (scene.hiddenClasses.includes(kind) || !matches(i)) continue;
    if (messages.outcome[i] === MessageOutcome.inFlight) continue;
    if (kind === MessageClass.client && from.nodes.length + to.nodes.length > 2)
      ranks.crowd.push(i);
    else if (kind === MessageClass.keepAlive) ranks.keepAlive.push(i);
    else if (ranks.essential.push(i) > countMax) return null;
  }
  return ranks;
}

export function arrowOf(scene: Scene, message: number, causal = false): Arrow {
  const { messages } = scene.run;
  const from: Point = [
    scene.scale.pixel(messages.sentNs[message]),
    scene.laneOf[messages.from[message]].centre,
  ];
  const target = scene.laneOf[messages.to[message]].centre;
  const direction = Math.sign(target - from[1]);
  const stub = !causal && !arrives(messages, message);
  const to: Point = stub
    ? [from[0] + 4, from[1] + direction * Math.max(barThickness(scene) / 2 + 5, scene.pitch * 0.34)]
    : [scene.scale.pixel(messages.endNs[message]), target];
  return { message, from, to, stub, causal };
}

/** `omitted`: the view holds too many messages to draw all of them. */
export const arrowsOf = memoize((scene: Scene): { arrows: Arrow[]; omitted: boolean } => {
  const { run, scale } = scene;
  const length = scale.end - scale.start;
  const ranks = ranked(scene, DENSITY_MAX.essential * length);
  let chosen = ranks?.essential ?? [];
  let omitted = !ranks;
  for (const rank of ['keepAlive', 'crowd'] as const) {
    const more = ranks?.[rank] ?? [];
    if (chosen.length + more.length <= DENSITY_MAX[rank] * length) chosen = chosen.concat(more);
    else if (more.length) omitted = true;
  }
  const causes = scene.curtainNs === Infinity ? (run.violation?.causes ?? []) : [];
  const causal = new Set(causes.flatMap((cause) => cause.messages));
  const arrows = [
    ...chosen.filter((i) => !causal.has(i)).map((i) => arrowOf(scene, i)),
    ...[...causal]
      .map((i) => arrowOf(scene, i, true))
      .filter(({ from, to }) => from[0] <= scale.end && to[0] >= scale.start),
  ];
  return { arrows, omitted };
});
