// TrueTime's servers send no messages. Their lanes show each transaction's commit wait instead.
import { memoize } from '../../base/collections';
import { duration } from '../../base/format';
import { lengthNs, overlaps } from '../../base/span';
import { EventKind, type RunData, type Span } from '../../engine/types';
import type { Type } from '../surface/surface';
import { bar, barThickness, type Pen, type Scene, visible } from './scene';

/** From the choice of a transaction's timestamp until the transaction is visible. */
interface Wait extends Span {
  node: number;
  stampNs: number;
  /** It has a larger timestamp, although it was visible before this one began. */
  earlier?: Wait;
}

const LABELS_MAX = 12;

export const waitsOf = memoize(({ events, groups, nodes }: RunData): Wait[] => {
  const waits: Wait[] = [];
  const open = new Map<number, Wait>();
  let largest: Wait | undefined;
  for (let i = 0; groups.some(({ kind }) => kind === 'truetime') && i < events.count; i++) {
    const [node, atNs, stampNs] = [events.node[i], events.timeNs[i], events.a[i]];
    const group = events.kind[i] === EventKind.tell ? groups[nodes[node].group] : undefined;
    if (group?.kind !== 'truetime') continue;
    const wait = open.get(node);
    if (group.tells[events.detail[i]].name === 'stamped') {
      const earlier = largest && largest.stampNs >= stampNs ? largest : undefined;
      open.set(node, { node, stampNs, earlier, fromNs: atNs, untilNs: atNs });
    } else if (wait) {
      wait.untilNs = atNs;
      waits.push(wait);
      if (!largest || stampNs >= largest.stampNs) largest = wait;
    }
  }
  return waits;
});

export function drawWaits(pen: Pen, scene: Scene): boolean {
  const waits = waitsOf(scene.run).filter((wait) => overlaps(wait, visible(scene)));
  const misordered = new Set(waits.flatMap((wait) => (wait.earlier ? [wait.earlier, wait] : [])));
  const thickness = barThickness(scene);
  for (const wait of [...waits.filter((each) => !misordered.has(each)), ...misordered]) {
    const colour = misordered.has(wait) ? 'failure' : 'secondary';
    const box = bar(scene, wait, scene.laneOf[wait.node].centre, thickness);
    pen.box(box, { fill: colour });
    if (waits.length > LABELS_MAX || !waits.includes(wait)) continue;
    const [along, edge] = box;
    const type: Type = { colour, size: 12, bold: true, halo: true };
    const stamp = `${(wait.stampNs / 1e6).toFixed(1)}\u00a0ms`;
    if (scene.vertical) pen.label(stamp, [along - 9, edge], { ...type, align: 'center' });
    else {
      pen.label(`timestamp ${stamp}`, [along, edge - 9], type);
      pen.label(`waits ${duration(lengthNs(wait))}`, [along, edge + thickness + 9], type);
    }
  }
  return waitsOf(scene.run).length > 0;
}
