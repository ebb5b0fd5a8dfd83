// Animations: playing the run, and lifting a lesson's curtain. One runs at a time.
import { signal } from '@preact/signals';
import { lengthNs } from '../base/span';
import { endNs } from './runs';
import { reducedMotion } from './screen';
import { curtainNs, goTo, timeNs, view } from './view';

/** Real time in which playing crosses the view, and in which the curtain lifts. */
const VIEW_MS = 10_000;
const UNFOLD_MS = 2600;

export const playing = signal(false);
let cancel = () => {};

export const stopAnimation = () => cancel();

/** Calls `advance` for each frame until it returns false, and `finish` in any case. */
function animate(advance: (elapsedMs: number) => boolean, finish: () => void) {
  cancel();
  let lastMs = performance.now();
  let request = requestAnimationFrame(function frame(nowMs) {
    request = requestAnimationFrame(frame);
    if (!advance(Math.max(0, nowMs - lastMs))) cancel();
    lastMs = nowMs;
  });
  cancel = () => {
    cancel = () => {};
    cancelAnimationFrame(request);
    finish();
  };
}

export function togglePlay() {
  if (playing.value) return cancel();
  const atEnd = () => timeNs.value >= Math.min(endNs.value, curtainNs.value);
  if (atEnd()) goTo(view.value.fromNs);
  animate(
    (elapsedMs) => {
      goTo(timeNs.value + (lengthNs(view.value) * elapsedMs) / VIEW_MS);
      return !atEnd();
    },
    () => {
      playing.value = false;
    },
  );
  playing.value = true;
}

/** Reveals the run from `fromNs` to the end of the view. */
export function unfold(fromNs: number) {
  const { untilNs } = view.value;
  animate(
    (elapsedMs) => {
      curtainNs.value += ((untilNs - fromNs) * elapsedMs) / UNFOLD_MS;
      return curtainNs.value < untilNs && !reducedMotion.value;
    },
    () => {
      curtainNs.value = Infinity;
    },
  );
  curtainNs.value = fromNs;
}
