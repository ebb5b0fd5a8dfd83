// What holds for all steps of the course. `fallacy course --run` checks their claims.
import { expect, test } from 'vitest';
import { groupBy } from '../base/collections';
import { contains } from '../base/span';
import { waitsOf } from '../diagram/marks/waits';
import { lessonSteps } from '../engine/scenario';
import { playground } from '../engine/tests/program';
import { EventKind } from '../engine/types';
import { partsOf } from '../words/findings';
import { CHECKS, MEASURES } from '../words/vocabulary';
import { type Field, ORDER, overtaking, readFields, waysOf } from './fields';
import './vocabulary';

const { engine } = playground;
const steps = engine.catalogue
  .filter(({ course }) => course)
  .sort((a, b) => (a.course?.order ?? 0) - (b.course?.order ?? 0))
  .flatMap(({ name, text }) =>
    lessonSteps(JSON.parse(text)).map((step, i) => ({ ...step, name, number: i + 1 })),
  );
const camera = engine.camera('fields');

test.each(steps.filter(({ draw }) => draw.length))(
  'step $number of $name has the data that it draws',
  async ({ name, kind, sets, draw, atNs, forNs, text }) => {
    const span = forNs
      ? { fromNs: atNs ?? 0, untilNs: (atNs ?? 0) + forNs }
      : { fromNs: 0, untilNs: Infinity };
    const fields = readFields(await camera({ name, sets: [] }, 0), draw);
    const seen = fields.filter(({ timeNs }) => contains(span, timeNs));
    expect(new Set(seen.map((field) => field.name))).toEqual(
      new Set(draw.filter((each) => each !== ORDER)),
    );
    if (/\bA is sent before B\b/.test(text))
      expect(overtaking(waysOf(fields, span))).toHaveLength(2);
    if (draw.includes(ORDER) && (kind === 'change' || kind === 'task')) {
      const mended = waysOf(readFields(await camera({ name, sets }, 0), draw), span);
      expect(mended.filter((way) => way.length > 1).length).toBeGreaterThan(3);
      expect(overtaking(mended)).toEqual([]);
    }
  },
);

test('the Lamport times that are drawn are those that the processes report', async () => {
  const spec = { name: 'clocks/order_without_time', sets: [] };
  const { events } = await engine.open(spec);
  const reported = [...events.kind.keys()]
    .filter((i) => events.kind[i] === EventKind.tell && !events.detail[i] && !events.size[i])
    .map((i) => `${events.timeNs[i]} ${events.node[i]} ${events.b[i]}`);
  const drawn = readFields(await camera(spec, 0), ['Lamport time']).map(
    ({ timeNs, node, numbers }) => `${timeNs} ${node} ${numbers}`,
  );
  // Of a process's events at one instant, only the last is drawn.
  expect(drawn.length).toBeGreaterThan(0.9 * reported.length);
  expect(reported).toEqual(expect.arrayContaining(drawn));
});

test('a thing overtakes another only at a node that both reach', () => {
  const way = (...stops: [number, number][]): Field[] =>
    stops.map(([node, timeNs]) => ({ node, timeNs, name: '', thing: '', numbers: '' }));
  const [a, b] = [way([0, 1], [1, 9]), way([0, 2], [1, 5])];
  expect(overtaking([a, b])).toEqual([a, b]);
  expect(overtaking([a, way([0, 2], [2, 5])])).toEqual([]);
  expect(overtaking([a, way([0, 2], [1, 9])])).toEqual([]);
});

test('every change has a name, unless it shows two systems on the live cluster', () => {
  const nameless = steps.filter(
    ({ kind, names, show }) => kind === 'change' && !show.length && !Object.keys(names).length,
  );
  expect(nameless.map(({ text }) => text)).toEqual([]);
});

const allSteps = engine.catalogue
  .filter(({ hasSteps }) => hasSteps)
  .flatMap(({ text }) => lessonSteps(JSON.parse(text)));

test('every check and measure that a step names has plain words', () => {
  const subjects = allSteps.flatMap((step) =>
    Object.keys(step.expect).map((name) => partsOf(name).subject),
  );
  expect(subjects.filter((subject) => !CHECKS.has(subject) && !MEASURES.has(subject))).toEqual([]);
});

test('no step says where a picture is, because a phone stacks them', () => {
  const texts = allSteps.flatMap(({ text, terms, because }) => [text, terms, because]);
  expect(texts.filter((text) => /\b(on|to) the (left|right)\b/i.test(text))).toEqual([]);
});

test.each([
  ['live/split_network', ['3 3']],
  ['live/acks', ['all 3', 'all 2']],
])('the task of %s is solved only by %s', async (name, solutions) => {
  const [step] = steps.filter((each) => each.name === name && each.kind === 'task');
  const [first, second] = step.knobs;
  const base = { spec: { name, sets: [] }, nodes: [] };
  const found = [];
  for (const a of first.values) {
    for (const b of second.values) {
      const sets = [`${first.path}=${a}`, `${second.path}=${b}`];
      if ((await engine.checkTask(step, base, { name, sets })).solved) found.push(`${a} ${b}`);
    }
  }
  expect(found).toEqual(solutions);
});

test('the step on TrueTime has one misordered pair in view, and none without its change', async () => {
  const name = 'clocks/truetime_commit_wait';
  const [{ sets, atNs, forNs }] = steps.filter((step) => step.name === name);
  const view = { fromNs: atNs ?? 0, untilNs: (atNs ?? 0) + (forNs ?? 0) };
  const [before, after] = [
    await engine.open({ name, sets: [] }),
    await engine.open({ name, sets }),
  ];
  expect(waitsOf(before).filter(({ earlier }) => earlier)).toEqual([]);
  const misordered = waitsOf(after).filter(({ earlier }) => earlier);
  expect(misordered).toHaveLength(after.result.measures.misordered_commits);
  const seen = misordered.filter(({ fromNs }) => contains(view, fromNs));
  expect(seen.map(({ node, earlier }) => [earlier?.node, node])).toEqual([[0, 1]]);
  expect(seen[0].earlier?.fromNs).toBeGreaterThan(view.fromNs);
});

test('neither the first nor the last answer is right in most predictions', () => {
  const questions = steps.filter(({ kind }) => kind === 'predict');
  const places = groupBy(questions, ({ correct, choices }) =>
    correct === choices.length - 1 ? 'last' : correct,
  );
  for (const same of places) expect(same.length).toBeLessThanOrEqual(questions.length / 2);
});

test.each(
  `acknowledged, batch, broker, causal, consumer, controller, CRDT, EPaxos, epoch, escrow, fences,
  heartbeat, horizon, hybrid, idempotence, in-sync, Lamport, latency, lease, linearizable,
  metadata, offset, primary, producer, projection, quorum, replica, saga, timestamp, topic,
  vector clock, watermark`.split(/,\s+/),
)('the step that first says "%s" defines it', (word) => {
  const says = (...texts: string[]) => new RegExp(`\\b${word}s?\\b`, 'i').test(texts.join(' '));
  const first = steps.find((step) => says(step.text, step.terms, step.because, ...step.choices));
  expect(first && says(first.terms), first?.text).toBe(true);
});
