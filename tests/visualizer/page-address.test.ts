import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { browserMissing, launchBrowser, openAddress } from './page-browser.js';

const RUN = '#scenario=raft/bug-stale-read&seed=2';

/** What a person would compare, without the picture's dots. */
async function shown(page: Page): Promise<unknown> {
  const pressed = await page.locator('button[aria-pressed=true]').allInnerTexts();
  const [clock, selected] = [
    await page.locator('.clock').innerText(),
    await page.locator('.manual-controls strong').innerText(),
  ];
  const picture = await page
    .locator('.space-time canvas')
    .first()
    .evaluate((canvas: HTMLCanvasElement) => canvas.toDataURL());
  return { pressed, clock, selected, picture };
}

describe.skipIf(browserMissing)('the address of a run', () => {
  let browser: Browser;
  beforeAll(async () => {
    browser = await launchBrowser();
  });
  afterAll(() => browser.close());

  it('opens the same event of an instant, the same message and the same view', async () => {
    const first = await openAddress(browser, RUN);
    const { page } = first;
    await page.keyboard.press('Home');
    await page.getByRole('searchbox').fill('RequestVote kind:send');
    await page.getByRole('button', { name: 'next', exact: true }).click();
    await page.locator('.dot-target').first().click({ force: true });
    await page.getByRole('button', { name: 'fields' }).click();
    for (const key of ['s', 'o', '+']) await page.keyboard.press(key);
    await expect.poll(() => page.url()).toMatch(/&event=\d+&message=\d+&axis=steps&.*&state=fields&show=cones$/);
    const second = await openAddress(browser, new URL(page.url()).hash);
    const third = await openAddress(browser, new URL(page.url()).hash.replace(/&to=\d+/, '&to=200'));
    expect(await shown(second.page)).toEqual(await shown(page));
    expect(await shown(third.page)).not.toEqual(await shown(page));
    await Promise.all([first, second, third].map(({ close }) => close()));
  });

  it('says what the run does not have', async () => {
    const { page, close } = await openAddress(browser, `${RUN}&event=99999&message=1&state=ring`);
    expect(await page.locator('.notices li').allInnerTexts()).toEqual([
      'the address names event 99999, which this run does not have',
      'the address names the message of event 1, and in this run that event sends none',
      'the address names the view ring of states, which this run does not have',
    ]);
    await close();
  });

  it('opens the ring of a quorum store, and the graph of its siblings', async () => {
    const { page, complaints, close } = await openAddress(browser, '#scenario=quorum/siblings&seed=1&state=ring');
    await page.keyboard.press('End');
    expect(await page.locator('.ring svg').getAttribute('aria-label')).toMatch(/^A ring with \d+ places of n1, n2/);
    await page.getByRole('button', { name: 'versions' }).click();
    expect(await page.locator('.graph line').count()).toBeGreaterThan(1);
    expect(complaints).toEqual([]);
    await close();
  });
});
