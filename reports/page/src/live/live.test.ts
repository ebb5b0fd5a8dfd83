import { writeFileSync } from 'node:fs';
import { setImmediate } from 'node:timers/promises';
import { describe, expect, test } from 'vitest';
import { range } from '../base/collections';
import { fallacy, playground, temporary } from '../engine/tests/program';
import {
  type Action,
  CLIENTS,
  type Deed,
  serverFor,
  serverNames,
  sideAfter,
  statusAfter,
  usualSide,
} from './actions';
import { readSituation, writeSituation } from './address';
import { cutOffAt, type Film, leaderAt, members, stateAt, verdictOf } from './film';
import { distanceFrom, layoutOf, withSplit } from './layout';
import { paceOf } from './pace';
import { isDeclined, remarkOn } from './reasons';
import { type Shot, shoot } from './shoot';
import { pairStoryOf, storyOf } from './story';
import {
  DIAL_KEYS,
  DIALS,
  DISTANCES,
  type Distance,
  fitted,
  openingOf,
  SERVER_COUNTS,
  type Setup,
  STANDARD,
  SYSTEM_KEYS,
  type SystemKey,
} from './systems';
import { measure } from './Tradeoff';

const camera = playground.engine.camera();
const film = (system: SystemKey, actions: Action[], changes: Partial<Setup> = {}) =>
  shoot(camera, { system, setup: { ...STANDARD, ...changes }, actions, around: 0 });
const verdicts = (shot: Film) => shot.operations.map((each) => verdictOf(shot, each, shot.until));

const write = (at: number): Action => ({ at, does: 'write', client: 'A', server: 'n1' });
const split = (at: number): Action => ({ at, does: 'split', side: usualSide(5) });

test('in every setup n1 wins the first election before the other systems open', async () => {
  for (const apart of Object.keys(DISTANCES) as Distance[]) {
    for (const servers of apart === 'world' ? [5] : SERVER_COUNTS) {
      const shot = await film('raft', [], { apart, servers });
      const at = openingOf('kafka', shot.take.setup);
      expect(
        [leaderAt(shot, at), stateAt(shot, 0, shot.until).term],
        `${servers} ${apart}`,
      ).toEqual([0, 1]);
    }
  }
});

test('a write on the small side of a split has four different outcomes', async () => {
  const outcomes = [];
  for (const system of SYSTEM_KEYS)
    outcomes.push(verdicts(await film(system, [write(300), split(500), write(1300)])));
  expect(outcomes).toEqual([
    ['ok', 'refused'],
    ['ok', 'ok'],
    ['ok', 'doomed'],
    ['ok', 'no answer'],
  ]);
});

