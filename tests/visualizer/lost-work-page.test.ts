import { copyFileSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import type { Browser, Locator, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { FORGETFUL_REGISTER } from '../host/cli/forgetful-register.js';
import { startOpen } from '../host/cli/start-open.js';
import { Workplace } from '../host/cli/workplace.js';
import { NIGHTLY } from '../optional.js';
import {
  browserMissing,
  digestIn,
  drop,
  follow,
  launchBrowser,
  openPage,
  savedBy,
  shippedPage,
} from './page-browser.js';
import { screenContent, type ScreenContent } from './screen-content.js';

const EXERCISE = '#exercise=two-phase-commit';
const DURABLE_REGISTER = FORGETFUL_REGISTER.replaceAll('volatile.stored', 'durable.stored').replace(
  'writes: []',
  'writes: [], stored: null',
);

describe.skipIf(browserMissing)('work that a page must keep', () => {
  const place = new Workplace();
  let browser: Browser;
  let page: Page;
  const textOf = (file: string): string => readFileSync(place.path(file), 'utf8');
  const button = (name: string | RegExp): Locator => page.getByRole('button', { name, exact: true }).first();
  const firstLine = (tab: Page): Promise<string> => tab.locator('.cm-line').first().innerText();

  async function open(html: string, address = ''): Promise<void> {
    const opened = await openPage(browser, html, {}, address);
    onTestFinished(() => opened.close());
    page = opened.page;
    await screenContent(page);
  }

  async function typeCode(tab: Page, text: string): Promise<void> {
    await tab.locator('.cm-content').press('Control+Home');
    await tab.keyboard.type(text);
  }

  async function saved(label: string | RegExp): Promise<{ name: string; text: string }> {
    const { name, content } = await savedBy(button(label));
    return { name, text: String(content) };
  }

  async function crash(digit: string): Promise<void> {
    for (const key of [digit, 'c']) await page.keyboard.press(key);
    await screenContent(page);
  }

  beforeAll(async () => {
    await place.run(['run', place.write('own.ts', FORGETFUL_REGISTER), '--html', 'own.html', '--trace', 'own.jsonl']);
    await place.run(['export', 'own.jsonl', '--to', 'repro', '--out', 'own.json']);
    browser = await launchBrowser();
  });
  afterAll(() => Promise.all([browser.close(), place.remove()]));

  it('has the code in a new tab, and the branches in the old one, after a restart of `open`', NIGHTLY, async () => {
    const context = await browser.newContext();
    onTestFinished(() => context.close());
    // open.test.ts checks that a restart gets the same port. It may be using the usual one.
    const first = await startOpen(place, 'own.ts', '--port', '0');
    page = await context.newPage();
    await page.goto(`${first.url}#view=inspect`);
    await screenContent(page);
    await crash('2');
    const content = await screenContent(page);
    const editor = await context.newPage();
    await editor.goto(first.url + EXERCISE);
    await typeCode(editor, '/* mine */');
    await editor.close();
    await first.stop();
    // A reload in between shows the browser's error page.
    await page.reload().catch(() => null);

    const second = await startOpen(place, 'own.ts', '--port', new URL(first.url).port);
    await page.reload();
    await expect.poll(() => screenContent(page)).toEqual(content);
    await page.goto('about:blank');
    await page.goto(second.url + EXERCISE);
    expect(await firstLine(page)).toMatch(/^\/\* mine /);
    await second.stop();
  });

  it(
    'shares the code between tabs, undoes a reset after a run was viewed, and marks old results',
    NIGHTLY,
    async () => {
      await open(await shippedPage(), EXERCISE);
      const other = await page.context().newPage();
      await other.goto(page.url());
      await firstLine(other);
      await page.bringToFront();
      await typeCode(page, '/* mine */');
      await other.bringToFront();
      await expect.poll(() => firstLine(other)).toMatch(/^\/\* mine /);
      await typeCode(other, ' ');
      await other.close();
      await page.reload();
      expect(await firstLine(page)).toMatch(/^ \/\* mine /);
      expect(await page.title()).toBe('Commit a transaction · splitbrain');

      await button(/^run/).click();
      expect((await screenContent(page)).goals.join()).toMatch(/^✗(?!.*outdated)/);
      await button('reset code').click();
      expect((await screenContent(page)).goals.filter((goal) => !goal.includes('outdated'))).toEqual([]);
      await button('view run').click();
      await button('← back to the exercise').click();
      expect(await firstLine(page)).not.toContain('mine');
      await page.locator('.cm-content').press('Control+z');
      expect(await firstLine(page)).toMatch(/^ \/\* mine /);
      expect((await screenContent(page)).goals.join()).not.toContain('outdated');

      await drop(page, 'mine.ts', '// dropped');
      await expect.poll(() => firstLine(page)).toBe('// dropped');
    },
  );

  it(
    "runs a user's protocol live from a saved branch, another seed, a trace and an exported page",
    NIGHTLY,
    async () => {
      await open(textOf('own.html'), '#view=inspect');
      await crash('2');
      const branch = await saved('save branch');
      await button(/original run$/).click();
      expect((await saved('save branch')).name).not.toBe(branch.name);
      const expectLive = async (): Promise<void> => {
        await button('explain').click();
        expect((await screenContent(page)).branches).toEqual([]);
        expect(await page.locator('.key-steps').innerText()).not.toContain('could not be traced');
        await button('inspect').click();
        await crash('1');
        expect((await screenContent(page)).branches).toHaveLength(2);
      };
      for (const [name, text] of [
        [branch.name, branch.text],
        ['own.jsonl', textOf('own.jsonl')],
      ] as const) {
        await drop(page, name, text);
        await page.locator('.branches').waitFor({ state: 'detached' });
        await expectLive();
      }
      await button(/original run$/).click();
      await button('other seeds').click();
      await page.getByRole('link', { name: /^seed 2:/ }).click();
      await page.locator('.branches').waitFor({ state: 'detached' });
      await button('export').click();
      expect((await saved(/Vitest/)).text).toContain("new URL('./own.ts', import.meta.url)");
      await button('export').click();
      const { text: html } = await saved(/standalone page/);
      await expectLive();
      await open(html);
      await expectLive();
    },
  );

  it('says that a run differs from its file', async () => {
    const fixed = new Workplace();
    onTestFinished(() => fixed.remove());
    fixed.write('own.ts', DURABLE_REGISTER);
    await fixed.run(['replay', fixed.write('own.json', textOf('own.json')), '--html', 'fixed.html']);
    await open(readFileSync(fixed.path('fixed.html'), 'utf8'));
    const missing = /^the repro expects a violation of linearizab\w+, but this run has no violation/;
    expect((await screenContent(page)).notices).toEqual([expect.stringMatching(missing)]);
    const { property: _, ...passing } = JSON.parse(textOf('own.json')) as Record<string, unknown>;
    await drop(page, 'passing.json', JSON.stringify(passing));
    await page.getByText("the digest differs from the saved run's").waitFor();
    await drop(page, 'own.json', textOf('own.json'));
    await page.getByText(missing).waitFor();
  });

  it('keeps a branch that an edited protocol cannot run, until the edit is undone', NIGHTLY, async () => {
    await open(textOf('own.html'), '#view=inspect');
    await page.keyboard.press('a');
    await button('send').click();
    const { branches } = await screenContent(page);
    const reloadWith = async (code: string): Promise<ScreenContent> => {
      const edited = new Workplace();
      onTestFinished(() => edited.remove());
      await edited.run(['run', edited.write('own.ts', code), '--html', 'own.html']);
      copyFileSync(edited.path('own.html'), fileURLToPath(page.url()));
      await page.reload();
      return screenContent(page);
    };
    expect((await reloadWith(DURABLE_REGISTER)).notices).toEqual([
      expect.stringContaining('but this run has no violation'),
    ]);
    const { notices } = await reloadWith(FORGETFUL_REGISTER.replaceAll(/\bwrite\b/g, 'put'));
    expect(notices).toContainEqual(expect.stringMatching(/^branch 1 cannot be restored: .*write/));
    expect((await reloadWith(FORGETFUL_REGISTER)).branches).toEqual(branches);
  });

  it('keeps branches for Back, and asks before a reload, if the browser blocks its storage', NIGHTLY, async () => {
    await open(await shippedPage(), '#scenario=raft/intro&view=stage&at=279000');
    await page.evaluate(() => {
      Storage.prototype.setItem = () => {
        throw new DOMException('full', 'QuotaExceededError');
      };
    });
    const asks = (): Promise<boolean> =>
      page.evaluate(() => !dispatchEvent(new Event('beforeunload', { cancelable: true })));
    expect(await asks()).toBe(false);
    await crash('2');
    const content = await screenContent(page);
    await follow(page, '#scenario=paxos/intro');
    await page.evaluate(() => history.back());
    await expect.poll(() => screenContent(page)).toEqual(content);
    expect(await asks()).toBe(true);
  });

  it(
    'keeps the entries of a form, the branch "the leader fails" and the position of a copied frame',
    NIGHTLY,
    async () => {
      await open(await shippedPage(), '#scenario=raft/intro&view=stage&at=279000');
      while ((await screenContent(page)).branches.length === 0) await page.keyboard.press('ArrowRight');
      const digest = await digestIn(page);
      await button('settings').click();
      await page.getByLabel('State at time 0').fill('n1: 1 1');
      await page.reload();
      expect(await digestIn(page)).toBe(digest);
      const { branches, caption } = await screenContent(page);
      expect(branches.join()).toMatch(/original run,.*the leader fails$/);
      await button('settings').click();
      expect(await page.getByLabel('State at time 0').inputValue()).toBe('n1: 1 1');

      await page.evaluate(() => (navigator.clipboard.writeText = async (text) => void (document.body.title = text)));
      const links: string[] = [];
      for (const what of ['link', 'iframe']) {
        await button('export').click();
        await button(`copy ${what}`).click();
        await page.getByText(`Copied the ${what}`).waitFor();
        links.push(/#[^"]*/.exec((await page.locator('body').getAttribute('title'))!)![0].replaceAll('&amp;', '&'));
      }
      for (const link of links) {
        await open(await shippedPage(), link);
        expect((await screenContent(page)).caption).toEqual(caption);
      }
    },
  );

  it('names the command for a file that needs the code of a protocol', async () => {
    await open(await shippedPage(), '#lesson=why-majorities&step=2.5');
    expect(await page.title()).toBe('Why majorities? · splitbrain');
    const files = {
      'own.json': textOf('own.json'),
      'own.yaml': 'name: own\nprotocol: ./own.ts\nnodes: 2\nuntil: 1s\n',
    };
    for (const [name, text] of Object.entries(files)) {
      await drop(page, name, text);
      await page.getByText(`use: npx splitbrain open ${name}`).waitFor();
    }
    await drop(page, 'a.png', Uint8Array.of(0x89, 0x50, 0x4e, 0x47));
    await page.getByText('a.png is not a trace, repro, scenario, lesson or history').waitFor();
    expect((await screenContent(page)).step).toEqual(['Partition two followers']);
  });
});
