import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { violationsInBothThemes } from './accessibility.js';
import { browserMissing, follow, launchBrowser, openPage, shippedPage, type OpenedPage } from './page-browser.js';

const FIRST_BYTES = 150_000;

describe.skipIf(browserMissing)('the first minute', () => {
  let browser: Browser;
  let opened: OpenedPage;
  let page: Page;

  beforeAll(async () => {
    browser = await launchBrowser();
    opened = await openPage(browser, await shippedPage(), { reducedMotion: 'reduce' }, '#scenario=raft/intro');
    ({ page } = opened);
    await page.locator('.stage-caption').waitFor();
  });
  afterAll(() => browser.close());

  const caption = (): Promise<string> => page.locator('.stage-caption').innerText();
  const stateLink = (...lines: string[]): string =>
    `#scenario=raft/given-state&set.state=${encodeURIComponent(lines.join('\n'))}`;

  it('has the text and the pictures of the first page in its first bytes, but not for a link to a run', async () => {
    const beginning = Buffer.from(await shippedPage())
      .subarray(0, FIRST_BYTES)
      .toString();
    const loading = await browser.newPage();
    await loading.setContent(beginning);
    const pictures = loading.locator('.introductions a .intro-picture');
    expect(await pictures.count()).toBe(8);
    expect(await pictures.last().locator('polyline').isVisible()).toBe(true);
    expect(await pictures.last().locator('text').allTextContents()).toEqual(expect.arrayContaining(['x=1', 'x=2']));
    await loading.evaluate(() => (location.hash = 'scenario=raft/intro'));
    await expect.poll(() => loading.locator('body').innerText()).toBe('loading …');
    await loading.close();
    expect(await page.locator('#prerendered').count()).toBe(0);
  });

  it('has three buttons on the Stage, and a slider that counts captions', async () => {
    const slider = page.getByRole('slider');
    expect(await page.locator('.transport button').count()).toBe(3);
    expect(await page.locator('.clock').innerText()).toBe('0.000 s');
    await expect.poll(() => page.locator('.stage-tools').innerText()).toContain('ring is its timer');
    await slider.fill('4');
    expect(await caption()).toContain('becomes the leader of term 1');
    await page.getByLabel('Previous caption').click();
    expect(await slider.getAttribute('aria-valuetext')).toBe('caption 4 of 12');
  });

  it('describes the symbols of the open view in the help', async () => {
    await page.keyboard.press('?');
    await page.locator('dialog.help .keys').waitFor();
    expect(await page.getByRole('dialog').innerText()).toContain('A hollow envelope');
    expect(await page.getByRole('dialog').innerText()).not.toContain('A slanted line');
    await page.keyboard.press('Escape');
  });

  it('shows the crash of the leader to a visitor who only watches', async () => {
    await follow(page, '#scenario=raft/intro&view=stage&at=279000');
    await page.getByRole('button', { name: 'Play' }).click();
    await page.locator('.stage-caption', { hasText: 'n1 crashes' }).waitFor({ timeout: 40_000 });
    await page.getByRole('button', { name: 'Pause' }).click();
    expect(await page.getByRole('button', { name: 'the leader fails' }).getAttribute('aria-pressed')).toBe('true');
  });

  it('keeps the log of a crashed node readable', async () => {
    await follow(page, stateLink('a: 1:x=1 2:x=2 3:x=3, down', 'b: 1 2 3', 'c: 1'));
    expect(await violationsInBothThemes(page, '.log-grid')).toEqual([]);
  });

  it('explains the row of dots only if the picture has room for it', async () => {
    const own = await openPage(browser, await shippedPage(), { reducedMotion: 'reduce' }, '#scenario=paxos/intro');
    await own.page.getByRole('slider').fill('2');
    const shown = async () => ({
      isDrawn: (await own.page.locator('.tally circle').count()) > 0,
      isExplained: (await own.page.locator('.stage-tools').innerText()).includes('row of dots'),
    });
    await expect.poll(shown).toEqual({ isDrawn: true, isExplained: true });
    await own.page.setViewportSize({ width: 360, height: 640 });
    await expect.poll(shown).toEqual({ isDrawn: false, isExplained: false });
    await own.page.close();
  });

  it('folds long logs, and marks the entries of a violation', async () => {
    await follow(page, stateLink(`a: 1 1 ${'2 '.repeat(40)}`, 'b: 1 1 1 2', 'c: 1'));
    expect(await page.locator('.grid-numbers').innerText()).toMatch(/^1\s+2\s+3\s+4\s+5–42$/);
    expect(await page.locator('.is-conflict').allInnerTexts()).toEqual(['2', '1']);
    expect(opened.complaints).toEqual([]);
  });
});
