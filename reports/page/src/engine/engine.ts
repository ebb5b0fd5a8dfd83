// Finds the source of each run, the simulator or a trace, and gives the run a worker.

import { shortfallsOf } from '../words/findings';
import type { Job } from './backend';
import { unpack } from './block';
import { commandLine, fileOfSpec } from './changes';
import { isOwnRun, type Manifest, type ManifestEntry, readEntries, studiesOf } from './manifest';
import { unpackRun } from './operations';
import { writeRecording } from './recording';
import { Remote, type WorkerLike } from './remote';
import { brokenRules, withExpectation } from './task';
import { lastEventAt, messagesInFlight, nodeStates } from './time';
import type { RawResult } from './trace';
import type { Footage } from './types';
import {
  type Engine,
  EngineError,
  type LessonStep,
  type OpenOptions,
  type Run,
  type RunData,
  type RunSpec,
} from './types';
import { clean } from './words';

/** What the engine needs of the browser. */
export interface Host {
  /** An encoded block of data; empty if the file has none of that name. */
  block(name: string): string;
  spawn(): WorkerLike;
}

export async function createEngine(host: Host): Promise<Engine> {
  const manifest = new TextDecoder().decode(await unpack(host.block('manifest')));
  return new PageEngine(host, JSON.parse(manifest));
}

/** The texts of a scenario, such as its answer, can claim anything without changing the hash. */
const FOREIGN_NOTICE =
  'This scenario and its texts come from the link or the editor, not from this file.';

function noticesOf(entry: ManifestEntry, result: RawResult): string[] {
  if (!entry.hash || entry.hash === result.hash) return entry.notices;
  return [
    ...entry.notices,
    `This is not the reported run, whose hash is ${entry.hash}. Either the page and the program were built from different sources, or the run is not deterministic.`,
  ];
}

class PageEngine implements Engine {
  readonly version;
  readonly catalogue;
  readonly course;
  readonly runs;
  readonly studies;
  private module?: Promise<WebAssembly.Module>;
  /** All runs that are only judged share one worker. */
  private judger?: Remote;
  private judging: Promise<unknown> = Promise.resolve();

  constructor(
    private readonly host: Host,
    private readonly manifest: Manifest,
  ) {
    this.version = manifest.version;
    this.catalogue = readEntries(manifest);
    this.course = manifest.course;
    this.runs = this.catalogue.filter((entry) => entry.seed).map((entry) => entry.spec);
    this.studies = this.catalogue.flatMap(studiesOf);
  }

  async open(wanted: RunSpec, options?: OpenOptions): Promise<Run> {
    const entry = this.entryOf(wanted);
    const spec = { ...wanted, name: entry?.name ?? wanted.name }; // A link may omit ".json".
    const own = entry && isOwnRun(entry, spec) ? entry : undefined;
    const remote = new Remote(this.host.spawn());
    try {
      const job = own?.trace ? undefined : await this.jobOf(spec);
      const { data, raw } = job
        ? await remote.call('run', job, options)
        : await remote.call('read', this.host.block(own?.trace ?? ''), options);
      if (own) data.notices.push(...noticesOf(own, raw));
      data.account = own?.account;
      if (!entry) data.notices.push(FOREIGN_NOTICE);
      return this.toRun(spec, unpackRun(data), raw, remote, job);
    } catch (error) {
      remote.close();
      throw error;
    }
  }

  judge(spec: RunSpec, options?: OpenOptions) {
    const result = this.judging.then(async () => {
      options?.signal?.throwIfAborted();
      if (!this.judger || this.judger.closed) this.judger = new Remote(this.host.spawn());
      return this.judger.call('judge', await this.jobOf(spec), options);
    });
    this.judging = result.catch(() => this.judger?.close()); // A failure may corrupt the instance.
    return result;
  }

  camera(what: Footage = 'film') {
    let remote: Remote | undefined;
    return async (spec: RunSpec, fromNs: number) => {
      if (!remote || remote.closed) remote = new Remote(this.host.spawn());
      return remote.call('film', { ...(await this.jobOf(spec)), what, fromNs });
    };
  }

  async checkTask(step: LessonStep, base: Pick<Run, 'spec' | 'nodes'>, attempt: RunSpec) {
    const spec = withExpectation(attempt, step);
    const result = await this.judge(spec);
    const scenario = JSON.parse((await this.jobOf(base.spec)).text);
    const reasons = [...brokenRules(step, scenario, base, attempt), ...shortfallsOf(result, step)];
    return {
      solved: !reasons.length,
      reasons: reasons.map(clean),
      hash: result.hash,
      command: this.command(spec),
    };
  }

  command(spec: RunSpec, ...words: string[]) {
    const entry = this.entryOf(spec);
    const sets = [...(entry?.appliedSets ?? []), ...spec.sets];
    return commandLine({ ...spec, name: entry?.path ?? spec.name, sets }, ...words);
  }

  private entryOf({ name, text }: RunSpec): ManifestEntry | undefined {
    if (text !== undefined) return undefined;
    const entry = this.catalogue.find((each) => [name, `${name}.json`].includes(each.name));
    if (!entry) throw new EngineError(`This page has no scenario "${clean(name).slice(0, 100)}".`);
    return entry;
  }

  private async jobOf(spec: RunSpec): Promise<Job> {
    const entry = this.entryOf(spec);
    if (!this.manifest.recording || (entry && !entry.live)) {
      throw new EngineError(
        'This run needs code that the page does not have. This command makes a page for it:',
        [this.command(spec, 'report', '--out', 'run.html')],
      );
    }
    this.module ??= unpack(this.host.block('simulator')).then((bytes) =>
      WebAssembly.compile(bytes),
    );
    const seed = spec.seed === undefined ? [] : [`seed=${JSON.stringify(spec.seed)}`];
    return {
      module: await this.module,
      text: entry?.text ?? spec.text ?? '',
      sets: [...spec.sets, ...seed],
    };
  }

  private toRun(spec: RunSpec, data: RunData, result: RawResult, remote: Remote, job?: Job): Run {
    return {
      ...data,
      spec,
      live: job !== undefined,
      look: async (timeNs, event) => {
        const logs = remote.call('logs', { timeNs, event });
        const last = event ?? lastEventAt(data, timeNs);
        return {
          ...(await logs),
          timeNs,
          nodes: nodeStates(data, timeNs, last),
          inFlight: messagesInFlight(data, timeNs, last),
        };
      },
      inevitable: async (options) => {
        if (!job || !data.violation) return remote.call('inevitable', undefined);
        const other = new Remote(this.host.spawn()); // The run's own worker stays free for `look`.
        return other.call('inevitable', job, options).finally(() => other.close());
      },
      recording: async () => {
        const { recording: schema, version } = this.manifest;
        if (!job || !schema)
          throw new EngineError('Only a run that was simulated in this page can be recorded.');
        return writeRecording(schema, {
          version,
          file: fileOfSpec(spec),
          text: job.text,
          sets: spec.sets,
          durationNs: data.durationNs,
          result,
        });
      },
      close: () => remote.close(),
    };
  }
}