describe('what the kinds declare', () => {
  test('a Raft timer shows its range, then its deadline, at which the server campaigns', async () => {
    const { timers, states } = await film('raft', []);
    const [first, second] = timers[0];
    expect([first.since, first.earliest, first.latest]).toEqual([0, 150, 300]);
    expect([second.at, second.earliest]).toEqual([150, second.latest]);
    expect(states[0].find(({ campaigns }) => campaigns)?.at).toBe(second.latest);
  });

  test('each yes adds a vote, and a server that has voted says no', async () => {
    const rivals: Action[] = ['n2', 'n3'].map((server, i) => ({
      at: 10 + i,
      does: 'timeout',
      server,
    }));
    const shot = await film('raft', rivals);
    const answers = shot.flights
      .map(({ message }) => message)
      .filter(({ says }) => /^(yes|no)$/.test(says));
    expect(answers.find(({ from, to }) => from === 1 && to === 2)?.says).toBe('no');
    const yes = answers.find(({ says }) => says === 'yes') ?? answers[0];
    expect(members(stateAt(shot, yes.to, yes.ended).votes)).toContain(yes.from);
  });

  test.each(SYSTEM_KEYS)(
    '%s: a server gets a value only by a message that carries it',
    async (system) => {
      const shot = await film(system, [write(300), write(600)]);
      for (const server of range(5)) {
        for (const value of [1, 2]) {
          const carrier = shot.flights.find(
            ({ message }) =>
              message.to === server && message.value === value && /copy|write/.test(message.says),
          );
          const got = shot.states[server].find((state) => state.value === value);
          expect(got?.at).toBeGreaterThanOrEqual(carrier?.end ?? Infinity);
        }
      }
    },
  );

  test('Kafka: the ISR shrinks, the high watermark waits for it, and too small an ISR refuses', async () => {
    const actions: Action[] = [{ at: 300, does: 'crash', server: 'n3' }, write(400), write(15_000)];
    const shot = await film('kafka', actions, { servers: 3, acks: '1' });
    const seen = (at: number) => [
      members(stateAt(shot, 0, at).inSync),
      stateAt(shot, 0, at).commit,
    ];
    expect([seen(1000), seen(14_000)]).toEqual([
      [[0, 1, 2], -1],
      [[0, 1], 0],
    ]);
    const strict = await film('kafka', actions, { servers: 3, isr: '3' });
    const answers = strict.flights.filter(
      ({ message }) => message.name === 'ProduceResponse' && message.sent > 15_000,
    );
    expect(new Set(answers.map(({ message }) => message.says))).toEqual(new Set(['refused']));
  });

  test('a record is lost when a leader without it takes over, and not before', async () => {
    const shot = await film('kafka', [split(300), write(400)], { acks: '1' });
    const takeover = shot.states
      .slice(1)
      .flat()
      .find(({ leads }) => leads);
    expect(shot.losses).toEqual([{ at: takeover?.at, value: 1, lost: true }]);
    expect(cutOffAt(shot, 400)).toEqual(['n1', 'n2', 'A']);
  });
});

test('on the map, each more copy costs time, and all copies rule out stale reads', async () => {
  const stops = [];
  for (const w of ['1', '2', '5'])
    stops.push(await measure(camera, 'leaderless', { ...STANDARD, apart: 'world', w }));
  expect(stops.map(({ latencyMs }) => Math.round(latencyMs / 100))).toEqual([0, 1, 3]);
  expect(stops[0].stale).toBeGreaterThan(stops[1].stale);
  expect(stops.map(({ stale }) => stale > 0)).toEqual([true, true, false]);
});

test('the pace gives a 1 ms message and a sentence their time, and shortens a wait', async () => {
  const shot = await film('kafka', [split(300), write(400)], { apart: '1ms', acks: '1' });
  const times = storyOf(shot, shot.take.setup, []).map(({ at }) => at);
  const { watched, virtual } = paceOf(shot.flights, times, 1.5, 2000);
  const news = shot.flights.filter(({ message }) => message.news);
  expect(Math.min(...news.map(({ start, end }) => watched(end) - watched(start)))).toBeGreaterThan(
    600,
  );
  expect(
    Math.min(...times.slice(1).map((at, i) => watched(at) - watched(times[i]))),
  ).toBeGreaterThan(1999);
  expect(watched(shot.losses[0].at) - watched(500)).toBeLessThanOrEqual(3000);
  expect(virtual(watched(1234))).toBeCloseTo(1234);
});

