// Marks that cross the lanes: faults, the violation, the first difference, the selected time.
import { groupBy, unique } from '../../base/collections';
import { count, instant, shorten } from '../../base/format';
import { contains, lengthNs, overlaps } from '../../base/span';
import type { RunData } from '../../engine/types';
import { faultLabel } from '../../words/descriptions';
import { violationWords } from '../../words/findings';
import { circle, line, type Paint, type Type } from '../surface/surface';
import { bar, type Pen, type Scene, visible } from './scene';

const RED: Type = { colour: 'failure', size: 11, halo: true };

function rule(pen: Pen, scene: Scene, timeNs: number, paint: Paint) {
  const along = scene.scale.pixel(timeNs);
  line(pen, [along, scene.near - 2], [along, scene.far], paint);
}

/** Labels a moment on whichever side has room. */
function annotate(pen: Pen, scene: Scene, timeNs: number, text: string, type: Type): boolean {
  const along = Math.max(scene.scale.start, scene.scale.pixel(timeNs));
  if (scene.vertical) {
    return (
      !scene.steps.length &&
      pen.label(text, [along + (along > scene.scale.end - 18 ? -13 : 13), scene.far], {
        ...type,
        size: 10,
        align: 'end',
      })
    );
  }
  const row = scene.near - 11;
  return (
    pen.label(text, [along + 2, row], type) ||
    pen.label(text, [along - 5, row], { ...type, align: 'end' })
  );
}

/** A node that joins is not in trouble, and its lane shows when it starts. */
export const faultsOf = (run: RunData) => run.faults.filter((fault) => fault.kind !== 'join');

const faultsInView = (scene: Scene) =>
  faultsOf(scene.run).filter((fault) => overlaps(fault, visible(scene)));

export function drawFaults(pen: Pen, scene: Scene) {
  for (const fault of faultsInView(scene)) {
    for (const lane of unique(fault.nodes.map((node) => scene.laneOf[node]))) {
      if (lane.unchanged) continue;
      pen.box(bar(scene, fault, lane.centre, Math.min(scene.pitch + 1, 64)), { fill: 'fault' });
      if (lengthNs(fault) > 0) pen.marks.add('fault');
    }
  }
}

export function drawFaultLabels(pen: Pen, scene: Scene) {
  const together = groupBy(faultsInView(scene), (fault) => `${fault.fromNs} ${fault.kind}`);
  // Among many faults, the reader could not tell which one a label names.
  if (together.length > 12) return;
  // On a phone, labels would cover the lanes of two runs.
  if (scene.vertical && scene.width < 250) return;
  for (const faults of together.sort((a, b) => lengthNs(b[0]) - lengthNs(a[0]))) {
    const { fromNs } = faults[0];
    const earlier = fromNs < scene.scale.view.fromNs;
    const label = shorten(faultLabel(scene.run, faults), 48);
    annotate(pen, scene, fromNs, earlier ? `${label} at ${instant(fromNs)}` : label, RED);
    if (earlier) continue;
    const along = scene.scale.pixel(fromNs);
    const edge = scene.vertical ? scene.far : scene.near;
    line(pen, [along, edge - 5], [along, edge + 2], { stroke: 'failure' });
  }
}

export function drawViolation(pen: Pen, scene: Scene) {
  const { violation } = scene.run;
  if (!violation || !contains(visible(scene), violation.timeNs)) return;
  const lane = scene.laneOf[violation.node];

  rule(pen, scene, violation.timeNs, { stroke: 'failure', width: 1.8 });
  const others =
    scene.run.result.checks.filter(({ bound, verdict }) => !bound && verdict === 'violated')
      .length - 1;
  const label = violationWords(scene.run) ?? `${violation.check} violated`;
  const texts = [
    others > 0 && !scene.vertical ? `${label} (and ${count(others, 'more violation')})` : label,
    label,
    'violated',
  ];
  texts.some((text) => annotate(pen, scene, violation.timeNs, text, { ...RED, bold: true }));
  const ring: Paint = { fill: 'background', stroke: 'failure', width: 2.4 };
  if (lane) circle(pen, [scene.scale.pixel(violation.timeNs), lane.centre], 6.5, ring);
}

export function drawDifference(pen: Pen, scene: Scene) {
  const { differenceNs } = scene;
  if (differenceNs === null || !contains(visible(scene), differenceNs)) return;
  rule(pen, scene, differenceNs, { stroke: 'text', dash: [3, 3] });
  if (!annotate(pen, scene, differenceNs, 'first difference', { ...RED, colour: 'secondary' }))
    pen.marks.add('first difference');
}

export function drawSelectedTime(pen: Pen, scene: Scene, timeNs: number) {
  const { pixel } = scene.scale;
  const { violation } = scene.run;
  if (!violation || Math.abs(pixel(timeNs) - pixel(violation.timeNs)) > 1)
    rule(pen, scene, timeNs, { stroke: 'text', width: 1.2 });
  circle(pen, [scene.scale.pixel(timeNs), scene.near - 1], 3, { fill: 'text' });
}

export function drawCurtain(pen: Pen, { scale, curtainNs, near, far }: Scene) {
  const from = Math.max(scale.start, scale.pixel(curtainNs));
  if (scale.end - from < 60) return;
  pen.text('?', [(from + scale.end) / 2, (near + far) / 2], {
    colour: 'follower',
    size: 48,
    bold: true,
    align: 'center',
  });
}
