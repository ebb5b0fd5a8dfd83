// The fixture of all browser tests: a reader in front of the page. A console error, a dialog or a
// network request fails the test.
import { pathToFileURL } from 'node:url';
import { test as base, expect, type Page } from '@playwright/test';
import { playground, scratch } from './program';

const LAPTOP = { width: 1280, height: 800 };
export const PHONE = { width: 390, height: 844 };

export class Reader {
  constructor(readonly page: Page) {}

  get headline() {
    return this.page.locator('h1');
  }
  get hashes() {
    return this.page.getByTestId('hash');
  }
  get diagram() {
    return this.page.locator('.picture canvas').first();
  }

  part = (name: string) => this.page.locator(`[aria-label="${name}"]`);
  button = (name: string | RegExp) => this.page.getByRole('button', { name, exact: true });
  timeMs = async () => Number(await this.part('Selected time').getAttribute('aria-valuenow'));

  /** Waits until nothing has been busy for three frames. */
  settled = () =>
    this.page.evaluate(async () => {
      for (let calm = 0; calm < 3; calm++) {
        await new Promise(requestAnimationFrame);
        if (!document.querySelector('h1') || document.querySelector('[aria-busy=true]')) calm = -1;
      }
    });

  async open(link: string, file = playground()) {
    await this.page.goto(`${pathToFileURL(file)}#${link}`);
    await this.settled();
  }

  async press(name: string | RegExp) {
    await this.button(name).click();
    await this.settled();
  }

  async type(...keys: string[]) {
    for (const key of keys) {
      await this.page.keyboard.press(key);
      await this.settled();
    }
  }

  async copy(name: string): Promise<string> {
    await this.page.evaluate(() => navigator.clipboard.writeText(''));
    await this.press(name);
    const pasted = () => this.page.evaluate(() => navigator.clipboard.readText());
    await expect.poll(pasted).not.toBe('');
    return pasted();
  }

  /** Returns the path of the file. */
  async download(name: string): Promise<string> {
    const [download] = await Promise.all([this.page.waitForEvent('download'), this.press(name)]);
    const path = scratch(download.suggestedFilename());
    await download.saveAs(path);
    return path;
  }
}

// The tests share one tab, because loading the file and compiling the simulator cost more than most tests.
export const test = base.extend<{ reader: Reader }, { tab: Page }>({
  tab: [
    async ({ browser }, use) =>
      use(
        await browser.newPage({
          permissions: ['clipboard-read', 'clipboard-write'],
          reducedMotion: 'reduce',
        }),
      ),
    { scope: 'worker' },
  ],
  page: async ({ tab }, use) => {
    await tab.setViewportSize(LAPTOP);
    await tab.emulateMedia({ colorScheme: 'light', media: 'screen' });
    await use(tab);
    for (const event of ['console', 'pageerror', 'request', 'dialog'])
      tab.removeAllListeners(event);
    if (tab.url().includes('playground')) await tab.evaluate(() => location.assign('#scenarios')); // The list keeps no state of a run.
  },
  reader: async ({ page }, use) => {
    const complaints: string[] = [];
    page.on('console', (message) => message.type() === 'error' && complaints.push(message.text()));
    page.on('pageerror', (error) => complaints.push(`${error.stack}`));
    page.on(
      'request',
      (request) => /^(file|blob|data):/.test(request.url()) || complaints.push(request.url()),
    );
    page.on('dialog', (dialog) => complaints.push(dialog.message()) && dialog.dismiss());
    await use(new Reader(page));
    expect(complaints).toEqual([]);
  },
});
