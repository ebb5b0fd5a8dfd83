// What the engine gives to the views. Times are nanoseconds of true virtual time, nodes are indices
// into `Run.nodes`, and -1 means "none". Every text may come from a stranger: the engine replaces
// control characters and bidirectional marks, and a view must never parse a text as HTML.

/** Everything that determines a run. A link carries it. */
export interface RunSpec {
  /** The name of a catalogue entry, such as "raft/leader_isolated_then_healed". */
  name: string;
  /** The JSON text of a scenario that is not in the catalogue. */
  text?: string;
  /** Changes, as for `--set`: "PATH=VALUE". */
  sets: string[];
  /** Decimal, up to 64 bits. Absent: the scenario's own. */
  seed?: string;
}

export interface CatalogueEntry {
  name: string;
  folder: string;
  title: string;
  why: string;
  text: string;
  hasSteps: boolean;
  /** Its lesson in the course, such as "5. Two primaries", and its place in the reading order. */
  course?: { lesson: string; order: number };
  /** The page's simulator can run it. Otherwise only its recorded run can be opened. */
  live?: boolean;
}

/** The contents of this HTML file. */
export interface Engine {
  version: string;
  catalogue: CatalogueEntry[];
  /** The playground's lessons.index, if it has one. */
  course?: unknown;
  /** The runs of a report, two with `--compare`. Empty in the playground and for studies. */
  runs: RunSpec[];
  /** The sweeps and labs of a report. */
  studies: Study[];
  /** Runs a scenario in a worker, or reads its trace. Rejects with an `EngineError`. */
  open(spec: RunSpec, options?: OpenOptions): Promise<Run>;
  /** Runs without keeping events, which suits a search over seeds. */
  judge(spec: RunSpec, options?: OpenOptions): Promise<Result>;
  /** Only in the playground: a worker of its own that makes films, or else reads fields. */
  camera(what?: Footage): (spec: RunSpec, fromNs: number) => Promise<string>;
  /** Checks the reader's attempt at a task that belongs to the run `base`. */
  checkTask(
    step: LessonStep,
    base: Pick<Run, 'spec' | 'nodes'>,
    attempt: RunSpec,
  ): Promise<TaskResult>;
  /** The shell command for a run. `words` are another command than "run", and its options. */
  command(spec: RunSpec, ...words: string[]): string;
}

/** film.h and fields.h in reports/page/module/ */
export type Footage = 'film' | 'fields';

export interface OpenOptions {
  /** Stops the worker; the promise rejects with the signal's reason. */
  signal?: AbortSignal;
  onProgress?: (progress: Progress) => void;
}

export interface Progress {
  nowNs: number;
  events: number;
}

export class EngineError extends Error {
  /** The loader's errors, each with line, column and path. */
  readonly problems: string[];

  constructor(message: string, problems: string[] = []) {
    super(message);
    this.problems = problems;
  }
}

// ---- A run -------------------------------------------------------------------------------------

export interface Run extends RunData {
  spec: RunSpec;
  /** False for a trace, which cannot be changed. */
  live: boolean;
  /** The state after all events up to `timeNs`, or after that time's row `event` of `events`. */
  look(timeNs: number, event?: number): Promise<Moment>;
  /** The curve of `explain --inevitable`, which takes seconds. Null if there is none. */
  inevitable(options?: OpenOptions): Promise<Inevitable | null>;
  /** An SQLite recording for `fallacy replay`, `explain` and `export`. Only if `live`. */
  recording(): Promise<Uint8Array>;
  /** Releases the worker. The data stay valid, and `look` rejects. */
  close(): void;
}

