import type { Browser, Locator, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { EARLIER_RULES_NOTE } from '../../analysis/report/text/earlier-rules-text.js';
import { pageFor } from '../../host/input/files/page-for.js';
import type { Executor } from '../../host/workers/pool/executor.js';
import { browserMissing, follow, launchBrowser, openPage, settle, type OpenedPage } from './page-browser.js';

describe.skipIf(browserMissing)('the CAP lesson', () => {
  let browser: Browser;
  let opened: OpenedPage;
  let page: Page;
  beforeAll(async () => {
    browser = await launchBrowser();
    const html = await pageFor('cap', { seed: '1' }, {} as Executor);
    opened = await openPage(browser, html(), { viewport: { width: 1280, height: 720 }, reducedMotion: 'reduce' });
    page = opened.page;
  });
  afterAll(async () => {
    await opened.close();
    await browser.close();
  });
  const store = (name: string): Locator => page.getByRole('region', { name, exact: true });

  it('cuts both stores with one line, and tells the outcome only after it has played', async () => {
    const london = (await store('Raft').locator('.frame').first().boundingBox())!;
    const y = london.y + london.height + 15;
    await page.mouse.move(london.x, y);
    await page.mouse.down();
    await page.mouse.move(london.x + london.width, y);
    await page.mouse.up();
    await store('Sloppy quorum').getByText('minority: 0 of 0').waitFor();
    expect(await page.locator('.task').innerText()).not.toContain('Done');
    await page.keyboard.press('End');
    await page.locator('.task', { hasText: 'Done' }).waitFor();
    expect(await store('Raft').innerText()).toMatch(/minority: 0 of 2.*no answer.*✓ linearizable/s);
    expect(await store('Sloppy quorum').innerText()).toMatch(/minority: 2 of 2.*→ 1 stale.*✗ not linearizable/s);

    await page.getByLabel('strict', { exact: true }).click();
    await store('Strict quorum').getByText('minority: 0 of 2').waitFor();
    await page.getByLabel('R', { exact: true }).selectOption('1');
    await store('Strict quorum').getByText('minority: 1 of 2').waitFor();
    expect(await page.getByText(EARLIER_RULES_NOTE).count()).toBe(0);
    expect(opened.complaints).toEqual([]);
  });

  it.each(['cap&step=2', 'figure-8&step=3'])('shows the question of %s with its cluster on a phone', async (step) => {
    await page.setViewportSize({ width: 390, height: 844 });
    await follow(page, `#lesson=${step}`);
    await page.locator('.node').first().waitFor();
    const isUncovered = (element: Element): boolean => {
      const { x, y, width, height } = element.getBoundingClientRect();
      return [y + 3, y + height - 3].every((edge) => element.contains(document.elementFromPoint(x + width / 2, edge)));
    };
    await settle(page);
    for (const selector of ['.scene', '.question'])
      await expect.poll(() => page.locator(selector).first().evaluate(isUncovered)).toBe(true);
  });
});
