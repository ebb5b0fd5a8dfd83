// Intervals of virtual time.
import type { Span } from '../engine/types';

export const MS = 1e6;
export const SECOND = 1e9;
const VIEW_NS_MIN = 1000;

export const clamp = (value: number, low: number, high: number) =>
  Math.max(low, Math.min(high, value));

export const lengthNs = (span: Span) => span.untilNs - span.fromNs;

export const contains = (span: Span, timeNs: number) =>
  span.fromNs <= timeNs && timeNs <= span.untilNs;

export const overlaps = (a: Span, b: Span) => a.fromNs <= b.untilNs && b.fromNs <= a.untilNs;

export const around = (timeNs: number, widthNs: number): Span => ({
  fromNs: timeNs - widthNs / 2,
  untilNs: timeNs + widthNs / 2,
});

/** Moves a view into 0..endNs. It keeps its length if it can. */
export function confine(view: Span, endNs: number): Span {
  const widthNs = Math.round(clamp(lengthNs(view), VIEW_NS_MIN, endNs));
  const fromNs = Math.round(clamp(view.fromNs, 0, endNs - widthNs));
  return { fromNs, untilNs: fromNs + widthNs };
}

/** Magnifies a view by `factor`. `anchorNs` keeps its position on the screen. */
export const zoomed = (view: Span, factor: number, anchorNs: number): Span => ({
  fromNs: anchorNs - (anchorNs - view.fromNs) / factor,
  untilNs: anchorNs + (view.untilNs - anchorNs) / factor,
});
