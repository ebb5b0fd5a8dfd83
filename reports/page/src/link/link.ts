// The address after "#". docs/page.md lists its keys. A link comes from a stranger: reading one
// either returns a valid place or throws an error that says what is wrong.
import { shorten } from '../base/format';
import { MS } from '../base/span';
import type { Folds } from '../diagram/layout/lanes';
import type { RunSpec, Span } from '../engine/types';
import { pack, unpack } from './packing';

/** Runs, and how to look at them. The page chooses whatever is absent. */
export interface Place {
  /** None (the file's first page), one, or two to compare. */
  specs: RunSpec[];
  timeNs?: number;
  /** One of the events of that time, by its row in the inspected run. */
  event?: number;
  view?: Span;
  story?: boolean;
  /** The step of the lesson, from 1. */
  step?: number;
  query?: string;
  scope?: string;
  clocks?: boolean;
  hiddenClasses?: number[];
  folds?: Folds;
  /** The run that is inspected, from 0, and its selected message. */
  focus?: number;
  message?: number;
  embed?: boolean;
  /** The leading digits of the hashes that the sender saw. */
  hashes?: string[];
}

const VERSION = 1;
const LENGTH_MAX = 200_000;
const TIME = '\\d{1,10}(\\.\\d{1,6})?';
const TEXT = ['[^]{1,200}', 'a text of 1 to 200 characters'];
const FLAG = ['', 'no value'];
const SET = ['(?=[^=]+=)[\\P{Cc}\\n\\t]+', 'PATH=VALUE without control characters'];
const SEED = ['\\d{1,20}', 'a whole number of at most 64 bits'];
const PACKED = ['[\\w-]+', 'a packed scenario'];

/** For each key, the pattern of its value and the words for that pattern. */
const KEYS = new Map(
  Object.entries({
    v: [String(VERSION), String(VERSION)],
    run: TEXT,
    json: PACKED,
    seed: SEED,
    set: SET,
    also: SET,
    run2: TEXT,
    json2: PACKED,
    seed2: SEED,
    set2: SET,
    t: [TIME, 'milliseconds with at most 6 decimals'],
    view: [`${TIME}~${TIME}`, 'FROM~UNTIL in milliseconds with at most 6 decimals'],
    form: ['story|overview', 'story or overview'],
    step: ['\\d{1,3}', 'the number of a step'],
    find: TEXT,
    scope: TEXT,
    hide: ['[0-3]', 'a class of messages, 0 to 3'],
    fold: TEXT,
    unfold: TEXT,
    focus: ['[01]', '0 or 1'],
    message: ['\\d{1,9}', 'the number of a message'],
    event: ['\\d{1,9}', 'the number of an event'],
    clocks: FLAG,
    embed: FLAG,
    hash: ['[0-9a-f]{0,16}', 'hexadecimal digits'],
    end: FLAG,
  }),
);

/** The changes that `b` adds to `a`, or null if `b` is not `a` with more changes. */
export function addedSets(a: RunSpec, b: RunSpec): string[] | null {
  const same =
    a.name === b.name && a.text === b.text && a.sets.every((set, i) => set === b.sets[i]);
  return same ? b.sets.slice(a.sets.length) : null;
}

export const sameSpec = (a: RunSpec, b: RunSpec) =>
  a.seed === b.seed && addedSets(a, b)?.length === 0;

export const withSets = (spec: RunSpec, sets: string[]): RunSpec => ({
  ...spec,
  sets: [...spec.sets, ...sets],
});

export function checkVersion(pairs: URLSearchParams) {
  if (Number(pairs.get('v')) > VERSION) {
    throw new Error('This link comes from a newer version of Fallacy. Open it with a newer page.');
  }
  if (pairs.has('v') && !pairs.has('end')) {
    throw new Error('This link is cut off. A complete link ends in “&end”.');
  }
}

function validate(pairs: URLSearchParams) {
  checkVersion(pairs);
  for (const [key, value] of pairs) {
    const [pattern, expected] = KEYS.get(key) ?? [];
    if (!expected) throw new Error(`This link has the unknown key “${shorten(key, 30)}”.`);
    if (!new RegExp(`^(${pattern})$`, 'u').test(value)) {
      throw new Error(`This link has “${shorten(value, 30)}” for “${key}”; expected ${expected}.`);
    }
  }
  if (!pairs.has('run')) throw new Error('This link names no scenario; expected run=NAME.');
}

