// The search: a text matches if it holds every word of the query.
import type { RunData } from '../engine/types';

const normal = (text: string) => ` ${text.toLowerCase().replace(/[\s_,:;()]+/g, ' ')} `;

export function textMatcher(query: string): (text: string) => boolean {
  // A word that ends in a digit must end there, so that "n1" does not find n12.
  const words = normal(query)
    .trim()
    .split(' ')
    .map((word) => word.replace(/\d$/, '$& '));
  return (text) => {
    const haystack = normal(text);
    return words.every((word) => haystack.includes(word));
  };
}

/** Matches a message by its name, its sender and its receiver. */
export function messageMatcher({ messages, messageNames, nodes }: RunData, query: string) {
  if (!query.trim()) return () => true;
  const matches = textMatcher(query);
  const known = new Map<number, boolean>();
  return (i: number) => {
    const { name, from, to } = messages;
    const key = (name[i] * nodes.length + from[i]) * nodes.length + to[i];
    if (!known.has(key)) {
      known.set(
        key,
        matches(`${messageNames[name[i]]} ${nodes[from[i]].name} ${nodes[to[i]].name}`),
      );
    }
    return known.get(key);
  };
}
