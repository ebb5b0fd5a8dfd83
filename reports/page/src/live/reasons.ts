// Why an operation ended as it did. The sentences and the table both ask here.
import { range } from '../base/collections';
import { majorityOf } from './actions';
import { type Film, has, isCut, leaderAt, type Operation, reachOf, stateAt } from './film';

export const isDeclined = ({ outcome }: Operation) =>
  outcome === 'refused' || outcome === 'no answer';

export const readsOwnCopy = ({ system }: Film, { writes }: Operation) =>
  system === 'kafka' && !writes;

/** The fewest running servers that the client reaches, at the operation's begin or end. */
export const reachDuring = (film: Film, { client, begin, end }: Operation) =>
  Math.min(...[begin, end].map((at) => reachOf(film, film.actors.indexOf(client), at).length));

/** Is the client with some servers, but throughout on a side of a split that has no majority? */
export function isOnSmallSide(film: Film, operation: Operation): boolean {
  const node = film.actors.indexOf(operation.client);
  const sideAt = (at: number) =>
    range(film.servers).filter((server) => !isCut(film, node, server, at)).length;
  return (
    reachDuring(film, operation) > 0 &&
    [operation.begin, operation.end].every((at) => sideAt(at) < majorityOf(film.servers))
  );
}

/** The running leader that a client reaches; -1 if there is none. */
export function leaderFor(film: Film, client: string, at: number): number {
  const leader = leaderAt(film, at);
  return reachOf(film, film.actors.indexOf(client), at).includes(leader) ? leader : -1;
}

/** Did it fail only because its side, which can choose a leader, had none yet? */
export function precedesLeader(film: Film, operation: Operation): boolean {
  const { client, begin } = operation;
  if (film.system === 'leaderless' || !isDeclined(operation)) return false;
  if (leaderFor(film, client, begin) >= 0) return false;
  const node = film.actors.indexOf(client);
  if (film.system !== 'kafka') return reachDuring(film, operation) >= majorityOf(film.servers);
  // Kafka's controller chooses among the in-sync replicas of the last leader.
  const [last] = film.states
    .flatMap((states) => states.findLast(({ at, leads }) => leads && at <= begin) ?? [])
    .sort((a, b) => b.at - a.at);
  const inSync = (server: number) => has(last?.inSync ?? 0, server);
  return (
    !isCut(film, node, film.actors.indexOf('controller'), begin) &&
    reachOf(film, node, begin).some(inSync)
  );
}

/** Had the server that gave a stale answer already stored the newer write? */
export function storedButNotApplied(film: Film, { server, value, begin }: Operation): boolean {
  if (film.system !== 'primary' || server < 0) return false;
  const newer = film.operations.filter(
    (each) => each.writes && each.outcome === 'ok' && each.end < begin && each.value > value,
  );
  const { log } = stateAt(film, server, begin);
  return newer.length > 0 && newer.every((each) => log.some((entry) => entry.value === each.value));
}

/** A few words for the table, where the bare outcome would mislead. */
export function remarkOn(film: Film, operation: Operation): string {
  if (readsOwnCopy(film, operation)) return 'own copy';
  return precedesLeader(film, operation) ? 'no leader yet' : '';
}
