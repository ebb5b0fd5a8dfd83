// Opens runs, and keeps the address bar and the browser's history in step with the page.
import { batch, effect, signal } from '@preact/signals';
import { detailsOf, messageOf } from '../base/hooks';
import { clean, loadEngine } from '../engine';
import type { Engine, Progress, Run, RunSpec } from '../engine/types';
import { type Place, sameSpec, writeLink } from '../link/link';
import { activeSpan, currentPlace, embedded, enter, lessonStep } from './place';
import { runs, specs } from './runs';
import { focusedRun, timeNs } from './view';

/** Browsers limit how often a page may rewrite its address. */
const ADDRESS_DELAY_MS = 300;

export interface Problem {
  message: string;
  details: string[];
}

/** Set by `start`, before any view that uses it is shown. */
export let engine: Engine;
export const ready = signal(false);
export const progress = signal<Progress | null>(null);
export const problem = signal<Problem | null>(null);

/** The part of the address after "#" that was last opened. */
export const visit = signal<{ fragment: string } | undefined>(undefined);

let opening = new AbortController();

export function report(error: unknown) {
  problem.value = { message: clean(messageOf(error)), details: detailsOf(error) };
}

export const stop = () => opening.abort(new Error('You stopped the run before it ended.'));

function closeUnused(candidates: Run[]) {
  for (const run of candidates) if (!runs.value.includes(run)) run.close();
}

/** Opens all runs or none. A run that is already open is used again. */
async function openRuns(wanted: RunSpec[], controller: AbortController): Promise<Run[]> {
  const { signal } = controller;
  function onProgress(now: Progress) {
    if (!signal.aborted) progress.value = now;
  }
  const results = await Promise.all(
    wanted.map((spec, i) =>
      runs.value[i] && sameSpec(runs.value[i].spec, spec)
        ? runs.value[i]
        : engine.open(spec, { signal, onProgress }).catch((error) => controller.abort(error)),
    ),
  );
  const opened = results.filter((run) => run !== undefined);
  if (signal.aborted) closeUnused(opened);
  signal.throwIfAborted();
  return opened;
}

function show(place: Place, opened: Run[]) {
  const previous = runs.value;
  batch(() => {
    enter(place, opened);
    problem.value = null;
    if (opened.some((run, i) => !run.result.hash.startsWith(place.hashes?.[i] ?? ''))) {
      report(
        'This is not the run that the sender saw: the hashes differ. The link was edited, or made by another version.',
      );
    }
  });
  closeUnused(previous);
  scrollTo(0, 0);
}

/** A later call cancels an earlier one. After a failed change the previous runs stay in view. */
async function load(find: Place | Promise<Place>, origin: 'address' | 'change') {
  if (progress.value) opening.abort();
  const controller = new AbortController();
  opening = controller;
  progress.value = { nowNs: 0, events: 0 };
  try {
    const place = await find;
    show(place, await openRuns(place.specs.length ? place.specs : engine.runs, controller));
    if (origin === 'change') {
      history.pushState(null, '', await addressOf(currentPlace.value));
      visit.value = { fragment: location.hash.slice(1) };
    }
  } catch (error) {
    if (opening !== controller) return;
    if (origin === 'address') show({ specs: [] }, []);
    report(error);
  }
  if (opening === controller) progress.value = null;
}

export const addressOf = async (place: Place) =>
  `${location.href.split('#')[0]}#${await writeLink(place)}`;

/** Goes to another place, which begins at the top of the page. */
export async function open(place: Place) {
  const control = document.activeElement;
  await load({ embed: embedded.value, ...place }, 'change');
  // If the change has removed the focused control, the keyboard continues at the headline.
  if (!control?.isConnected && document.activeElement === document.body)
    document.querySelector('h1')?.focus({ preventScroll: true });
}

/** Replaces the runs and keeps the view. */
export function rerun(wanted: RunSpec[]) {
  const place: Place = {
    ...currentPlace.value,
    specs: wanted,
    hashes: [],
    focus: undefined,
    message: undefined,
    event: undefined,
  };
  // A lesson's texts are true only for its own run, and for the changes that it asks for.
  const invited = ['change', 'task'].includes(lessonStep.value?.kind ?? '');
  if (!invited || !sameSpec(wanted[0], specs.value[0])) place.step = undefined;
  // A view of all that happens grows with a run that lasts longer.
  if (place.view?.fromNs === 0 && place.view.untilNs === activeSpan().untilNs)
    place.view = undefined;
  if (!place.story) return open(place);
  // The story moves on to the new violation, unless the reader has selected an earlier time.
  const keepsTime =
    sameSpec(wanted[0], specs.value[0]) &&
    timeNs.value < (focusedRun.value.violation?.timeNs ?? Infinity);
  return open({ ...place, view: undefined, timeNs: keepsTime ? place.timeNs : undefined });
}

/** Compares the first run with a changed one. */
export function branch(changed: RunSpec) {
  const [original] = specs.value;
  return rerun(sameSpec(original, changed) ? [original] : [original, changed]);
}

function keepAddressCurrent() {
  effect(() => {
    const place = currentPlace.value;
    if (progress.value || !place.specs.length) return;
    const before = location.href;
    const timer = setTimeout(async () => {
      const address = await addressOf(place);
      if (location.href === before) history.replaceState(null, '', address);
    }, ADDRESS_DELAY_MS);
    return () => clearTimeout(timer);
  });
}

/** `read` finds the runs that an address opens. */
export async function start(read: (fragment: string) => Place | Promise<Place>) {
  engine = await loadEngine();
  function followAddress() {
    const fragment = location.hash.slice(1);
    visit.value = { fragment };
    load(read(fragment), 'address');
  }
  addEventListener('popstate', followAddress);
  followAddress();
  keepAddressCurrent();
  ready.value = true;
}
