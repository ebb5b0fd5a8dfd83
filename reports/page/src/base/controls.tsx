// Form controls and disclosures with accessible names.
import type { ComponentChildren, JSX } from 'preact';
import { useState } from 'preact/hooks';

export const Button = (props: JSX.ButtonHTMLAttributes) => <button type="button" {...props} />;

interface SelectProps<T> {
  label: string;
  value: T;
  options: readonly T[];
  words?: (option: T) => string;
  onChange: (option: T) => void;
}

export function Select<T>({ label, value, options, words = String, onChange }: SelectProps<T>) {
  return (
    <select
      aria-label={label}
      value={options.indexOf(value)}
      onChange={(event) => onChange(options[event.currentTarget.selectedIndex])}
    >
      {options.map((option, i) => (
        <option key={i} value={i}>
          {words(option)}
        </option>
      ))}
    </select>
  );
}

/** A text that takes effect on Enter, or when the field loses the focus. */
export function Field(props: { label: string; value: string; onChange: (text: string) => void }) {
  const [draft, setDraft] = useState<string>();
  function commit(text: string) {
    setDraft(undefined);
    props.onChange(text.trim());
  }
  return (
    <input
      aria-label={props.label}
      value={draft ?? props.value}
      spellcheck={false}
      onInput={(event) => setDraft(event.currentTarget.value)}
      onChange={(event) => commit(event.currentTarget.value)}
      onBlur={() => setDraft(undefined)}
    />
  );
}

export function Search(props: { label: string; value: string; onChange: (text: string) => void }) {
  return (
    <input
      type="search"
      aria-label={props.label}
      placeholder={props.label}
      maxLength={100}
      value={props.value}
      onInput={(event) => props.onChange(event.currentTarget.value)}
    />
  );
}

export function Checkbox(props: { label: string; on: boolean; onChange: (on: boolean) => void }) {
  return (
    <label class="checkbox">
      <input type="checkbox" checked={props.on} onChange={() => props.onChange(!props.on)} />
      {props.label}
    </label>
  );
}

/** Renders its children only while it is open. */
export function Disclosure(props: { title: string; children: ComponentChildren }) {
  const [open, setOpen] = useState(false);
  return (
    <details onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>{props.title}</summary>
      {open && props.children}
    </details>
  );
}

/** Copies a text. Where the browser forbids that, it shows the text to copy by hand. */
export function CopyButton(props: { label: string; text: () => string | Promise<string> }) {
  const [copied, setCopied] = useState(false);
  async function copy() {
    const text = await props.text();
    try {
      await navigator.clipboard.writeText(text);
      setCopied(true);
      setTimeout(() => setCopied(false), 1500);
    } catch {
      prompt(props.label, text);
    }
  }
  return (
    <Button aria-live="polite" onClick={copy}>
      {copied ? 'Copied' : props.label}
    </Button>
  );
}

/** An event handler that assigns its argument to a signal. */
export const setter =
  <T,>(target: { value: T }) =>
  (value: T) => {
    target.value = value;
  };
