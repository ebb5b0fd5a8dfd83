// The live cluster. The tab has reduced motion, so each action jumps to its outcome.
import { expect, type Page } from '@playwright/test';
import { playground, resultOf } from './program';
import { PHONE, type Reader, test } from './reader';

const server = (page: Page, name: string) => page.locator(`[data-server=${name}]`).first();
const lastRow = (reader: Reader) =>
  reader.part('Outcomes').locator('tbody tr').last().locator('td');
const seconds = async (page: Page) => Number.parseFloat(await page.locator('time').innerText());

test('five clicks lead from the front page to CAP side by side', async ({ reader, page }) => {
  await reader.open('');
  await expect(reader.headline).toHaveText('n1 is the leader.');
  for (let click = 0; click < 5; click++) await reader.press(/›$/);
  await expect(reader.headline).toContainText(
    'Raft refuses. The leaderless store answers 1, which is stale',
  );
  await expect(page.locator('.sentence')).toContainText('CAP theorem');
  await expect(reader.part('The cluster')).toHaveCount(2);
});

test('four clicks lose a record, and acks=all keeps the promise', async ({ reader, page }) => {
  await reader.open('live=raft');
  await reader.press('Kafka');
  await reader.part('acks').getByRole('button', { name: '1' }).click();
  await reader.press('Split');
  await reader.press('A: Write 1');
  await expect(reader.headline).toHaveText('A was told “ok” for 1, and it is lost.');
  await expect(page.locator('.sheet .lost')).toHaveCount(2);
  await expect(page.locator('.sheet .isr')).toHaveText([
    'out',
    'out',
    'in sync',
    'in sync',
    'in sync',
  ]);
  await reader.part('acks').getByRole('button', { name: 'all' }).click();
  await expect(lastRow(reader)).toHaveText(['refused', 'ok', 'will be lost', 'no answer']);
});

test('the mouse crashes, pauses, splits and drops, and Undo takes it back', async ({
  reader,
  page,
}) => {
  await reader.open('live=raft');
  await server(page, 'n1').click();
  await expect(reader.headline).toHaveText(/n[2-5] is the leader/);
  await reader.press('Undo');
  await expect(server(page, 'n1')).toContainText('leader');
  await reader.press('pauses');
  await server(page, 'n2').click();
  await expect(server(page, 'n2')).toContainText('paused');
  await server(page, 'n2').click();
  await reader.press('crashes');

  const box = (await server(page, 'n4').boundingBox()) ?? { x: 0, y: 0 };
  await page.mouse.move(box.x - 30, box.y - 60);
  await page.mouse.down();
  await page.mouse.move(box.x - 30, box.y + 160);
  await page.mouse.up();
  await expect(lastRow(reader)).toHaveText('n4 and B are cut off');

  await reader.open('live=raft&t=158');
  await page.locator('.mail.news rect').first().click({ force: true });
  await expect(reader.headline).toContainText('request_vote from n1');
  await reader.press('Drop it');
  await expect(lastRow(reader)).toHaveText('A message is dropped, only in Raft');
});

test('a link, a saved scenario and the full view all have the same run', async ({
  reader,
  page,
}) => {
  await reader.open('live=primary&servers=7&mode=majority');
  await reader.type('a', 's', 'b', '5', 'm', 'l', 'ArrowLeft');
  const seen = () => page.locator('main').innerText();
  const before = await seen();
  const link = await reader.copy('Copy link');
  await reader.open('scenarios');
  await reader.open(link.split('#')[1]);
  expect(await seen()).toBe(before);
  const { hash } = resultOf(await reader.download('Save'));
  await expect(page.getByRole('alert')).toContainText(hash);
  await reader.press('Study this run');
  await expect(reader.hashes).toHaveText([hash]);
  await reader.settled();
  await page.goBack();
  await expect(reader.part('Outcomes')).toContainText('n5 crashes');
});

test('on the map, the dial trades latency for staleness', async ({ reader, page }) => {
  await reader.open('live=leaderless&apart=world');
  await reader.type('PageDown', 'PageDown');
  await expect(page.locator('.sentence')).toContainText('PACELC');
  const stops = reader.part('Latency against staleness').getByRole('button');
  await expect(stops.first()).toHaveText(/^1\.\d.ms1\d\d.%$/);
  await expect(stops.last()).toHaveText(/^3\d\d.ms5none seen$/);
  await stops.last().click();
  await expect(lastRow(reader).nth(1)).not.toContainText('stale');
});

