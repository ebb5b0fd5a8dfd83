// A run as a recording of level outcome (reports/schema.sql). The commands repeat the run when they
// need its events.
import { EVENTS_MAX } from './run-data';
import { type Row, type Schema, writeDatabase } from './sqlite';
import type { RawResult } from './trace';

export interface RecordingSchema extends Schema {
  verdicts: string[];
}

interface Recorded {
  version: string;
  file: string;
  text: string;
  sets: string[];
  durationNs: number;
  result: RawResult;
}

const CHECKPOINT_EVERY = 4096;

export function writeRecording(schema: RecordingSchema, run: Recorded): Uint8Array {
  const { hash, events, simulated_ns, met, checks, checkpoints = [] } = run.result;
  const seed = BigInt(run.result.seed);
  const metrics = Object.entries(run.result.metrics);
  const sets = events > EVENTS_MAX ? [...run.sets, `max_events=${EVENTS_MAX}`] : run.sets;
  // "sometimes" is no verdict, and so gets the -1 that the schema demands.
  const verdictId = (name: string | null) => (name === null ? null : schema.verdicts.indexOf(name));
  return writeDatabase(schema, {
    recording: [['run', 'outcome', run.version, run.file, run.text, run.durationNs, 'finished']],
    scenario_set: sets.map((set, position) => [position, set]),
    run: [[seed, 'finished', hash, events, simulated_ns, 0, Number(met), null]],
    verdict: checks.map((c) => [
      seed,
      c.id,
      verdictId(c.verdict),
      verdictId(c.expected),
      c.exercised,
      c.at_ns,
      c.event,
      c.detail,
    ]),
    measured: [[seed, JSON.stringify(Object.values(run.result.metrics))]],
    checkpoint: checkpoints.map((checkpoint, i) => [(i + 1) * CHECKPOINT_EVERY, checkpoint]),
    name: [
      ...checks.map(({ id, name }): Row => ['check', 0, id, name]),
      ...metrics.map(([name], id): Row => ['metric', 0, id, name]),
      ...schema.verdicts.map((name, id): Row => ['verdict', 0, id, name]),
    ],
  });
}