export interface RunData {
  title: string;
  why: string;
  /** The scenario with its changes and its seed, as JSON text to export. */
  scenario: string;
  lesson: string;
  source: string;
  steps: LessonStep[];
  /** The scenario's duration. Faults that are added after it have no effect. */
  durationNs: number;
  endNs: number;
  /** Outside this span the trace has only roles, terms, faults and operations. */
  excerpt?: Span;
  /** What the reader must know: the run was cut short, the recording is unfinished, ... */
  notices: string[];
  /** Of a run with a test: its faults, its output and all logs. */
  account?: { title: string; text: string }[];
  nodes: NodeInfo[];
  groups: Group[];
  result: Result;
  /** The first sentence of the command line about what clients experienced; its number is apart. */
  summary: Parts;
  /** The scenario's answer, with its numbers apart, and the names of their measures. */
  answer?: { parts: Parts; measures: string[] };
  /** Faults and changes of leadership. */
  story: Line[];
  violation: Violation | null;
  roles: RoleSpan[];
  faults: FaultSpan[];
  outages: Outage[];
  messageNames: string[];
  dropReasons: string[];
  eventForms: EventForm[];
  faultKinds: { name: string; lasts: boolean }[];
  messages: Messages;
  operations: Operation[];
  events: Events;
  /** By node, in order of time; see `clockOffsetNs`. */
  clocks: ClockChange[][];
  /** From each time on, exactly the node's links to `peers` are cut. */
  cuts: { timeNs: number; node: number; peers: number[] }[];
  /** The cost of all transport up to each time. */
  cost: { timeNs: number; nanoDollars: number }[];
  /** The logs of real servers. */
  lines?: { timeNs: number; node: number; text: string }[];
}

export interface NodeInfo {
  name: string;
  zone: string;
  /** Index into `Run.groups`. */
  group: number;
  /** A workload's client, or a node that generates load, such as a Kafka producer. */
  client: boolean;
}

/** A group of servers, or the clients of a workload. */
export interface Group {
  name: string;
  /** "raft", "kafka_broker", ..., or "client". */
  kind: string;
  /** On streams a dropped message is sent again, and a duplicate is discarded. */
  streams: boolean;
  settings: Setting[];
  /** Planted bugs; `${path}.bugs=["NAME"]` switches one on. */
  bugs: { name: string; summary: string; on: boolean }[];
  /** "nodes[0]", "clients[1]" */
  path: string;
  facts: { name: string; values: string[]; isNode: boolean }[];
  tells: { name: string; fields: string[] }[];
  timers: string[];
}

export interface Setting {
  name: string;
  /** For `RunSpec.sets`: `${path}=${value}`. */
  path: string;
  summary: string;
  /** As a scenario writes it: "true", "150ms..300ms". */
  value: string;
  /** Empty unless it is a choice or a flag. */
  choices: string[];
  isDefault: boolean;
}

export interface Result {
  seed: string;
  /** 16 hexadecimal digits; empty if the run is unfinished or cut short. */
  hash: string;
  events: number;
  met: boolean;
  checks: Check[];
  /** By names that end in their units: "latency_p99_ns". What was not measured is missing. */
  measures: Record<string, number>;
}

export interface Check {
  /** 65536 * the group + the check's number. */
  id: number;
  name: string;
  /** "holds", "violated", "vacuous", "stuck", "unavailable" or "unknown". */
  verdict: string;
  expected: string | null;
  met: boolean;
  detail: string;
  atNs: number | null;
  /** It is a bound on a measure, not a property. */
  bound: boolean;
  /** It is a violated `linearizable`, and a read of its group was stale. */
  stale?: boolean;
  /** Of a bound, in the result of `judge`: its key in `measures`, `enum sim_relation`, and the
   * limits in the measure's unit. */
  limit?: { measure: string; relation: number; value: number; high: number };
}

/** A text in pieces. Those with an odd index are set apart: numbers, or asides. */
export type Parts = string[];

/** `struct event_form` in reports/story/event_words.h */
export interface EventForm {
  kind: number;
  test: number;
  equals: number;
  what?: string;
  text: string;
}

export interface Line {
  timeNs: number;
  text: string;
}

export interface Cause extends Line {
  /** `text`, with old values and the trigger apart. */
  parts: Parts;
  node: number;
  /** Indices into `Run.messages` of the deliveries that caused this step. */
  messages: number[];
}

export interface Violation {
  check: string;
  /** What the check demands. */
  summary: string;
  /** The witness. */
  detail: string;
  timeNs: number;
  node: number;
  /** The latest causes in order of time, and the violation last. */
  causes: Cause[];
}

export interface Span {
  fromNs: number;
  untilNs: number;
}

