// The state of the front page, and all that the reader can do to it. Every change makes a scenario
// of all actions, and runs it again from the start.
import { batch, computed, signal } from '@preact/signals';
import { detailsOf, messageOf } from '../base/hooks';
import { reducedMotion } from '../state/screen';
import { engine } from '../state/session';
import {
  ACTIONS_MAX,
  type Action,
  type Client,
  type Deed,
  serverFor,
  sideAfter,
  statusAfter,
  TIME_MAX_MS,
  usualSide,
} from './actions';
import { readSituation, type Situation, writeSituation } from './address';
import type { Flight } from './film';
import { films, limit, moments, now, pace, paused, project } from './player';
import { aheadMs, type Camera, type Shot, shoot } from './shoot';
import { pairStoryOf, storyOf } from './story';
import {
  failoverMs,
  fitted,
  openingOf,
  patienceOf,
  readyAt,
  type Setup,
  STANDARD,
  SYSTEM_KEYS,
  SYSTEMS,
  type SystemKey,
} from './systems';

const SENTENCE_MS = 2000;
/** After so much watched time without news, the clock waits for the reader. */
const IDLE_MS = 90_000;
/** Browsers limit how often a page may rewrite its address. */
const ADDRESS_DELAY_MS = 300;

const FRESH: Situation = { system: 'raft', setup: STANDARD, actions: [] };

export const situation = signal(FRESH);
/** The films of the systems that are not on the stage, for the table. */
export const others = signal<Shot[]>([]);
/** The stage does not show the last change yet; the table does not. */
export const stageBehind = signal(false);
export const tableBehind = signal(false);
/** Something that the reader should know about the page, not about the cluster. */
export const note = signal('');
/** What a click on a server does. */
export const tool = signal<'crash' | 'pause' | 'timeout'>('crash');
export const chosen = signal<Flight | null>(null);

/** The films on the stage, unless a lesson has left them there. */
export const shots = computed(() => films.value.filter((film): film is Shot => 'take' in film));
const doneCount = computed(
  () => situation.value.actions.filter(({ at }) => at <= now.value).length,
);
/** The actions up to now. */
export const done = computed(() => situation.value.actions.slice(0, doneCount.value));
/** When all that the actions have set off is over. */
export const settledAt = computed(() =>
  Math.max(
    moments.value.at(-1)?.at ?? 0,
    situation.value.actions.at(-1)?.at ?? 0,
    ...films.value.map(({ flights }) => flights.findLast(({ message }) => message.news)?.end ?? 0),
  ),
);
/** A little later, because the other systems may need more round trips, or a failover. */
export const restedAt = computed(() => {
  const { actions, setup } = situation.value;
  if (!actions.length && films.value.every(({ system }) => system !== 'raft')) return 0;
  const fault = actions.findLast(({ does }) => /split|crash|pause/.test(does));
  return Math.max(
    settledAt.value + 6 * (films.value[0]?.hopMs ?? 0),
    fault ? fault.at + failoverMs(setup) : 0,
  );
});

const cameras: Camera[] = [];
export function camera(number: number): Camera {
  cameras[number] ??= engine.camera();
  return cameras[number];
}

/** Runs `task` for the latest request. Requests that come meanwhile are served by one more run. */
function latestOnly(task: () => Promise<void>) {
  let wanted = false;
  let busy = false;
  return async () => {
    wanted = true;
    if (busy) return;
    for (busy = true; wanted; ) {
      wanted = false;
      await task().catch((error) => {
        note.value = [
          messageOf(error),
          ...detailsOf(error).slice(0, 1),
          'Undo, or start over.',
        ].join(' ');
        stageBehind.value = tableBehind.value = false;
      });
    }
    busy = false;
  };
}

let onPage = false;
let settles = false;
let addressTimer: ReturnType<typeof setTimeout>;

const filmOthers = latestOnly(async () => {
  const wanted = situation.value;
  const { system, beside, setup, actions } = wanted;
  const taken: Shot[] = [];
  for (const key of actions.length ? SYSTEM_KEYS : []) {
    if (situation.value !== wanted) return;
    if (key !== system && key !== beside)
      taken.push(await shoot(camera(1), { system: key, setup, actions }));
  }
  others.value = taken;
  tableBehind.value = situation.value !== wanted;
});