test.each([
  [
    'primary&do=400-crash-n1_3000-restart-n1',
    'n1 thinks that it is the primary',
    'n1* is the primary. n3',
  ],
  ['primary&mode=sync&do=300-crash-n5', 'but a write waits for all', 'a majority'],
  [
    'primary&mode=sync&do=300-crash-n5_400-write-A-n1',
    '4 of 5 servers, and needs 5',
    'working primary',
  ],
  [
    'kafka&isr=5&do=300-crash-n5_15000-write-A-n1',
    'ISR has 4 replicas, and min.insync.replicas is 5',
    'did not confirm',
  ],
  ['kafka&acks=0&do=300-crash-n1_400-write-A-n2', 'found no leader', 'did not confirm'],
  ['kafka&do=300-split-n1-n2-A_400-read-B-n4', 'A consumer asks nobody', 'no newer write'],
  ['kafka&do=300-split-controller', 'The brokers go on', 'gives up'],
  ['kafka&servers=9', 'n2 to n8 fetch', 'The others fetch'],
  ['raft&do=300-split-A', 'a client that is cut off reaches none', '5 of 5'],
  ['raft&do=50-crash-n5', 'enough to elect a leader', 'fallen silent'],
  [
    'raft&do=300-timeout-n3',
    'in term 2. You made its timer run out',
    'n3~ asks for votes in term 2. It has not',
  ],
  [
    'leaderless&w=5&do=300-crash-n5_310-write-A-n1_4000-read-B-n4',
    'got no answer, but it did happen',
    'up to date',
  ],
  ['kafka&acks=1&do=300-split-n1-n2-A_10000-write-B-n4', 'B writes 1, and is told', 'no answer'],
  ['kafka&do=300-split-n1-n2-A_400-write-B-n4', 'its side can choose one', 'not confirm'],
  ['raft&do=300-split-n1-n2-A_3000-read-A-n1', 'read is !refused!', 'no answer'],
  ['primary&do=300-split-n1-n2-A_2000-write-A-n1_3000-read-A-n1', 'will be lost', 'up to date'],
  ['primary&do=300-split-n1-n2-A_2000-write-A-n1_3000-read-A-n1', 'network heals', 'is !lost!'],
  [
    'primary&apart=world&mode=sync&from=any&do=3000-write-A-n1_3350-read-B-n4',
    'not applied',
    'way',
  ],
  ['leaderless&apart=world&do=3000-write-A-n1_3020-read-B-n4', 'was still on its way', 'is still'],
  [
    'leaderless&apart=world&do=3000-split-n4-B_3100-write-A-n1_3500-heal_3501-read-B-n4',
    'A newer write had been acknowledged',
    'Nothing is broken',
  ],
])('the story of %s gives the true reason', async (link, right, wrong) => {
  const { system, setup, actions } = readSituation(`live=${link}`);
  const story = storyOf(await film(system, actions, setup), setup, actions)
    .map(({ title, reason }) => `${title} ${reason}`)
    .join('\n');
  expect(story).toContain(right);
  expect(story).not.toContain(wrong);
});

test.each(SYSTEM_KEYS)('%s: servers that are all down refuse nothing', async (system) => {
  const crashes = serverNames(5).map(
    (server, i): Action => ({ at: 300 + i, does: 'crash', server }),
  );
  const read: Action = { ...write(400), does: 'read', client: 'B', server: 'n4' };
  const shot = await film(system, [...crashes, read, write(401)]);
  const answers = shot.operations.map((each) => `${each.outcome} ${remarkOn(shot, each)}`.trim());
  expect(answers).toEqual([system === 'kafka' ? 'ok own copy' : 'no answer', 'no answer']);
});

test.each([
  ['raft&do=300-split-n1-n2-A_3000-read-A-n1', true],
  ['kafka&do=300-split-n1-n2-A_400-write-A-n1', true],
  ['primary&mode=majority&do=300-split-n1-n2-A_400-write-A-n1', true],
  // The client is with the majority, which has no leader yet or too strict a rule.
  ['raft&do=300-split-n1-n2-A_301-write-B-n4', false],
  ['kafka&acks=1&do=300-split-n1-n2-A_400-write-B-n4', false],
  ['kafka&isr=5&do=300-split-n1-n2-A_15000-write-B-n4', false],
  // Crashes are no split.
  ['raft&do=300-crash-n3_301-crash-n4_302-crash-n5_400-write-A-n1', false],
])('beside the leaderless store, %s shows the CAP theorem: %s', async (link, shows) => {
  const { system, setup, actions } = readSituation(`live=${link}`);
  const pair = [await film('leaderless', actions, setup), await film(system, actions, setup)];
  const declined = pair.map((shot) => shot.operations.some(isDeclined));
  expect(declined).toEqual([false, true]);
  const story = pairStoryOf(pair, setup, actions);
  expect(story.some(({ reason }) => reason.includes('CAP'))).toBe(shows);
});