/** In order of `fromNs`. A node without a span is an ordinary running node. "paused" overlaps. */
export interface RoleSpan extends Span {
  node: number;
  /** "stale": it still leads, but a higher term has had a leader. */
  role: 'leader' | 'stale' | 'candidate' | 'down' | 'paused';
  term: number;
  /** What is led: "" for the node's group, else a partition such as "orders-0". */
  scope: string;
}

/** A fault without a duration has `untilNs === fromNs`. */
export interface FaultSpan extends Span {
  /** "partition", "crash", "link", ... */
  kind: string;
  text: string;
  /** The sentence for its beginning, and the words for its nodes. A recording has neither. */
  begins?: string;
  scope?: string;
  /** Of a partition: its smaller side. */
  nodes: number[];
  /** Of a partition that cuts only one link, both ways: the other end. */
  peer?: number;
}

export interface Outage extends Span {
  group: number;
  reads: boolean;
}

export const MessageClass = { data: 0, keepAlive: 1, election: 2, client: 3 } as const;
export const MessageOutcome = { inFlight: 0, delivered: 1, lost: 2, dropped: 3 } as const;
/** Bits of `Messages.flags`. `held`: its link was cut, or it waited behind a late one. */
export const MessageFlag = {
  duplicated: 2,
  reordered: 4,
  corrupted: 8,
  retransmitted: 16,
  tampered: 32,
  forged: 64,
  replayed: 128,
  held: 256,
} as const;

/** Columns in the order of sending. A duplicated message has a row for each copy. */
export interface Messages {
  count: number;
  sentNs: Float64Array;
  /** Delivered or dropped; `sentNs` if lost; the end of the run if in flight. */
  endNs: Float64Array;
  from: Uint16Array;
  to: Uint16Array;
  /** Index into `Run.messageNames`. */
  name: Uint16Array;
  class: Uint8Array;
  outcome: Uint8Array;
  flags: Uint16Array;
  /** On its link, from 1. */
  ordinal: Uint32Array;
  bytes: Uint32Array;
}

/** In the order of invocation. */
export interface Operation {
  client: number;
  server: number;
  /** Latency counts from here. */
  dueNs: number;
  invokeNs: number;
  /** When it returned, the client gave up, or the run ended. */
  endNs: number;
  outcome: 'open' | 'ok' | 'fail' | 'info';
  /** In its session, from 1; 0 for the write of a load generator, which has no events. */
  sequence: number;
  /** "read", "write", "place_order", ... */
  name: string;
  reads: boolean;
  stale: boolean;
  /** An acknowledged write that is gone at the end. */
  lost?: boolean;
  /** For how long the value of a stale read had been overwritten; else 0. */
  staleNs: number;
  /** "read k1" */
  request: string;
  /** "3"; "" if it has none. */
  result: string;
  /** "write k1 = 3", "read k1: 3" */
  text: string;
}

/** A refusal, such as "sold out" or a compare-and-set that finds another value, is an answer. */
export const served = ({ outcome, server }: Operation) =>
  outcome === 'ok' || (outcome === 'fail' && server >= 0);

/** `enum sim_record_kind` */
export const EventKind = {
  boot: 0,
  crash: 1,
  pause: 2,
  resume: 3,
  leave: 4,
  send: 5,
  deliver: 6,
  drop: 7,
  timer: 8,
  write: 9,
  sync: 10,
  synced: 11,
  invoke: 12,
  attempt: 13,
  return: 14,
  fact: 15,
  fault: 16,
  clock: 17,
  setting: 18,
  violation: 19,
  tell: 20,
} as const;

/** The records of sim/base/trace.h without digests, as columns; `describeEvent` has their words. */
export interface Events {
  count: number;
  timeNs: Float64Array;
  kind: Uint8Array;
  node: Int16Array;
  peer: Int16Array;
  detail: Uint16Array;
  size: Uint32Array;
  a: Float64Array;
  b: Float64Array;
  /** Index into `messages`, `operations` or `faults`, as the kind says; else -1. */
  subject: Int32Array;
  /** The few rows that change a node's state: boots, crashes, pauses, facts and faults. */
  changes: Uint32Array;
  /** The rows in which an operation begins, is attempted or returns. */
  calls: Uint32Array;
}

