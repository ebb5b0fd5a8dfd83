// The answers to a prediction. Once the reader has chosen, they show which one is right.
import { Button } from '../base/controls';
import type { LessonStep } from '../engine/types';

interface Props {
  class: string;
  step: LessonStep;
  chosen: number | null;
  onChoose: (choice: number) => void;
}

export function Choices({ class: look, step, chosen, onChoose }: Props) {
  return (
    <fieldset class={look} aria-label="Your prediction">
      {step.choices.map((text, i) => (
        <Button
          key={text}
          class={chosen === null ? '' : i === step.correct ? 'right' : 'wrong'}
          aria-pressed={i === chosen}
          aria-disabled={chosen !== null}
          onClick={() => chosen === null && onChoose(i)}
        >
          {text}
        </Button>
      ))}
    </fieldset>
  );
}
