// The drawing primitives. The screen implements them with a canvas, the export with SVG.
import type { Colour } from '../../styles/palette';

export interface Paint {
  fill?: Colour;
  stroke?: Colour;
  width?: number;
  dash?: number[];
  alpha?: number;
  /** Of a box's corners. */
  radius?: number;
}

export interface Type {
  colour: Colour;
  size: number;
  bold?: boolean;
  align?: 'start' | 'center' | 'end';
  /** An outline in the background's colour keeps the text readable over lines. */
  halo?: boolean;
}

export type Point = [x: number, y: number];
export type Rectangle = [x: number, y: number, width: number, height: number];

export interface Surface {
  paths(paths: Point[][], paint: Paint): void;
  box(rectangle: Rectangle, paint: Paint): void;
  /** The text is centred vertically on the point. */
  text(text: string, at: Point, type: Type): void;
  clip(rectangle: Rectangle, draw: () => void): void;
}

/** An estimate, so that a layout is the same on the screen, in an export and in a test. */
export const textWidth = (text: string, size: number) => text.length * size * 0.56;

/** Swaps the axes of a surface. Text stays upright. */
export function transposed(surface: Surface): Surface {
  const point = ([x, y]: Point): Point => [y, x];
  const rectangle = ([x, y, width, height]: Rectangle): Rectangle => [y, x, height, width];
  return {
    paths: (paths, paint) =>
      surface.paths(
        paths.map((path) => path.map(point)),
        paint,
      ),
    box: (box, paint) => surface.box(rectangle(box), paint),
    text: (text, at, type) => surface.text(text, point(at), type),
    clip: (box, draw) => surface.clip(rectangle(box), draw),
  };
}

export function line(surface: Surface, from: Point, to: Point, paint: Paint) {
  surface.paths([[from, to]], paint);
}

export function circle(surface: Surface, [x, y]: Point, radius: number, paint: Paint) {
  surface.box([x - radius, y - radius, 2 * radius, 2 * radius], { ...paint, radius });
}

export const cross = ([x, y]: Point, size: number): Point[][] =>
  [size, -size].map((slant) => [
    [x - size, y - slant],
    [x + size, y + slant],
  ]);
