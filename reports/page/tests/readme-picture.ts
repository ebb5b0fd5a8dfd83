// `npm run readme-picture`: films the live cluster for the README, as an animated PNG.
import { writeFileSync } from 'node:fs';
import { expect, test } from '@playwright/test';
import UPNG from 'upng-js';
import { playground, ROOT } from './program';

const SIZE = { width: 960, height: 600 };
/** A frame stands for so much of the page's time, and is shown for half of that. */
const FRAME_MS = 240;
const COLOURS = 64;

test('the picture of the README', async ({ browser }) => {
  const page = await browser.newPage({ viewport: SIZE });
  const frames: ArrayBuffer[] = [];
  async function filmUntil(words: string) {
    do {
      await expect(page.locator('[aria-busy=true]')).toHaveCount(0);
      await page.clock.runFor(FRAME_MS);
      frames.push(UPNG.toRGBA8(UPNG.decode(new Uint8Array(await page.screenshot()).buffer))[0]);
      expect(frames.length, `the page says "${words}"`).toBeLessThan(200);
    } while (!(await page.locator('h1').innerText()).includes(words));
  }
  await page.clock.install();
  await page.goto(`file://${playground()}#live=raft&do=300-write-A-n1&t=500`);
  await expect(page.locator('tbody')).toContainText('ok');
  await page.clock.pauseAt(Date.now() + 60_000);
  await page.keyboard.press('s');
  await filmUntil('steps down');
  await page.keyboard.press('a');
  await filmUntil('refused');
  await expect(page.locator('tbody tr').last()).toHaveText(/refused ok ?ok lost no answer/);
  const delays = frames.map((_, i) => (i + 1 < frames.length ? FRAME_MS / 2 : 5000));
  const picture = UPNG.encode(frames, SIZE.width, SIZE.height, COLOURS, delays);
  writeFileSync(`${ROOT}/docs/split.png`, Buffer.from(picture));
});
