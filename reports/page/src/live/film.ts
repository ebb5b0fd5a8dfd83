// A run as the live cluster shows it. reports/page/module/film.h describes the rows.
import { ascending, range } from '../base/collections';
import { majorityOf } from './actions';
import { SYSTEM_KEYS, SYSTEMS, type SystemKey } from './systems';

export interface State {
  at: number;
  status: 'running' | 'down' | 'paused';
  leads: boolean;
  campaigns: boolean;
  term: number;
  value: number;
  /** Sets with a bit for each server. */
  votes: number;
  inSync: number;
  /** The last entries of its log. The value 0 is an entry that writes nothing. */
  log: { index: number; value: number; term: number }[];
  commit: number;
}

export interface Timer {
  at: number;
  since: number;
  earliest: number;
  latest: number;
}

/** `enum sim_says` */
const SAYS = [
  'other',
  'vote',
  'yes',
  'no',
  'lead',
  'write',
  'copy',
  'read',
  'ok',
  'value',
  'refused',
  'redirect',
] as const;

export interface Message {
  from: number;
  to: number;
  ordinal: number;
  name: string;
  says: (typeof SAYS)[number];
  value: number;
  sent: number;
  /** When it was delivered, or dropped at a server that is down. */
  ended: number;
  delivered: boolean;
  resent: boolean;
  /** It is worth slowing the clock for. */
  news: boolean;
}

/** A message on its way. One that is `blocked` gets only part of the way, and may fly again. */
export interface Flight {
  message: Message;
  start: number;
  end: number;
  blocked: boolean;
}

export interface Operation {
  client: string;
  writes: boolean;
  value: number;
  begin: number;
  end: number;
  outcome: 'waits' | 'ok' | 'refused' | 'no answer';
  staleMs: number;
  /** The node that answered; -1 if none did. */
  server: number;
}

export interface Film {
  system: SystemKey;
  /** Of the nodes in the scenario, and of those that stand for them in the picture. */
  names: string[];
  actors: string[];
  servers: number;
  clients: string[];
  /** It has messages and timers from `from` on. */
  from: number;
  until: number;
  states: State[][];
  timers: Timer[][];
  /** The longest time that a timer is set to. */
  timerMs: number;
  cuts: { at: number; sets: number[] }[];
  flights: Flight[];
  /** The usual time of a flight. */
  hopMs: number;
  operations: Operation[];
  /** By value: when a server first had it. */
  held: Map<number, number>;
  losses: { at: number; value: number; lost: boolean }[];
  hash: string;
}

/** The last item up to a time. */
export function latest<T extends { at: number }>(items: T[], at: number): T | undefined {
  let low = 0;
  for (let high = items.length; low < high; ) {
    const middle = (low + high) >>> 1;
    if (items[middle].at <= at) low = middle + 1;
    else high = middle;
  }
  return items[low - 1];
}

export const has = (set: number, place: number) => (set >> place) % 2 === 1;
export const members = (set: number) => range(31).filter((place) => has(set, place));

export const stateAt = (film: Film, server: number, at: number): State =>
  latest(film.states[server], at) ?? film.states[server][0];

export const statesAt = (film: Film, at: number) =>
  film.states.map((_, server) => stateAt(film, server, at));

export const isCut = (film: Film, from: number, to: number, at: number) =>
  has(latest(film.cuts, at)?.sets[from] ?? 0, to);

/** The running servers that a node can talk to, including itself. */
export const reachOf = (film: Film, node: number, at: number) =>
  range(film.servers).filter(
    (server) => stateAt(film, server, at).status === 'running' && !isCut(film, node, server, at),
  );

/** The actors on the side of a split that has fewer servers; empty if there is no split. */
export function cutOffAt(film: Film, at: number): string[] {
  const sets = latest(film.cuts, at)?.sets ?? [];
  const far = sets[0] ?? 0;
  const farServers = members(far).filter((node) => node < film.servers).length;
  const takesFar = 2 * farServers < film.servers;
  return [
    ...new Set(film.actors.filter((_, node) => far && sets[node] && has(far, node) === takesFar)),
  ];
}

