// The window and the reader's preferences.
import { computed, effect, signal } from '@preact/signals';
import { PRINT_EVENTS } from '../base/hooks';
import { DARK, LIGHT } from '../styles/palette';

export function media(query: string) {
  const list = matchMedia(query);
  const matches = signal(list.matches);
  list.addEventListener('change', () => {
    matches.value = list.matches;
  });
  return matches;
}

export const phone = media('screen and (max-width: 719px)');
export const reducedMotion = media('(prefers-reduced-motion: reduce)');
export const dark = media('(prefers-color-scheme: dark)');
const printing = signal(false);

export const palette = computed(() => (dark.value && !printing.value ? DARK : LIGHT));

export function followScreen() {
  for (const type of PRINT_EVENTS) {
    addEventListener(type, () => {
      printing.value = type === 'beforeprint';
      document.body.classList.toggle('paper', printing.value);
    });
  }
  effect(() => {
    const { style } = document.documentElement;
    for (const [name, colour] of Object.entries(palette.value))
      style.setProperty(`--${name}`, colour);
    style.colorScheme = palette.value === DARK ? 'dark' : 'light';
  });
}
