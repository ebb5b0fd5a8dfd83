import { execSync } from 'node:child_process';
import { expect } from '@playwright/test';
import { LESSON, PROGRAM, ROOT } from './program';
import { test } from './reader';

test('a lesson works with the keyboard alone, and a teacher can check its result', async ({
  reader,
  page,
}) => {
  async function tabTo(name: string, key = 'Tab') {
    const focused = () => page.evaluate(() => document.querySelector('button:focus')?.textContent);
    for (let presses = 0; !(await focused())?.startsWith(name); presses++) {
      expect(presses, `the keyboard reaches "${name}"`).toBeLessThan(30);
      await page.keyboard.press(key);
    }
    await page.keyboard.press('Enter');
    await reader.settled();
  }
  const status = page.getByRole('status');
  await reader.open(`run=${LESSON}&step=1`);
  await page.keyboard.press('End');
  expect(await reader.timeMs()).toBe(2000);
  expect(await page.locator('main').innerText()).not.toMatch(/stale|violat/i);
  await tabTo('The latest value');
  await expect(status).toContainText('the answer is “An old value”');
  await expect(reader.part('Legend')).toContainText('stale read');

  await tabTo('Next step', 'Shift+Tab');
  await tabTo('Next step');
  await tabTo('Run with');
  await expect(reader.hashes).toHaveCount(2);
  await tabTo('Next step', 'Shift+Tab');
  await tabTo('Other chance');
  await expect(status).toContainText('Not yet.');
  await tabTo('Start again');
  await tabTo('Crash', 'Shift+Tab');
  await expect(status).toContainText('Solved.');
  const [, hash, command] =
    /hash (\w+): fallacy (.*)/.exec(await reader.copy('Copy the result')) ?? [];
  expect(execSync(`'${PROGRAM}' ${command}`, { cwd: ROOT, encoding: 'utf8' })).toContain(hash);
});

test('the dark theme follows the system, and paper gets a light worksheet', async ({
  reader,
  page,
}) => {
  await page.emulateMedia({ colorScheme: 'dark' });
  await reader.open(`run=${LESSON}&step=1`);
  await expect(page.locator('html')).toHaveCSS('color-scheme', 'dark');
  await page.evaluate(() => dispatchEvent(new Event('beforeprint')));
  await page.emulateMedia({ media: 'print' });
  await expect(page.locator('html')).toHaveCSS('color-scheme', 'light');
  await expect(page.locator('.worksheet')).toBeVisible();
  await expect(reader.button('Step forward')).toBeHidden();
});
