import { writeFileSync } from 'node:fs';
import { expect, test, vi } from 'vitest';
import { logTables } from '../../panels/log-table';
import { fileOfSpec, whatIf } from '../changes';
import { Remote, SILENCE_MAX_MS } from '../remote';
import { withExpectation } from '../task';
import { firstDifference, leadershipChangeNs } from '../time';
import { EventKind, MessageClass, type RunSpec, served, type WhatIf } from '../types';
import { fallacy, playground, sql, temporary } from './program';

const { engine } = playground;
const open = (name: string, ...sets: string[]) => engine.open({ name, sets });
const native = (command: string, spec: RunSpec, ...more: string[]) =>
  JSON.parse(
    fallacy(
      command,
      fileOfSpec(spec),
      '--json',
      ...spec.sets.flatMap((set) => ['--set', set]),
      ...more,
    ).stdout,
  );
const isolated = await open('raft/leader_isolated_then_healed');
const stale = await open('raft/stale_leader_answers_reads');

test('an isolated leader is stale from the election of its successor on', async () => {
  const leaders = isolated.roles.filter(({ role }) => role !== 'candidate');
  expect(leaders.map(({ node, role, term }) => `n${node + 1} ${role} ${term}`)).toEqual([
    'n4 leader 1',
    'n3 leader 3',
    'n4 stale 1',
  ]);
  expect(isolated.faults).toMatchObject([
    { kind: 'partition', nodes: [3], fromNs: 2e9, untilNs: 6e9 },
  ]);
  expect(leadershipChangeNs(isolated.roles, 2e9, 1)).toBe(leaders[1].fromNs);
  expect(leadershipChangeNs(isolated.roles, leaders[1].fromNs, -1)).toBe(leaders[0].fromNs);
  const { nodes, logs } = await isolated.look(4e9);
  expect(nodes[3].facts).toContainEqual({ name: 'role', value: 'leader' });
  expect(nodes[0].unreachable).toEqual([3]);
  expect(logs[3].commit).toBeLessThan(logs[2].commit);
  expect(new Set(isolated.messages.class)).toEqual(new Set(Object.values(MessageClass)));
});

test('an order that a shop cancels because its bank is down is not served', async () => {
  const shop = await open('commerce/charge_once', 'faults=[{"at": "0s", "crash": "bank"}]');
  const cancelled = shop.operations.filter(({ outcome }) => outcome === 'fail');
  expect(cancelled.length).toBeGreaterThan(0);
  expect(cancelled.filter(served)).toEqual([]);
});

test('a Kafka partition has leaders and logs of its own', async () => {
  const run = await open('kafka/K08_unclean_election_loses', 'nodes[2].config.num.records=120');
  const leaders = run.roles.filter(({ scope }) => scope === 'orders-0');
  expect(leaders.map(({ node, role }) => `${run.nodes[node].name} ${role}`)).toEqual(
    expect.arrayContaining(['broker1 leader', 'broker3 leader', 'broker1 stale']),
  );
  expect(run.operations.filter(({ outcome }) => outcome === 'ok')).toHaveLength(
    run.result.measures.operations_ok,
  );
  const logs = (await run.look(99e9)).logs.filter(({ scope }) => scope === 'orders-0');
  expect(logs[0].entries.at(-1)?.index).toBe(logs[0].last);
  expect(logs[0].last).toBeGreaterThan(logs[2].last);
});

test.each(['kafka/K08_unclean_election_loses', 'clocks/skew_loses_writes'])(
  '%s marks each lost write',
  async (name) => {
    const { operations, result } = await open(name);
    expect(operations.filter(({ lost }) => lost)).toHaveLength(result.measures.acked_lost);
  },
);

test('a step shows the state between simultaneous events', async () => {
  const { nodes } = await isolated.look(0, 0);
  expect(nodes.slice(0, 2).map(({ up }) => up)).toEqual([true, false]);
  const send = isolated.events.kind.indexOf(EventKind.send);
  for (const sent of [0, 1])
    expect(
      (await isolated.look(isolated.events.timeNs[send], send - 1 + sent)).inFlight,
    ).toHaveLength(sent);
});

