import { readFileSync } from 'node:fs';
import { setImmediate } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { unpack } from '../block';
import { withExpectation } from '../changes';
import { toRunData } from '../run-data';
import { lessonSteps } from '../scenario';
import { Simulator } from '../simulator';
import { decodeTrace } from '../trace';
import { EventKind, MessageOutcome } from '../types';
import { describeEvent } from '../words';
import { pageOf, root } from './program';

const { html, host, engine } = await pageOf('page');
const simulator = new Simulator(
  await WebAssembly.compile(await unpack(host.block('simulator'))),
  () => {},
);
const live = engine.catalogue.filter(({ source }) => source === 'simulator');
const golden = new Map(
  readFileSync(`${root}/tests/golden/hashes.txt`, 'utf8')
    .split('\n')
    .map((line) => line.split(' '))
    .map(([file, hash, events]) => [file, { hash, events: Number(events) }]),
);
/** Longer runs are only judged, to save time. */
const DRAWN_EVENTS_MAX = 40_000;

function expectConsistentTrace(name: string) {
  const run = toRunData(decodeTrace(simulator.record()));
  const { events, messages, operations, result } = run;
  const delivered = messages.outcome.filter((outcome) => outcome === MessageOutcome.delivered);
  expect(delivered.length, name).toBe(result.measures.messages_delivered);
  const joined: number[] = [EventKind.deliver, EventKind.invoke, EventKind.return];
  expect(
    events.kind.findIndex((kind, i) => joined.includes(kind) && events.subject[i] < 0),
    name,
  ).toBe(-1);
  expect(operations.filter(({ stale }) => stale).length, name).toBeLessThanOrEqual(
    result.measures.stale_reads,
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

test('only scenarios with native code need the command line', () => {
  for (const { name, text } of engine.catalogue.filter((entry) => !live.includes(entry))) {
    expect(text, name).toMatch(/"kind": "(libraft|process|services)"/);
  }
});

test('the playground has at most 1.5 MB', () => {
  expect(Buffer.byteLength(html)).toBeLessThanOrEqual(1.5e6);
});

test.each(live.filter(({ hasSteps }) => hasSteps))(
  'the lesson $name is true, and its tasks need their solutions',
  async ({ name, text }) => {
    const base = { name, sets: [] };
    for (const step of lessonSteps(JSON.parse(text))) {
      const changed = { name, sets: step.sets };
      if (step.kind === 'task') {
        expect.soft((await engine.checkTask(step, base, changed)).reasons, step.text).toEqual([]);
        expect.soft((await engine.checkTask(step, base, base)).solved, step.text).toBe(false);
        for (const { path, values } of step.knobs) {
          for (const value of values) simulator.load(text, [`${path}=${value}`]);
        }
      } else if (Object.keys(step.expect).length > 0) {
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
