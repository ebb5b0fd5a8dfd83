// The data that a step's `draw` names, on the lanes of the diagram. reports/page/module/fields.h
// describes the rows.
import { groupBy } from '../base/collections';
import { duration } from '../base/format';
import { contains } from '../base/span';
import { barThickness, type Pen, type Scene, visible } from '../diagram/marks/scene';
import { circle, type Paint, type Point, type Type, textWidth } from '../diagram/surface/surface';
import type { Span } from '../engine/types';

export interface Field {
  timeNs: number;
  node: number;
  name: string;
  /** Equal wherever one thing is, such as a record. Empty for a value of the node's own. */
  thing: string;
  numbers: string;
}

type Row = [timeNs: number, node: number, name: string, thing: string, numbers: number[]];

/** In a step's `draw`, it is no field: it asks which thing overtakes another. */
export const ORDER = 'order';

export const readFields = (text: string, names: string[]): Field[] =>
  (JSON.parse(text) as Row[])
    .filter((row) => names.includes(row[2]))
    .map(([timeNs, node, name, thing, numbers]) => ({
      ...{ timeNs, node, name, thing },
      numbers: numbers.join(','),
    }));

/** For each thing that sets out within a span, the nodes that it reaches, in order. */
export const waysOf = (fields: Field[], span: Span): Field[][] =>
  groupBy(
    fields.filter(({ thing }) => thing),
    ({ name, thing }) => `${name} ${thing}`,
  )
    .filter((way) => contains(span, way[0].timeNs))
    .map((way) => groupBy(way, ({ node }) => node).map(([first]) => first));

/** Only so many neighbours of a thing are searched for one that overtakes it. */
const NEIGHBOURS = 8;

/** The first two things that set out from one node, and reach another in the opposite order. */
export function overtaking(ways: Field[][]): Field[][] {
  for (const [i, a] of ways.entries()) {
    const overtakes = (b: Field[]) =>
      b[0].node === a[0].node &&
      b.some((early) => a.some((late) => late.node === early.node && late.timeNs > early.timeNs));
    const b = ways.slice(i + 1, i + 1 + NEIGHBOURS).find(overtakes);
    if (b) return [a, b];
  }
  return [];
}

const TEXT: Type = { colour: 'text', size: 13, bold: true, halo: true };
const SMALL: Type = { ...TEXT, size: 12, bold: false };
/** The least distance between the starts of two ways: bare ones, and those with names. */
const ORDER_PIXELS = 12;
const NAME_PIXELS = 100;

const pointOf = ({ scale, laneOf }: Scene, { timeNs, node }: Field): Point => [
  scale.pixel(timeNs),
  laneOf[node].centre,
];

/** Writes beside a point of a lane: on the side of the later lanes (1) or the earlier, if it fits. */
function write(pen: Pen, scene: Scene, [along, across]: Point, text: string, type: Type, side = 1) {
  return [side, -side].some((sign) => {
    if (scene.vertical)
      return pen.label(text, [along, across + 7 * sign], {
        ...type,
        align: sign > 0 ? 'start' : 'end',
      });
    const row = across + sign * (barThickness(scene) / 2 + 9);
    const at: Point = [Math.max(along - 4, scene.scale.start + 6), row];
    return row + type.size / 2 <= scene.height && pen.label(text, at, type);
  });
}

/** Each lane begins with the value that it has when the view begins, and with its name. */
function drawValues(pen: Pen, scene: Scene, fields: Field[]) {
  const view = visible(scene);
  const values = fields.filter(({ thing, timeNs }) => !thing && timeNs <= view.untilNs);
  for (const own of groupBy(values, ({ node, name }) => `${node} ${name}`)) {
    const first = own.findLastIndex(({ timeNs }) => timeNs < view.fromNs);
    let free = -Infinity;
    for (const field of own.slice(Math.max(0, first))) {
      const at = pointOf(scene, { ...field, timeNs: Math.max(field.timeNs, view.fromNs) });
      const named = free === -Infinity && !scene.vertical;
      const text = named ? `${field.name} ${field.numbers}` : field.numbers;
      if (at[0] < free || !write(pen, scene, at, text, TEXT)) continue;
      free = at[0] + (scene.vertical ? 8 : Math.min(textWidth(text, TEXT.size) / 2, 12));
      if (field.timeNs >= view.fromNs) circle(pen, at, 3.5, { fill: 'text' });
    }
  }
}

function drawLine(pen: Pen, scene: Scene, way: Field[], paint: Paint, radius: number) {
  const { scale, far, curtainNs } = scene;
  const points = way.filter(({ timeNs }) => timeNs <= curtainNs).map((at) => pointOf(scene, at));
  pen.clip([scale.start - 4, 0, scale.pixel(visible(scene).untilNs) - scale.start + 4, far], () => {
    pen.paths([points], paint);
    for (const at of points) circle(pen, at, radius, { fill: paint.stroke, alpha: paint.alpha });
  });
}

function label(pen: Pen, scene: Scene, field: Field, text: string, type: Type, side = 1) {
  if (field.timeNs <= visible(scene).untilNs)
    write(pen, scene, pointOf(scene, field), text, type, side);
}

/** A line follows each thing, as far as there is room. With `order`, the first that is overtaken is
 * A, and the one that overtakes it B. */
export function drawFields(pen: Pen, scene: Scene, fields: Field[], order: boolean) {
  drawValues(pen, scene, fields);
  const ways = waysOf(fields, visible(scene)).filter((way) => way.length > 1);
  const pair = order ? overtaking(ways) : [];
  let free = -Infinity;
  for (const way of ways) {
    const [first, last] = [way[0], way[way.length - 1]];
    const [start, lane] = pointOf(scene, first);
    if (start < free) continue;
    free = start + (order ? ORDER_PIXELS : NAME_PIXELS / (scene.vertical ? 3 : 1));
    drawLine(pen, scene, way, { stroke: 'text', width: 1.3, alpha: pair.length ? 0.2 : 0.8 }, 3);
    if (order) continue;
    const side = Math.sign(pointOf(scene, last)[1] - lane) || 1;
    label(pen, scene, first, `${first.name} ${first.numbers}`, SMALL, -side);
    label(pen, scene, last, `after ${duration(last.timeNs - first.timeNs)}`, SMALL, side);
  }
  pair.forEach((way, i) => {
    const colour = i ? 'text' : 'failure';
    drawLine(pen, scene, way, { stroke: colour, width: 3 }, 5);
    for (const field of way) label(pen, scene, field, 'AB'[i], { ...TEXT, colour, size: 20 });
  });
}
