// The work of a worker, which holds one run. remote.ts calls it.

import { unpack } from './block';
import { toInevitable, toPackedRun, toResult } from './run-data';
import { Simulator } from './simulator';
import { decodeTrace, type Head } from './trace';
import type { Footage } from './types';
import { EngineError, type Progress } from './types';
import { abbreviate } from './words';

export interface Job {
  module: WebAssembly.Module;
  text: string;
  sets: string[];
}

export type Request = { method: keyof Backend; argument: unknown };
export type Reply =
  { progress: Progress } | { value: unknown } | { error: string; problems: string[] };

const PROGRESS_EVERY_MS = 100;
/** Snapshots wait this long, because the first picture and a second run need the processor. */
const SNAPSHOT_DELAY_MS = 1000;
const SNAPSHOT_SLICES = 100;

export class Backend {
  private simulator?: Simulator;
  private head?: Head;

  constructor(
    private readonly onProgress: (progress: Progress) => void,
    /** It takes the snapshots of a run before any seek needs them. */
    private readonly eager: boolean,
  ) {}

  judge(job: Job) {
    return toResult(this.load(job).judge());
  }

  run(job: Job) {
    const opened = this.open(this.load(job).record());
    if (this.eager) setTimeout(() => this.takeSnapshots(opened.data.endNs, 1), SNAPSHOT_DELAY_MS);
    return opened;
  }

  film(job: Job & { what: Footage; fromNs: number }) {
    return this.load(job).film(job.what, job.fromNs);
  }

  async read(block: string) {
    return this.open(await unpack(block));
  }

  logs({ timeNs, event }: { timeNs: number; event?: number }) {
    const sample = this.simulator
      ? { timeNs, logs: this.simulator.seek(timeNs, event).logs }
      : this.head?.logSamples?.findLast((candidate) => candidate.timeNs <= timeNs);
    const logs = sample?.logs ?? [];
    for (const entry of logs.flatMap((log) => log.entries))
      entry.operands &&= abbreviate(entry.operands);
    return { logs, logsAtNs: sample?.timeNs ?? timeNs };
  }

  /** Without a job: the curve that the trace has. */
  inevitable(job?: Job) {
    if (job) this.load(job).record();
    const curve = job ? this.simulator?.inevitable() : this.head?.inevitable;
    return curve ? toInevitable(curve) : null;
  }

  private load({ module, text, sets }: Job): Simulator {
    this.simulator ??= new Simulator(module, this.onProgress);
    this.simulator.load(text, sets);
    return this.simulator;
  }

  private open(bytes: Uint8Array) {
    const trace = decodeTrace(bytes);
    this.head = trace.head;
    return { data: toPackedRun(trace), raw: trace.head.result };
  }

  /** A seek takes the snapshots that it passes. Requests are answered between the slices. */
  private takeSnapshots(endNs: number, slice: number): void {
    this.simulator?.seek((endNs * slice) / SNAPSHOT_SLICES);
    if (slice < SNAPSHOT_SLICES) setTimeout(() => this.takeSnapshots(endNs, slice + 1));
  }
}

/** The columns within a value, which move to the other thread without a copy. */
function buffersOf(value: unknown): ArrayBuffer[] {
  if (ArrayBuffer.isView(value)) return [value.buffer as ArrayBuffer];
  return value instanceof Object && !Array.isArray(value)
    ? Object.values(value).flatMap(buffersOf)
    : [];
}

/** Returns the handler of a worker's requests. */
export function serve(post: (reply: Reply, transfer?: ArrayBuffer[]) => void, eager = true) {
  let reportedAt = 0;
  const backend = new Backend((progress) => {
    if (performance.now() - reportedAt < PROGRESS_EVERY_MS) return;
    reportedAt = performance.now();
    post({ progress });
  }, eager);
  return async ({ method, argument }: Request) => {
    try {
      const value = await backend[method](argument as never);
      post({ value }, buffersOf(value));
    } catch (error) {
      post(
        error instanceof EngineError
          ? { error: error.message, problems: error.problems }
          : { error: `The run cannot be shown: ${error}.`, problems: [] },
      );
    }
  };
}
