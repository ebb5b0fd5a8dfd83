// Decodes the operations of a trace. The main thread does this, because copying so many objects
// from a worker takes several times as long.
import { SECOND } from '../base/span';
import { damaged, Reader } from './reader';
import type { Head } from './trace';
import { EventKind, type Events, type Operation, type RunData } from './types';
import { abbreviate, clean } from './words';

/** A run as a worker sends it. */
export interface PackedRun extends Omit<RunData, 'operations'>, Pick<Head, 'losses'> {
  operations: Uint8Array;
}

/** `enum sim_outcome` in sim/client/history.h */
const OUTCOMES = ['open', 'ok', 'fail', 'info'] as const;

/** Its name, its operands and its result. */
const TEXTS = 3;

/** Few operations are ever labelled, so the text is decoded on demand. */
class TracedOperation implements Operation {
  client;
  server;
  invokeNs;
  dueNs;
  endNs;
  outcome;
  reads;
  staleNs;
  stale;
  sequence;
  readonly #bytes;
  readonly #textAt;
  #texts?: string[];

  constructor(reader: Reader, runEndNs: number) {
    const { numbers } = reader;
    reader.read(10);
    this.client = numbers[0];
    this.server = numbers[1] - 1;
    this.invokeNs = numbers[2];
    this.dueNs = this.invokeNs - numbers[3];
    this.endNs = numbers[4] ? this.invokeNs + numbers[4] - 1 : runEndNs;
    this.outcome = OUTCOMES[numbers[5]];
    this.reads = numbers[7] > 0;
    this.staleNs = numbers[8];
    this.stale = this.staleNs > 0;
    this.sequence = numbers[9];
    this.#bytes = reader.bytes;
    this.#textAt = reader.at;
    for (let i = 0; i < TEXTS; i++) reader.skipText();
  }

  #read() {
    const reader = new Reader(this.#bytes, this.#textAt);
    this.#texts ??= Array.from({ length: TEXTS }, () =>
      // What is still long is an id, such as that of an order.
      abbreviate(clean(reader.text())).replace(/\b(\d)\d{6,}(\d{3})\b/, '$1…$2'),
    );
    return this.#texts;
  }

  get name() {
    return this.#read()[0];
  }

  get request() {
    return `${this.name} ${this.#read()[1]}`.trim();
  }

  get result() {
    return this.#read()[2];
  }

  get text() {
    return this.result ? `${this.request}: ${this.result}` : this.request;
  }
}

function readOperations({ operations: bytes, nodes, endNs }: PackedRun): Operation[] {
  const reader = new Reader(bytes);
  const operations = [];
  for (let left = reader.count(); left > 0; left--) {
    const operation = new TracedOperation(reader, endNs);
    const { client, server, outcome } = operation;
    if (client >= nodes.length || server >= nodes.length || !outcome) throw damaged();
    operations.push(operation);
  }
  return operations.sort((a, b) => a.invokeNs - b.invokeNs);
}

/** The sessions of a node that calls other groups may have equal sequence numbers. */
function isSubject({ outcome, endNs, sequence }: Operation, events: Events, i: number): boolean {
  if (sequence !== events.a[i]) return false;
  if (events.kind[i] !== EventKind.return) return true;
  return OUTCOMES[events.detail[i]] === 'info' ? outcome === 'info' : endNs === events.timeNs[i];
}

/** Links events to their operations, and ends those that were given up. */
function joinOperations({ nodes, events, operations }: RunData): void {
  const open = nodes.map((): number[] => []);
  let next = 0;
  events.calls.forEach((i) => {
    const timeNs = events.timeNs[i];
    const own = open[events.node[i]];
    // Load generators have no events for their operations, and an excerpt has only some.
    for (; operations[next]?.sequence === 0 || operations[next]?.invokeNs < timeNs; next++) {
      const { client, outcome, sequence, endNs } = operations[next];
      if (sequence && (outcome === 'info' || endNs >= timeNs)) open[client].push(next);
    }
    if (events.kind[i] === EventKind.invoke && next < operations.length) own.push(next++);
    const place = own.findLastIndex((index) => isSubject(operations[index], events, i));
    if (place < 0) return;
    events.subject[i] = own[place];
    if (events.kind[i] === EventKind.return) operations[own.splice(place, 1)[0]].endNs = timeNs;
  });
}

function markLosses(operations: Operation[], losses: Head['losses'] = []): void {
  const left = new Map<string, number>();
  const add = (key: string, count: number) => left.set(key, (left.get(key) ?? 0) + count);
  for (const { node, timeNs, count } of losses) add(`${node} ${timeNs}`, count);
  for (const operation of left.size ? operations : []) {
    const key = `${operation.client} ${operation.endNs}`;
    operation.lost = operation.outcome === 'ok' && !operation.reads && Boolean(left.get(key));
    if (operation.lost) add(key, -1);
  }
}

/** The end of a run leaves its last operations in doubt, which is no sign of trouble. */
function reopenLast({ operations, outages, endNs }: RunData): void {
  const sinceNs = outages.reduce((ns, { untilNs }) => Math.max(ns, untilNs), endNs - SECOND);
  for (const operation of operations) {
    if (operation.outcome === 'info' && operation.endNs === endNs && operation.invokeNs > sinceNs)
      operation.outcome = 'open';
  }
}

export function unpackRun({ losses, ...packed }: PackedRun): RunData {
  const run = { ...packed, operations: readOperations(packed) };
  joinOperations(run);
  reopenLast(run);
  markLosses(run.operations, losses);
  return run;
}
