// Reading a run: causes, state, search, gestures, charts and studies.
import { readFileSync } from 'node:fs';
import { expect } from '@playwright/test';
import { BUG, fallacy, fileOf, INCIDENT, KAFKA, LESSON, written } from './program';
import { PHONE, test } from './reader';

test('a violation opens at its moment, with diverging logs and its likelihood', async ({
  reader,
  page,
}) => {
  await reader.open('scenarios');
  await reader.part('Search the scenarios').fill('R25');
  await page.getByRole('link').first().click();
  await expect(reader.headline).toContainText(
    'A leader was wrong about what a follower had stored: n2',
  );
  expect(await reader.timeMs()).toBe(443);
  await expect(reader.part('State').locator('.diverges')).toHaveCount(1);
  await expect(page.locator('.miniature').last()).toBeVisible();
  await reader.part('Likelihood').getByRole('button', { name: 'Nearly certain' }).click();
  expect(await reader.timeMs()).toBe(0);
  await expect(reader.part('State').locator('.entry')).toHaveCount(0);
  await page.keyboard.press('l');
  await expect(reader.part('State')).toContainText('n1 leader');
});

test('Kafka shows the leaders and the logs of a partition', async ({ reader }) => {
  await reader.open(`run=${KAFKA}`);
  await expect(reader.part('Causes').getByText('unclean election').first()).not.toContainText(
    'context',
  );
  await expect(reader.part('Causes')).toContainText('broker3 became leader without it');
  await reader.part('Go to a time').fill('115 s');
  await reader.page.keyboard.press('Enter');
  await expect(reader.part('Logs of orders-0')).toContainText('broker1 stale leader');
  await expect(reader.part('Logs of orders-0').locator('.lost').last()).toBeVisible();
});

test('the menu opens another scenario, and a lesson leads on to the next', async ({ reader }) => {
  await reader.open('run=commerce/charge_once&step=99');
  await reader.press('Continue ›');
  await expect(reader.headline).toContainText('no idempotency keys');
  await reader.part('Scenario').focus();
  await reader.part('Scenario').selectOption(BUG);
  await expect(reader.headline).toContainText(
    'A leader was wrong about what a follower had stored: n2',
  );
});

test('the reader zooms, pans, searches and folds', async ({ reader, page }) => {
  await reader.open(`run=${LESSON}&view=0~6000`);
  const label = () => reader.diagram.getAttribute('aria-label');
  const labels = [await label()];
  await reader.diagram.dblclick();
  labels.push(await label());
  await page.mouse.down();
  await page.mouse.move(300, 300);
  await page.mouse.up();
  expect(new Set([...labels, await label()]).size).toBe(3);

  await reader.press('Filter');
  await page.getByRole('searchbox').fill('sends vote');
  await expect(reader.part('History').locator('li').first()).toContainText('n1 sends request_vote');
  const height = async () => Number(await reader.diagram.getAttribute('height'));
  const unfolded = await height();
  await reader.part('Lanes of n').selectOption('n: folded');
  expect(await height()).toBeLessThan(unfolded);
  await page.getByLabel('own clock').check();
  await expect(reader.part('State')).toContainText('clock');
  await expect(reader.part('Charts')).toContainText(/Throughput.*Availability.*Latency.*Staleness/);
});

test('a phone steps through the causes, and nothing is wider than its screen', async ({
  reader,
  page,
}) => {
  await page.setViewportSize(PHONE);
  for (const link of ['', `run=${LESSON}&step=4`, `run=${KAFKA}&run2=${BUG}`, `run=${BUG}`]) {
    await reader.open(link);
    expect(await page.evaluate(() => document.documentElement.scrollWidth), link).toBe(PHONE.width);
  }
  await reader.press('Previous cause');
  expect(await reader.timeMs()).toBeLessThan(443);
});

test('a recorded sweep shows its verdicts, and opens a failing seed', async ({ reader }) => {
  const sweep = written('sweep.db', 'sweep', fileOf(BUG), '--seeds', '1..5');
  await reader.open('', written('sweep.html', 'report', sweep));
  await expect(reader.headline).toHaveText(
    'Every expectation was met, and a check was violated in 5 of 5 seeds.',
  );
  await reader.button('seed 3').first().click();
  await expect(reader.part('Seed')).toHaveValue('3');
});

test('a lab in the page has the cells of a lab on the command line', async ({ reader }) => {
  async function medians() {
    await reader.part('Measure').selectOption('messages sent');
    return reader.part('Cells').locator('td > b').allTextContents();
  }
  const lab = written(
    'lab.db',
    'lab',
    fileOf(INCIDENT),
    '--seeds',
    '1..10',
    '--set',
    'duration=12s',
  );
  await reader.open('', written('lab.html', 'report', lab));
  const recorded = await medians();
  expect(recorded).toHaveLength(4);
  const csv = readFileSync(await reader.download('All seeds as CSV'), 'utf8');
  expect(csv.match(/^"\w+","\w+",\d+,[01],.*"holds"/gm)).toHaveLength(40);
  expect(readFileSync(await reader.download('Intervals as SVG'), 'utf8')).toContain(recorded[0]);
  const words = (await reader.copy('Copy the command for these seeds'))
    .replaceAll("'", '')
    .split(' ');
  expect(JSON.parse(fallacy(...words.slice(1), '--json')).cells).toHaveLength(4);
  await reader.open(`run=${INCIDENT}&set=duration=12s`);
  await reader.part('Number of seeds').selectOption('10 seeds');
  await reader.press('Run the lab');
  expect(await medians()).toEqual(recorded);
});
