// Operations: a box for each, or a band with the share of failures where boxes would overlap.
import { groupBy, memoize } from '../../base/collections';
import type { Operation, RunData } from '../../engine/types';
import type { PlacedLane } from '../layout/frame';
import { type Paint, type Type, textWidth } from '../surface/surface';
import { bar, barThickness, labelBar, type Pen, type Scene, visible } from './scene';

const BIN_PIXELS = 4;

const PAINTS = {
  succeeded: { fill: 'success' },
  failed: { fill: 'background', stroke: 'failure', width: 1.2 },
  'in doubt': { fill: 'background', stroke: 'failure', width: 1.2, dash: [3, 2] },
  'stale read': { fill: 'failure' },
  mismatch: { fill: 'background', stroke: 'success', width: 1.2 },
  pending: { fill: 'background', stroke: 'follower' },
} satisfies Record<string, Paint>;

const OUTCOMES = { ok: 'succeeded', fail: 'failed', info: 'in doubt', open: 'pending' } as const;

/** A compare-and-set that finds another value was served, so it is no sign of trouble. */
export const served = ({ outcome, name, server }: Operation) =>
  outcome === 'ok' || (outcome === 'fail' && name === 'cas' && server >= 0);

export function outcomeOf(operation: Operation) {
  if (operation.stale) return 'stale read';
  return operation.outcome === 'fail' && served(operation)
    ? 'mismatch'
    : OUTCOMES[operation.outcome];
}

const byClient = memoize(
  (run: RunData) =>
    new Map(groupBy(run.operations, (each) => each.client).map((all) => [all[0].client, all])),
);

function drawBoxes(pen: Pen, scene: Scene, lane: PlacedLane, operations: Operation[]) {
  for (const [i, operation] of operations.entries()) {
    const outcome = operation.endNs > scene.curtainNs ? 'pending' : outcomeOf(operation);
    const span = { fromNs: operation.invokeNs, untilNs: operation.endNs };
    // A stale read is taller, so that it differs from a success without colour.
    const box = bar(
      scene,
      span,
      lane.centre,
      barThickness(scene) + (outcome === 'stale read' ? 6 : 0),
    );
    box[2] = Math.max(box[2], 3);
    pen.box(box, { ...PAINTS[outcome], radius: 2.5 });
    if (outcome === 'pending') continue;
    pen.marks.add(outcome);
    const type: Type = {
      colour: served(operation) && !operation.stale ? 'text' : 'failure',
      size: 10,
    };
    const inside: Type = operation.stale ? { ...type, colour: 'background' } : type;
    const gap =
      scene.scale.pixel(operations[i + 1]?.invokeNs ?? visible(scene).untilNs) - box[0] - box[2];
    if (scene.vertical || box[2] > 40)
      labelBar(pen, scene, box, [operation.text, operation.name], inside, type);
    else if (gap > textWidth(operation.text, type.size) + 8 && box[0] >= scene.scale.start)
      pen.label(operation.text, [box[0] + box[2] + 4, lane.centre], { ...type, halo: true });
  }
}

function drawBand(pen: Pen, scene: Scene, lane: PlacedLane, operations: Operation[]) {
  const { scale } = scene;
  const binCount = Math.max(0, Math.ceil((scale.end - scale.start) / BIN_PIXELS));
  const [all, failed, stale] = [0, 1, 2].map(() => new Uint32Array(binCount));
  for (const operation of operations) {
    if (operation.outcome === 'open' || operation.endNs > scene.curtainNs) continue;
    const bin = Math.floor((scale.pixel(operation.invokeNs) - scale.start) / BIN_PIXELS);
    all[bin]++;
    if (!served(operation)) failed[bin]++;
    else if (operation.stale) stale[bin]++;
  }
  // Failures rise above the lane's centre and successes hang below it, so colour is not needed.
  const half = barThickness(scene) / 2 + 5;
  all.forEach((total, bin) => {
    const from = scale.start + bin * BIN_PIXELS;
    const above = Math.ceil((half * failed[bin]) / total);
    if (failed[bin] < total) {
      pen.marks.add('succeeded');
      pen.box([from, lane.centre, BIN_PIXELS, Math.max(1, half - above)], PAINTS.succeeded);
    }
    if (failed[bin]) {
      pen.marks.add('failed or in doubt');
      pen.box([from, lane.centre - above, BIN_PIXELS, above], { fill: 'failure' });
    }
    if (stale[bin]) {
      pen.marks.add('stale read');
      pen.box([from + 1, lane.centre - half, 2, 2 * half], PAINTS['stale read']);
    }
  });
}

/** The operations of a lane that overlap the given times. */
export function operationsOn(run: RunData, lane: PlacedLane, fromNs: number, untilNs: number) {
  const found: Operation[] = [];
  for (const node of lane.nodes) {
    for (const operation of byClient(run).get(node) ?? []) {
      if (operation.invokeNs > untilNs) break;
      if (operation.endNs >= fromNs) found.push(operation);
    }
  }
  return found;
}

export function drawOperations(pen: Pen, scene: Scene) {
  const { fromNs, untilNs } = visible(scene);
  const boxCountMax = (scene.scale.end - scene.scale.start) / 3;
  for (const lane of scene.lanes) {
    const operations = operationsOn(scene.run, lane, fromNs, untilNs);
    const crowded = operations.length > (lane.nodes.length > 1 ? 3 : boxCountMax);
    (crowded ? drawBand : drawBoxes)(pen, scene, lane, operations);
  }
}