async function readSpec(pairs: URLSearchParams, suffix: string): Promise<RunSpec> {
  const seed = pairs.get(`seed${suffix}`) ?? undefined;
  if (seed && BigInt(seed) >> 64n) throw new Error('The seed in this link exceeds 64 bits.');
  const spec = { name: pairs.get(`run${suffix}`) ?? '', sets: pairs.getAll(`set${suffix}`), seed };
  const packed = pairs.get(`json${suffix}`);
  try {
    return packed ? { ...spec, text: await unpack(packed) } : spec;
  } catch {
    throw new Error('The scenario in this link is damaged, or larger than 1 MiB.');
  }
}

export async function readLink(fragment: string): Promise<Place> {
  if (!fragment) return { specs: [] };
  if (fragment.length > LENGTH_MAX) throw new Error('This link is too long.');
  const pairs = new URLSearchParams(fragment);
  validate(pairs);
  const specs = [await readSpec(pairs, '')];
  if (pairs.has('run2')) specs.push(await readSpec(pairs, '2'));
  else if (pairs.has('also')) specs.push(withSets(specs[0], pairs.getAll('also')));

  const read = <T>(key: string, parse: (text: string) => T) => pairs.getAll(key).map(parse).at(-1);
  const time = (text: string) => Math.round(Number(text) * MS);
  const view = read('view', (text) => text.split('~').map(time));
  if (view && view[0] >= view[1])
    throw new Error('The view in this link must end after it begins.');
  return {
    specs,
    timeNs: read('t', time),
    view: view && { fromNs: view[0], untilNs: view[1] },
    story: read('form', (form) => form === 'story'),
    step: read('step', Number),
    query: read('find', String),
    scope: read('scope', String),
    hiddenClasses: pairs.getAll('hide').map(Number),
    folds: new Map(
      [...pairs]
        .filter(([key]) => key.endsWith('fold'))
        .map(([key, name]) => [name, key === 'fold']),
    ),
    focus: read('focus', Number),
    message: read('message', Number),
    event: read('event', Number),
    clocks: read('clocks', () => true),
    embed: read('embed', () => true),
    hashes: pairs.getAll('hash'),
  };
}

export async function writeLink(place: Place): Promise<string> {
  const [first, second] = place.specs;
  if (!first) return '';
  const pairs = new URLSearchParams({ v: String(VERSION) });
  function write(key: string, ...values: (string | number | undefined)[]) {
    for (const value of values) if (value !== undefined) pairs.append(key, String(value));
  }
  async function writeSpec(spec: RunSpec, suffix: string) {
    write(`run${suffix}`, spec.name);
    write(`json${suffix}`, spec.text && (await pack(spec.text)));
    write(`seed${suffix}`, spec.seed);
    write(`set${suffix}`, ...spec.sets);
  }
  await writeSpec(first, '');
  const added = second && second.seed === first.seed ? addedSets(first, second) : null;
  if (added?.length) write('also', ...added);
  else if (second) await writeSpec(second, '2');

  const { timeNs, view, story } = place;
  write('t', timeNs && timeNs / MS);
  write('view', view && `${view.fromNs / MS}~${view.untilNs / MS}`);
  if (story !== undefined) write('form', story ? 'story' : 'overview');
  write('step', place.step);
  write('find', place.query || undefined);
  write('scope', place.scope || undefined);
  write('hide', ...(place.hiddenClasses ?? []));
  for (const [name, folded] of place.folds ?? []) {
    if (folded !== undefined) write(folded ? 'fold' : 'unfold', name);
  }
  write('focus', second && place.focus);
  write('message', place.message);
  write('event', place.event);
  write('hash', ...(place.hashes ?? []));
  const flags = (['clocks', 'embed'] as const).filter((flag) => place[flag]);
  return [String(pairs).replace(/%2F|%7E/g, decodeURIComponent), ...flags, 'end'].join('&');
}
