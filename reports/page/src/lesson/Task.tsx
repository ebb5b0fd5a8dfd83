// A task that checks itself. The reader's attempt is the second run.
import { Button, CopyButton, Select } from '../base/controls';
import { count, sentence, spaced } from '../base/format';
import { useAsync } from '../base/hooks';
import { valueAt } from '../engine/scenario';
import { situated } from '../engine/task';
import type { LessonStep, Run } from '../engine/types';
import { withSets } from '../link/link';
import { currentPlace } from '../state/place';
import { runs } from '../state/runs';
import { addressOf, branch, engine } from '../state/session';
import { changeSetting, changesOf } from '../whatif/changes';
import { FaultActions } from '../whatif/FaultActions';
import { settingName, splitSet } from '../words/premise';
import type { StepProps } from './Lesson';

interface KnobProps {
  step: LessonStep;
  knob: LessonStep['knobs'][number];
  /** The scenario's text, and the reader's changes. */
  text: string;
  sets: string[];
  /** Its value if the scenario does not give one. */
  standard?: string;
  onChange: (value: string) => void;
}

export function Knob({ step, knob, text, sets, standard, onChange }: KnobProps) {
  const { path, values } = knob;
  const [label, ...names] = step.names[path] ?? [settingName(path)];
  const value = new Map(sets.map(splitSet)).get(path) ?? '';
  const given =
    new Map(step.given.map(splitSet)).get(path) ??
    valueAt(JSON.parse(text), path) ??
    standard ??
    'as it is';
  // The given value is no change.
  const listed = values.map((each) => (each === given && each !== value ? '' : each));
  const options = values.includes(given) ? listed : ['', ...listed];
  const words = (option: string) =>
    names[values.indexOf(option || given)] ??
    { true: 'on', false: 'off' }[option || given] ??
    spaced(option || given).replaceAll('"', '');
  return (
    <p class="row">
      {label}
      <Select {...{ label, value, options, words, onChange }} />
    </p>
  );
}

function Verdict({ run, step, attempt }: StepProps & { attempt: Run }) {
  const { value, error } = useAsync(() => engine.checkTask(step, run, attempt.spec), [attempt]);
  if (!value)
    return (
      <p class="reason" aria-busy={!error}>
        {error ?? 'Checking…'}
      </p>
    );
  if (!value.solved)
    return (
      <p class="reason">
        <b class="bad">Not yet.</b> {value.reasons.map(sentence).join(' ')}
      </p>
    );
  // A link can carry a scenario of its own, with an easier task.
  const verdict =
    run.spec.text === undefined
      ? 'Solved'
      : 'Met in a scenario from the link, which is not a lesson of this file';
  const line = `${verdict}, hash ${value.hash}: ${value.command}`;
  return (
    <>
      <p class="reason">
        <b>{verdict}.</b> {step.because}
      </p>
      <p class="result actions">
        <code>{line}</code>
        <CopyButton
          label="Copy the result"
          text={async () => `${line}\n${await addressOf(currentPlace.value)}`}
        />
      </p>
    </>
  );
}

export function Task({ run, step }: StepProps) {
  const attempt = runs.value.at(1);
  const settings = run.groups.flatMap((group) => group.settings);
  const tryWith = (sets: string[]) => branch(withSets(run.spec, situated(step, sets)));
  function turn(path: string, value: string) {
    if (!step.given.length) return changeSetting(attempt ?? run, path, value);
    const kept = changesOf(attempt ?? run).filter((set) => splitSet(set)[0] !== path);
    tryWith(value ? [...kept, `${path}=${value}`] : kept);
  }
  return (
    <>
      <div class="task">
        {step.knobs.map((knob) => (
          <Knob
            key={knob.path}
            {...{ step, knob }}
            text={run.scenario}
            standard={settings.find(({ path }) => path === knob.path)?.value}
            sets={changesOf(attempt ?? run)}
            onChange={(value) => turn(knob.path, value)}
          />
        ))}
        {step.faults > 0 && <FaultActions run={attempt ?? run} />}
        {attempt && (
          <p class="row">
            <Button class="link" onClick={() => branch(run.spec)}>
              Start again
            </Button>
            <Button class="link" onClick={() => tryWith(step.sets)}>
              Show a solution
            </Button>
          </p>
        )}
      </div>
      <div role="status">
        {attempt && <Verdict run={run} step={step} attempt={attempt} />}
        {!attempt && step.faults > 0 && (
          <p class="reason">
            You may add {count(step.faults, 'fault')}. First select a time in the diagram, or type
            it into the underlined field below the diagram.
          </p>
        )}
      </div>
    </>
  );
}