test('the uncommitted entries of an old leader diverge', async () => {
  const run = await open(stale.spec.name, 'clients[1].zone=west');
  const { logs } = await run.look(4e9);
  expect(logs.map(({ entries }) => entries.some(({ diverges }) => diverges))).toEqual([
    true,
    false,
    false,
  ]);
  expect(logs[0].entries.at(-1)).toMatchObject({
    name: 'write',
    operands: expect.stringMatching(/^k1 = 2#\d+$/),
  });
});

test('a violation has the causes and the curve of the command line', async () => {
  const { causes, inevitable } = native('explain', stale.spec, '--inevitable', '--all');
  const texts = stale.violation?.causes.map(({ text }) => text);
  expect(texts).toEqual(
    causes.map(({ words }: { words: string }) =>
      /^fault|commanded/.test(words) ? expect.any(String) : words,
    ),
  );
  expect(texts).toContain('partition begins: n1, reader from n2, n3, writer');
  const overwrittenNs = stale.operations
    .filter((read) => read.stale)
    .map((read) => read.invokeNs - read.staleNs);
  expect(stale.operations.filter(({ endNs }) => overwrittenNs.includes(endNs))).toMatchObject([
    { name: 'write' },
  ]);
  expect(stale.violation?.causes.some(({ messages }) => messages.length)).toBe(true);
  expect(stale.operations.filter((operation) => operation.stale)).toHaveLength(
    stale.result.measures.stale_reads,
  );
  expect(
    (await stale.inevitable())?.points.map(({ share }) => share * inevitable.branches),
  ).toEqual(
    inevitable.points.map(({ violated }: { violated: number }) => expect.closeTo(violated)),
  );
});

test('a what-if keeps the past, even among random faults, and the command line agrees', async () => {
  const run = await open('raft/swarm_datagrams', 'duration=8s');
  const message = run.messages.sentNs.findIndex(
    (sentNs, i) => sentNs > 6e9 && run.messages.endNs[i] > sentNs && !run.messages.flags[i],
  );
  const timeNs = run.messages.sentNs[message];
  const changes: WhatIf[] = [
    { kind: 'drop', message },
    { kind: 'duplicate', message },
    { kind: 'delay', message, delayNs: 3e8 },
    { kind: 'crash', node: 0, timeNs, forNs: 1e9 },
    { kind: 'cut', node: 0, peer: 1, timeNs },
    { kind: 'reseed', salt: 1, timeNs },
    { kind: 'reseed', salt: 2, timeNs },
  ];
  const hashes = new Set([run.result.hash]);
  for (const change of changes) {
    const other = await engine.open(whatIf(run, change));
    expect(firstDifference(run, other), change.kind).toBeGreaterThanOrEqual(timeNs);
    expect(other.result.hash).toBe(native('run', other.spec).hash);
    hashes.add(other.result.hash);
  }
  expect(hashes.size).toBe(changes.length + 1);
  expect(firstDifference(run, run)).toBeNull();
});

test('a short list in an answer is shown whole', async () => {
  const { operations } = await open('event_sourcing/event_applied_twice');
  expect(operations.map(({ text }) => text)).toContain('balance account 1: [30, 3]');
});

test('a second fate of a message replaces the first', async () => {
  const delayed = await engine.open(whatIf(stale, { kind: 'delay', message: 9, delayNs: 1e6 }));
  const drop = { kind: 'drop', message: 9 } as const;
  expect(whatIf(delayed, drop)).toEqual(whatIf(stale, drop));
});

test('a scenario that the file does not contain gets a notice', async () => {
  const { notices } = await engine.open({ ...stale.spec, text: stale.scenario });
  expect([stale.notices, notices]).toEqual([[], [expect.stringContaining('not from this file')]]);
});

test('a task gives a hash that a teacher can check, and refuses other changes', async () => {
  const task = stale.steps[3];
  const attempt = whatIf(stale, { kind: 'crash', node: 0, timeNs: 2.2e9 });
  const { solved, hash } = await engine.checkTask(task, stale, attempt);
  expect(solved).toBe(true);
  for (const cheat of [
    { ...stale.spec, sets: ['nodes[0].bugs=[]'] },
    { ...attempt, seed: '8' },
  ]) {
    expect((await engine.checkTask(task, { ...stale, spec: cheat }, cheat)).solved).toBe(false);
  }
  const easier = { ...stale, spec: { ...stale.spec, sets: ['steps[3].faults=9'] } };
  expect((await engine.checkTask(task, easier, attempt)).solved).toBe(false);
  expect(native('run', withExpectation(attempt, task))).toMatchObject({ hash, met: true });
  for (const sets of [
    ['nodes[0].bugs=[]'],
    ['faults[1]={"at":"2s","crash":"n1"}'],
    ['faults[2]={"at":"2s","isolate":"reader"}'],
    ['faults[2]={"at":"2s","crash":"n"}'],
    ['faults[2]={"at":"2s","crash":["n1","n2"]}'],
    [...attempt.sets, 'faults[3]={"at":"5s","crash":"n2"}'],
  ]) {
    expect((await engine.checkTask(task, stale, { ...attempt, sets })).solved, `${sets}`).toBe(
      false,
    );
  }
});

test('an exported recording equals that of the command line, and replays', async () => {
  const [exported, recorded] = [temporary('page.db'), temporary('native.db')];
  const spec = {
    ...isolated.spec,
    seed: '18446744073709551615',
    sets: [`why=${'long '.repeat(20_000)}`],
  };
  writeFileSync(exported, await (await engine.open(spec)).recording());
  native('run', spec, '--seed', spec.seed, '--level', 'outcome', '--out', recorded);
  expect(sql(exported, 'pragma integrity_check')).toBe('ok');
  const metrics = "metrics where metric <> 'memory_bytes'"; // It depends on the size of pointers.
  for (const table of ['recording', 'scenario_set', 'verdicts', metrics, 'checkpoint']) {
    expect(sql(exported, `select * from ${table}`)).toBe(sql(recorded, `select * from ${table}`));
  }
  expect(fallacy('replay', exported).status).toBe(0);
});

test('an exported scenario gives the same run', async () => {
  const run = await engine.open({ ...stale.spec, seed: '9', sets: ['duration=5.9s'] });
  expect((await engine.judge({ name: '', text: run.scenario, sets: [] })).hash).toBe(
    run.result.hash,
  );
});

test.each<[Partial<RunSpec>, string]>([
  [{ name: 'none' }, 'no scenario "none"'],
  [{ text: '{"title": ' }, 'scenario:1:11'],
  [{ text: '['.repeat(100_000) }, 'scenario:1:'],
  [{ text: '{}\0' }, 'NUL'],
  [{ seed: '-1' }, 'a seed'],
  [{ sets: ['plugins=["evil.so"]'] }, 'cannot run plug-ins'],
  [{ sets: ['memory=2047MiB'] }, '2047 MiB'],
  [{ sets: ['memory=1MiB', 'duration=1h'] }, 'needs more than 1 MiB'],
])('bad input %# is refused with a reason, and the next run works', async (change, words) => {
  const error = await engine.judge({ ...isolated.spec, ...change }).catch((reason) => reason);
  expect(`${error.message} ${error.problems}`).toContain(words);
  expect((await engine.judge(stale.spec)).hash).toBe(stale.result.hash);
});

test('a worker is ended when it is silent or its run is aborted', async () => {
  vi.useFakeTimers();
  const terminate = vi.fn();
  const call = (signal?: AbortSignal) =>
    new Remote({ postMessage() {}, terminate, onmessage: null, onerror: null })
      .call('logs', { timeNs: 0 }, { signal })
      .catch(String);
  const controller = new AbortController();
  const answers = Promise.all([call(), call(controller.signal)]);
  setTimeout(() => controller.abort('enough'), 10);
  await vi.advanceTimersByTimeAsync(SILENCE_MAX_MS + 1);
  vi.useRealTimers();
  expect(await answers).toEqual([expect.stringContaining('no progress'), 'enough']);
  expect(terminate).toHaveBeenCalledTimes(2);
});

test.each(['primary_backup', 'multi_paxos', 'sequential', 'chain'])(
  '%s shows its logs',
  async (kind) => {
    const run = await open(
      'incidents/riak_2013_last_write_wins',
      `nodes=[{"kind":"${kind}","name":"db","count":3}]`,
      'clients=[{"count":1,"operations":{"write":1}}]',
      'duration=3s',
    );
    const { logs } = await run.look(2.9e9);
    expect(logs.map(({ scope }) => scope)).toEqual(['', '', '']);
    const entries = logs.flatMap((log) => log.entries);
    expect(
      entries.some(({ name, operands }) => name === 'write' && operands?.startsWith('k')),
    ).toBe(true);
    expect(entries.some(({ diverges }) => diverges)).toBe(false);
  },
);

test('the state names the voters, and counts lost entries that have no column', async () => {
  const run = await open('kafka/K08_unclean_election_loses');
  const moment = await run.look(109e9);
  expect(moment.nodes[0].facts).toContainEqual({ name: 'voters', value: 'controller1–3' });
  const [{ rows }] = logTables(run, moment, 'orders-0', 3);
  expect(rows.map(({ lostCount }) => lostCount)).toEqual([8, 0, 0]);
});

test('the reads and writes of probes are operations', async () => {
  const { operations } = await open('cap/quorums_that_miss');
  expect(operations).toHaveLength(4000);
  expect(operations.filter(({ stale }) => stale)).toHaveLength(1276); // 36.2 % are consistent.
});