test.each(['wide', 'half', 'narrow'] as const)(
  '%s: a client that reaches both sides of a split stands on its line',
  (form) => {
    const others = ['n2', 'n3', 'n4', 'n5'];
    const { line, layout } = withSplit(layoutOf(form, 5, false), ['n1'], others, ['A']);
    expect(line && distanceFrom(line, layout.at.A)).toBeCloseTo(0);
  },
);

/** Park and Miller's generator. */
function dice(seed: number) {
  let state = 7919 * seed;
  const below = (count: number) => {
    state = (state * 48271) % 2147483647;
    return state % count;
  };
  return { below, pick: <T>(items: readonly T[]) => items[below(items.length)] };
}

function randomDeed({ below, pick }: ReturnType<typeof dice>, before: Shot, at: number): Deed {
  const { system, setup, actions } = before.take;
  const server = pick(serverNames(setup.servers));
  const status = statusAfter(actions, server);
  const flight = before.flights.find(
    ({ start, end, blocked }) => !blocked && start < at && at < end,
  );
  const draw = below(10);
  if (draw < 5) {
    const client = pick(CLIENTS);
    return {
      does: draw < 3 ? 'write' : 'read',
      client,
      server: serverFor(client, setup.servers, actions),
    };
  }
  if (draw < 7) {
    if (status !== 'running') return { does: status === 'down' ? 'restart' : 'resume', server };
    return { does: pick(['crash', 'pause', 'timeout'] as const), server };
  }
  if (draw === 7 && flight) {
    const { from, to, ordinal, ended, sent } = flight.message;
    const ms = Math.round(ended - sent + 100);
    return {
      does: pick(['drop', 'delay'] as const),
      system,
      from: before.names[from],
      to: before.names[to],
      ordinal,
      ms,
    };
  }
  if (sideAfter(actions) && draw < 9) return { does: 'heal' };
  return {
    does: 'split',
    side: pick([usualSide(setup.servers), [server], [server, 'B', 'controller']]),
  };
}

/** All that the page has shown before a time. */
function pastOf(shot: Shot, at: number) {
  const before = <T extends { at: number }>(items: T[]) => items.filter((item) => item.at < at);
  return {
    states: shot.states.map(before),
    timers: shot.timers.map(before),
    cuts: before(shot.cuts),
    losses: before(shot.losses),
    operations: shot.operations.filter(({ end }) => end < at),
    messages: shot.flights
      .filter(({ message, start }) => start === message.sent && start < at)
      .map(
        ({ message: m }) =>
          `${[m.from, m.to, m.sent, m.says, m.value, m.delivered && m.ended < at && m.ended]}`,
      ),
    story: before(storyOf(shot, shot.take.setup, shot.take.actions)).map(({ at, title }) => [
      at,
      title,
    ]),
  };
}

const outlineOf = (shot: Shot) => ({
  verdicts: verdicts(shot),
  losses: shot.losses,
  roles: shot.states.map((states) =>
    states
      .map(({ at, status, leads }) => ({ at, role: `${status} ${leads}` }))
      .filter(({ role }, i, all) => role !== all[i - 1]?.role),
  ),
  last: shot.states.map((states) => ({ ...states.at(-1), at: 0 })),
});

function expectCommandLineToAgree(shot: Shot) {
  const file = temporary('live.json');
  writeFileSync(file, shot.text);
  const { status, stdout, stderr } = fallacy('run', file, '--json');
  expect(status, stderr).toBe(0);
  const { hash, metrics: measures } = JSON.parse(stdout);
  const count = (pattern: RegExp) =>
    verdicts(shot).filter((verdict) => pattern.test(verdict)).length;
  expect({ hash, ok: measures.operations_ok, stale: measures.stale_reads ?? 0 }).toEqual({
    hash: shot.hash,
    ok: count(/^(ok|stale|lost|doomed|unstored)$/),
    stale: count(/stale/),
  });
}

