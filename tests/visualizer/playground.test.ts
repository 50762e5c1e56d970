import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Browser, Page } from 'playwright-core';
import { election } from '../../teaching/exercises/election.js';
import { browserMissing, launchBrowser, openPage, shippedPage } from './page-browser.js';

const SOLUTION = readFileSync(new URL('../teaching/solution.ts', import.meta.url), 'utf8').replace(
  '../../engine/index.js',
  'splitbrain',
);

describe.skipIf(browserMissing)('the exercise playground', () => {
  let browser: Browser;
  let page: Page;

  beforeAll(async () => {
    const [launched, html] = await Promise.all([launchBrowser(), shippedPage()]);
    browser = launched;
    ({ page } = await openPage(browser, html));
    await page.evaluate(() => (location.hash = '#exercise=election'));
    await page.getByRole('textbox', { name: 'Code' }).waitFor({ timeout: 30_000 });
  });
  afterAll(() => browser.close());

  const write = async (code: string): Promise<void> => {
    await page.getByRole('textbox', { name: 'Code' }).fill(code);
    await page.keyboard.press('Control+Enter');
  };
  const goals = (): Promise<string[]> => page.locator('.goals li').allInnerTexts();

  it('indents code automatically', async () => {
    const code = page.getByRole('textbox', { name: 'Code' });
    await code.fill('onStart(node) {');
    await code.press('End');
    for (const key of ['Enter', 'a', 'Enter', 'Tab', 'b']) await page.keyboard.press(key);
    expect(await code.inputValue()).toBe('onStart(node) {\n  a\n    b');
    await page.keyboard.press('Escape');
    expect(await code.evaluate((field) => field === document.activeElement)).toBe(false);
  });

  it('fails the starter code and opens the failing run', async () => {
    await write(election.start);
    await expect.poll(goals, { timeout: 60_000 }).toContainEqual(expect.stringMatching(/^✗ nor after crashes/));
    await page.getByRole('button', { name: 'view run' }).first().click();
    await page.getByRole('region', { name: 'Messages over time' }).waitFor({ timeout: 30_000 });
    await page.getByRole('button', { name: 'back to the exercise' }).click();
    expect(await page.getByRole('textbox', { name: 'Code' }).inputValue()).toBe(election.start);
    expect((await goals())[0]).toMatch(/^✗ elects a leader/);
  });

  it('passes a correct solution', async () => {
    await write(SOLUTION);
    await expect
      .poll(() => page.locator('.playground [role=status]').innerText(), { timeout: 60_000 })
      .toBe('✓ All goals reached.');
  });

  it('fails a solution that counts votes from earlier terms', async () => {
    await write(SOLUTION.replace("node.bug('counts-old-votes')", 'true'));
    await expect.poll(async () => (await goals())[2], { timeout: 60_000 }).toMatch(/^✗[^]*one leader per term/);
    // Wait for the run to finish, so that it does not overlap with the next test.
    await expect.poll(() => page.locator('.playground [role=status]').innerText(), { timeout: 60_000 }).toBe('');
  });

  it('reports the line of a syntax error, an infinite loop, and a loop that exhausts memory', async () => {
    await write('export const protocol = {\n  name: ,\n};');
    await expect
      .poll(() => page.locator('.playground [role=alert]').innerText(), { timeout: 30_000 })
      .toMatch(/^line 2: /);
    for (const loop of ['for (;;) {}', 'for (const all = []; ; ) all.push(new Array(1000).fill(0));']) {
      const code = election.start.replace('// Election timeout.', `${loop} // Election timeout.`);
      const line = code.slice(0, code.indexOf(loop)).split('\n').length;
      await write(code);
      await expect
        .poll(async () => (await goals())[3], { timeout: 40_000 })
        .toContain(`the loop on line ${line} does not terminate`);
    }
  });

  it('opens a file as an undoable edit', async () => {
    const code = page.getByRole('textbox', { name: 'Code' });
    await code.fill('mine');
    await page
      .getByLabel('open file')
      .setInputFiles({ name: 'election.ts', mimeType: 'text/plain', buffer: Buffer.from('theirs') });
    await expect.poll(() => code.inputValue()).toBe('theirs');
    await page.keyboard.press('Control+z');
    expect(await code.inputValue()).toBe('mine');
  });
});