/** The leader of the highest term; -1 if a server knows of a higher term that has had a leader. */
export function leaderAt(film: Film, at: number): number {
  const terms = film.states.map(
    (states) => states.findLast((state) => state.at <= at && state.leads)?.term ?? -1,
  );
  return statesAt(film, at).findIndex(({ leads, term }) => leads && term === Math.max(...terms));
}

export const isLost = (film: Film, value: number, at: number) =>
  film.losses.findLast((loss) => loss.value === value && loss.at <= at)?.lost ?? false;

/** A lost write is only doomed while an old primary's side still has it, and serves it to readers.
 * Kafka's readers never see such a record. */
export function lossOf(film: Film, value: number, at: number): 'lost' | 'doomed' | '' {
  if (!isLost(film, value, at)) return '';
  // A state has only the end of its log.
  const keeps = (state: State) =>
    state.status !== 'down' && state.value >= value && isLost(film, state.value, at);
  return film.system !== 'kafka' && statesAt(film, at).some(keeps) ? 'doomed' : 'lost';
}

export type Verdict = Operation['outcome'] | 'stale' | 'lost' | 'doomed' | 'unstored';

/** What has become of an operation by a time. */
export function verdictOf(film: Film, operation: Operation | undefined, at: number): Verdict {
  if (!operation || operation.end > at) return 'waits';
  if (operation.outcome !== 'ok') return operation.outcome;
  if (!operation.writes) return operation.staleMs > 0 ? 'stale' : 'ok';
  const loss = lossOf(film, operation.value, at);
  if (loss) return loss;
  // Only with acks=0 does the answer come before any copy.
  const overdue = at > operation.end + 3 * film.hopMs;
  return overdue && !((film.held.get(operation.value) ?? Infinity) <= at) ? 'unstored' : 'ok';
}

// biome-ignore lint/suspicious/noExplicitAny: each type of row has its own columns
type Row = [type: string, ...columns: any[]];

/** Decides which messages are news. It sees them in the order of their sending. */
class Editor {
  private readonly asked = new Map<string, Message>();
  private readonly passed = new Map<string, Message>();

  constructor(private readonly film: Film) {}

  arrived(message: Message) {
    const { from, to, news, says } = message;
    if (news && /write|copy|read/.test(says)) this.asked.set(`${to} ${from}`, message);
  }

  judge(message: Message, periodic: boolean) {
    const { film } = this;
    const { from, to, says, sent } = message;
    const link = `${from} ${to}`;
    if (/vote|yes|no$/.test(says)) {
      const candidate = says === 'vote' ? from : to;
      message.news = reachOf(film, candidate, sent).length >= majorityOf(film.servers);
    } else if (says === 'copy' || says === 'write') {
      const earlier = this.passed.get(`${link} ${message.value}`);
      const arrives =
        !isCut(film, from, to, sent) &&
        (to >= film.servers || stateAt(film, to, sent).status === 'running');
      message.news = !earlier || (arrives && !earlier.delivered);
      this.passed.set(`${link} ${message.value}`, message);
    } else if (says === 'read' || says === 'lead') {
      message.news = !periodic;
    } else if (says !== 'other' && from < film.servers) {
      const question = this.asked.get(link);
      message.news = this.asked.delete(link);
      if (says === 'value' && question?.says === 'write') message.says = 'ok';
    }
  }
}

function flightsOf(film: Film, messages: Message[]): Flight[] {
  const usual = new Map<string, number>();
  const linkOf = ({ from, to }: Message) => `${Math.min(from, to)} ${Math.max(from, to)}`;
  for (const message of messages) {
    const link = linkOf(message);
    usual.set(link, Math.min(usual.get(link) ?? Infinity, message.ended - message.sent));
  }
  const known = ascending([...usual.values()].filter(Number.isFinite));
  film.hopMs = 1.4 * (known[known.length >> 1] ?? 7);
  return messages.flatMap((message) => {
    const { from, to, sent, ended } = message;
    const hop = Math.min(1.4 * (usual.get(linkOf(message)) ?? Infinity), 4 * film.hopMs);
    const blocked =
      message.resent ||
      ended === Infinity ||
      [sent, Math.min(ended, sent + hop)].some((at) => isCut(film, from, to, at));
    if (!blocked) return { message, start: sent, end: ended, blocked };
    const first = { message, start: sent, end: Math.min(ended, sent + hop), blocked };
    const again = message.delivered && (message.news || message.resent);
    return again ? [first, { message, start: ended - hop, end: ended, blocked: false }] : first;
  });
}

