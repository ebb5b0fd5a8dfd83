// Converts between the page's state and a `Place`, which a link carries.
import { computed, signal } from '@preact/signals';
import { contains, lengthNs, MS } from '../base/span';
import type { LessonStep, Run } from '../engine/types';
import type { Place } from '../link/link';
import { causesOf } from '../words/causes';
import { stopAnimation, unfold } from './playback';
import { endNs, runs, scopes, specs, violated } from './runs';
import {
  chosenNode,
  clocks,
  curtainNs,
  focus,
  folds,
  goTo,
  hiddenClasses,
  query,
  scope,
  selection,
  setView,
  showStory,
  stepped,
  steppedEvent,
  story,
  timeNs,
  view,
} from './view';

const HASH_DIGITS = 8;
/** With fewer steps, the overview tells more than the story. */
const STORY_STEPS_MIN = 4;
const STALE_NEIGHBOURS = 5;

/** The step of the lesson, from 1; 0 outside a lesson. */
export const stepNumber = signal(0);
export const lessonStep = computed<LessonStep | undefined>(
  () => runs.value[0]?.steps[stepNumber.value - 1],
);
/** The reader's choice in a step that asks for a prediction. */
export const prediction = signal<number | null>(null);
/** The page is inside another page, and leaves out what is not needed there. */
export const embedded = signal(false);

export const currentPlace = computed<Place>(() => ({
  specs: specs.value,
  timeNs: timeNs.value,
  event: steppedEvent.value,
  view: view.value,
  story: violated.value ? story.value : undefined,
  step: stepNumber.value || undefined,
  query: query.value,
  scope: scope.value,
  clocks: clocks.value,
  hiddenClasses: hiddenClasses.value,
  folds: folds.value,
  focus: focus.value,
  message: selection.value?.run === runs.value[focus.value] ? selection.value?.message : undefined,
  embed: embedded.value,
  hashes: runs.value.map((run) => run.result.hash.slice(0, HASH_DIGITS)),
}));

/** The violation, else the middle of the longest outage, else the first fault. */
function interestingNs(run: Run): number {
  const outage = [...run.outages].sort((a, b) => lengthNs(b) - lengthNs(a)).at(0);
  if (run.violation) return run.violation.timeNs;
  return outage
    ? outage.fromNs + lengthNs(outage) / 2
    : (run.faults[0]?.fromNs ?? view.value.fromNs + lengthNs(view.value) / 2);
}

/** The whole run, or its beginning if nothing happens in the second half. */
export function activeSpan(step?: LessonStep) {
  const { durationNs } = runs.value[0];
  // A lesson watches the scenario, not the long wait for progress after it.
  if (step?.kind === 'run' && durationNs < endNs.value / 2)
    return { fromNs: 0, untilNs: durationNs };
  const lastNs = Math.max(
    ...runs.value.flatMap(({ messages, faults, operations, violation, excerpt }) => [
      excerpt ? Infinity : (messages.endNs.at(-1) ?? Infinity),
      faults.at(-1)?.fromNs ?? 0,
      operations.at(-1)?.endNs ?? 0,
      violation?.timeNs ?? 0,
    ]),
  );
  return { fromNs: 0, untilNs: lastNs < endNs.value / 2 ? Math.round(1.15 * lastNs) : endNs.value };
}

/** A probe's first stale read with its neighbours, if a single run has nothing else to show. */
function staleSpan() {
  const [{ operations, faults, violation, excerpt }, second] = runs.value;
  const at = operations.findIndex(({ stale, sequence }) => stale && !sequence);
  if (at < 0 || second || violation || excerpt || faults.length) return undefined;
  const near = operations.slice(Math.max(0, at - STALE_NEIGHBOURS), at + STALE_NEIGHBOURS + 1);
  return { fromNs: near[0].invokeNs, untilNs: Math.max(...near.map(({ endNs }) => endNs)) };
}

const hasSkew = (run: Run) =>
  run.clocks.some((changes) => changes.some(({ offsetNs }) => Math.abs(offsetNs) >= MS));

function chooseView(place: Place, step: LessonStep | undefined) {
  const hasStory = runs.value.length === 1 && causesOf(runs.value[0]).length >= STORY_STEPS_MIN;
  const asStory = place.story ?? (hasStory && !step && !place.view);
  if (asStory && violated.value && step?.kind !== 'predict') {
    showStory();
    if (place.view && place.view.fromNs < view.value.fromNs) showStory(Infinity);
  } else if (place.view) setView(place.view);
  else if (step?.forNs && step.kind !== 'predict')
    setView({ fromNs: step.atNs ?? 0, untilNs: (step.atNs ?? 0) + step.forNs });
  else setView((!step && staleSpan()) || activeSpan(step));
}

function chooseTime(place: Place, step: LessonStep | undefined) {
  const [first, second] = runs.value;
  const wantedNs = place.timeNs ?? step?.atNs ?? second?.violation?.timeNs ?? interestingNs(first);
  if (!place.view && step?.kind !== 'run') goTo(wantedNs);
  else {
    const keep = place.timeNs !== undefined || contains(view.value, wantedNs);
    timeNs.value = Math.min(keep ? wantedNs : view.value.fromNs, endNs.value, curtainNs.value);
  }
}

/** Shows the runs of a place. Call it within a batch. */
export function enter(place: Place, opened: Run[]) {
  stopAnimation();
  if (opened[0]?.spec.name !== runs.value[0]?.spec.name) {
    chosenNode.value = -1;
  }
  runs.value = opened;
  folds.value = place.folds ?? new Map();
  hiddenClasses.value = place.hiddenClasses ?? [];
  focus.value = Math.min(place.focus ?? 1, opened.length - 1);
  const run = opened[focus.value];
  const { message = Infinity } = place;
  selection.value = message < run?.messages.count ? { run, message } : null;
  prediction.value = null;
  embedded.value = place.embed ?? false;
  clocks.value = place.clocks ?? (!place.view && opened.some(hasSkew));
  scope.value = scopes.value.find((name) => name === place.scope) ?? scopes.value[0] ?? '';
  if (!opened.length) return;

  // A lesson's texts are true only for the unchanged scenario.
  stepNumber.value = opened[0].spec.sets.length
    ? 0
    : Math.min(place.step ?? 0, opened[0].steps.length);
  const step = lessonStep.value;
  query.value = place.query ?? step?.messages ?? '';
  curtainNs.value = step?.kind === 'predict' ? (step.atNs ?? 0) : Infinity;
  chooseView(place, step);
  chooseTime(place, step);
  const { event = -1 } = place;
  stepped.value = run.events.timeNs[event] === timeNs.value ? { run, event } : null;
  if (step?.kind === 'run' && opened.length === 1) unfold(step.atNs ?? 0);
}
