// The one next step that the front page offers. From the start, five of them lead to CAP.
import { type Action, type Client, serverNames, sideAfter, statusAfter } from './actions';
import {
  act,
  adjust,
  ask,
  done,
  settledAt,
  shots,
  showBeside,
  showSystem,
  situation,
  toggleSplit,
} from './cluster';
import { leaderAt } from './film';
import { SYSTEMS } from './systems';

export type Suggestion = [text: string, take: () => void];

/** B reads as soon as A has its answer. */
function writeThenRead() {
  const [{ operations }] = shots.value;
  const last = operations.findLast(({ client, writes }) => client === 'A' && writes);
  ask('A', 'write');
  ask('B', 'read', last && last.end < Infinity ? 1.2 * (last.end - last.begin) + 20 : 20);
}

function onMap(actions: Action[]): Suggestion {
  const { system, setup } = situation.value;
  if (!actions.length) return ['Let A write', () => ask('A', 'write')];
  const stale = shots.value[0].operations.at(-1)?.staleMs;
  return stale && system === 'leaderless' && setup.w !== `${setup.servers}`
    ? ['Wait for all 5 copies', () => adjust({ w: `${setup.servers}` })]
    : ['Let A write, and B read right after', writeThenRead];
}

function duringSplit(since: Action[]): Suggestion {
  const { system, beside, setup } = situation.value;
  const did = (client: Client, does: string) =>
    since.some((action) => 'client' in action && action.client === client && action.does === does);
  const [{ losses }] = shots.value;
  if (system === 'raft' || system === 'leaderless' || beside) {
    if (!did('B', 'write')) return ['Let B write', () => ask('B', 'write')];
    if (!did('A', 'read')) return ['Let A read', () => ask('A', 'read')];
    const other = system === 'raft' ? 'leaderless' : 'raft';
    if (!beside && !did('A', 'write'))
      return [`Compare with ${SYSTEMS[other].name}`, () => showBeside(other)];
  }
  if (!did('A', 'write')) return ['Let A write', () => ask('A', 'write')];
  if (system === 'kafka' && setup.acks === 'all' && !beside)
    return ['The same with acks=1', () => adjust({ acks: '1' })];
  if (system === 'primary' && losses.length && !beside)
    return ['The same, waiting for a majority', () => adjust({ mode: 'majority' })];
  return ['Heal the network', toggleSplit];
}

export function suggestion(): Suggestion {
  const { system, beside, setup } = situation.value;
  const actions = done.value;
  const servers = serverNames(setup.servers);
  const stopped = servers.filter((server) => statusAfter(actions, server) !== 'running');
  const count = (wanted: string) => actions.filter(({ does }) => does === wanted).length;
  if (sideAfter(actions))
    return duringSplit(actions.slice(actions.findLastIndex(({ does }) => does === 'split')));
  if (
    stopped.length &&
    (2 * stopped.length >= servers.length || actions.at(-1)?.does === 'write')
  ) {
    const [server] = stopped;
    const does = statusAfter(actions, server) === 'down' ? 'restart' : 'resume';
    return [`Bring ${server} back`, () => act({ does, server })];
  }
  if (setup.apart === 'world' && !stopped.length) return onMap(actions);
  if (!count('write') || stopped.length) return ['Let A write', () => ask('A', 'write')];
  if (!count('split')) return ['Split the network', toggleSplit];
  if (beside) return ['Back to one system', () => showBeside()];
  const server = servers[leaderAt(shots.value[0], settledAt.value)];
  if (server && !count('crash')) return [`Crash ${server}`, () => act({ does: 'crash', server })];
  return [
    'Spread the servers over the world',
    () => {
      adjust({ apart: 'world' });
      if (system !== 'leaderless') showSystem('leaderless');
    },
  ];
}
