import type { JSX } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { palette } from '../state/screen';
import { canvasSurface } from './surface/canvas';
import type { Surface } from './surface/surface';

interface Props extends JSX.HTMLAttributes<HTMLCanvasElement> {
  width: number;
  height: number;
  draw: (surface: Surface) => void;
}

/** A canvas that is redrawn when its size, `draw` or the theme changes. */
export function Canvas({ width, height, draw, ...attributes }: Props) {
  const ref = useRef<HTMLCanvasElement>(null);
  const colours = palette.value;
  useLayoutEffect(() => {
    if (ref.current) draw(canvasSurface(ref.current, width, height, colours));
  }, [width, height, draw, colours]);
  return <canvas ref={ref} style={{ width, height }} {...attributes} />;
}
