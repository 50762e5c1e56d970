import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Browser, Locator, Page } from 'playwright-core';
import { twoPhaseCommit } from '../../teaching/exercises/two-phase-commit.js';
import { answerTo } from '../teaching/answers.js';
import { NIGHTLY } from '../optional.js';
import { accessibilityViolations } from './accessibility.js';
import { browserMissing, launchBrowser, openPage, shippedPage, type OpenedPage } from './page-browser.js';

// This exercise has the shortest runs, so it is the cheapest one to pass with all seeds.
const { name, start } = twoPhaseCommit;
const SLOW = { timeout: 50_000 };

/** Returns the starter code with a statement in the request handler, and the position of a word of that statement. */
function inHandler(statement: string, word: string): [code: string, position: string] {
  const code = start.replace('// The reply only confirms', `${statement} //`);
  const lines = code.slice(0, code.indexOf(statement) + statement.lastIndexOf(word)).split('\n');
  return [code, `line ${lines.length}, column ${lines.at(-1)!.length + 1}`];
}

describe.skipIf(browserMissing)('the exercise playground', () => {
  let browser: Browser;
  let opened: OpenedPage;
  let page: Page;
  let field: Locator;

  beforeAll(async () => {
    const [launched, html] = await Promise.all([launchBrowser(), shippedPage()]);
    browser = launched;
    opened = await openPage(browser, html, {}, `#exercise=${name}`);
    ({ page } = opened);
    field = page.getByRole('textbox', { name: 'Code' });
    await field.waitFor(SLOW);
  });
  afterAll(() => browser.close());

  const open = async (code: string): Promise<void> => {
    await page
      .getByLabel('open file')
      .setInputFiles({ name: 'a.ts', mimeType: 'text/plain', buffer: Buffer.from(code) });
    await expect.poll(savedCode).toBe(code);
    // The saved code can already match before the file has been read. Reading it moves the focus to the editor.
    await field.and(page.locator(':focus')).waitFor();
  };
  const run = async (code: string): Promise<void> => {
    await open(code);
    await page.keyboard.press('Control+Enter');
    await page.locator('button.main:enabled').waitFor(SLOW);
  };
  // The editor draws only the visible lines, so read the code from the browser's storage.
  const savedCode = async (): Promise<string> =>
    (await page.evaluate((key) => localStorage.getItem(key), `splitbrain exercise ${name}`)) ?? start;
  const goals = (): Promise<string[]> => page.locator('.goals li').allInnerTexts();
  const shownError = async (): Promise<string[]> => page.locator('.code-error, .code-message').allInnerTexts();

  it('fails the starter code and opens the failing run', async () => {
    await run(start);
    expect((await goals()).map((goal) => goal[0])).toEqual(twoPhaseCommit.goals.map(() => '✗'));
    await page.getByRole('button', { name: 'view run' }).first().click();
    await page.getByRole('region', { name: 'Messages over time' }).waitFor(SLOW);
    await page.getByRole('button', { name: 'back to the exercise' }).click();
    expect(await field.innerText()).toContain('type Outcome =');
    expect((await goals())[0]).toContain('n1 committed transaction');
  });

  it('indents, highlights, undoes the opening of a file, and lets the keyboard leave', async () => {
    await open('if (a) {');
    for (const key of ['End', 'Enter', 'a', 'Enter', 'Tab', 'b']) await page.keyboard.press(key);
    expect(await savedCode()).toBe('if (a) {\n  a\n    b');
    expect(await page.locator('.code-keyword').allInnerTexts()).toEqual(['if']);
    await open('theirs');
    await page.keyboard.press('Control+z');
    expect(await savedCode()).toBe('if (a) {\n  a\n    b');
    for (const key of ['Escape', 'Tab']) await page.keyboard.press(key);
    expect(await page.locator(':focus').innerText()).toMatch(/^run/);
  });

  it('marks a syntax error as the student types, accessibly, in both themes and at phone width', NIGHTLY, async () => {
    await open("// a\nconst a: Map<string, 1> = [null, 'b' oops];");
    await expect.poll(shownError).toEqual(['oops', expect.stringMatching(/^line 2, column 38: /)]);
    expect(await accessibilityViolations(page)).toEqual([]);
    await page.emulateMedia({ colorScheme: 'dark' });
    await page.setViewportSize({ width: 390, height: 800 });
    expect(await accessibilityViolations(page, '.editor')).toEqual([]);
    expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBeLessThanOrEqual(390);
  });

  it('marks an error that is thrown while the code loads', async () => {
    await run('const a: number[] = [];\nconst b: string = missing;');
    expect(await shownError()).toEqual(['missing', 'line 2, column 19: missing is not defined']);
  });

  it('marks the call that fails in a handler, and stops an infinite loop', async () => {
    const statement = "const to: string = 'n9'; while (amount > 50); node.send(to, { type: 'Inquiry', id });";
    const [code, position] = inHandler(statement, 'send');
    await run(code);
    expect(await shownError()).toEqual(['send', expect.stringMatching(`^${position}: .*n9`)]);
    expect((await goals())[1]).toContain(`the loop on ${position.replace(/,.*/, '')} does not terminate`);
  });

  it('stops and marks a loop that would exhaust memory', NIGHTLY, async () => {
    const loop = 'if (amount > 50) for (const all = []; ; ) all.push(new Array(1000).fill(0)); else return;';
    const [code, position] = inHandler(loop, 'all');
    await open(code);
    await page.keyboard.press('Control+Enter');
    await page.locator('.code-message').waitFor(SLOW);
    expect(await shownError()).toEqual(['all', expect.stringMatching(`^${position}: .*does not terminate`)]);
    // Later goals would fail in the same way.
    await page.evaluate(() => document.querySelector<HTMLElement>('[role=status] button')?.click());
    await page.locator('button.main:enabled').waitFor(SLOW);
  });

  it('reports the first seed with which a subtle mistake shows', NIGHTLY, async () => {
    await run(answerTo(name, { 'node.peers.length': '2' }));
    expect((await goals())[1]).toMatch(/^✗[^]*Seed \d+: .*although n\d had not voted yes/);
  });

  it('gives each node its own variables and globals', NIGHTLY, async () => {
    const count = 'starts++; globalThis.seen ??= []; seen.push(1);';
    const check = "if (starts > 1 || seen.length > 1) throw new Error('shared');";
    const counting = start.replace(/onStart\(node\) \{/, `$& ${count} ${check}`);
    expect(counting).not.toBe(start);
    await run(`let starts = 0;\n${counting}`);
    expect((await goals())[0]).toContain('n1 committed transaction');
  });

  it('passes a correct solution, without using the network', NIGHTLY, async () => {
    await run(answerTo(name));
    expect(await page.locator('.playground [role=status]').innerText()).toBe('✓ All goals reached.');
    expect(opened.complaints).toEqual([]);
    expect(opened.requests.filter((url) => !/^(file|blob|data):/.test(url))).toEqual([]);
  });
});
