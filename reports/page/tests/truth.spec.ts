// The page's words agree with its runs, and teach nothing false. Each case is a link, the keys that
// the reader presses, and what the page must then say.
import { expect } from '@playwright/test';
import { fileOf, written } from './program';
import { PHONE, test } from './reader';

const next = (count: number) => Array(count).fill('PageDown').join(' ');

const CASES: [link: string, keys: string, right: (string | RegExp)[], wrong?: RegExp][] = [
  ['live=kafka&acks=1', 's b b b', ['B writes 3, and is told “ok”'], /no answer/],
  ['live=leaderless&beside=kafka&acks=1', 's b', ['Kafka says “ok”'], /CAP/],
  ['live=leaderless', next(5), ['Raft refuses', 'CAP theorem', /B writes 2\s*ok\s*ok\s*ok/]],
  ['live=leaderless', 's b', [/no answer\s*no leader yet/]],
  ['live=leaderless&beside=raft', 'a', ['Raft says “ok”'], /refuse/],
  ['live=leaderless', '1 2 3 4 5 A', ['A’s read gets no answer'], /refused/],
  ['live=kafka', '1 2 3 4 5 A', [/no answer\s*0\s*own copy/], /That is up to date/],
  ['live=primary', 'a s a', ['it will be lost', 'when the network heals']],
  ['live=primary', 'a s a A', ['A reads x = 2', 'will erase it'], /up to date/],
  ['live=primary', 'a s a s', [/ok\s*lost/], /will be lost|doomed/],
  ['live=leaderless&apart=world', next(2), ['was still on its way']],
  [
    'live=primary&mode=sync&from=any&apart=world',
    next(2),
    ['had stored the new x, but not applied it', 'Waiting protects writes, not reads'],
    /on its way/,
  ],
  [
    'run=live/five_continents&step=6',
    '',
    [/33.%.*10.%.*none seen/s, 'Three or four make them rare'],
  ],
  ['run=live/acks&step=5', next(1), ['an acknowledged record was lost'], /violated/],
  ['run=live/acks&step=7', '', ['A cannot tell whether the record was written']],
  ['run=live/acks&step=9', next(1), ['Solved', 'says “ok” for a single copy']],
  ['run=kafka_zookeeper/failover_zookeeper&step=1', next(1), [/12 to 18.s after its death/]],
  ['run=consensus/two_followers_are_enough&step=1', next(1), [/with two followers: 100.%/]],
  ['run=cap/same_cut_three_stores', '', ['A read of ap missed an acknowledged write']],
];

for (const [link, keys, right, wrong] of CASES) {
  test(`${link} ${keys}: the page says ${right[0]}`, async ({ reader, page }) => {
    await reader.open(link);
    await reader.type(...keys.split(' ').filter(Boolean));
    for (const words of right) await expect(page.locator('main')).toContainText(words);
    if (wrong) await expect(page.locator('main')).not.toContainText(wrong);
  });
}

test('a wrong attempt is explained without the names of checks', async ({ reader, page }) => {
  await reader.open('run=cap/choose_for_each_key&step=2');
  await page.getByLabel('Store for the stock').selectOption('causal');
  await reader.settled();
  await page.getByLabel('Store for the carts').selectOption('Raft');
  await expect(page.getByRole('status')).toHaveText(
    /^Not yet. A read of the stock missed an acknowledged write. Successful writes of the west's carts: 0.%, but the task needs 100.%.$/,
  );
});

test('a report draws an attempt in the situation of its task', async ({ reader, page }) => {
  await reader.open('', written('split.html', 'report', fileOf('live/split_network')));
  await page.getByText('Take the lesson').click();
  await reader.press('Step 9: task');
  await page.getByLabel('Servers for a read (R)').selectOption('3');
  await expect(page.getByRole('status')).toHaveText(/^Not yet. Stale reads: 1,/);
  await page.getByLabel('Copies for a write (W)').selectOption('3');
  await expect(page.getByRole('status')).toContainText('Solved, hash');
  await expect(page).toHaveURL(/also=duration/);
});

test('on a phone, both pictures of a step have the full width', async ({ reader, page }) => {
  await page.setViewportSize(PHONE);
  for (const link of ['run=live/split_network&step=5', 'run=live/five_continents&step=3']) {
    await reader.open(link);
    const scales = await reader
      .part('The cluster')
      .evaluateAll((stages: SVGSVGElement[]) => stages.map((stage) => stage.getScreenCTM()?.a));
    expect(scales).toHaveLength(2);
    for (const scale of scales) expect(scale).toBeGreaterThan(0.95);
  }
});