test.each(range(12))(
  'random actions %i: the past stays, and the command line agrees',
  async (seed) => {
    const random = dice(seed + 1);
    const wanted = { ...STANDARD, servers: random.pick(SERVER_COUNTS) };
    wanted.apart = random.pick(Object.keys(DISTANCES) as Distance[]);
    for (const key of DIAL_KEYS) wanted[key] = random.pick(DIALS[key].values(wanted.servers));
    const setup = fitted(wanted);
    const system = SYSTEM_KEYS[seed % 4];
    let shot = await film(system, [], setup);
    for (let step = 0, at = 100; step < 14; step++) {
      at = Math.round(1000 * at + 1 + random.below(random.pick([5e3, 3e5, 2e6]))) / 1000;
      const next = await film(
        system,
        [...shot.take.actions, { ...randomDeed(random, shot, at), at }],
        setup,
      );
      await setImmediate(); // Vitest fails if a test blocks its thread for a minute.
      expect(pastOf(next, at), writeSituation(next.take)).toEqual(pastOf(shot, at));
      shot = next;
    }
    const { actions } = shot.take;
    expect(readSituation(writeSituation({ system, setup, actions }))).toEqual({
      system,
      setup,
      actions,
    });
    for (const key of SYSTEM_KEYS) {
      const other = await film(key, actions, setup);
      expectCommandLineToAgree(other);
      // The table's film looks at the servers less often.
      const brief = await shoot(camera, { system: key, setup, actions });
      expect(outlineOf(brief), key).toEqual(outlineOf(other));
      expect(JSON.stringify(pairStoryOf([shot, other], setup, actions))).not.toMatch(
        /undefined|NaN|Infinity/,
      );
    }
  },
);

test.each([
  ['primary', {}, 'no_lost_writes', 2],
  ['primary', { mode: 'majority' }, 'no_lost_writes', 0],
  ['kafka', { acks: '1' }, 'acked_kept', 2],
  ['kafka', {}, 'acked_kept', 0],
] as const)(
  '%s %o: the check of the kind counts as many lost writes as the table',
  async (system, changes, check, lost) => {
    const actions: Action[] = [
      write(300),
      split(500),
      write(600),
      write(3000),
      { at: 20_000, does: 'heal' },
    ];
    const shot = await film(system, actions, changes);
    writeFileSync(temporary('live.json'), shot.text);
    const { stdout } = fallacy(
      'run',
      temporary('live.json'),
      '--set',
      `expect={"${check}":"sometimes","acked_lost":${lost}}`,
      '--set',
      'settle=10s',
    );
    expect(stdout).toMatch(new RegExp(`holds +acked_lost +${lost} `));
    expect(verdicts(shot).filter((verdict) => verdict === 'lost')).toHaveLength(lost);
  },
);

test.each([
  ['live=raft&v=1&do=5-heal', 'cut off'],
  ['live=raft&v=2&end', 'newer version'],
  ['live=paxos', 'expected raft, leaderless'],
  ['live=raft&servers=100', 'expected 3, 4'],
  ['live=raft&w=6', 'for “w”'],
  ['live=raft&colour=red', 'unknown key'],
  ['live=raft&t=1e9', 'for a time'],
  ['live=raft&t=99999999', 'up to 1800000'],
  ['live=raft&do=5-crash-n6', 'for a server'],
  ['live=raft&do=5-write', 'for a client'],
  ['live=raft&do=5-split', 'smaller side'],
  ['live=raft&do=5-drop-raft-n1-n2', 'for a message'],
  ['live=raft&do=5-heal_4-heal', 'order'],
  [
    `live=raft&do=${range(201)
      .map((i) => `${i + 1}-heal`)
      .join('_')}`,
    'more than 200',
  ],
])('a bad link %#: the error says what is wrong', (link, words) => {
  expect(() => readSituation(link)).toThrow(words);
});
