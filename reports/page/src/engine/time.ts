// Queries by time that need only the data of a run.
import { EventKind, type NodeState, type RunData } from './types';
import { factValue } from './words';

/** How many of the sorted times are at most `timeNs`. */
function countUpTo(times: ArrayLike<number>, timeNs: number): number {
  let low = 0;
  for (let high = times.length; low < high; ) {
    const middle = (low + high) >>> 1;
    if (times[middle] <= timeNs) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** The time of the next or previous event, message or change of leadership; null if there is none. */
export function stepTime(
  run: RunData,
  timeNs: number,
  by: 'event' | 'message' | 'leadership',
  direction: 1 | -1,
): number | null {
  const times =
    by === 'leadership'
      ? Float64Array.from(
          run.roles
            .filter(({ role }) => role === 'leader' || role === 'stale')
            .flatMap((span) => [span.fromNs, span.untilNs]),
        ).sort()
      : run.events.timeNs;
  const { kind } = run.events;
  let i = direction > 0 ? countUpTo(times, timeNs) : countUpTo(times, Math.ceil(timeNs) - 1) - 1;
  while (by === 'message' && (kind[i] < EventKind.send || kind[i] > EventKind.drop)) i += direction;
  return times[i] ?? null;
}

/** The time of the first event in which two runs differ; null if there is none. */
export function firstDifference({ events: x }: RunData, { events: y }: RunData): number | null {
  for (let i = 0; i < Math.max(x.count, y.count); i++) {
    const same =
      x.timeNs[i] === y.timeNs[i] &&
      x.kind[i] === y.kind[i] &&
      x.node[i] === y.node[i] &&
      x.peer[i] === y.peer[i] &&
      x.detail[i] === y.detail[i] &&
      x.size[i] === y.size[i] &&
      // An added fault renumbers the faults that are drawn at random.
      (x.a[i] === y.a[i] || x.kind[i] === EventKind.fault);
    if (!same) return Math.min(x.timeNs[i] ?? Infinity, y.timeNs[i] ?? Infinity);
  }
  return null;
}

/** A node's wall clock minus true time. */
export function clockOffsetNs(run: RunData, node: number, timeNs: number): number {
  const changes = run.clocks[node];
  const last = changes.findLast((change) => change.timeNs <= timeNs) ?? changes[0];
  return Math.max(-timeNs, last.offsetNs + ((timeNs - last.timeNs) * last.driftPpb) / 1e9);
}

export function messagesInFlight({ messages }: RunData, timeNs: number): number[] {
  const rows = [];
  for (let row = 0, sent = countUpTo(messages.sentNs, timeNs); row < sent; row++) {
    if (messages.endNs[row] > timeNs) rows.push(row);
  }
  return rows;
}

export function nodeStates(run: RunData, timeNs: number): NodeState[] {
  const { kind, node, detail, a } = run.events;
  const states = run.nodes.map(({ group }) => ({
    up: run.groups[group].kind === 'client',
    paused: false,
    values: [] as number[],
  }));
  const { changes } = run.events;
  const count = countUpTo(changes, countUpTo(run.events.timeNs, timeNs) - 1);
  for (let k = 0; k < count; k++) {
    const i = changes[k];
    if (kind[i] === EventKind.fact) states[node[i]].values[detail[i]] = a[i];
    else if (kind[i] === EventKind.pause || kind[i] === EventKind.resume)
      states[node[i]].paused = kind[i] === EventKind.pause;
    else if (kind[i] <= EventKind.leave)
      states[node[i]] = { up: kind[i] === EventKind.boot, paused: false, values: [] };
  }
  const cuts = new Map(
    run.cuts.filter((cut) => cut.timeNs <= timeNs).map((cut) => [cut.node, cut.peers]),
  );
  return states.map(({ up, paused, values }, i) => ({
    up,
    paused,
    wallNs: timeNs + clockOffsetNs(run, i, timeNs),
    facts: (up ? run.groups[run.nodes[i].group].facts : []).map((fact, k) => ({
      name: fact.name,
      value: factValue(run, fact, values[k] ?? 0),
    })),
    unreachable: cuts.get(i) ?? [],
  }));
}
