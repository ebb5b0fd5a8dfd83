// Maps virtual time to watched time. The film is computed ahead, so the pace knows what comes:
// the clock slows down for news, holds each sentence, and hurries through waits.
import { ascending, lowerBound, sum, unique } from '../base/collections';
import type { Flight } from './film';

const FLIGHT_MS = 650;
const WAIT_MS_MAX = 3000;

export interface Pace {
  watched(at: number): number;
  virtual(watched: number): number;
}

function interpolate(xs: number[], ys: number[], x: number, slope: number): number {
  const i = lowerBound(xs, x);
  if (i === 0 || i === xs.length) {
    const edge = Math.min(i, xs.length - 1);
    return ys[edge] + (x - xs[edge]) * slope;
  }
  return ys[i - 1] + ((ys[i] - ys[i - 1]) * (x - xs[i - 1])) / (xs[i] - xs[i - 1]);
}

/** `cruise` is how much the clock is slowed otherwise. Each of `moments` lasts `holdMs`. */
export function paceOf(flights: Flight[], moments: number[], cruise: number, holdMs: number): Pace {
  const news = flights.filter(({ message, start, end }) => message.news && end > start);
  const times = ascending(
    unique([0, ...moments, ...news.flatMap(({ start, end }) => [start, end])]),
  );
  // Stretch i lies between times i and i + 1.
  const lengths = times.slice(1).map((end, i) => Math.min((end - times[i]) * cruise, WAIT_MS_MAX));
  for (const { start, end } of news) {
    for (let i = lowerBound(times, start); times[i] < end; i++)
      lengths[i] = Math.max(lengths[i], (FLIGHT_MS * (times[i + 1] - times[i])) / (end - start));
  }
  const marks = ascending(unique(moments)).map((at) => lowerBound(times, at));
  marks.slice(1).forEach((end, i) => {
    const factor = holdMs / sum(lengths.slice(marks[i], end));
    for (let k = marks[i]; factor > 1 && k < end; k++) lengths[k] *= factor;
  });
  const watched = [0];
  for (const length of lengths) watched.push(watched[watched.length - 1] + length);
  return {
    watched: (at) => interpolate(times, watched, at, cruise),
    virtual: (time) => interpolate(watched, times, time, 1 / cruise),
  };
}
