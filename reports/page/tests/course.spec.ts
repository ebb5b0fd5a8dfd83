// The course in the page, and the accessibility of its views.
import { readdirSync, readFileSync } from 'node:fs';
import { expect } from '@playwright/test';
import axe from 'axe-core';
import { BUG, KAFKA, LESSON, ROOT } from './program';
import { PHONE, test } from './reader';

interface Step {
  predict?: string;
  task?: string;
  because?: string;
  expect?: object;
}

for (const file of readdirSync(`${ROOT}/scenarios/live`)) {
  const steps: Step[] = JSON.parse(readFileSync(`${ROOT}/scenarios/live/${file}`, 'utf8')).steps;
  test(`a clicker goes through ${file}, and each claim shows its evidence`, async ({
    reader,
    page,
  }) => {
    await reader.open(`run=live/${file.replace('.json', '')}&step=1`);
    for (const step of steps) {
      await expect(reader.headline).toHaveText(Object.values(step)[0]);
      if (step.predict || step.task) {
        await expect(page.getByRole('status')).toBeEmpty();
        await reader.type('PageDown');
      }
      await expect(page.getByRole('status')).toContainText(step.because ?? '');
      if (step.expect)
        await expect(page.getByRole('status')).toContainText(step.task ? 'Solved' : 'Measured');
      await reader.type('PageDown');
    }
    await expect(page.locator('.whereabouts')).toContainText(/Lesson 1 |part 2 of/);
  });
}

test('the browser keeps the progress, and the course goes on there', async ({ reader, page }) => {
  await reader.open('course');
  await reader.press('Forget it');
  await page.getByRole('link', { name: 'Retries' }).click();
  await reader.settled();
  await reader.type('PageDown', 'PageDown', 'PageDown', 'PageDown', 'PageDown');
  await expect(page.getByRole('status')).toContainText('no call was executed twice, unlike before');
  await page.getByRole('link', { name: 'Lesson 3' }).click();
  await page.reload();
  await expect(page.getByRole('listitem').nth(3)).toContainText('4 of 5 steps');
  await page.getByRole('link', { name: 'Retries' }).click();
  await expect(reader.headline).toHaveText('Never retry.');
});

test('an earlier link to a step that is now live opens it there', async ({ reader }) => {
  await reader.open('v=1&run=cap/new_value_then_old_value&t=1020&step=3&end');
  await expect(reader.part('The cluster')).toBeVisible();
  await expect(reader.headline).toContainText('The reader gets the new value');
});

test('evidence has round numbers, and a task shows its values by name', async ({
  reader,
  page,
}) => {
  await reader.open('run=fallacies/two_more_copies_cost_money&step=1');
  await reader.type('PageDown');
  await expect(page.locator('.evidence')).toContainText(/cost of the traffic: \$0\.03\d\d$/);
  await reader.open('run=pacelc/one_region&step=1');
  await reader.type('PageDown');
  await expect(page.locator('.evidence')).toContainText(
    /median time of a write of zone a: 8\d\d.µs$/,
  );
  await reader.open('run=commerce/charge_without_keys&step=1');
  await reader.type('PageDown');
  await expect(page.locator('.task')).not.toContainText('as it is');
  await expect(page.locator('.diagram')).toContainText('Your attempt');
});

const VIEWS = [
  'live=raft&do=300-write-A-n1_500-split-n1-n2-A_1200-write-B-n4_1400-crash-n5',
  'live=kafka&acks=1&beside=primary&do=300-split-n1-n2-A_400-write-A-n1',
  'live=leaderless&apart=world',
  'run=live/acks&step=9',
  'run=live/one_election_one_write&step=8',
  'run=clocks/order_without_time&step=2',
  'course',
  'scenarios',
  `run=${LESSON}&step=4`,
  `run=${BUG}`,
  `run=${KAFKA}`,
];

test('axe finds nothing serious', async ({ reader, page }) => {
  await reader.open('scenarios');
  await page.evaluate(axe.source);
  for (const look of ['light laptop', 'dark phone']) {
    if (look === 'dark phone') {
      await page.setViewportSize(PHONE);
      await page.emulateMedia({ colorScheme: 'dark' });
    }
    for (const view of VIEWS) {
      await reader.open(view);
      const { violations } = await page.evaluate(() =>
        (window as unknown as { axe: typeof axe }).axe.run({
          rules: { 'target-size': { enabled: true } },
          resultTypes: ['violations'],
        }),
      );
      const serious = violations
        .filter(
          ({ id, impact }) =>
            impact === 'serious' || impact === 'critical' || id === 'heading-order',
        )
        .map(
          ({ id, nodes }) =>
            `${id}: ${nodes
              .slice(0, 4)
              .map(({ target }) => target)
              .join(', ')}`,
        );
      expect.soft(serious, `${view}, ${look}`).toEqual([]);
    }
  }
});
