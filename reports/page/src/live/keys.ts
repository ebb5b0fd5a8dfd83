// The keys of the front page. The same table gives the list in the page.
import { serverNames } from './actions';
import {
  ask,
  choose,
  chosen,
  decide,
  goTo,
  restedAt,
  shots,
  showBeside,
  showSystem,
  situation,
  stageBehind,
  stepBy,
  togglePlay,
  toggleSplit,
  tool,
  touch,
  undo,
} from './cluster';
import { now } from './player';
import { inFlight } from './Stage';
import { suggestion } from './suggest';
import { SYSTEM_KEYS } from './systems';

/** The suggested step waits for the earlier ones to play out. */
export function takeSuggestion() {
  if (stageBehind.value || !shots.value.length) return;
  goTo(Math.max(now.value, restedAt.value));
  suggestion()[1]();
}

const after = <T>(items: readonly T[], item: T | undefined | null) =>
  items[(items.indexOf(item as T) + 1) % items.length];

export const toolsOf = (system: string) =>
  system === 'raft' ? (['crash', 'pause', 'timeout'] as const) : (['crash', 'pause'] as const);

function chooseNextMessage() {
  const [film, second] = shots.value;
  if (!film || second) return;
  // If none is on its way, the clock goes on to one.
  const next = film.flights.find(({ end, blocked }) => !blocked && end > now.value);
  if (next && next.start >= now.value) goTo((next.start + next.end) / 2);
  const flights = inFlight(film, now.value).filter(({ blocked }) => !blocked);
  choose(after(flights, chosen.value) ?? null);
}

function touchNumber(key: string) {
  const server = serverNames(situation.value.setup.servers)[Number(key) - 1];
  if (server) touch(server);
}

function showNextBeside() {
  const { system, beside } = situation.value;
  showBeside(after([undefined, ...SYSTEM_KEYS.filter((key) => key !== system)], beside));
}

export const KEYS: { keys: string[]; name?: string; does: string; act: (key: string) => void }[] = [
  { keys: ['PageDown'], does: 'the suggested step', act: takeSuggestion },
  { keys: ['PageUp', 'z'], does: 'undo', act: undo },
  { keys: ['a', 'b'], does: 'A or B writes', act: (key) => ask(key === 'a' ? 'A' : 'B', 'write') },
  { keys: ['A', 'B'], does: 'A or B reads', act: (key) => ask(key === 'A' ? 'A' : 'B', 'read') },
  { keys: [...'123456789'], name: '1 to 9', does: 'click a server', act: touchNumber },
  {
    keys: ['c'],
    does: 'change what a click does',
    act() {
      tool.value = after(toolsOf(situation.value.system), tool.value);
    },
  },
  { keys: ['s'], does: 'split or heal the network', act: toggleSplit },
  { keys: ['m'], does: 'choose a message', act: chooseNextMessage },
  {
    keys: ['d', 'l'],
    does: 'drop it, or let it be late',
    act: (key) => decide(key === 'd' ? 'drop' : 'delay'),
  },
  { keys: ['Escape'], does: 'leave it alone', act: () => choose(null) },
  {
    keys: ['n'],
    does: 'next system',
    act: () => showSystem(after(SYSTEM_KEYS, situation.value.system)),
  },
  { keys: ['v'], does: 'next system side by side', act: showNextBeside },
  { keys: [' '], name: 'Space', does: 'pause or play', act: togglePlay },
  {
    keys: ['ArrowLeft', 'ArrowRight'],
    name: 'Left, Right',
    does: 'previous or next sentence',
    act: (key) => stepBy(key === 'ArrowLeft' ? -1 : 1),
  },
];

export function onKey(key: string): boolean {
  const row = KEYS.find(({ keys }) => keys.includes(key));
  row?.act(key);
  return row !== undefined;
}
