// Joins the sending of each message with its delivery or drop.
import type { Head, Trace } from './trace';
import { EventKind, MessageClass, MessageFlag, MessageOutcome, type Messages } from './types';

// sim/plan/messages.h and sim/base/trace.h
const FIRST_SHARED = 256;
const FIRST_OF_CLIENTS = 0xfffe;
const LOST = 1;
const BY_ADVERSARY = MessageFlag.forged | MessageFlag.replayed;
const LATE = MessageFlag.retransmitted | MessageFlag.held;
/** Half of the shortest timeout of a retransmission. */
const HELD_MIN_NS = 100e6;

function classify(head: Head, kind: string, id: number, name: string) {
  const speakers = head.groups.filter((group) =>
    id < FIRST_SHARED ? group.kind === kind : group.messages.some((message) => message.id === id),
  );
  const drawings = head.drawings.filter((drawing) =>
    speakers.some((group) => group.kind === drawing.name),
  );
  const listed = (list: 'election' | 'keepAlive' | 'periodic') =>
    drawings.some((drawing) => drawing[list].some((prefix) => name.startsWith(prefix)));
  const found = (['election', 'keepAlive'] as const).find(listed) ?? 'data';
  return {
    class: MessageClass[id >= FIRST_OF_CLIENTS ? 'client' : found],
    periodic: listed('periodic'),
  };
}

/** The names of all messages, and for each node its types of messages by their numbers. */
function messageTypes(head: Head) {
  const names = [
    ...new Set(head.groups.flatMap((group) => group.messages.map(({ name }) => name))),
  ];
  const byGroup = head.groups.map(
    ({ kind, messages }) =>
      new Map(
        messages.map(({ id, name }) => [
          id,
          { name: names.indexOf(name), ...classify(head, kind, id, name) },
        ]),
      ),
  );
  return { names, byNode: head.nodes.map((node) => byGroup[node.group]) };
}

function allocate({ events, endNs }: Trace): Messages {
  let count = 0;
  for (let i = 0; i < events.count; i++) {
    if (events.kind[i] === EventKind.send) count += events.a[i] & MessageFlag.duplicated ? 2 : 1;
  }
  return {
    count,
    sentNs: new Float64Array(count),
    endNs: new Float64Array(count).fill(endNs),
    from: new Uint16Array(count),
    to: new Uint16Array(count),
    name: new Uint16Array(count),
    class: new Uint8Array(count),
    outcome: new Uint8Array(count),
    flags: new Uint16Array(count),
    ordinal: new Uint32Array(count),
    bytes: new Uint32Array(count),
  };
}

class Joiner {
  readonly messages: Messages;
  readonly types: ReturnType<typeof messageTypes>;
  private added = 0;
  /** By sender, receiver and ordinal: the message's first row. Copies and forgeries follow it. */
  private readonly rows: number[][][];

  constructor(private readonly trace: Trace) {
    this.messages = allocate(trace);
    this.types = messageTypes(trace.head);
    this.rows = trace.head.nodes.map(() => []);
  }

  send(event: number): void {
    const { events, periodic } = this.trace;
    const m = this.messages;
    const from = events.node[event];
    const to = events.peer[event];
    const fate = events.a[event] & 255;
    const ordinal = Math.floor(events.a[event] / 256);
    const type = this.types.byNode[from].get(events.detail[event]);
    this.rows[from][to] ??= [-1];
    this.rows[from][to][ordinal] ??= this.added;
    events.subject[event] = this.added;
    for (let copies = fate & MessageFlag.duplicated ? 2 : 1; copies > 0; copies--) {
      const row = this.added++;
      m.sentNs[row] = events.timeNs[event];
      m.from[row] = from;
      m.to[row] = to;
      m.name[row] = type?.name ?? 0;
      m.class[row] =
        type?.periodic && periodic[event]
          ? MessageClass.keepAlive
          : (type?.class ?? MessageClass.data);
      m.flags[row] = fate & ~LOST;
      m.ordinal[row] = ordinal;
      m.bytes[row] = events.size[event];
      if (fate & LOST) {
        m.outcome[row] = MessageOutcome.lost;
        m.endNs[row] = m.sentNs[row];
      }
    }
  }

  end(event: number, outcome: number): void {
    const { events } = this.trace;
    const m = this.messages;
    const link = this.rows[events.peer[event]][events.node[event]] ?? [];
    const fate = events.a[event] & 255;
    const ordinal = Math.floor(events.a[event] / 256);
    for (let row = link[ordinal]; m.ordinal[row] === ordinal; row++) {
      if (m.outcome[row] === MessageOutcome.inFlight && !((m.flags[row] ^ fate) & BY_ADVERSARY)) {
        m.outcome[row] = outcome;
        m.endNs[row] = events.timeNs[event];
        m.flags[row] |= fate & ~LOST;
        // A stream keeps its order, so a message waits for a late one before it.
        const before = link[ordinal - 1];
        if (before >= 0 && m.flags[before] & LATE && m.endNs[before] - m.sentNs[row] > HELD_MIN_NS)
          m.flags[row] |= MessageFlag.held;
        events.subject[event] = row;
        return;
      }
    }
  }
}

/** Marks the messages that were sent into a cut link. */
function markCut({ head }: Trace, m: Messages): void {
  const cuts = head.cuts ?? [];
  const peers = head.nodes.map(() => new Set<number>());
  for (let row = 0, next = 0; row < m.count; row++) {
    for (; next < cuts.length && cuts[next].timeNs <= m.sentNs[row]; next++) {
      peers[cuts[next].node] = new Set(cuts[next].peers);
    }
    if (peers[m.from[row]].has(m.to[row])) m.flags[row] |= MessageFlag.held;
  }
}

/** Also fills in `subject` of the events of messages. */
export function joinMessages(trace: Trace): { messages: Messages; messageNames: string[] } {
  const joiner = new Joiner(trace);
  const { kind, count } = trace.events;
  for (let i = 0; i < count; i++) {
    if (kind[i] === EventKind.send) joiner.send(i);
    else if (kind[i] === EventKind.deliver) joiner.end(i, MessageOutcome.delivered);
    else if (kind[i] === EventKind.drop) joiner.end(i, MessageOutcome.dropped);
  }
  markCut(trace, joiner.messages);
  return { messages: joiner.messages, messageNames: joiner.types.names };
}
