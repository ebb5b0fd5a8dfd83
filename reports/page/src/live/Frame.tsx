// What the front page, the course and its live lessons have in common.
import type { ComponentChildren } from 'preact';
import { Button } from '../base/controls';
import { dark } from '../state/screen';

export const Top = ({ children }: { children: ComponentChildren }) => (
  <header>
    <a class="brand" href="#live=raft">
      Fallacy
    </a>
    {children}
    <Button
      class="symbol theme"
      aria-label="Dark theme"
      aria-pressed={dark.value}
      onClick={() => {
        dark.value = !dark.value;
      }}
    />
  </header>
);

const COLOURS: Record<string, string> = { '*': 'leads', '~': 'campaigns', '!': 'bad' };

/** A title of story.ts, in its colours. */
export const Coloured = ({ text }: { text: string }) =>
  text
    .replaceAll(' = ', '\u00a0=\u00a0')
    .split(/(\*.+?\*|~.+?~|!.+?!)/)
    .map((part, i) =>
      i % 2 ? (
        <em key={i} class={COLOURS[part[0]]}>
          {part.slice(1, -1)}
        </em>
      ) : (
        part
      ),
    );

export function Choice<T extends string>(props: {
  label: string;
  value: T;
  options: readonly T[];
  words?: (option: T) => string;
  onChange: (option: T) => void;
}) {
  return (
    <fieldset class="choice" aria-label={props.label}>
      <span aria-hidden="true">{props.label}</span>
      {props.options.map((option) => (
        <Button
          key={option}
          aria-pressed={option === props.value}
          onClick={() => props.onChange(option)}
        >
          {props.words?.(option) ?? option}
        </Button>
      ))}
    </fieldset>
  );
}