const filmStage = latestOnly(async () => {
  const wanted = situation.value;
  const { system, beside, setup, actions } = wanted;
  const keys = beside ? [system, beside] : [system];
  const around = now.value;
  const taken = await Promise.all(
    keys.map((key, i) => shoot(camera(i), { system: key, setup, actions, around })),
  );
  if (!onPage) return;
  const story = beside ? pairStoryOf(taken, setup, actions) : storyOf(taken[0], setup, actions);
  const cruise = Math.min(...keys.map((key) => SYSTEMS[key].cruise / patienceOf(key, setup)));
  batch(() => {
    project(taken, story, setup.apart === 'world' ? Math.max(cruise, 2) : cruise, SENTENCE_MS);
    if (situation.value !== wanted) return;
    stageBehind.value = false;
    if (settles) now.value = Math.max(now.value, restedAt.value);
    settles = false;
    const { watched, virtual } = pace.value;
    const idleAt = virtual(watched(Math.max(settledAt.value, touchedAt)) + IDLE_MS);
    limit.value = Math.min(idleAt, TIME_MAX_MS, ...taken.map(({ until }) => until));
  });
  if (tableBehind.value) filmOthers();
  keepFilmAhead();
});

/** The reader last moved or started the clock at this time. */
let touchedAt = 0;

/** Asks for a new film before the clock leaves the present one. */
export function keepFilmAhead() {
  const at = now.peek();
  const leaves = ({ take, from, until }: Shot) =>
    at > until - aheadMs(take.system, take.setup) / 4 || (from > 0 && at < from + 100);
  if (stageBehind.peek() || !shots.peek().some(leaves) || asked === shots.peek()) return;
  asked = shots.peek();
  filmStage();
}
let asked: Shot[] | undefined;

function change(next: Situation, time?: number) {
  const at =
    time ??
    next.actions.at(-1)?.at ??
    openingOf(next.beside === 'raft' ? 'raft' : next.system, next.setup);
  batch(() => {
    situation.value = next;
    now.value = limit.value = touchedAt = at;
    stageBehind.value = tableBehind.value = true;
    paused.value = false;
    chosen.value = null;
    note.value = '';
  });
  settles = reducedMotion.value;
  filmStage();
  clearTimeout(addressTimer);
  addressTimer = setTimeout(writeAddress, ADDRESS_DELAY_MS);
}

/** What changes have dropped, for Undo. Each left `kept` actions, and was made at the time `at`. */
const dropped = signal<{ setup: Setup; actions: Action[]; at: number; kept: number }[]>([]);

/** A change that may drop actions. */
function rewrite(next: Situation, time?: number) {
  const { setup, actions } = situation.value;
  if (actions.some((action) => !next.actions.includes(action)))
    dropped.value = [
      ...dropped.value,
      { setup, actions, at: now.value, kept: next.actions.length },
    ];
  change(next, time);
}

export function writeAddress() {
  clearTimeout(addressTimer);
  if (onPage && situation.value !== FRESH)
    history.replaceState(null, '', `#${writeSituation({ ...situation.value, at: undefined })}`);
}

export const linkToNow = () =>
  `${location.href.split('#')[0]}#${writeSituation({ ...situation.value, at: now.value })}`;

/** Shows what an address says. Returns the function to call when the page goes elsewhere. */
export function enter(fragment: string) {
  let found = FRESH;
  let problem = '';
  try {
    if (fragment) found = readSituation(fragment);
  } catch (error) {
    problem = `${messageOf(error)} This is a new cluster instead.`;
  }
  onPage = true;
  films.value = others.value = dropped.value = [];
  change(found, found.at);
  clearTimeout(addressTimer);
  settles = found.at === undefined && (settles || found.actions.length > 0);
  paused.value = found.at !== undefined;
  note.value = problem;
  return () => {
    onPage = false;
    clearTimeout(addressTimer);
  };
}

