// The clock of the live cluster, and the films that it plays.
import { batch, computed, signal } from '@preact/signals';
import { useEffect, useLayoutEffect } from 'preact/hooks';
import { media, reducedMotion } from '../state/screen';
import type { Film } from './film';
import { paceOf } from './pace';
import type { Moment } from './story';

/** A hidden tab or a slow frame does not make the clock jump. */
const FRAME_MS_MAX = 100;

export const narrow = media('screen and (max-width: 899px)');

/** One film, or two side by side. */
export const films = signal<Film[]>([]);
export const moments = signal<Moment[]>([]);
export const pace = signal(paceOf([], [], 1, 0));
export const now = signal(0);
export const paused = signal(false);
/** The clock waits here. */
export const limit = signal(0);
export const running = computed(
  () => !paused.value && !reducedMotion.value && now.value < limit.value,
);

export function project(shown: Film[], story: Moment[], cruise: number, holdMs: number) {
  const flights = shown.flatMap((film) => film.flights);
  const times = story.map(({ at }) => at);
  batch(() => {
    films.value = shown;
    moments.value = story;
    pace.value = paceOf(flights, times, cruise, holdMs);
  });
}

/** Runs the clock while the component is on the page. */
export function useClock() {
  const runs = running.value;
  useEffect(() => {
    if (!runs) return;
    let before = performance.now();
    let frame = requestAnimationFrame(function tick(time) {
      const { watched, virtual } = pace.value;
      const step = Math.min(Math.max(time - before, 0), FRAME_MS_MAX);
      before = time;
      if (running.value) now.value = Math.min(virtual(watched(now.value) + step), limit.value);
      frame = requestAnimationFrame(tick);
    });
    return () => cancelAnimationFrame(frame);
  }, [runs]);
}

/** Calls `act` for keys that no control needs itself. It returns whether it has used the key. */
export function useKeys(act: (key: string) => boolean) {
  useLayoutEffect(() => {
    function onKey(event: KeyboardEvent) {
      // A menu keeps the focus after a choice. It gets no digits: "3" would choose three servers.
      const target = event.target as Element;
      const owned =
        event.key === ' '
          ? target.matches('select, button, summary, [role=button]')
          : target.matches('select') && /^(Arrow|Escape)/.test(event.key);
      if (!event.ctrlKey && !event.metaKey && !event.altKey && !owned && act(event.key))
        event.preventDefault();
    }
    addEventListener('keydown', onKey);
    return () => removeEventListener('keydown', onKey);
  }, [act]);
}
