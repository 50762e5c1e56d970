// The page after its file, or the code behind it, has changed.

import { copyFileSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { Workplace } from '../host/cli/workplace.js';
import { NIGHTLY } from '../optional.js';
import { browserMissing, digestIn, drop, launchBrowser, openPage, savedBy, shippedPage } from './page-browser.js';
import { REPLICAS, STALE_READ } from './replicas.js';
import { screenContent } from './screen-content.js';

const SOON = { timeout: 30_000 };
const yamlWith = (nodes: number): string =>
  `name: same\nsummary: Raft.\nprotocol: raft\nnodes: ${nodes}\nuntil: 400ms\n`;

describe.skipIf(browserMissing)('a page', () => {
  const place = new Workplace();
  let browser: Browser;
  let page: Page;
  const button = (name: string | RegExp) => page.getByRole('button', { name, exact: true }).first();

  beforeAll(async () => void (browser = await launchBrowser()));
  afterAll(() => Promise.all([browser.close(), place.remove()]));

  async function open(html: string, address = ''): Promise<void> {
    const opened = await openPage(browser, html, {}, address);
    onTestFinished(() => opened.close());
    page = opened.page;
    await screenContent(page);
  }

  /** Returns the path of the page for a repro of this code. A worker keeps its modules, so each has its own folder. */
  async function pageOfRepro(code: string, repro = STALE_READ): Promise<string> {
    const project = new Workplace(place.folder);
    project.write('replicas.ts', code);
    await project.run(['replay', project.write('stale.json', repro), '--runs', '1', '--html', 'run.html']);
    return project.path('run.html');
  }

  async function reloadWith(file: string): Promise<void> {
    copyFileSync(file, fileURLToPath(page.url()));
    await page.reload();
  }

  async function search(text: string): Promise<string> {
    await page.getByRole('searchbox').fill(text);
    await page.keyboard.press('Enter');
    return (
      (await page.locator('.search [role="status"]').innerText()) || page.getByTestId('event-sentence').innerText()
    );
  }

  it('drops the same message after an edit, or says why it cannot', NIGHTLY, async () => {
    await open(readFileSync(await pageOfRepro(REPLICAS), 'utf8'), '#view=inspect');
    await search('n2 → n1 Copy kind:send');
    await page.getByRole('searchbox').blur();
    const copy = /#(\d+)/.exec(await page.locator('.event .panel-head').innerText())![1]!;
    await page.evaluate((id) => (location.hash = `#view=inspect&event=${id}&message=${id}`), copy);
    await screenContent(page);
    await page.keyboard.press('l');
    const { branches } = await screenContent(page);
    expect(branches[1]).toContain('Copy');

    const greeting = "onStart: (node) => node.broadcast({ type: 'Hello' }), onRequest:";
    await reloadWith(await pageOfRepro(REPLICAS.replace('onRequest:', greeting)));
    expect((await screenContent(page)).branches).toEqual(branches);
    expect(await search('Copy kind:deliver')).toBe('no matches');

    await reloadWith(await pageOfRepro(REPLICAS.replace("node.broadcast({ type: 'Copy', value });", '')));
    const stale = await screenContent(page);
    expect(stale.branches).toEqual([]);
    expect(stale.notices).toContainEqual(expect.stringContaining('no longer applies: n2 does not send Copy to n1'));
    await button('close the notices').click();
    expect((await screenContent(page)).notices).toEqual([]);
  });

  it('shows the new run after a restart with another repro, and the old one after Back', async () => {
    await open(readFileSync(await pageOfRepro(REPLICAS), 'utf8'));
    await page.waitForURL(/scenario=/);
    const digest = await digestIn(page);
    await reloadWith(await pageOfRepro(REPLICAS, STALE_READ.replace('"value":1', '"value":2')));
    expect(await digestIn(page)).not.toBe(digest);
    await page.evaluate(() => history.back());
    await expect.poll(() => digestIn(page), SOON).toBe(digest);
  });

  it('exports a page that names no local file, and opens on the suspect', NIGHTLY, async () => {
    await place.run(['replay', fileURLToPath(new URL('double-vote.json', import.meta.url)), '--html', 'vote.html']);
    await open(readFileSync(place.path('vote.html'), 'utf8'));
    await page.locator('.suspects [aria-pressed="true"]').waitFor();
    await button('export').click();
    const html = String((await savedBy(button(/standalone page/))).content);
    expect(html.includes('double-vote.json')).toBe(false);
    await open(html);
    await page.locator('.suspects [aria-pressed="true"]').waitFor();
  });

  it('keeps a branch when a dropped scenario has the same name', async () => {
    await place.run(['run', place.write('three.yaml', yamlWith(3)), '--html', 'three.html']);
    await open(readFileSync(place.path('three.html'), 'utf8'), '#view=inspect');
    for (const key of ['2', 'c']) await page.keyboard.press(key);
    const content = await screenContent(page);
    const digest = await digestIn(page);
    await drop(page, 'five.yaml', yamlWith(5));
    await page.locator('.branches').waitFor({ state: 'detached' });
    const ofFive = await digestIn(page);
    await page.evaluate(() => history.back());
    await expect.poll(() => screenContent(page), SOON).toEqual(content);
    expect(await digestIn(page)).toBe(digest);
    await page.evaluate(() => history.forward());
    await expect.poll(() => digestIn(page), SOON).toBe(ofFive);
  });

  it("opens a file that is dropped on a history's report", NIGHTLY, async () => {
    await open(await shippedPage());
    const events = ['invoke', 'ok'].map((type) => JSON.stringify({ type, process: 0, f: 'write', value: 1 }));
    await drop(page, 'history.jsonl', events.join('\n'));
    await page.getByLabel('model').selectOption('register');
    await page
      .frameLocator('iframe')
      .locator('h1')
      .evaluate((heading, text) => {
        const dataTransfer = new DataTransfer();
        dataTransfer.items.add(new File([text], 'three.yaml'));
        heading.dispatchEvent(new DragEvent('drop', { dataTransfer, bubbles: true, cancelable: true }));
      }, yamlWith(3));
    await expect.poll(() => page.locator('h1').innerText(), SOON).toBe('same');
  });
});