/** The film's time 0 is `startMs` of the run. */
export function readFilm(text: string, span: { startMs: number; from: number; until: number }) {
  const rows: Row[] = JSON.parse(text);
  const ms = (ns: number) => (ns - span.startMs * 1e6) / 1e6;
  const nodes = rows.filter(([type]) => type === 'node');
  const system = SYSTEM_KEYS.find((key) => SYSTEMS[key].kind === nodes[0][2]);
  if (!system) throw new Error(`The live cluster cannot show nodes of the kind ${nodes[0][2]}.`);
  const named = (kind: string) => nodes.filter((node) => node[2] === kind).map((node) => node[1]);
  const servers = named(nodes[0][2]).length;
  const film: Film = {
    system,
    names: nodes.map(([, name]) => name),
    actors: nodes.map(([, name]) => named('')[named('kafka_table').indexOf(name)] ?? name),
    servers,
    clients: named(''),
    from: span.from,
    until: span.until,
    states: range(servers).map(() => []),
    timers: range(servers).map(() => []),
    timerMs: 0,
    cuts: [],
    flights: [],
    hopMs: 0,
    operations: [],
    held: new Map(),
    losses: [],
    hash: '',
  };
  const editor = new Editor(film);
  const messages = new Map<string, Message>();
  const timeouts = new Set<string>();
  for (const [type, ...row] of rows) {
    const at = ms(row[0]);
    if (type === 'state') {
      const [, node, status, leads, campaigns, term, value, votes, inSync, last, commit] = row;
      const [values, terms] = row.slice(-2) as number[][];
      film.states[node].push({
        at,
        status: (['running', 'down', 'paused'] as const)[status],
        leads: leads > 0,
        campaigns: campaigns > 0,
        term,
        value,
        votes,
        inSync,
        commit,
        log: values.map((value, i) => ({
          value,
          term: terms[i],
          index: last + 1 - values.length + i,
        })),
      });
    } else if (type === 'timer') {
      const [since, earliest, latest] = row.slice(2).map(ms);
      film.timers[row[1]].push({ at, since, earliest, latest });
      film.timerMs = Math.max(film.timerMs, latest - since);
    } else if (type === 'cuts') {
      film.cuts.push({ at, sets: row.slice(1) });
    } else if (type === 'send' && film.actors[row[1]] !== film.actors[row[2]]) {
      const [, from, to, ordinal, name, says, value, periodic, resent] = row;
      const message = {
        ...{ from, to, ordinal, name, value, says: SAYS[says], resent: resent > 0 },
        ...{ sent: at, ended: Infinity, delivered: false, news: false },
      };
      if (at > 0) editor.judge(message, periodic > 0);
      messages.set(`${from} ${to} ${ordinal}`, message);
    } else if (type === 'arrive') {
      const message = messages.get(row.slice(1, 4).join(' '));
      if (!message || message.delivered) continue;
      message.delivered = !row[4];
      const down = message.to < servers && stateAt(film, message.to, at).status === 'down';
      if (message.delivered || down) message.ended = at;
      if (message.delivered) editor.arrived(message);
    } else if (type === 'timeout') {
      timeouts.add(`${row}`);
    } else if (type === 'held') {
      film.held.set(row[1], at);
    } else if (type === 'lost') {
      film.losses.push({ at, value: row[1], lost: row[2] > 0 });
    } else if (type === 'operation' && ms(row[3]) < span.until) {
      const [client, writes, value, begin, end, outcome, staleNs, server] = row;
      film.operations.push({
        client: film.names[client],
        writes: writes > 0,
        value,
        begin: ms(begin),
        end: end < 0 || ms(end) >= span.until ? Infinity : ms(end),
        // The history has a read that timed out as failed, because it changes nothing.
        outcome: timeouts.has(`${[end, client]}`)
          ? 'no answer'
          : (['waits', 'ok', 'refused', 'no answer'] as const)[outcome],
        staleMs: staleNs / 1e6,
        server,
      });
    } else if (type === 'end') {
      film.hash = row[0];
    }
  }
  film.flights = flightsOf(film, [...messages.values()]).sort((a, b) => a.start - b.start);
  return film;
}
