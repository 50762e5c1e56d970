import type { Browser, Locator, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { browserMissing, follow, isFirefox, launchBrowser, openPage, shippedPage } from './page-browser.js';

const PHONE = {
  viewport: { width: 390, height: 720 },
  hasTouch: true,
  isMobile: true,
  reducedMotion: 'reduce',
} as const;

// Only Chromium emulates a touch screen.
describe.skipIf(browserMissing || isFirefox)('on a phone', () => {
  let browser: Browser;
  let page: Page;
  const tap = (name: string): Promise<void> => page.getByRole('button', { name, exact: true }).tap();

  beforeAll(async () => {
    browser = await launchBrowser();
    ({ page } = await openPage(browser, await shippedPage(), PHONE, '#scenario=quorum/intro&view=stage&at=200000'));
    await page.locator('.node').first().waitFor();
  });
  afterAll(() => browser.close());

  /** True if nothing covers or clips the top and the bottom of an element. */
  const isInSight = (locator: Locator): Promise<boolean> =>
    locator.evaluate((element) => {
      const { x, width, top, bottom } = element.getBoundingClientRect();
      return [top + 2, bottom - 2].every((y) => element.contains(document.elementFromPoint(x + width / 2, y)));
    });

  it('the replicas of the quorum store show their values', async () => {
    expect((await page.locator('.face').allTextContents()).toSorted()).toEqual(['n1x=2', 'n2x=2', 'n3x=1']);
  });

  it('a quick vertical line splits the network, and the next tap heals it', async () => {
    const { x, y, width, height } = (await page.locator('.scene > svg').boundingBox())!;
    const session = await page.context().newCDPSession(page);
    // The timestamps make the swipe equally fast on any machine.
    const startSeconds = Date.now() / 1000 - 0.1;
    const touch = (type: 'touchStart' | 'touchMove' | 'touchEnd', fraction: number): Promise<unknown> =>
      session.send('Input.dispatchTouchEvent', {
        type,
        timestamp: startSeconds + 0.08 * fraction,
        touchPoints: type === 'touchEnd' ? [] : [{ x: x + 0.8 * width, y: y + fraction * height }],
      });
    await touch('touchStart', 0.05);
    for (const fraction of [0.2, 0.4, 0.6, 0.8]) await touch('touchMove', fraction);
    await touch('touchEnd', 0.9);
    await tap('heal network');
    await page.getByRole('button', { name: 'heal network' }).waitFor({ state: 'hidden' });
  });

  it('the CAP lesson shows the feedback, the names of the stores and the step together', async () => {
    await follow(page, '#lesson=cap');
    // The lesson scrolls to its question, and a tap before that could miss the answer.
    await expect.poll(() => isInSight(page.getByLabel('Only from the quorum store'))).toBe(true);
    await page.getByLabel('Only from Raft').tap();
    const parts = ['.question [role=status]', '.store h3 >> nth=0', '.lesson .panel-head .quiet'];
    const hidden = async (): Promise<string[]> => {
      const inSight = await Promise.all(parts.map((part) => isInSight(page.locator(part))));
      return parts.filter((_, index) => !inSight[index]);
    };
    await expect.poll(hidden).toEqual([]);
    await page.locator('.lesson .scroll-y').evaluate((text) => (text.style.maxHeight = `${text.clientHeight - 30}px`));
    await expect.poll(hidden).toEqual([]);
  });

  it('no node of the CAP lesson stands in for a replica of a strict quorum', async () => {
    await follow(page, '#lesson=cap&step=4');
    const standIns = (store: string): Promise<string[]> =>
      page
        .getByRole('region', { name: store })
        .locator('.node-term', { hasText: /^\(|spare/ })
        .allTextContents();
    await expect.poll(() => standIns('Sloppy quorum')).toContain('(x=3)');
    await page.getByLabel('strict', { exact: true }).tap();
    await page.getByRole('heading', { name: 'Strict quorum', exact: true }).waitFor();
    expect(await standIns('Strict quorum')).toEqual([]);
  });

  it('a button undoes the reset of an exercise', async () => {
    await follow(page, '#exercise=election');
    const firstLine = page.locator('.cm-line').first();
    await page.locator('.cm-content').press('Control+Home');
    await page.keyboard.type('// mine');
    await tap('reset code');
    expect(await firstLine.innerText()).not.toContain('// mine');
    await tap('undo');
    expect(await firstLine.innerText()).toContain('// mine');
  });
});
