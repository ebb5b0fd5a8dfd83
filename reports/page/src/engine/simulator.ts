// One instance of simulator.wasm; reports/page/module/module.h documents its interface.
import { parseCleaned, type RawInevitable, type RawResult } from './trace';
import { EngineError, type Footage, type Log, type Progress } from './types';
import { clean } from './words';

interface Exports {
  memory: WebAssembly.Memory;
  _initialize(): void;
  page_alloc(bytes: number): number;
  page_output(): number;
  page_output_bytes(): number;
  page_load(texts: number, setCount: number): number;
  page_judge(): number;
  page_record(): number;
  page_seek(timeNs: number, event: number): number;
  page_inevitable(): number;
  page_film(fromNs: number): number;
  page_fields(): number;
  page_guarded(call: number): void;
}

/** The answer to every system call: the module has no files. */
const EBADF = 8;
const NO_MEMORY = 'the browser has too little memory';

function failure(lines: string): EngineError {
  const [message, ...problems] = clean(lines).trim().split('\n');
  return new EngineError(`The page cannot run this: ${message}.`, problems);
}

export class Simulator {
  private readonly wasm: Exports;

  constructor(module: WebAssembly.Module, onProgress: (progress: Progress) => void) {
    const instance = new WebAssembly.Instance(module, {
      wasi_snapshot_preview1: new Proxy({}, { get: () => () => EBADF }),
      host: {
        host_progress: (nowNs: number, events: number) => onProgress({ nowNs, events }),
        host_guard: (call: number) => {
          try {
            this.wasm.page_guarded(call);
            return true;
          } catch {
            return false;
          }
        },
      },
    });
    this.wasm = instance.exports as unknown as Exports;
    this.wasm._initialize();
  }

  load(text: string, sets: string[]): void {
    const texts = [text, ...sets];
    if (texts.some((part) => part.includes('\0')))
      throw failure('the scenario has a NUL character');
    const bytes = new TextEncoder().encode(`${texts.join('\0')}\0`);
    const address = this.wasm.page_alloc(bytes.length);
    if (!address) throw failure(NO_MEMORY);
    new Uint8Array(this.wasm.memory.buffer).set(bytes, address);
    this.output(this.wasm.page_load(address, sets.length));
  }

  judge(): RawResult {
    return this.json(this.wasm.page_judge());
  }

  /** The encoded trace, valid until the next call. */
  record(): Uint8Array {
    return this.output(this.wasm.page_record());
  }

  seek(timeNs: number, event = -1): { hash: string; events: number; logs: Log[] } {
    return this.json(this.wasm.page_seek(timeNs, event + 1));
  }

  inevitable(): RawInevitable | null {
    return this.json(this.wasm.page_inevitable());
  }

  /** Only the playground's module has it. */
  film(what: Footage, fromNs: number): string {
    return new TextDecoder().decode(this.output(this.wasm[`page_${what}`](fromNs)));
  }

  private output(succeeded: number): Uint8Array {
    const { wasm } = this;
    const bytes = new Uint8Array(wasm.memory.buffer, wasm.page_output(), wasm.page_output_bytes());
    if (!succeeded) throw failure(new TextDecoder().decode(bytes) || NO_MEMORY);
    return bytes;
  }

  private json<T>(succeeded: number): T {
    return parseCleaned(new TextDecoder().decode(this.output(succeeded)));
  }
}