test('a burst of clicks, a dead cluster and a full run get a clear answer', async ({
  reader,
  page,
}) => {
  await reader.open('live=kafka');
  const burst = (keys: string) =>
    page.evaluate((all) => {
      for (const key of all)
        document.body.dispatchEvent(new KeyboardEvent('keydown', { key, bubbles: true }));
    }, keys);
  await burst('12345');
  await reader.settled();
  await expect(page.locator('.sentence')).toContainText('No server runs');
  await burst('ab1sA2B3nvz'.repeat(40));
  await burst('a'.repeat(10));
  await reader.settled();
  await expect(page.getByRole('alert')).toContainText('at most 200 actions');
  await expect(reader.part('Outcomes').locator('tbody tr')).toHaveCount(200);
});

test('Undo brings back the actions that a change has dropped', async ({ reader, page }) => {
  await reader.open('live=raft&do=300-write-A-n1_500-crash-n5');
  const rows = reader.part('Outcomes').locator('tbody tr');
  const changes = [
    () => reader.press('Start over'),
    () => page.getByLabel('Number of servers').selectOption('3 servers'),
    () => reader.type('ArrowLeft', 'ArrowLeft', '2'),
  ];
  for (const change of changes) {
    await change();
    await expect(reader.part('Outcomes')).not.toContainText('n5 crashes');
    await reader.press('Undo');
    await expect(rows).toHaveText([/A writes 1/, 'n5 crashes']);
  }
  await reader.type('z', 'z', 'z');
  await expect(page.getByRole('button', { name: 'Undo' })).toBeDisabled();
});

test('the keys work while a menu has the focus', async ({ reader, page }) => {
  await reader.open('live=kafka&servers=9');
  await expect(page.locator('.sheet .isr').last()).toHaveText('no replica');
  await page.getByLabel('Number of servers').focus();
  await page.keyboard.press('3');
  await expect(lastRow(reader)).toHaveText('n3 crashes');
  await expect(page.locator('[data-server]')).toHaveCount(9);
});

test('the list of keys can be seen', async ({ reader, page }) => {
  await reader.open('live=raft');
  await page.getByText('Keys', { exact: true }).click();
  await expect(page.locator('footer dl')).toBeInViewport({ ratio: 1 });
});

test('a bad link says what is wrong, above a cluster that works', async ({ reader, page }) => {
  for (const [link, words] of [
    ['live=raft&v=1&do=300-write-A-n1_5', 'cut off'],
    ['live=raft&v=2&new=1&end', 'newer version'],
  ]) {
    await reader.open(link);
    await expect(page.getByRole('alert')).toContainText(words);
    await expect(server(page, 'n1')).toContainText('leader');
  }
});

test('on a phone it moves, takes a touch, and waits when it is left alone', async ({ browser }) => {
  const page = await browser.newPage({ viewport: PHONE, hasTouch: true });
  // Frames come as fast as they can, and each claims that a second has passed.
  await page.addInitScript(() => {
    let time = 1e9;
    window.requestAnimationFrame = (draw) => {
      time += 1000;
      return window.setTimeout(draw, 0, time);
    };
    window.cancelAnimationFrame = (frame) => clearTimeout(frame);
  });
  await page.goto(`file://${playground()}`);
  await expect(server(page, 'n1')).toContainText('leader');
  await expect(page.getByRole('button', { name: 'Split', exact: true })).toBeInViewport();
  await server(page, 'n1').tap();
  await expect(server(page, 'n1')).toContainText('crashed');
  expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(PHONE.width);
  await page.evaluate(() => location.assign('#live=leaderless'));
  await expect(page.locator('.overlap')).toBeVisible();
  await expect(page.locator('.clock')).toContainText('no news, so it waits');
  const waitsAt = await seconds(page);
  await page.waitForTimeout(300);
  expect(await seconds(page)).toBe(waitsAt);
  await page.getByRole('button', { name: 'A: Write 1' }).tap();
  await expect(page.locator('h1')).toContainText('is told “ok”');
  await page.close();
});
