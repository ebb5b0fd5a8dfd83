// Calls a backend in a worker. Ending the worker is the only way to stop WebAssembly.
import type { Backend, Reply } from './backend';
import { EngineError, type OpenOptions } from './types';

export type WorkerLike = Pick<Worker, 'postMessage' | 'terminate' | 'onmessage' | 'onerror'>;

/** A worker that reports no progress for so long is in an endless loop. */
export const SILENCE_MAX_MS = 30_000;

export class Remote {
  closed = false;
  private queue: Promise<unknown> = Promise.resolve();
  private rejectCall?: (reason: unknown) => void;

  constructor(private readonly worker: WorkerLike) {
    worker.onerror = (event) => {
      event.preventDefault();
      this.close(new EngineError(`The simulator has failed: ${event.message}.`));
    };
  }

  /** Calls run one after another. */
  call<M extends keyof Backend>(
    method: M,
    argument: Parameters<Backend[M]>[0],
    options: OpenOptions = {},
  ) {
    const answer = this.queue.then(() => this.exchange(method, argument, options));
    this.queue = answer.then(
      () => {},
      () => {},
    );
    return answer as Promise<Awaited<ReturnType<Backend[M]>>>;
  }

  close(reason: unknown = new EngineError('The run was closed.')): void {
    this.closed = true;
    this.worker.terminate();
    this.rejectCall?.(reason);
  }

  private exchange(method: string, argument: unknown, { signal, onProgress }: OpenOptions) {
    let watchdog: ReturnType<typeof setTimeout>;
    const abort = () => this.close(signal?.reason);
    const watch = () => {
      clearTimeout(watchdog);
      watchdog = setTimeout(
        () => this.close(new EngineError('The run made no progress, so the page stopped it.')),
        SILENCE_MAX_MS,
      );
    };
    return new Promise((resolve, reject) => {
      this.rejectCall = reject;
      if (this.closed || signal?.aborted) return abort();
      signal?.addEventListener('abort', abort);
      this.worker.onmessage = ({ data }: MessageEvent<Reply>) => {
        if ('value' in data) return resolve(data.value);
        if ('error' in data) return reject(new EngineError(data.error, data.problems));
        watch();
        onProgress?.(data.progress);
      };
      watch();
      this.worker.postMessage({ method, argument });
    }).finally(() => {
      clearTimeout(watchdog);
      signal?.removeEventListener('abort', abort);
      this.worker.onmessage = null;
    });
  }
}
