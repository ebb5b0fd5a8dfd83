// `npm run figures`: measures speeds, and prints each beside its target. Times mean
// something only on an idle machine, so a missed time is printed and fails nothing.

import { statSync } from 'node:fs';
import { loadavg } from 'node:os';
import { expect, type Page } from '@playwright/test';
import { range, sum } from '../src/base/collections';
import { quantile } from '../src/base/statistics';
import { SYSTEM_KEYS } from '../src/live/systems';
import { fallacy, fileOf, INCIDENT, playground, TWIN, written } from './program';
import { type Reader, test } from './reader';

const median = (values: number[]) => quantile(values, 0.5) ?? Number.NaN;

function print(what: string, value: number, unit: string, most?: number) {
  const target = most ? `, at most ${most}${value > most ? ': MISSED' : ''}` : '';
  console.log(`${what}: ${Math.round(value)} ${unit}${target} (load ${loadavg()[0].toFixed(1)})`);
}

/** The cpu time of the page and its workers, which other load distorts less than the wall time. */
async function cpuMs({ page }: { page: Page }): Promise<number> {
  const session = await page.context().browser()?.newBrowserCDPSession();
  const processes = (await session?.send('SystemInfo.getProcessInfo'))?.processInfo ?? [];
  return (
    1000 * sum(processes.filter(({ type }) => type === 'renderer').map(({ cpuTime }) => cpuTime))
  );
}

const incident = () => written('incident.html', 'report', fileOf(INCIDENT));

function recordingPage(name: string, scenario: string, duration: string) {
  const recording = written(`${name}.db`, 'run', fileOf(scenario), '--set', `duration=${duration}`);
  return written(`${name}.html`, 'report', recording);
}

/** From the start of the navigation to the frame after the diagram's first; the median of three. */
async function firstPicture(reader: Reader, what: string, file: string, mostMs: number) {
  const times = [];
  const cpuTimes = [];
  for (let i = 0; i < 3; i++) {
    await reader.page.goto('about:blank');
    await reader.page.waitForTimeout(1000);
    const beforeMs = await cpuMs(reader);
    await reader.page.goto(`file://${file}`, { waitUntil: 'commit' });
    times.push(
      await reader.page.evaluate(async () => {
        while (!document.querySelector('.picture canvas'))
          await new Promise((resume) => setTimeout(resume, 10));
        await new Promise(requestAnimationFrame);
        return performance.now();
      }),
    );
    cpuTimes.push((await cpuMs(reader)) - beforeMs);
  }
  const events = (await reader.page.locator('footer').innerText()).match(/[\d,]+ events/g);
  print(`${what}, ${events?.join(' and ')}`, median(times), 'ms', mostMs);
  print('  cpu time of all threads', median(cpuTimes), 'ms');
}

test('first picture', async ({ reader }) => {
  await firstPicture(
    reader,
    'run',
    written('short.html', 'report', fileOf(INCIDENT), '--set', 'duration=48s'),
    1000,
  );
  await firstPicture(
    reader,
    'incident and twin',
    written('twins.html', 'report', fileOf(INCIDENT), '--compare', fileOf(TWIN)),
    1500,
  );
});

test('recordings', async ({ reader }) => {
  await firstPicture(
    reader,
    'recording that the page repeats',
    recordingPage('repeated', INCIDENT, '470s'),
    3000,
  );
  await firstPicture(
    reader,
    'recording as a trace',
    recordingPage('traced', 'libraft/over_ack', '560s'),
    3000,
  );
});

test('frames', async ({ reader }) => {
  // The incident has about 700 messages a second.
  for (const seconds of [160, 5]) {
    await reader.open(`run=${INCIDENT}&view=20000~${20_000 + 1000 * seconds}`, incident());
    await reader.page.waitForTimeout(3000);
    const beforeMs = await cpuMs(reader);
    const frames = await reader.diagram.evaluate(async (canvas) => {
      const times: number[] = [];
      while (times.length <= 100) {
        canvas.dispatchEvent(new WheelEvent('wheel', { deltaX: 3 }));
        await new Promise(requestAnimationFrame);
        times.push(performance.now());
      }
      return times.slice(1).map((time, i) => time - times[i]);
    });
    print(`median frame while panning over ${700 * seconds} messages`, median(frames), 'ms', 33);
    print('  cpu time of all threads', ((await cpuMs(reader)) - beforeMs) / frames.length, 'ms');
  }
});

test('any moment', async ({ reader, page }) => {
  await reader.open('', incident());
  await page.keyboard.press('End'); // The worker has then taken its snapshots.
  await reader.settled();
  await page.waitForTimeout(3000);
  const times = await reader.part('State').evaluateHandle((state) => {
    const taken: number[] = [];
    let startMs = 0;
    addEventListener(
      'pointerdown',
      () => {
        startMs = performance.now();
      },
      true,
    );
    new MutationObserver(
      () => state.ariaBusy === 'true' || taken.push(performance.now() - startMs),
    ).observe(state, { attributes: true });
    return taken;
  });
  const { x = 0, y = 0 } = (await reader.part('Selected time').boundingBox()) ?? {};
  const beforeMs = await cpuMs(reader);
  for (let i = 1; i <= 30; i++) {
    await page.mouse.click(x + ((i * 617) % 1050), y + 10);
    await reader.settled();
  }
  const usedMs = (await cpuMs(reader)) - beforeMs;
  print(
    'from a click to the state of that moment, median',
    median(await times.jsonValue()),
    'ms',
    50,
  );
  print('the slowest of 30', Math.max(...(await times.jsonValue())), 'ms', 50);
  print('  cpu time of all threads, with the following frames', usedMs / 30, 'ms');
});

