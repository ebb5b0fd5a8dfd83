// Decodes a trace; reports/page/module/trace.h defines the format.
import { damaged, Reader, signed } from './reader';
import type { Scenario } from './scenario';
import {
  type Check,
  EventKind,
  type Events,
  type Group,
  type Line,
  type Log,
  type Outage,
  type Parts,
  type RunData,
} from './types';
import { clean } from './words';

/** The object of `run --json`, with the additions of page_describe_result(). */
export interface RawResult {
  seed: string;
  hash: string;
  events: number;
  simulated_ns: number;
  met: boolean;
  /** It was cut short by `max_events`, or by the page's own limit. */
  atEventLimit?: boolean;
  /** What the run did not test. */
  gaps?: { text: string; accepted: boolean }[];
  checks: (Omit<Check, 'atNs' | 'bound'> & {
    at_ns: number | null;
    event: number | null;
    /** reports/base/verdict.h */
    packed: number;
  })[];
  metrics: Record<string, number | null>;
  checkpoints?: { event: number; hash: string }[];
}

/** The object of `explain --inevitable --json`. */
export interface RawInevitable {
  points: {
    at_ns: number;
    branches: number;
    violated: number;
    low_ppm: number;
    high_ppm: number;
  }[];
  certain_from_ns: number | null;
  decisive: { time_ns: number; words: string } | null;
}

/** Optional members are missing if they are empty, or if the trace comes from a recording. */
export interface Head {
  scenario: Scenario;
  durationNs: number;
  result: RawResult;
  nodes: {
    name: string;
    zone: string;
    group: number;
    client?: boolean;
    offsetNs?: number;
    driftPpb?: number;
  }[];
  groups: (Partial<Group> & {
    name: string;
    kind: string;
    messages: { id: number; name: string }[];
  })[];
  faultKinds: RunData['faultKinds'];
  eventForms: RunData['eventForms'];
  dropReasons: string[];
  /** sim/drawing.h, by the name of the kind. */
  drawings: { name: string; election: string[]; keepAlive: string[]; periodic: string[] }[];
  outages: Outage[];
  summary?: Parts;
  answer?: RunData['answer'];
  story?: Line[];
  /** Events count from 1, in `deliveries` and in `faultTexts`; 0: an excerpt has left it out. */
  violation?: {
    check: string;
    summary?: string;
    causes?: { timeNs: number; parts: Parts; node: number; deliveries: number[] }[];
  };
  faultTexts?: { event: number; text: string; scope: string; side?: number[]; peer?: number }[];
  cuts?: RunData['cuts'];
  /** With term -1 the node stops leading. */
  partitionLeaders?: {
    timeNs: number;
    node: number;
    partition: number;
    scope: string;
    term: number;
  }[];
  /** The writes of load generators are left out after this time. */
  writesEndNs?: number;
  losses?: { timeNs: number; node: number; count: number }[];
  excerpt?: RunData['excerpt'];
  cost?: RunData['cost'];
  lines?: RunData['lines'];
  logSamples?: { timeNs: number; logs: Log[] }[];
  inevitable?: RawInevitable;
}

export interface Trace {
  head: Head;
  events: Events;
  /** By event: a timer sent this message, or it answers such a message. */
  periodic: Uint8Array;
  /** Still encoded; operations.ts reads them. */
  operations: Uint8Array;
  endNs: number;
}

const PERIODIC = 32;

export function parseCleaned<T>(json: string): T {
  return JSON.parse(json, (_, value) => (typeof value === 'string' ? clean(value) : value));
}

function readEvents(reader: Reader, nodeCount: number) {
  const count = reader.count();
  const periodic = new Uint8Array(count);
  const events: Events = {
    count,
    timeNs: new Float64Array(count),
    kind: new Uint8Array(count),
    node: new Int16Array(count),
    peer: new Int16Array(count),
    detail: new Uint16Array(count),
    size: new Uint32Array(count),
    a: new Float64Array(count),
    b: new Float64Array(count),
    subject: new Int32Array(count).fill(-1),
    changes: new Uint32Array(count),
    calls: new Uint32Array(count),
  };
  const { timeNs, kind, node, peer, detail, size, a, b, changes, calls } = events;
  const { numbers } = reader;
  let changeCount = 0;
  let callCount = 0;
  for (let i = 0; i < count; i++) {
    const odd = reader.read(8);
    const what = numbers[0] & ~PERIODIC;
    kind[i] = what;
    periodic[i] = numbers[0] & PERIODIC;
    timeNs[i] = timeNs[Math.max(i - 1, 0)] + numbers[1];
    node[i] = numbers[2] - 1;
    peer[i] = what === EventKind.setting ? -1 : numbers[3] - 1; // An administrator is not a node.
    detail[i] = numbers[4];
    size[i] = numbers[5];
    a[i] = signed(numbers[6], odd & 64);
    b[i] = signed(numbers[7], odd & 128);
    if (what <= EventKind.leave || what === EventKind.fact || what === EventKind.fault)
      changes[changeCount++] = i;
    else if (what >= EventKind.invoke && what <= EventKind.return) calls[callCount++] = i;
    if (node[i] >= nodeCount || peer[i] >= nodeCount) throw damaged();
  }
  events.changes = changes.subarray(0, changeCount);
  events.calls = calls.subarray(0, callCount);
  return { events, periodic };
}

export function decodeTrace(bytes: Uint8Array): Trace {
  const reader = new Reader(bytes);
  const head = parseCleaned<Head>(reader.text());
  const { events, periodic } = readEvents(reader, head.nodes.length);
  const endNs = Math.max(head.result.simulated_ns, events.timeNs.at(-1) ?? 0);
  return {
    head,
    events,
    periodic,
    endNs,
    operations: bytes.slice(reader.at),
  };
}
