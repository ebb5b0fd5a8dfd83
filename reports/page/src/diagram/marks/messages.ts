// Messages: lines that gain arrow heads and names as their number in view falls.
import { groupBy } from '../../base/collections';
import { spaced } from '../../base/format';
import { clamp } from '../../base/span';
import { MessageClass, MessageFlag } from '../../engine/types';
import { circle, cross, type Paint, type Point } from '../surface/surface';
import { type Arrow, arrowOf, arrowsOf } from './arrows';
import { barThickness, type Pen, type Scene, visible } from './scene';

const HEADS_DENSITY_MAX = 0.25;
const NAMES_DENSITY_MAX = 0.03;

const CLASS_PAINTS: Record<number, Paint> = {
  [MessageClass.data]: { stroke: 'message', alpha: 0.9 },
  [MessageClass.keepAlive]: { stroke: 'message', alpha: 0.4 },
  [MessageClass.election]: { stroke: 'candidate' },
  [MessageClass.client]: { stroke: 'success' },
};
const STUB: Paint = { stroke: 'failure', alpha: 0.8 };
/** Up to so many lost messages stand out from all others. */
const FEW_STUBS = 2;
const CAUSAL: Paint = { stroke: 'text', width: 1.7 };
const SELECTED: Paint = { stroke: 'text', width: 3 };

const between = ({ from, to }: Arrow, share: number): Point => [
  from[0] + (to[0] - from[0]) * share,
  from[1] + (to[1] - from[1]) * share,
];

/** The head ends `inset` pixels before the lane's centre, where a leader's bar would hide it. */
function head(arrow: Arrow, size: number, inset: number): Point[] {
  const [dx, dy] = [arrow.to[0] - arrow.from[0], arrow.to[1] - arrow.from[1]];
  const [x, y] = between(arrow, 1 - inset / Math.max(inset, Math.abs(dy)));
  const angle = Math.atan2(dy, dx);
  const corner = (turn: number): Point => [
    x - size * Math.cos(angle + turn),
    y - size * Math.sin(angle + turn),
  ];
  return [[x, y], corner(0.38), corner(-0.38)];
}

function drawArrows(pen: Pen, scene: Scene, arrows: Arrow[], paint: Paint, heads: boolean) {
  const lines = arrows.flatMap(({ from, to, stub }) => [
    [from, to],
    ...(stub ? cross(to, 2.4) : []),
  ]);
  pen.paths(lines, paint);
  if (!heads) return;
  const size = 3.5 + 2.3 * (paint.width ?? 1);
  const tips = arrows
    .filter((arrow) => !arrow.stub)
    .map((arrow) => head(arrow, size, barThickness(scene) / 2));
  pen.paths(tips, { fill: paint.stroke, alpha: paint.alpha });
}

/** Keeps one arrow for each pair of lanes and each `pixels` of the time axis. */
const thinned = (arrows: Arrow[], pixels: number) =>
  groupBy(arrows, ({ from, to }) => Math.round(from[0] / pixels) * 1e8 + from[1] * 1e4 + to[1]).map(
    (same) => same[0],
  );

const densityOf = (scene: Scene) =>
  arrowsOf(scene).arrows.length / (scene.scale.end - scene.scale.start);

/** A cross on a line: the first packet was lost, and the stream sent the message again. */
function drawRetransmissions(pen: Pen, scene: Scene) {
  for (const arrow of arrowsOf(scene).arrows) {
    if (arrow.stub || !(scene.run.messages.flags[arrow.message] & MessageFlag.retransmitted))
      continue;
    pen.paths(cross(between(arrow, 0.3), 3), { stroke: 'failure', width: 1.4 });
    pen.marks.add('lost or held');
  }
}

export function drawMessages(pen: Pen, scene: Scene) {
  const { arrows, omitted } = arrowsOf(scene);
  const causal = arrows.filter((arrow) => arrow.causal);
  const heads = densityOf(scene) < HEADS_DENSITY_MAX;
  const stubs = arrows.filter((arrow) => arrow.stub);
  const rare = stubs.length > 0 && stubs.length <= FEW_STUBS;
  const fade = clamp(0.5 / Math.sqrt(densityOf(scene)), 0.3, 1) * (causal.length || rare ? 0.6 : 1);
  const paintOf = (arrow: Arrow) =>
    arrow.stub ? STUB : CLASS_PAINTS[scene.run.messages.class[arrow.message]];
  for (const same of groupBy(
    arrows.filter((arrow) => !arrow.causal),
    paintOf,
  )) {
    const paint = paintOf(same[0]);
    const shown = paint === STUB ? thinned(same, heads ? 12 : 36) : heads ? same : thinned(same, 1);
    drawArrows(
      pen,
      scene,
      shown,
      paint === STUB ? paint : { ...paint, alpha: (paint.alpha ?? 1) * fade },
      heads,
    );
    if (paint === STUB) pen.marks.add('lost or held');
  }
  for (const { from, to, message } of rare ? stubs : []) {
    const { run } = scene;
    pen.paths([[from, to], ...cross(to, 4.5)], { stroke: 'failure', width: 2.4 });
    const fate = run.messages.flags[message] & MessageFlag.held ? 'held' : 'lost';
    const text = `${spaced(run.messageNames[run.messages.name[message]])} ${fate}`;
    const at: Point = scene.vertical ? [to[0] + 14, to[1]] : [to[0] + 10, to[1]];
    pen.label(text, at, { colour: 'failure', size: 12, bold: true, halo: true });
  }
  drawArrows(pen, scene, causal, CAUSAL, true);
  if (heads) drawRetransmissions(pen, scene);
  if (causal.length) pen.marks.add('cause');
  if (omitted) pen.marks.add('zoom in for messages');
  if (scene.selected >= 0) drawArrows(pen, scene, [arrowOf(scene, scene.selected)], SELECTED, true);
}

export function drawMessageNames(pen: Pen, scene: Scene) {
  const { run, scale } = scene;
  if (scene.vertical || scene.pitch < 36) return;
  const few = !scale.even && densityOf(scene) < NAMES_DENSITY_MAX && !arrowsOf(scene).omitted;
  for (const arrow of arrowsOf(scene).arrows) {
    const long = arrow.to[0] - arrow.from[0] >= 26;
    if (run.messages.class[arrow.message] === MessageClass.client && !arrow.stub) continue;
    if (!(few || (arrow.causal && long))) continue;
    const at = arrow.stub
      ? arrow.to
      : between(arrow, Math.min(0.5, scene.pitch / 2 / Math.abs(arrow.to[1] - arrow.from[1])));
    if (at[0] < scale.start + 20 || at[0] > scale.pixel(visible(scene).untilNs)) continue;
    const name = spaced(run.messageNames[run.messages.name[arrow.message]]);
    pen.label(name, [at[0] + 8, at[1]], {
      colour: arrow.stub ? 'failure' : 'secondary',
      size: 10,
      halo: true,
    });
  }
}

/** A dot where each message in flight crosses the selected time. */
export function drawInFlight(pen: Pen, scene: Scene, timeNs: number) {
  const now = scene.scale.pixel(timeNs);
  for (const arrow of arrowsOf(scene).arrows) {
    const share = (now - arrow.from[0]) / (arrow.to[0] - arrow.from[0]);
    if (!arrow.stub && share > 0 && share < 1)
      circle(pen, between(arrow, share), 2.5, { fill: 'text' });
  }
}
