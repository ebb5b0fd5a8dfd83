// On paper, a lesson lists its questions and tasks without their answers.
import { count } from '../base/format';
import type { LessonStep, Run } from '../engine/types';
import { lessonTitle } from '../shell/Catalogue';
import { engine } from '../state/session';
import { settingName } from '../words/premise';

export const isQuestion = ({ kind }: LessonStep) => kind === 'predict' || kind === 'task';

const optionsOf = ({ choices, knobs, faults, names }: LessonStep) => [
  ...choices,
  ...knobs.map(
    ({ path, values }) => `${names[path]?.[0] ?? settingName(path)}: ${values.join(', ')}`,
  ),
  ...(faults ? [`You may add ${count(faults, 'fault')}.`] : []),
];

export function Worksheet({ run }: { run: Run }) {
  const entry = engine.catalogue.find(({ name }) => name === run.spec.name);
  return (
    <div class="worksheet">
      <h2>{lessonTitle({ title: run.title, course: entry?.course })}</h2>
      <ol>
        {run.steps.filter(isQuestion).map((step) => (
          <li key={step} value={run.steps.indexOf(step) + 1}>
            {step.text}
            <ul>
              {optionsOf(step).map((option) => (
                <li key={option}>{option}</li>
              ))}
            </ul>
          </li>
        ))}
      </ol>
    </div>
  );
}
