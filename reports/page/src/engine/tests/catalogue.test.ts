import { readFileSync } from 'node:fs';
import { setImmediate } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { unpack } from '../block';
import { unpackRun } from '../operations';
import { toPackedRun } from '../run-data';
import { lessonSteps } from '../scenario';
import { Simulator } from '../simulator';
import { withExpectation } from '../task';
import { decodeTrace } from '../trace';
import { EventKind, type LessonStep, MessageOutcome } from '../types';
import { describeEvent } from '../words';
import { playground, root } from './program';

const { host, engine } = playground;
const simulator = new Simulator(
  await WebAssembly.compile(await unpack(host.block('simulator'))),
  () => {},
);
const live = engine.catalogue.filter((entry) => entry.live);
const golden = new Map(
  readFileSync(`${root}/tests/golden/hashes.txt`, 'utf8')
    .split('\n')
    .map((line) => line.split(' '))
    .map(([file, hash, events]) => [file, { hash, events: Number(events) }]),
);
/** Longer runs are only judged, to save time. */
const DRAWN_EVENTS_MAX = 40_000;

function expectConsistentTrace(name: string) {
  const run = unpackRun(toPackedRun(decodeTrace(simulator.record())));
  const { events, messages, operations, result } = run;
  const delivered = messages.outcome.filter((outcome) => outcome === MessageOutcome.delivered);
  expect(delivered.length, name).toBe(result.measures.messages_delivered);
  const joined: number[] = [EventKind.deliver, EventKind.invoke, EventKind.return];
  expect(
    events.kind.findIndex((kind, i) => joined.includes(kind) && events.subject[i] < 0),
    name,
  ).toBe(-1);
  expect(operations.filter(({ stale }) => stale).length, name).toBeLessThanOrEqual(
    result.measures.stale_reads ?? 0, // An unmeasured run has no stale read to draw.
  );
  for (const kind of new Set(events.kind)) {
    expect(describeEvent(run, events.kind.lastIndexOf(kind)), name).not.toMatch(/undefined|NaN/);
  }
  simulator.seek(run.violation?.timeNs ?? run.endNs / 2);
  return result;
}

test.each([...new Set(live.map(({ folder }) => folder))])(
  'each scenario in %s has the hash of the command line',
  async (folder) => {
    for (const { name, text } of live.filter((entry) => entry.folder === folder)) {
      await setImmediate(); // Vitest fails if a test blocks its thread for a minute.
      const wanted = golden.get(`scenarios/${name}.json`);
      simulator.load(text, []);
      const { hash, events } =
        wanted && wanted.events < DRAWN_EVENTS_MAX
          ? expectConsistentTrace(name)
          : simulator.judge();
      expect.soft({ hash, events }, name).toEqual(wanted);
    }
  },
);

test('only scenarios with native code are traces, and each opens', async () => {
  for (const { name, text } of engine.catalogue.filter((entry) => !entry.live)) {
    expect(text, name).toMatch(/"kind": "(libraft|process|services)"/);
    expect((await engine.open({ name, sets: [] })).messages.count, name).toBeGreaterThan(0);
  }
});

/** What takes no thought: the last value of one knob or of all, and the flip of a knob with two. */
function guessesAt({ knobs }: LessonStep): string[][] {
  const last = knobs.map(({ path, values }) => `${path}=${values.at(-1)}`);
  const flips = knobs.flatMap(({ path, values }) =>
    values.length === 2 ? `${path}=${values[0]}` : [],
  );
  return [...(last.length > 1 ? [last] : []), ...[...last, ...flips].map((set) => [set])];
}

test.each(live.filter(({ hasSteps }) => hasSteps))(
  'the lesson $name is true, and its tasks need their solutions',
  async ({ name, text, course }) => {
    const base = { name, sets: [] };
    for (const step of lessonSteps(JSON.parse(text))) {
      const changed = { name, sets: step.sets };
      if (step.kind === 'task') {
        simulator.load(text, ['max_events=1000']);
        const run = { spec: base, nodes: toPackedRun(decodeTrace(simulator.record())).nodes };
        const byControls = { ...step, sets: [] }; // The reader must be able to make the solution.
        expect
          .soft((await engine.checkTask(byControls, run, changed)).reasons, step.text)
          .toEqual([]);
        expect.soft((await engine.checkTask(step, run, base)).solved, step.text).toBe(false);
        for (const sets of guessesAt(step)) {
          const guess = await engine.checkTask(step, run, { name, sets });
          expect.soft(guess.solved, `${sets} passes: ${step.text}`).toBe(false);
        }
        const names = new Set(step.knobs.flatMap(({ path }) => step.names[path]?.[0] ?? []));
        expect.soft(names.size, `names of knobs: ${step.text}`).toBe(step.knobs.length);
        for (const { path, values } of step.knobs) {
          for (const value of values) simulator.load(text, [`${path}=${value}`]);
        }
      } else if (!course && Object.keys(step.expect).length > 0) {
        // The tests of `fallacy course` run these steps of its lessons.
        const { checks } = await engine.judge(withExpectation(changed, step));
        expect
          .soft(
            checks.filter(({ met }) => !met),
            step.text,
          )
          .toEqual([]);
      } else {
        simulator.load(text, step.sets);
      }
    }
  },
);

test('going back gives the same state as running forward', () => {
  simulator.load(live.find(({ name }) => name === 'raft/leader_isolated_then_healed')?.text ?? '', [
    'duration=80s',
  ]);
  const { events, endNs } = decodeTrace(simulator.record());
  const times = [0, 0.1, 0.35, 0.5, 0.8, 0.99].map((share) => Math.floor(share * endNs));
  const forward = times.map((timeNs) => simulator.seek(timeNs));
  for (const i of [3, 0, 5, 2, 4, 1]) {
    expect(simulator.seek(times[i])).toEqual(forward[i]);
    expect(forward[i].events).toBe(events.timeNs.findIndex((timeNs) => timeNs > times[i]));
  }
});

test('a seek stops between the events of one instant', () => {
  simulator.load(live.find(({ name }) => name === 'bugs/R25_over_ack')?.text ?? '', []);
  const { events } = decodeTrace(simulator.record());
  const whole = simulator.seek(0);
  expect(simulator.seek(0, 0).events).toBe(events.kind.indexOf(EventKind.boot, 1));
  expect(simulator.seek(0)).toEqual(whole);
});
