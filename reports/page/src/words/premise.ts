// How the second run of a comparison differs from the first: "With pre_vote on". The words are
// derived from the runs, so a link cannot claim a change that it does not make.
import { unique } from '../base/collections';
import { duration, instant, list, shorten, spaced } from '../base/format';
import { SECOND } from '../base/span';
import { clean } from '../engine';
import type { Run, RunData } from '../engine/types';
import { addedSets } from '../link/link';
import { messageTitle } from './descriptions';

type Fields = Record<string, unknown>;

const exact = (value: unknown, format: (ns: number) => string) =>
  String(value).replace(/^([\d.]+)s$/, (_, seconds) => format(Number(seconds) * SECOND));

const NODE_FAULTS = {
  crash: 'crashed',
  pause: 'paused',
  isolate: 'isolated',
  disconnect: 'disconnected',
};

function faultWords(fault: Fields): string {
  const when = fault.at ? ` at ${exact(fault.at, instant)}` : '';
  const length = fault.for ? ` for ${exact(fault.for, duration)}` : '';
  const [action, verb] = Object.entries(NODE_FAULTS).find(([key]) => key in fault) ?? [];
  if (action) return `${fault[action]} ${verb}${when}${length}`;
  if ('reseed' in fault) return `a reseed at ${exact(fault.at, instant)}`;
  const cut = fault.partition as Fields | undefined;
  if (cut?.of && cut.from) return `${cut.of} cut from ${cut.from}${when}${length}`;
  if (Array.isArray(cut)) return `${cut.join(' cut from ')}${when}${length}`;
  return `another fault${when}`;
}

function fateWords(run: RunData, fate: Fields): string {
  const { messages, nodes } = run;
  const index = messages.ordinal.findIndex(
    (ordinal, i) =>
      ordinal === fate.ordinal &&
      nodes[messages.from[i]].name === fate.from &&
      nodes[messages.to[i]].name === fate.to,
  );
  if (index < 0 && fate.ordinal && !fate.message) return 'a change to a message that is never sent';
  const title =
    fate.message || index < 0
      ? `${spaced(String(fate.message ?? 'message'))} from ${fate.from} to ${fate.to}`
      : messageTitle(run, index);
  return `one ${title} ${fate.drop ? 'lost' : fate.duplicate ? 'duplicated' : 'delayed'}`;
}

/** The name of the setting at a path. */
export const settingName = (path: string) => path.replace(/^nodes\[\d+\]\.(config\.)?/, '');

export function splitSet(set: string): [path: string, value: string] {
  const equals = set.indexOf('=');
  return [set.slice(0, equals), set.slice(equals + 1)];
}

export function settingWords(path: string, value: string): string {
  const name = settingName(path);
  if (name === 'bugs')
    return value === '[]' ? 'no planted bug' : `bug ${value.replace(/[[\]"]/g, '')}`;
  if (value === 'true' || value === 'false') return `${name} ${value === 'true' ? 'on' : 'off'}`;
  return `${name} = ${shorten(value.replace(/^"(.*)"$/, '$1'), 40)}`;
}

/** Words for one PATH=VALUE of `run`. */
export function changeWords(run: RunData, set: string): string {
  const [path, value] = splitSet(clean(set));
  const listName = /^(faults|fates)(\[\d*\])?$/.exec(path)?.[1];
  if (!listName) return settingWords(path, value);
  try {
    const items: Fields[] = [JSON.parse(value)].flat();
    const words = items.map((item) =>
      listName === 'faults' ? faultWords(item) : fateWords(run, item),
    );
    return clean(list(words)) || `no ${listName}`;
  } catch {
    return `other ${listName}`;
  }
}

/** The keys of a scenario that do not influence its run, and the seed. */
const NOT_SETTINGS =
  /^(\$schema|title|why|lesson|steps|source|answer|expect|matrix|checks|twin|seed)/;

function leaves(value: unknown, path = ''): [string, string][] {
  if (NOT_SETTINGS.test(path)) return [];
  if (typeof value !== 'object' || !value || /(bugs|faults|fates|zones)$/.test(path))
    return [[path, JSON.stringify(value)]];
  return Object.entries(value).flatMap(([key, child]) =>
    leaves(child, Array.isArray(value) ? `${path}[${key}]` : path ? `${path}.${key}` : key),
  );
}

/** The differences between two scenario files. */
function scenarioChanges(a: RunData, b: RunData): string[] {
  const [before, after] = [a, b].map((run) => new Map(leaves(scenarioOf(run))));
  return unique([...after.keys(), ...before.keys()])
    .filter((path) => before.get(path) !== after.get(path))
    .map((path) => {
      const value = after.get(path) ?? (path.endsWith('bugs') ? '[]' : undefined);
      if (/^(faults|fates)$/.test(path) || (value?.length ?? 0) > 40)
        return `other ${settingName(path)}`;
      return value ? settingWords(path, value) : `the default ${settingName(path)}`;
    })
    .map((words) => clean(words));
}

/** A recording from elsewhere may lack a readable scenario. */
export function scenarioOf(run: RunData): Fields {
  try {
    return JSON.parse(run.scenario) ?? {};
  } catch {
    return {};
  }
}

/** Names what a PATH=VALUE removes from the faults or fates of `original`. */
function replacedWords(original: RunData, set: string): string {
  const [, name, index] = /^(fault|fate)s(?:\[(\d+)\])?=(?!\[\])/.exec(set) ?? [];
  const items = scenarioOf(original)[`${name}s`];
  if (!Array.isArray(items) || Number(index ?? 0) >= items.length) return '';
  return ` instead of ${index ? `an original ${name}` : `the original ${name}s`}`;
}

/** Null if the runs differ in too much to name, or in nothing. */
export function premiseOf(a: Run, b: Run): string | null {
  const added = addedSets(a.spec, b.spec);
  // A lesson's own change has the name that its author gave it.
  const step =
    a.spec.text === undefined &&
    a.steps?.find(({ kind, sets }) => kind === 'change' && `${sets}` === `${added}`);
  const named = step ? Object.values(step.names).flatMap((names) => names?.at(-1) ?? []) : [];
  if (named.length && a.result.seed === b.result.seed) return `With ${list(named)}`;
  const changes =
    added?.map((set) => changeWords(b, set) + replacedWords(a, set)) ?? scenarioChanges(a, b);
  if (a.result.seed !== b.result.seed) changes.push(`seed ${b.result.seed}`);
  if (changes.length > 3) return added && `With ${changes.length} changes`;
  return changes.length ? `With ${list(changes).replace(/ (on|off)( and \S+ \1)$/, '$2')}` : null;
}

/** What the scenario's lab varies: the values for each path. */
export function matrixOf(run: RunData): Record<string, unknown[]> {
  const { matrix, systems } = scenarioOf(run) as {
    matrix?: Record<string, unknown[]>;
    systems?: { name: string }[];
  };
  return { ...(systems && { system: systems.map(({ name }) => name) }), ...matrix };
}
