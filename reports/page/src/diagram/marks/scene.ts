// What the functions that draw marks have in common.
import { clamp } from '../../base/span';
import type { Span } from '../../engine/types';
import type { Frame } from '../layout/frame';
import {
  type Point,
  type Rectangle,
  type Surface,
  type Type,
  textWidth,
  transposed,
} from '../surface/surface';

/** A frame and what the reader chose to see in it. */
export interface Scene extends Frame {
  /** A lesson hides the run after this time. Infinity hides nothing. */
  curtainNs: number;
  differenceNs: number | null;
  /** The selected message, or -1. */
  selected: number;
  /** Values of `MessageClass`. */
  hiddenClasses: number[];
  query: string;
  /** The partition whose leadership is drawn. */
  scope: string;
  clocks: boolean;
  /** Draws the data of a lesson, in place of what nodes report. */
  drawData?: (pen: Pen, scene: Scene) => void;
}

/** The entries of the legend, in its order. */
export const MARKS = [
  'leader',
  'stale leader',
  'candidate',
  'down',
  'paused',
  'fault',
  'succeeded',
  'waiting',
  'refused',
  'failed',
  'in doubt',
  'failed or in doubt',
  'stale read',
  'lost write',
  'write outage',
  'first difference',
  'cause',
  'lost or held',
  'zoom in for messages',
] as const;
export type Mark = (typeof MARKS)[number];

/** A surface whose first coordinate runs along time. */
export interface Pen extends Surface {
  /** The marks drawn so far. The legend explains only these, so it never reveals an answer. */
  marks: Set<Mark>;
  /** Queues a text unless it would overlap an earlier one or leave the picture. */
  label(text: string, at: Point, type: Type): boolean;
  /** Draws the queued texts on top of all marks. */
  flush(): void;
}

const intersect = ([ax, ay, aw, ah]: Rectangle, [bx, by, bw, bh]: Rectangle) =>
  ax < bx + bw && bx < ax + aw && ay < by + bh && by < ay + ah;

export function penFor(surface: Surface, frame: Frame): Pen {
  const oriented = frame.vertical ? transposed(surface) : surface;
  const labels: { box: Rectangle; text: string; at: Point; type: Type }[] = [];
  return {
    ...oriented,
    marks: new Set(),
    label(text, at, type) {
      const [x, y] = frame.vertical ? [at[1], at[0]] : at;
      const width = textWidth(text, type.size);
      const left = x - width * { start: 0, center: 0.5, end: 1 }[type.align ?? 'start'];
      const box: Rectangle = [left, y - type.size / 2, width + 4, type.size + 1];
      if (left < 0 || left + width > frame.width) return false;
      if (labels.some((other) => intersect(box, other.box))) return false;
      labels.push({ box, text, at, type });
      return true;
    },
    flush() {
      for (const { text, at, type } of labels) oriented.text(text, at, type);
    },
  };
}

/** The part of the view before the curtain. */
export const visible = ({ scale: { view }, curtainNs }: Scene): Span => ({
  fromNs: view.fromNs,
  untilNs: Math.min(view.untilNs, curtainNs),
});

export const barThickness = (scene: Scene) =>
  2 * Math.round(clamp(scene.pitch * 0.22, scene.vertical ? 3 : 6, 8));

/** The box of a span on a lane. An end outside the view lies just outside the picture. */
export function bar(scene: Scene, span: Span, centre: number, thickness: number): Rectangle {
  const { scale } = scene;
  const from = Math.max(scale.pixel(span.fromNs), scale.start - 4);
  const until = Math.min(scale.pixel(span.untilNs), scale.pixel(visible(scene).untilNs) + 4);
  return [from, centre - thickness / 2, Math.max(1.5, until - from), thickness];
}

/** Labels a bar with the first text that fits: inside it, or beside it if time runs down. */
export function labelBar(
  pen: Pen,
  scene: Scene,
  [from, edge, length, thickness]: Rectangle,
  texts: string[],
  inside: Type,
  beside: Type,
) {
  let start = Math.max(from, scene.scale.start);
  const ring = scene.scale.pixel(scene.run.violation?.timeNs ?? -Infinity);
  if (!scene.vertical && ring > start - 6 && ring < start + 40) start = ring + 6;
  const room = scene.vertical ? scene.pitch - thickness - 4 : from + length - start - 12;
  const text = texts.find((each) => textWidth(each, inside.size) <= room);
  if (!text || (scene.vertical && length < 6)) return;
  if (scene.vertical) {
    const type = { ...beside, halo: true };
    if (!pen.label(text, [start + 8, edge + thickness + 4], type))
      pen.label(text, [start + 8, edge - 4], { ...type, align: 'end' });
  } else pen.label(text, [start + 6, edge + thickness / 2 + 0.5], inside);
}