export interface ClockChange {
  timeNs: number;
  /** Wall clock minus true time. */
  offsetNs: number;
  driftPpb: number;
}

// ---- One moment --------------------------------------------------------------------------------

export interface Moment {
  timeNs: number;
  /** By node. */
  nodes: NodeState[];
  logs: Log[];
  /** A long trace has logs only for some moments: `logs` are those of this earlier time. */
  logsAtNs: number;
  /** Indices into `Run.messages`. */
  inFlight: number[];
}

export interface NodeState {
  up: boolean;
  paused: boolean;
  wallNs: number;
  facts: { name: string; value: string }[];
  /** The nodes to which its links are cut. */
  unreachable: number[];
}

/** A running node's log. Logs of the same group and scope are replicas of each other. */
export interface Log {
  node: number;
  scope: string;
  first: number;
  last: number;
  /** The last committed index. */
  commit: number;
  /** Rising, with gaps: those near each replica's end, and near the first divergence. */
  entries: Entry[];
}

export interface Entry {
  index: number;
  term: number;
  /** Of its operation, if it has one: "write" and "k1 = 3". */
  name?: string;
  operands?: string;
  /** The replica with the highest term has another entry at this index. */
  diverges: boolean;
}

export interface Inevitable {
  /** `share` of the runs reseeded at `timeNs` violate the check; `low` to `high`: its 95 % interval. */
  points: { timeNs: number; share: number; low: number; high: number }[];
  certainFromNs: number | null;
  decisive: Line | null;
}

// ---- Changes -----------------------------------------------------------------------------------

/** For `whatIf`. A fault begins just after the events of `timeNs`. */
export type WhatIf =
  | { kind: 'drop' | 'duplicate'; message: number }
  | { kind: 'delay'; message: number; delayNs: number }
  | {
      kind: 'crash' | 'pause' | 'isolate' | 'disconnect';
      node: number;
      timeNs: number;
      forNs?: number;
    }
  | { kind: 'cut'; node: number; peer: number; timeNs: number; forNs?: number }
  | { kind: 'reseed'; salt: number; timeNs: number };

/** A step of a lesson: docs/teaching.md. Each starts from the unchanged scenario. */
export interface LessonStep {
  kind: 'predict' | 'run' | 'see' | 'change' | 'task';
  text: string;
  /** predict: the run is hidden from here on. Otherwise: the moment to show. */
  atNs: number | null;
  /** How much time to show, from `atNs`. */
  forNs: number | null;
  choices: string[];
  /** Index into `choices`. */
  correct: number;
  /** To show after the prediction, the change or the solved task. */
  because: string;
  /** change: the changes to compare with. task: a solution. Otherwise: those of the step's run. */
  sets: string[];
  /** task: the changes that make its situation. An attempt comes on top. */
  given: string[];
  /** task: the settings that the reader may change, as `${path}=${value}`. */
  knobs: { path: string; values: string[] }[];
  /** task: how many faults and fates the reader may add. */
  faults: number;
  /** Definitions. */
  terms: string;
  /** By path: a knob's name and those of its values, a change's name, or those of its two runs.
   * By a place of `expect`, such as "workload:west": its name. */
  names: Record<string, string[] | undefined>;
  /** The parts of the live cluster, if the step is shown there. */
  show: string[];
  /** Otherwise: the fields to draw in the diagram, and a search for its messages. */
  draw: string[];
  messages: string;
  expect: Record<string, string | number>;
}

export interface TaskResult {
  solved: boolean;
  /** Why not. */
  reasons: string[];
  hash: string;
  /** It gives the hash, and succeeds if the expectation is met. */
  command: string;
}

// ---- Sweeps and labs ---------------------------------------------------------------------------

/** A sweep is a study with one cell. */
export interface Study {
  title: string;
  why: string;
  notices: string[];
  /** `{ ...spec, sets: [...spec.sets, ...cell.sets], seed }` opens one of its runs. */
  spec: RunSpec;
  cells: Cell[];
}

export interface Cell {
  sets: string[];
  seeds: string[];
  /** By seed, like the following. */
  met: boolean[];
  verdicts: Record<string, string[]>;
  /** Without measures that are always 0. NaN: not measured. */
  measures: Record<string, number[]>;
}
