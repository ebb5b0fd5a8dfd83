// Turns pointer events into taps, pans and zooms. The plain wheel and a vertical swipe scroll the
// page; where time runs down, two fingers pan.
import { useRef } from 'preact/hooks';
import { sum } from '../base/collections';
import type { Point } from './surface/surface';

/** Points are along time and across the lanes; distances are pixels along time. */
export interface Gestures {
  tap(at: Point): void;
  hover(at: Point | null): void;
  pan(pixels: number): void;
  zoom(factor: number, along: number): void;
}

const DRAG_PIXELS_MIN = 4;

/** Returns the event handlers for a canvas. */
export function useGestures(vertical: boolean, on: Gestures) {
  const state = useRef({ pointers: new Map<number, Point>(), dragged: false }).current;
  const pointOf = ({ offsetX, offsetY }: MouseEvent): Point =>
    vertical ? [offsetY, offsetX] : [offsetX, offsetY];
  const release = (event: PointerEvent) => state.pointers.delete(event.pointerId);

  function grip() {
    const points = [...state.pointers.values()];
    const [a, b] = points;
    const spread = b ? Math.max(1, Math.hypot(a[0] - b[0], a[1] - b[1])) : 1;
    return { along: sum(points.map(([along]) => along)) / points.length, spread };
  }

  return {
    onPointerDown(event: PointerEvent) {
      if (event.button !== 0) return;
      (event.target as Element).setPointerCapture(event.pointerId);
      state.pointers.set(event.pointerId, pointOf(event));
      state.dragged = state.pointers.size > 1;
    },
    onPointerMove(event: PointerEvent) {
      const at = pointOf(event);
      const last = state.pointers.get(event.pointerId);
      on.hover(last ? null : at);
      if (!last || (!state.dragged && Math.abs(at[0] - last[0]) < DRAG_PIXELS_MIN)) return;
      state.dragged = true;
      if (vertical && event.pointerType === 'touch' && state.pointers.size === 1) return;
      const before = grip();
      state.pointers.set(event.pointerId, at);
      const after = grip();
      on.pan(before.along - after.along);
      if (state.pointers.size > 1) on.zoom(after.spread / before.spread, after.along);
    },
    onPointerUp(event: PointerEvent) {
      if (release(event) && !state.dragged) on.tap(pointOf(event));
    },
    onPointerCancel: release,
    onPointerLeave: () => on.hover(null),
    onTouchMove(event: TouchEvent) {
      if (event.touches.length > 1 && event.cancelable) event.preventDefault();
    },
    onDblClick: (event: MouseEvent) => on.zoom(event.shiftKey ? 1 / 3 : 3, pointOf(event)[0]),
    onWheel(event: WheelEvent) {
      if (event.ctrlKey || event.metaKey) on.zoom(Math.exp(-event.deltaY / 200), pointOf(event)[0]);
      else if (Math.abs(event.deltaX) > Math.abs(event.deltaY)) on.pan(event.deltaX);
      else return;
      event.preventDefault();
    },
  };
}
