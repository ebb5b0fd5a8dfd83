// The current step of a lesson, in place of the headline.
import { Button } from '../base/controls';
import { list } from '../base/format';
import type { LessonStep, Run, RunSpec } from '../engine/types';
import { sameSpec, withSets } from '../link/link';
import { Reason, Sentences } from '../shell/Headline';
import { embedded, lessonStep, prediction, stepNumber } from '../state/place';
import { unfold } from '../state/playback';
import { runs, specs } from '../state/runs';
import { engine, open } from '../state/session';
import { changeWords, splitSet } from '../words/premise';
import { Choices } from './Choices';
import { Evidence } from './Evidence';
import { Task } from './Task';
import { isQuestion } from './Worksheet';

export interface StepProps {
  run: Run;
  step: LessonStep;
}

function Predict({ run, step }: StepProps) {
  const chosen = prediction.value;
  function choose(choice: number) {
    prediction.value = choice;
    unfold(step.atNs ?? 0);
  }
  return (
    <>
      <Choices class="row actions choices" {...{ step, chosen }} onChoose={choose} />
      <p class="reason" role="status">
        {chosen !== null && (
          <>
            {chosen === step.correct ? (
              <b>Correct.</b>
            ) : (
              <b class="bad">No, the answer is “{step.choices[step.correct]}”.</b>
            )}{' '}
            {step.because} <Evidence spec={run.spec} step={step} />
          </>
        )}
      </p>
    </>
  );
}

/** The step chooses the view anew, because the change may bring in what it is about. */
export const compare = ({ spec }: Run, sets: string[]) =>
  open({ specs: sets.length ? [spec, withSets(spec, sets)] : [spec], step: stepNumber.value });

function Change({ run, step }: StepProps) {
  const second = runs.value.at(1);
  const compared = second !== undefined && sameSpec(second.spec, withSets(run.spec, step.sets));
  // Once one change has a name, the names describe them all.
  const named = step.sets.flatMap((set) => step.names[splitSet(set)[0]]?.at(-1) ?? []);
  return (
    <div class="change">
      <p class="row actions choices">
        <Button aria-pressed={compared} onClick={() => compare(run, compared ? [] : step.sets)}>
          Run with {list(named.length ? named : step.sets.map((set) => changeWords(run, set)))}
        </Button>
      </p>
      <p class="reason" role="status">
        {compared && (
          <>
            <b>{step.because}</b> <Evidence spec={run.spec} step={step} />
          </>
        )}
      </p>
    </div>
  );
}

const Watch = ({ run, step }: StepProps) => (
  <p class="reason">
    <Reason text={step.because || (step.kind === 'run' ? run.why : '')} />{' '}
    <Evidence spec={run.spec} step={step} />
  </p>
);

const BODIES = { predict: Predict, run: Watch, see: Watch, change: Change, task: Task };

/** The reader's last attempt at each task, for as long as the scenario is open. */
const attempts = new WeakMap<LessonStep, RunSpec[]>();

/** A lesson is written for the unchanged scenario. Step 0 leaves the lesson. */
export function goToStep({ spec: { name, text }, steps }: Run, step: number) {
  if (lessonStep.value?.kind === 'task') attempts.set(lessonStep.value, specs.value.slice(1));
  return open({
    specs: [{ name, text, sets: [] }, ...(attempts.get(steps[step - 1]) ?? [])],
    step,
  });
}

export const stepAddress = (run: string, step: number) =>
  `#${new URLSearchParams({ run })}&step=${step}`;

/** The scenario that follows in the course. */
export function sequelOf(scenario: string) {
  const own = engine.catalogue.find(({ name }) => name === scenario)?.course;
  return own && engine.catalogue.find(({ course }) => course?.order === own.order + 1);
}

export function Lesson({ run, step }: StepProps) {
  const Body = BODIES[step.kind];
  const number = stepNumber.value;
  const last = number === run.steps.length;
  const sequel = last && !embedded.value && sequelOf(run.spec.name);
  return (
    <div class={isQuestion(step) ? 'lesson on-worksheet' : 'lesson'}>
      <nav class="tabs" aria-label="Steps of the lesson">
        {run.steps.map(({ kind }, i) => (
          <Button
            key={i}
            aria-pressed={i + 1 === number}
            aria-label={`Step ${i + 1}: ${kind}`}
            onClick={() => goToStep(run, i + 1)}
          >
            {i + 1} <span>{kind}</span>
          </Button>
        ))}
        <Button class="next" onClick={() => goToStep(run, last ? 0 : number + 1)}>
          {last ? 'Explore' : 'Next step ›'}
        </Button>
        {sequel && (
          <Button class="next" onClick={() => location.assign(stepAddress(sequel.name, 1))}>
            Continue ›
          </Button>
        )}
      </nav>
      {number === 1 && step.kind !== 'predict' && step.kind !== 'run' && (
        <p class="given">{run.why}</p>
      )}
      <Sentences sentences={[{ premise: step.text, parts: [], bad: false }]} />
      {step.terms && <p class="terms">{step.terms}</p>}
      <Body key={number} run={run} step={step} />
    </div>
  );
}