test('speed of the simulator', async ({ reader }) => {
  async function timed(action: () => unknown) {
    const startMs = performance.now();
    await action();
    return performance.now() - startMs;
  }
  await reader.open('', incident());
  await reader.part('Number of seeds').selectOption('10 seeds');
  await reader.page.waitForTimeout(3000);
  // They take turns, because the speed of a virtual machine changes within seconds.
  const percents = [];
  for (let turn = 0; turn < 7; turn++) {
    const nativeMs = await timed(() =>
      fallacy('sweep', fileOf(INCIDENT), '--seeds', '1..10', '--jobs', '1'),
    );
    percents.push((100 * (await timed(() => reader.press('Run a sweep')))) / nativeMs);
  }
  print(
    `a sweep in the page, median of ${percents.map(Math.round).join(', ')}`,
    median(percents),
    '% of the native time',
    200,
  );
});

test('live cluster', async ({ browser }) => {
  const page = await browser.newPage({ viewport: { width: 1280, height: 800 } });
  const opening = [];
  for (let i = 0; i < 3; i++) {
    await page.goto('about:blank');
    await page.goto(`file://${playground()}`, { waitUntil: 'commit' });
    opening.push(
      await page.evaluate(async () => {
        while (!Number.parseFloat(document.querySelector('.clock time')?.textContent ?? ''))
          await new Promise(requestAnimationFrame);
        return performance.now();
      }),
    );
  }
  print('from opening the file until the cluster moves', median(opening), 'ms', 1000);
  print('the playground', statSync(playground()).size / 1000, 'kB', 1600);

  async function open(link: string) {
    await page.goto(`file://${playground()}#${link}`);
    await page.waitForTimeout(1000);
    await page.waitForFunction(() => !document.querySelector('[aria-busy=true]'));
  }
  /** Until the frame after the one that shows the server's new state. */
  const click = () =>
    page.evaluate(async () => {
      const server = document.querySelector('[data-server=n3]') as Element;
      const wasDown = server.matches('.down');
      const before = performance.now();
      server.dispatchEvent(new MouseEvent('click', { bubbles: true }));
      while (server.matches('.down') === wasDown) await new Promise(requestAnimationFrame);
      await new Promise((resume) => setTimeout(resume));
      return performance.now() - before;
    });
  for (const system of SYSTEM_KEYS) {
    for (const [minutes, mostMs] of [
      [1, 100],
      [10, 250],
    ]) {
      const writes = range(10 * minutes).map((i) => `${6000 * i + 500}-write-A-n1`);
      await open(`live=${system}&do=${writes.join('_')}&t=${60_000 * minutes}`);
      const times = [];
      const beforeMs = await cpuMs({ page });
      for (let i = 0; i < 15; i++) {
        times.push(await click());
        await page.waitForFunction(() => !document.querySelector('[aria-busy=true]'));
      }
      print(`${system}, from click to picture after ${minutes} min`, median(times), 'ms', mostMs);
      print(
        '  cpu time of all threads, with the table',
        ((await cpuMs({ page })) - beforeMs) / 15,
        'ms',
      );
    }
  }

  await open('live=raft&servers=9&do=300-write-A-n1_330-write-B-n7_400-crash-n1&t=290');
  await page.keyboard.press(' ');
  const frames = await page.evaluate(async () => {
    let count = 0;
    for (const end = performance.now() + 10_000; performance.now() < end; count++)
      await new Promise(requestAnimationFrame);
    return count;
  });
  print(
    'nine servers, through writes and an election; the target is 60',
    frames / 10,
    'frames a second',
  );
});

// The cluster plays at its own pace here, as it does for a reader.
test('live cluster, first goals', async ({ browser }) => {
  const page = await browser.newPage({ viewport: { width: 1280, height: 800 } });
  const button = (name: string | RegExp) => page.getByRole('button', { name, exact: true });
  const seconds = () => page.evaluate(() => performance.now() / 1000);
  async function open() {
    await page.goto('about:blank');
    await page.goto(`file://${playground()}`);
  }

  await open();
  await page.locator('[data-server]', { hasText: 'leader' }).click();
  await page.locator('[data-server].down').waitFor();
  print('from opening the file until a leader is killed', 1000 * (await seconds()), 'ms', 10_000);

  await open();
  let clicks = 0;
  for (; clicks < 10 && (await page.locator('.stage').count()) < 2; clicks++) {
    await page.locator('.sentence button.next:not(.early)').click();
    await page.waitForFunction(() => !document.querySelector('[aria-busy=true]'));
  }
  await expect(page.locator('.sentence')).toContainText('CAP theorem');
  print(`CAP side by side, after ${Math.round(await seconds())} s`, clicks, 'clicks', 5);

  await open();
  const targets = [
    button('Kafka'),
    page.locator('[aria-label=acks]').getByRole('button', { name: '1' }),
    button('Split'),
    button('A: Write 1'),
  ];
  for (const target of targets) await target.click();
  await expect(page.locator('h1')).toContainText('it is lost');
  print(
    `an acks=1 record is lost, after ${Math.round(await seconds())} s`,
    targets.length,
    'clicks',
    4,
  );
});