/** Acts now. Acting in the past drops the later actions. `delay` lets time pass before it. */
export function act(deed: Deed, delay = 0) {
  // For a moment after their number has changed, the stage still shows the old servers.
  const named = 'side' in deed ? deed.side : 'server' in deed ? [deed.server] : [];
  if (named.some((name) => Number(name.slice(1)) > situation.value.setup.servers)) return;
  const at = Math.ceil(now.value * 1000 + 1 + delay * 1000) / 1000;
  if (done.value.length >= ACTIONS_MAX || at > TIME_MAX_MS) {
    note.value = `A run has at most ${ACTIONS_MAX} actions and ${TIME_MAX_MS / 60_000} minutes. Undo, or start over.`;
    return;
  }
  rewrite({ ...situation.value, actions: [...done.value, { ...deed, at }] }, at);
}

/** A request waits for Raft's first election, which would otherwise refuse it. */
export function ask(client: Client, does: 'write' | 'read', delay = 0) {
  const { setup } = situation.value;
  act(
    { does, client, server: serverFor(client, setup.servers, done.value) },
    Math.max(delay, readyAt(setup) - now.value),
  );
}

/** What a click on a server does now. */
export function verbFor(server: string, wanted = tool.value) {
  const status = statusAfter(done.value, server);
  if (status !== 'running') return status === 'down' ? 'restart' : 'resume';
  return wanted === 'timeout' && situation.value.system !== 'raft' ? 'crash' : wanted;
}

export const touch = (server: string) => act({ does: verbFor(server), server });

export function toggleSplit() {
  const side = usualSide(situation.value.setup.servers);
  act(sideAfter(done.value) ? { does: 'heal' } : { does: 'split', side });
}

export function choose(flight: Flight | null) {
  chosen.value = flight;
  paused.value = flight !== null;
}

export function decide(does: 'drop' | 'delay') {
  if (!chosen.value) return;
  const [{ system, names, hopMs }] = shots.value;
  const { from, to, ordinal, sent, ended } = chosen.value.message;
  const ms = Math.round(ended - sent + 10 * hopMs + 1);
  act({ does, system, from: names[from], to: names[to], ordinal, ms });
}

export const canUndo = computed(() => situation.value.actions.length + dropped.value.length > 0);

export function undo() {
  const { actions } = situation.value;
  const last = actions.at(-1);
  const earlier = dropped.value.at(-1);
  if (earlier?.kept === actions.length) {
    dropped.value = dropped.value.slice(0, -1);
    change({ ...situation.value, setup: earlier.setup, actions: earlier.actions }, earlier.at);
  } else if (last)
    change({ ...situation.value, actions: actions.slice(0, -1) }, Math.min(last.at, now.value));
}

export const startOver = () => rewrite({ ...situation.value, actions: [] });

/** The last action plays again, with the change. */
const replay = (changes: Partial<Situation>) => rewrite({ ...situation.value, ...changes });

export const showSystem = (system: SystemKey) => replay({ system, beside: undefined });
export const showBeside = (beside?: SystemKey) => replay({ beside });

export function adjust(changes: Partial<Setup>) {
  const { setup, actions } = situation.value;
  // Other servers make other actions, and another dial makes other messages.
  const kept: Action[] =
    'servers' in changes || 'apart' in changes
      ? []
      : actions.filter((action) => !('ordinal' in action));
  replay({ setup: fitted({ ...setup, ...changes }), actions: kept });
}

export function goTo(at: number) {
  now.value = touchedAt = Math.min(Math.max(at, 0), TIME_MAX_MS);
  chosen.value = null;
  keepFilmAhead();
}

/** To the next sentence, or back to the previous one. */
export function stepBy(direction: 1 | -1) {
  const times = moments.value.map(({ at }) => at);
  const at = now.value;
  paused.value = true;
  goTo(
    (direction > 0 ? times.find((time) => time > at) : times.findLast((time) => time < at)) ?? at,
  );
}

export function togglePlay() {
  const waits = !paused.value && now.value >= limit.value;
  chosen.value = null;
  touchedAt = now.value;
  paused.value = !waits && !paused.value;
  if (now.value >= limit.value) filmStage();
}
