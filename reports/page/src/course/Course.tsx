// The list of lessons, and the line above a lesson that says where in the course it is.

import { useEffect, useLayoutEffect } from 'preact/hooks';
import { sum } from '../base/collections';
import { Button } from '../base/controls';
import { useAsync } from '../base/hooks';
import { situated } from '../engine/task';
import type { CatalogueEntry, RunData } from '../engine/types';
import { compare, goToStep, sequelOf, stepAddress } from '../lesson/Lesson';
import { Top } from '../live/Frame';
import { useKeys } from '../live/player';
import type { Camera } from '../live/shoot';
import { embedded, lessonStep, prediction, stepNumber } from '../state/place';
import { unfold } from '../state/playback';
import { runs } from '../state/runs';
import { drawData } from '../state/scenes';
import { engine } from '../state/session';
import { drawFields, type Field, ORDER, readFields } from './fields';
import { forgetProgress, lessonOf, lessons, noteStep, reached } from './progress';

const stepsOf = ({ text }: CatalogueEntry): number => JSON.parse(text).steps?.length ?? 0;

function Row({ lesson }: { lesson: ReturnType<typeof lessons>[0] }) {
  const { number, title, minutes, goal, parts, statements } = lesson;
  const all = sum(parts.map(stepsOf));
  const seen = sum(parts.map((part) => Math.min(reached(part.name), stepsOf(part))));
  const open = parts.find((part) => reached(part.name) < stepsOf(part));
  if (!parts.length) return null;
  return (
    <li class={open ? '' : 'finished'}>
      <a
        href={
          open ? stepAddress(open.name, reached(open.name) || 1) : stepAddress(parts[0].name, 1)
        }
      >
        <i>{number}</i> {title}
      </a>
      <small>{!open ? 'done' : seen ? `${seen} of ${all} steps` : `${minutes} min`}</small>
      <p>{goal}</p>
      {statements.length > 0 && (
        <details>
          <summary>What people say, and what is true</summary>
          {statements.map(({ claim, verdict }) => (
            <p key={claim}>
              <b>“{`${claim}`}”</b> {`${verdict}`}
            </p>
          ))}
        </details>
      )}
    </li>
  );
}

export function Course() {
  useEffect(() => {
    document.title = 'The course · Fallacy';
  }, []);
  return (
    <div class="live course">
      <Top>
        <nav class="places" aria-label="Pages">
          <a href="#live=raft">Live cluster</a>
          <a href="#scenarios">Scenarios</a>
        </nav>
      </Top>
      <main>
        <h1>Predict what a system will do, then watch it.</h1>
        <p>
          Every lesson runs in this page. Your browser keeps your progress.{' '}
          <Button class="link" onClick={forgetProgress}>
            Forget it
          </Button>
        </p>
        <ol>
          {lessons().map((lesson) => (
            <Row key={lesson.number} lesson={lesson} />
          ))}
        </ol>
      </main>
    </div>
  );
}

/** Also notes that the reader has come so far. */
export function Whereabouts({ scenario, step }: { scenario: string; step: number }) {
  const lesson = lessonOf(scenario);
  useEffect(() => noteStep(scenario, step), [scenario, step]);
  if (!lesson) return null;
  const part = lesson.parts.findIndex(({ name }) => name === scenario) + 1;
  return (
    <a class="whereabouts" href="#course">
      <b>Lesson {lesson.number}</b> {lesson.title}
      {lesson.parts.length > 1 && ` · part ${part} of ${lesson.parts.length}`}
    </a>
  );
}

/** A clicker first answers the question or runs the change, and then goes on. */
function onClicker(key: string): boolean {
  const [run, second] = runs.value;
  const step = lessonStep.value;
  const number = stepNumber.value;
  if (!step || !key.startsWith('Page')) return false;
  if (key === 'PageUp') goToStep(run, Math.max(1, number - 1));
  else if (step.kind === 'predict' && prediction.value === null) {
    prediction.value = step.correct;
    unfold(step.atNs ?? 0);
  } else if ((step.kind === 'change' || step.kind === 'task') && !second)
    compare(run, situated(step, step.sets));
  else if (number < run.steps.length) goToStep(run, number + 1);
  else {
    const sequel = sequelOf(run.spec.name);
    location.assign(sequel ? stepAddress(sequel.name, 1) : '#course');
  }
  return true;
}

let readRun: Camera | undefined;

/** Has the diagram draw the fields that the step names. */
function Fields({ names }: { names: string[] }) {
  const shown = runs.value;
  const { value, error, pending } = useAsync(async () => {
    readRun ??= engine.camera('fields');
    const fields = new Map<RunData, Field[]>();
    for (const run of shown) fields.set(run, readFields(await readRun(run.spec, 0), names));
    return fields;
  }, [shown, names]);
  useLayoutEffect(() => {
    drawData.value = (pen, scene) =>
      drawFields(pen, scene, value?.get(scene.run) ?? [], names.includes(ORDER));
    return () => {
      drawData.value = undefined;
    };
  }, [value]);
  const missing = names.filter(
    (name) =>
      name !== ORDER && value && ![...value.values()].flat().some((field) => field.name === name),
  );
  return (
    <p class="bad" aria-busy={pending} hidden={!error && !missing.length}>
      {error ?? `No node of this run has the field “${missing[0]}”, which the step draws.`}
    </p>
  );
}

export function CourseBar() {
  const run = runs.value.at(0);
  useKeys(onClicker);
  const step = lessonStep.value;
  const own = run && step && !embedded.value && run.spec.text === undefined;
  // A step that was written for the live cluster goes there, unless it comes with an attempt.
  const live = own && step.show.length > 0 && run.live && runs.value.length === 1;
  useEffect(() => {
    if (live) location.replace(stepAddress(run.spec.name, stepNumber.value));
  }, [live]);
  return (
    <>
      {own && <Whereabouts scenario={run.spec.name} step={stepNumber.value} />}
      {run?.live && step && step.draw.length > 0 && <Fields names={step.draw} />}
    </>
  );
}
