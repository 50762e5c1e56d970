import { readFileSync, symlinkSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import type { Browser, Locator, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { RUNTIME_VERSION } from '../../harness/stored/runtime-version.js';
import { embedRun } from '../../analysis/report/embed/embed-run.js';
import { FORGETFUL_REGISTER } from '../host/cli/forgetful-register.js';
import { Workplace } from '../host/cli/workplace.js';
import { lacksPostgres } from '../programs/web/services/postgres/script.js';
import { PACKAGES } from '../programs/test-packages.js';
import { NIGHTLY } from '../optional.js';
import { violationsInBothThemes } from './accessibility.js';
import { browserMissing, launchBrowser, openPage, shippedPage } from './page-browser.js';
import { recordedRun } from './recorded-run.js';

const ROOT = fileURLToPath(new URL('../../', import.meta.url));
const REPRO = { format: 'splitbrain-repro', version: 1, seed: '1', others: 'default' };

describe.skipIf(browserMissing)('the page of a failure', () => {
  const place = new Workplace();
  let browser: Browser;
  let page: Page;

  beforeAll(async () => void (browser = await launchBrowser()));
  afterAll(() => Promise.all([browser.close(), place.remove()]));

  const region = (name: string): Locator => page.getByRole('region', { name, exact: true });
  const click = (name: string | RegExp): Promise<void> =>
    page.getByRole('button', { name, exact: true }).first().click();
  const codeLine = (): Promise<string> => region('Source').locator('[aria-current] mark').innerText();

  async function lines(within: Locator): Promise<string[]> {
    await within.locator('li button').first().waitFor();
    return (await within.locator('li button').allInnerTexts()).map((text) => text.replace(/\s+/g, ' ').trim());
  }

  async function show(html: string, address = ''): Promise<string[]> {
    const opened = await openPage(browser, html, { viewport: { width: 1280, height: 720 } }, address);
    onTestFinished(async () => {
      await opened.close();
      expect(opened.complaints).toEqual([]);
    });
    page = opened.page;
    return lines(region('Key steps'));
  }

  /** Opens the page that a command writes, and returns its key steps. */
  async function open(...command: string[]): Promise<string[]> {
    const { stdout, stderr } = await place.run([...command, '--html', 'run.html']);
    expect(stdout + stderr).toContain('violation');
    return show(readFileSync(place.path('run.html'), 'utf8'));
  }

  function reproOf(name: string, nodes: readonly string[], script: readonly object[]): string {
    const plan = { nodes, script, until: '1s', finalReads: false };
    return place.write(
      'repro.json',
      JSON.stringify({
        ...REPRO,
        scenario: name,
        file: `${name}/scenario.yaml`,
        runtimeVersion: RUNTIME_VERSION,
        plan,
      }),
    );
  }

  async function compare(): Promise<{ says: string; failing: string[]; passing: string[] }> {
    await click('compare with a passing run');
    const [failing, passing] = await Promise.all([
      lines(page.locator('.differing-events').first()),
      lines(page.locator('.differing-events').last()),
    ]);
    return { says: await page.locator('.compare > header p').innerText(), failing, passing };
  }

  it('opens on the step that began a stall, and shows the line that blocks', NIGHTLY, async () => {
    const witness = `${ROOT}bench/first-drafts/xa/witnesses/retries-unknown-branch.yaml`;
    const story = await open('run', witness, '--set', 'until=4s');
    expect(story.join('\n')).toMatch(/^request .*\nrepeats coordinator → rm2 Rollback .*\nbecause /);
    expect(await region('Key steps').locator('[aria-current]').innerText()).toContain('transactions.x');
    expect(await codeLine()).toContain('transaction.phase = phase');
    expect(
      await region('Key steps')
        .locator('ol')
        .evaluate((list) => list.scrollTop),
    ).toBe(0);
    await click(/^because/);
    expect(await codeLine()).toContain('transactions');
  });

  it('opens with the first key step in view, and follows the cursor from then on', NIGHTLY, async () => {
    await open('run', 'raft/bug-duplicated-vote', '--bug', 'counts-votes-not-voters');
    const scrolled = (): Promise<number> =>
      region('Key steps')
        .locator('ol')
        .evaluate((list) => list.scrollTop);
    await codeLine();
    expect(await scrolled()).toBe(0);
    await click('Go to end');
    await expect.poll(scrolled).toBeGreaterThan(0);
  });

  it('leads from the code of a step to its command, and to the changes of a variable', NIGHTLY, async () => {
    await place.run(['run', place.write('forgetful.ts', FORGETFUL_REGISTER), '--trace', 'lost.jsonl']);
    await open('replay', 'lost.jsonl');
    expect(await codeLine()).toContain('node.reply(ref, null)');
    await click(/c1 → n1\s+write x 42/);
    const command = await page.locator('.debug-command code').innerText();
    await click('inspect');
    await click('Go to end');
    const cellsOf = (name: string): Locator =>
      region('State')
        .locator('tr', { has: page.getByRole('rowheader', { name, exact: true }) })
        .locator('td');
    const lastChange = (): Promise<string> => page.getByTestId('changes').innerText();

    await page.getByRole('searchbox').fill('stored');
    await click('next');
    await expect.poll(lastChange).toContain('stored null → 42');
    expect(command).toBe(`npx splitbrain replay lost.jsonl --break-at ${/#(\d+)/.exec(await lastChange())![1]}`);
    expect(await cellsOf('stored').allInnerTexts()).toEqual(['42', 'null']);
    await click('writes');
    expect(await cellsOf('0').allInnerTexts()).toEqual(['"x"', '']);
    for (const box of await page.locator('#state-panel, .column-left').all())
      expect(await box.evaluate(({ scrollHeight, clientHeight }) => scrollHeight - clientHeight)).toBe(0);

    // The restart changes the volatile field, and not the durable one.
    await click('next');
    await expect.poll(lastChange).toContain('stored 42 → null');
    expect(await region('State').locator('mark').allInnerTexts()).toEqual(['null']);
    expect(await violationsInBothThemes(page, '.column-left')).toEqual([]);

    await click('stage');
    await expect.poll(() => page.locator('.stage-note').innerText()).toBe('n1: restarts; stored: 42 → null');
  });

  it('explains a program, with its code, requests, output, files and a passing run', async () => {
    await place.run(['new', 'program', 'likes']);
    place.write(
      'likes/server.js',
      `${readFileSync(place.path('likes/server.js'), 'utf8')}console.log('</script><b>up');\n`,
    );
    const add = { at: '2ms', request: 'add', args: { value: 1 } };
    const script = [
      { ...add, client: 'c1' },
      { ...add, client: 'c2' },
      { at: '50ms', client: 'c1', request: 'read', args: {} },
    ];
    const steps = await open('replay', reproOf('likes', ['web'], script));
    expect(await page.getByRole('list', { name: 'Violations' }).innerText()).toContain('read → 1 cannot be linearized');
    expect(steps.filter((step) => step.endsWith('writeFile likes.txt "1" completes server.js:7'))).toHaveLength(2);
    expect(
      await region('Key steps')
        .locator('ol')
        .evaluate((list) => list.scrollHeight - list.clientHeight),
    ).toBe(0);

    await click(/readFile likes.txt completes/);
    expect(await page.getByTestId('event-number').innerText()).toMatch(/^event 20 of/);
    expect(await region('Source').locator('header code').innerText()).toBe('likes/server.js:6');
    expect(await codeLine()).toContain("await readFile('likes.txt', 'utf8')");
    await page.getByRole('button', { name: 'show guesses' }).click();
    await page.getByRole('group', { name: 'Suspects' }).getByRole('button', { name: 'server.js:7' }).click();
    expect(await codeLine()).toContain("await writeFile('likes.txt', String(likes + 1))");

    await click('requests');
    expect(await lines(region('Requests and replies'))).toEqual([
      '0.013 s c1 → web POST /likes → 200: 0',
      '0.013 s c2 → web POST /likes → 200: 0',
      '0.050 s c1 → web GET /likes → 200: 1',
    ]);
    await click('console');
    expect(await lines(region('Console output'))).toEqual(['0.000 s web </script><b>up']);
    await click('files');
    expect((await lines(region('Files'))).at(-1)).toBe('0.019 s web /data/likes.txt: 1 1 byte, not synced');
    expect(await violationsInBothThemes(page, 'main')).toEqual([]);

    const { says, failing, passing } = await compare();
    expect(says).toContain('delayed by 1 ms');
    expect([failing[0], passing[0]]).toEqual(
      ['0.002', '0.003'].map((time) => `${time} s c2 invokes add 1 first difference`),
    );
    expect(await page.locator('.differing-events mark').allInnerTexts()).toContain(
      'web: writeFile likes.txt "2" completes',
    );
  });

  it.skipIf(lacksPostgres)('shows SQL statements with their results and lock waits', NIGHTLY, async () => {
    await place.run(['new', 'program', 'bank', '--postgres']);
    symlinkSync(PACKAGES, place.path('bank/node_modules'));
    const script = [1, 2].map((n) => ({
      at: '30ms',
      client: `c${n}`,
      request: 'deposit',
      args: {},
      target: `web${n}`,
    }));
    await open('replay', reproOf('bank', ['web1', 'web2', 'db'], script));
    const statements = await lines(region('SQL statements'));
    expect(statements.filter((line) => /SELECT balance .* → \(0\)$/.test(line))).toHaveLength(2);
    expect(statements.filter((line) => line.includes('lock wait'))).toEqual([
      expect.stringMatching(/web2 → db UPDATE .* lock wait of 22 ms, blocked by session 1 → 1 row$/),
    ]);
  });

  it('explains a retry storm, and marks the overloaded part rather than its stalled callers', NIGHTLY, async () => {
    const steps = await open('run', `${ROOT}examples/retry-storm.yaml`);
    expect(steps.join('\n')).toMatch(/^1 2.000 s crash db1-1\n.*times out.*\n.*retried.*\n.*app is overloaded/);
    expect(await page.getByTestId('first-unrecovered').innerText()).toContain('app is overloaded');
    expect(await page.locator('.first-unrecovered th').innerText()).toBe('app');
    expect(await page.locator('.unrecovered th').allInnerTexts()).toEqual(['limit', 'retry', 'edge', 'app']);
    expect(await page.locator('.load .scroll-y').evaluate((box) => box.scrollHeight - box.clientHeight)).toBe(0);
  });

  it('notes a stall, and does not blame a dependency that fails open', NIGHTLY, async () => {
    const file = place.write(
      'stall.yaml',
      `name: stall
summary: The store and an optional dependency are both overloaded.
parts:
  app: { protocol: app-server, uses: { backend: db, dependency: auth }, options: { threads: 500, onDependencyFailure: admit, dependencyTimeoutMs: 40 } }
  auth: { protocol: app-server, cpu: { cost: 300ms } }
  db: { protocol: app-server, cpu: { cost: 90ms } }
clients: { count: 3, rate: 10, timeout: 500ms, load: { spikes: [{ at: 1s, for: 1s, factor: 6 }] }, operations: [{ request: work }] }
until: 9s`,
    );
    expect((await place.run(['run', file, '--html', 'run.html'])).stdout).toContain('db stalled');
    const opened = await openPage(browser, readFileSync(place.path('run.html'), 'utf8'), {}, '#at=700000');
    onTestFinished(opened.close);
    ({ page } = opened);
    expect(await page.getByTestId('verdict').innerText()).toMatch(/^✓\s+ok, but \d warnings$/);
    expect(await page.locator('.first-unrecovered th').innerText()).toBe('db');
    expect(await page.locator('.clock strong').innerText()).toMatch(/^0\.700/);
    await click('other seeds');
    expect(await page.locator('.seeds a').first().innerText()).toBe('✓ 1');
    await click('stage');
    await page.keyboard.press('End');
    await page.locator('.stage-caption', { hasText: 'no violation, but db stalled' }).waitFor();
    expect(opened.complaints).toEqual([]);
  });

  it('explains an explored counterexample, and names built-in sources as the terminal does', NIGHTLY, async () => {
    // Written by `splitbrain explore raft/happy-path --bug forgets-vote --bound requests=0`.
    const repro = place.write('explored.json', readFileSync(new URL('explored-repro.json', import.meta.url)));
    const { stdout } = await place.run(['explain', repro]);
    expect(stdout).toContain(' splitbrain/protocols/raft/restart.ts:');
    expect(stdout).not.toContain(ROOT);
    await open('replay', repro);
    await click(/: restarts; /);
    expect(await region('Source').locator('header code').innerText()).toMatch(
      /^splitbrain\/protocols\/raft\/restart.ts:/,
    );
    expect(await codeLine()).toContain("node.bug('forgets-vote')");
    const { failing, passing } = await compare();
    expect(failing[0]).toMatch(/restarts first difference; votedFor = null$/);
    expect(passing[0]).toMatch(/restarts first difference; votedFor = \{term: 1, candidate: n\d\}$/);
  });

  it('finds the key steps of a linked run in the browser', async () => {
    const steps = await show(await shippedPage(), '#scenario=raft/bug-stale-read&seed=2&bug=reads-local&view=explain');
    expect(steps.at(-1)).toContain('c2 → n1 read x');
    await page.waitForURL(/view=explain&at=/);
  });

  it('falls back to direct causes if a recording has no readable explanation', async () => {
    const steps = await show(
      embedRun(await shippedPage(), { ...recordedRun(), explanation: { keySteps: [7] } as never }),
    );
    expect(steps[0]).toContain('partition');
    expect(await page.locator('.notices').innerText()).toContain('explanation could not be read');
    await click('compare with a passing run');
    await page.getByText('This page has only a recording').waitFor();
  });
});
