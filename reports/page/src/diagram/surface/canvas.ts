import { FONT, type Palette } from '../../styles/palette';
import type { Paint, Surface } from './surface';

/** Clears the canvas and sizes it to `width` by `height` CSS pixels. */
export function canvasSurface(
  canvas: HTMLCanvasElement,
  width: number,
  height: number,
  palette: Palette,
): Surface {
  const ratio = devicePixelRatio;
  canvas.width = Math.round(width * ratio);
  canvas.height = Math.round(height * ratio);
  const context = canvas.getContext('2d') as CanvasRenderingContext2D;
  context.scale(ratio, ratio);
  context.textBaseline = 'middle';
  context.lineJoin = 'round';

  function paintPath({ fill, stroke, width = 1, dash = [], alpha = 1 }: Paint) {
    context.globalAlpha = alpha;
    if (fill) {
      context.fillStyle = palette[fill];
      context.fill();
    }
    if (stroke) {
      context.strokeStyle = palette[stroke];
      context.lineWidth = width;
      context.setLineDash(dash);
      context.stroke();
    }
  }

  return {
    paths(paths, paint) {
      context.beginPath();
      for (const path of paths) {
        context.moveTo(...path[0]);
        for (let i = 1; i < path.length; i++) context.lineTo(...path[i]);
      }
      paintPath(paint);
    },
    box(rectangle, paint) {
      // Most boxes are plain, and a canvas fills those much faster without a path.
      if (paint.fill && !paint.stroke && !paint.radius) {
        context.globalAlpha = paint.alpha ?? 1;
        context.fillStyle = palette[paint.fill];
        return context.fillRect(...rectangle);
      }

      context.beginPath();
      if (paint.radius) context.roundRect(...rectangle, paint.radius);
      else context.rect(...rectangle);
      paintPath(paint);
    },
    text(text, at, { colour, size, bold, align = 'start', halo }) {
      context.globalAlpha = 1;
      context.font = `${bold ? 600 : 400} ${size}px ${FONT}`;
      context.textAlign = align;
      if (halo) {
        context.strokeStyle = palette.background;
        context.lineWidth = 3;
        context.setLineDash([]);
        context.strokeText(text, ...at);
      }
      context.fillStyle = palette[colour];
      context.fillText(text, ...at);
    },
    clip(rectangle, draw) {
      context.save();
      context.beginPath();
      context.rect(...rectangle);
      context.clip();
      draw();
      context.restore();
    },
  };
}
