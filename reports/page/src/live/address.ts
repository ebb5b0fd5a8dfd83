// A link to the live cluster. docs/page.md lists its keys. Reading one either returns a possible
// situation or throws an error that says what is wrong.
import { shorten } from '../base/format';
import { checkVersion } from '../link/link';
import {
  ACTIONS_MAX,
  type Action,
  CLIENTS,
  type Client,
  type Deed,
  SERVER_VERBS,
  serverNames,
  TIME_MAX_MS,
} from './actions';
import {
  DIAL_KEYS,
  DIALS,
  DISTANCES,
  fitted,
  SERVER_COUNTS,
  type Setup,
  STANDARD,
  SYSTEM_KEYS,
  type SystemKey,
} from './systems';

export interface Situation {
  system: SystemKey;
  beside?: SystemKey;
  setup: Setup;
  actions: Action[];
  /** Without it, the time at which the last action has played out. */
  at?: number;
}

const SETUP_KEYS = ['servers', 'apart', ...DIAL_KEYS] as const;
const KEYS = ['live', 'v', 'beside', 'do', 't', 'end', ...SETUP_KEYS];

function wordsOf(deed: Deed): (string | number)[] {
  if ('client' in deed) return [deed.client, deed.server];
  if ('ordinal' in deed)
    return [deed.system, deed.from, deed.to, deed.ordinal, Math.round(deed.ms * 1000)];
  return 'server' in deed ? [deed.server] : 'side' in deed ? deed.side : [];
}

export function writeSituation({ system, beside, setup, actions, at }: Situation): string {
  const steps = actions.map((action) => [action.at, action.does, ...wordsOf(action)].join('-'));
  return [
    `live=${system}&v=1`,
    beside && `beside=${beside}`,
    ...SETUP_KEYS.map((key) => setup[key] !== STANDARD[key] && `${key}=${setup[key]}`),
    steps.length > 0 && `do=${steps.join('_')}`,
    at !== undefined && `t=${at.toFixed(3)}`,
    'end',
  ]
    .filter(Boolean)
    .join('&');
}

function choice<T>(what: string, text: string | undefined, options: readonly T[]): T {
  const found = options.find((option) => `${option}` === text);
  if (found !== undefined) return found;
  throw new Error(
    `This link has “${shorten(text ?? '', 30)}” for ${what}; expected ${options.join(', ')}.`,
  );
}

function quantity(what: string, text: string, pattern: RegExp, most: number): number {
  if (pattern.test(text) && Number(text) <= most) return Number(text);
  throw new Error(
    `This link has “${shorten(text ?? '', 30)}” for ${what}; expected a number up to ${most}.`,
  );
}

const time = (text: string) => quantity('a time', text, /^\d+(\.\d{1,3})?$/, TIME_MAX_MS);

function readDeed([verb, ...words]: string[], servers: string[]): Deed {
  const verbs = ['write', 'read', 'split', 'heal', 'drop', 'delay', ...SERVER_VERBS] as const;
  const does = choice('an action', verb, verbs);
  const server = (word: string) => choice('a server', word, servers);
  const actors = [...servers, ...CLIENTS, 'controller'];
  switch (does) {
    case 'write':
    case 'read':
      return {
        does,
        client: choice<Client>('a client', words[0], CLIENTS),
        server: server(words[1]),
      };
    case 'split':
      if (!words.length || words.length > servers.length / 2 + 3)
        throw new Error('A split in this link must name its smaller side.');
      return { does, side: words.map((word) => choice('a side', word, actors)) };
    case 'heal':
      return { does };
    case 'drop':
    case 'delay': {
      const [from, to] = [1, 2].map((i) => choice('a node', words[i], [...actors, 'app1', 'app2']));
      const system = choice('a system', words[0], SYSTEM_KEYS);
      const ordinal = quantity('a message', words[3], /^[1-9]\d*$/, 1e9);
      return {
        does,
        system,
        from,
        to,
        ordinal,
        ms: quantity('a delay', words[4], /^\d+$/, 1e10) / 1000,
      };
    }
    default:
      return { does, server: server(words[0]) };
  }
}

export function readSituation(fragment: string): Situation {
  const pairs = new URLSearchParams(fragment);
  checkVersion(pairs);
  for (const key of pairs.keys())
    if (!KEYS.includes(key))
      throw new Error(`This link has the unknown key “${shorten(key, 30)}”.`);
  const read = <T>(key: string, options: readonly T[]) =>
    pairs.has(key) ? choice(`“${key}”`, pairs.get(key) ?? '', options) : undefined;
  const wanted = { ...STANDARD, servers: read('servers', SERVER_COUNTS) ?? STANDARD.servers };
  wanted.apart = read('apart', Object.keys(DISTANCES) as Setup['apart'][]) ?? wanted.apart;
  for (const key of DIAL_KEYS)
    wanted[key] = read(key, DIALS[key].values(wanted.servers)) ?? wanted[key];
  const setup = fitted(wanted);
  const steps = pairs.get('do')?.split('_') ?? [];
  if (steps.length > ACTIONS_MAX)
    throw new Error(`This link has more than ${ACTIONS_MAX} actions.`);
  const actions = steps.map((step): Action => {
    const [at, ...words] = step.split('-');
    return { at: time(at), ...readDeed(words, serverNames(setup.servers)) };
  });
  if (actions.some(({ at }, i) => at <= (actions[i - 1]?.at ?? 0)))
    throw new Error('The actions in this link are not in the order of their times.');
  const system = read('live', SYSTEM_KEYS) ?? 'raft';
  const beside = read('beside', SYSTEM_KEYS);
  const at = pairs.has('t') ? time(pairs.get('t') ?? '') : undefined;
  return { system, beside: beside === system ? undefined : beside, setup, actions, at };
}
