import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Browser, Page } from 'playwright-core';
import { lessonToStart } from '../../host/cli/templates/new-lesson.js';
import { embedLesson } from '../../analysis/report/embed/embed-run.js';
import { NIGHTLY } from '../optional.js';
import { accessibilityViolations } from './accessibility.js';
import { browserMissing, launchBrowser, openPage, settle, shippedPage, type OpenedPage } from './page-browser.js';

describe.skipIf(browserMissing)('a lesson in the visualizer', () => {
  let browser: Browser;
  let opened: OpenedPage;
  let page: Page;

  beforeAll(async () => {
    const [launched, html] = await Promise.all([launchBrowser(), shippedPage()]);
    browser = launched;
    // Each intervention repeats the run, and the lesson shows only its beginning.
    const text = lessonToStart('mine').replace('seed: 1', '$&\nset: { until: 2 s }');
    opened = await openPage(browser, embedLesson(html, { file: 'mine.md', text }));
    ({ page } = opened);
    await page.getByRole('heading', { name: 'Look' }).waitFor();
  });
  afterAll(() => browser.close());

  it('can be completed using only the keyboard', NIGHTLY, async () => {
    const press = async (name: string): Promise<void> => {
      await page.getByRole('button', { name, exact: true }).last().focus();
      await page.keyboard.press('Enter');
    };
    await page.keyboard.press('PageDown');
    await page.getByRole('heading', { name: 'Ask' }).waitFor();
    await page.getByRole('radio', { name: 'The cluster stops working' }).focus();
    await page.keyboard.press('Space');
    expect(await page.locator('.question [role=status]').innerText()).toContain('✗ No. Three of the five');
    // The arrow keys wrap around, so they reach the other answer in either order.
    await page.keyboard.press('ArrowDown');
    expect(await page.locator('.question [role=status]').innerText()).toContain('✓ Right.');

    await page.keyboard.press('PageDown');
    await page.getByRole('heading', { name: 'Let them try' }).waitFor();
    expect(await page.locator('.task').innerText()).toContain('Try it:');
    // The solution must still work after a different intervention and after moving the cursor.
    await page.keyboard.press('1');
    await page.keyboard.press('f');
    await expect.poll(() => page.locator('.task').innerText()).toContain('Not yet.');
    await page.keyboard.press('End');
    await press('show solution');
    await expect.poll(() => page.locator('.task').innerText()).toContain('Now watch what happens.');
    // Playback pauses at the event that the task's check looks for: a new leader.
    await page.getByRole('combobox', { name: 'Speed' }).selectOption('real time');
    await expect.poll(() => page.locator('.task').innerText()).toMatch(/✓ Done\.\n+Describe what has changed/);
    await expect.poll(() => page.getByRole('button', { name: 'Play', exact: true }).count()).toBe(1);
    await page.keyboard.press('i');
    expect(await page.locator('.event-sentence').innerText()).toContain('became-leader');
    // Going back restores the original run but keeps the answers.
    await press('back');
    await page.getByRole('heading', { name: 'Ask' }).waitFor();
    expect(await page.locator('.branch-list').count()).toBe(0);
    expect(await page.locator('.question [role=status]').innerText()).toContain('✓ Right.');
    expect(new URL(page.url()).hash).toBe('#lesson=mine.md&step=2');
  });

  it('has no accessibility violations and makes no network requests', async () => {
    expect(await accessibilityViolations(page, '.lesson')).toEqual([]);
    expect(opened.complaints).toEqual([]);
    expect(opened.requests.filter((url) => !/^(file|data|blob):/.test(url))).toEqual([]);
  });

  it('hides node states until the question is answered', async () => {
    await page.evaluate(() => (location.hash = '#lesson=clocks-lie&view=inspect'));
    const states = page.locator('.state .scroll-y');
    await page.getByRole('heading', { name: 'Two writes' }).waitFor({ timeout: 30_000 });
    expect(await states.isVisible()).toBe(false);
    await page.evaluate(() =>
      addEventListener('click', () => (window.focusAfterClick = document.activeElement.tagName)),
    );
    await page.locator('.question label').last().click();
    expect(await states.innerText()).toContain('x=1');
    // The answer loses the focus with the click itself. Otherwise, a quick arrow key would choose another answer.
    expect(await page.evaluate(() => window.focusAfterClick)).toBe('BODY');
    const time = page.locator('.clock');
    const before = await time.innerText();
    await page.keyboard.press('ArrowRight');
    await expect.poll(() => time.innerText()).not.toBe(before);
  });

  it('shows the question and the focused panel in presentation mode', async () => {
    await page.setViewportSize({ width: 1280, height: 720 });
    await page.keyboard.press('t');
    await page.evaluate(() => (location.hash = '#lesson=a-commit&step=2'));
    await page.getByRole('heading', { name: 'The leader appends it to its log' }).waitFor({ timeout: 30_000 });
    expect(await page.locator('.log-grid').isVisible()).toBe(true);
    expect(await page.locator('.space-time').isVisible()).toBe(false);
    const [box, last] = [page.locator('.lesson'), page.getByRole('radio', { name: 'No' })];
    const [{ y, height }, answer] = [(await box.boundingBox())!, (await last.boundingBox())!];
    expect(answer.y + answer.height).toBeLessThan(y + height);
    await page.keyboard.press('t');
  });

  it('shows the logical clock that a step asks for', async () => {
    await page.evaluate(() => (location.hash = '#lesson=logical-clocks&step=4'));
    await page.getByRole('heading', { name: 'Vector clocks' }).waitFor({ timeout: 30_000 });
    const picker = page.getByRole('combobox', { name: 'Logical clocks' });
    await expect.poll(() => picker.inputValue()).toBe('vector');
    await settle(page);
    const overlay = () =>
      page
        .locator('.space-time canvas')
        .last()
        .evaluate((canvas: HTMLCanvasElement) => canvas.toDataURL());
    const withVectors = await overlay();
    await picker.selectOption('lamport');
    await expect.poll(async () => (await overlay()) === withVectors).toBe(false);
  });

  it('does not accept the right action at the wrong time', async () => {
    await page.evaluate(() => (location.hash = '#lesson=broadcast-order&step=5'));
    await page.getByRole('heading', { name: 'Total order' }).waitFor({ timeout: 30_000 });
    // By 90 ms, the sequencer has given "Yes" a position.
    while (!(await page.locator('.clock').innerText()).startsWith('0.09'))
      await page.keyboard.press('Shift+ArrowRight');
    await page.keyboard.press('1');
    await page.keyboard.press('c');
    await expect.poll(() => page.locator('.task').innerText()).toContain('too late');
  });

  it('shows a table with column headers', async () => {
    await page.evaluate(() => (location.hash = '#lesson=bully&step=7'));
    const table = page.locator('.lesson').getByRole('table');
    await table.waitFor({ timeout: 30_000 });
    expect(await table.getByRole('columnheader').allInnerTexts()).toEqual(['Why n5 is silent', 'Result']);
    expect(await table.getByRole('row').count()).toBe(4);
    expect(await accessibilityViolations(page, '.lesson')).toEqual([]);
  });

  it('shows a step on a slide, without the header', async () => {
    await page.evaluate(() => (location.hash = '#lesson=paxos&step=3&embed=1'));
    await page.getByRole('heading', { name: 'The proposer crashes' }).waitFor({ timeout: 30_000 });
    expect(await page.locator('.stage .scene').isVisible()).toBe(true);
    expect(await page.locator('.stage-header').isVisible()).toBe(false);
  });

  it('shows a single panel on a slide', async () => {
    await page.evaluate(() => (location.hash = '#lesson=why-majorities&step=2&embed=1&panel=cluster'));
    await expect.poll(() => page.locator('.cluster').isVisible()).toBe(true);
    expect(await page.locator('.space-time').isVisible()).toBe(false);
    expect(await page.locator('.run-header').isVisible()).toBe(false);
  });
});
