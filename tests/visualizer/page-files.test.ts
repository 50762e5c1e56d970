import { readFileSync } from 'node:fs';
import { gzipSync } from 'node:zlib';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Workplace } from '../host/cli/workplace.js';
import {
  browserMissing,
  digestIn,
  drop,
  launchBrowser,
  openAddress,
  openPage,
  savedBy,
  type OpenedPage,
} from './page-browser.js';
import { UNKNOWN_FILES } from '../host/cli/unknown-files.js';
import { NIGHTLY } from '../optional.js';

const RUN = ['raft/bug-stale-read', '--seed', '2', '--bug', 'reads-local'];
const SOON = { timeout: 30_000 };

describe.skipIf(browserMissing)('exporting and dropping files', () => {
  let browser: Browser;
  let opened: OpenedPage;
  let place: Workplace;
  let digest: string;
  const textOf = (file: string): string => readFileSync(place.path(file), 'utf8');

  beforeAll(async () => {
    place = new Workplace();
    const files = ['--trace', 'run.jsonl', '--trace-level', 'states', '--history', 'seen.edn'];
    ({ digest } = JSON.parse((await place.run(['run', ...RUN, ...files, '--json'])).stdout) as { digest: string });
    browser = await launchBrowser();
    opened = await openAddress(browser, '#scenario=raft/bug-stale-read&seed=2&bug=reads-local&view=inspect');
    await opened.page.keyboard.press('0');
  });
  afterAll(async () => {
    await opened.close();
    await browser.close();
    await place.remove();
  });

  async function exported(name: string): Promise<Buffer> {
    const { page } = opened;
    await page.getByRole('button', { name: 'export', exact: true }).click();
    return (await savedBy(page.getByRole('button', { name }))).content;
  }

  it.each([
    ['.svg', 'svg'],
    ['Mermaid', 'mermaid'],
    ['perfetto', 'perfetto'],
    ['ShiViz', 'shiviz'],
    ['Apalache', 'itf'],
    ['etcd-io', 'etcd-trace'],
  ])('exports %s exactly as the CLI does', async (name, form) => {
    await place.run(['export', 'run.jsonl', '--to', form, '--out', form]);
    expect(String(await exported(name))).toBe(textOf(form));
  });

  it('exports a PNG, a repro, and an HTML page that opens the same run', async () => {
    const png = await exported('.png');
    expect([png.toString('latin1', 1, 4), png.readUInt32BE(16)]).toEqual(['PNG', 1_800]);
    place.write('saved.json', String(await exported('repro for the command line')));
    expect((await place.run(['replay', 'saved.json'])).stdout).toContain(digest);
    const again = await openPage(browser, String(await exported('.html')));
    expect(await digestIn(again.page)).toBe(digest);
    expect([...again.complaints, ...opened.complaints]).toEqual([]);
    await again.close();
  });

  it('opens a dropped scenario, gzipped trace and UTF-16 repro', NIGHTLY, async () => {
    const { page } = opened;
    const scenario = 'name: dropped\nsummary: Three servers.\nprotocol: raft\nnodes: 3\nuntil: 1s\n';
    await place.run(['export', 'run.jsonl', '--to', 'repro', '--out', 'run.json']);
    const files = {
      'run.jsonl.gz': gzipSync(textOf('run.jsonl')),
      'run.json': Buffer.from(`\ufeff${textOf('run.json')}`, 'utf16le'),
    };
    for (const [name, content] of Object.entries(files)) {
      await drop(page, 'MINE.YML', scenario);
      await expect.poll(() => page.locator('h1').innerText(), SOON).toBe('dropped');
      await drop(page, name, content);
      await expect.poll(() => digestIn(page), SOON).toBe(digest);
    }
  });

  it('checks a dropped history against the chosen model and level', async () => {
    const { page, complaints } = opened;
    const verdict = (): Promise<string> => page.frameLocator('iframe').locator('h1').innerText();
    await drop(page, 'seen.edn', textOf('seen.edn'));
    await page.getByText('Several models match these operations').waitFor();
    await page.getByLabel('model').selectOption('kv');
    await expect.poll(verdict, SOON).toMatch(/^✗ .*not linearizable/);
    expect(await page.getByLabel('model').locator('option').allInnerTexts()).not.toContain('queue');
    await page.getByLabel('level').selectOption('sequential');
    await expect.poll(verdict, SOON).toMatch(/^✓ .*sequential/);
    expect(complaints).toEqual([]);
  });

  it('escapes markup in history values', async () => {
    const { page, complaints } = opened;
    const value = '</script><img src=x onerror=alert(1)>';
    const events = [
      { type: 'invoke', process: 0, f: 'write', value: 1 },
      { type: 'ok', process: 0, f: 'write', value: 1 },
      { type: 'invoke', process: 0, f: 'read', value: null },
      { type: 'ok', process: 0, f: 'read', value },
    ];
    await drop(page, '<b>.jsonl', events.map((event) => JSON.stringify(event)).join('\n'));
    await expect.poll(() => page.locator('h1').innerText(), SOON).toBe('<b>.jsonl');
    await page.getByLabel('model').selectOption('register');
    await expect.poll(() => page.frameLocator('iframe').locator('main').innerText(), SOON).toContain('</script><img');
    expect(await page.frameLocator('iframe').locator('img').count()).toBe(0);
    expect(complaints).toEqual([]);
  });

  it.each([
    [
      'odd.jsonl',
      '{"type":"invoke","process":0,"f":"fly","value":1}',
      'no model supports the operations in odd.jsonl: fly',
    ],
    ...Object.entries(UNKNOWN_FILES).map(
      ([name, content]) => [name, content, `${name} is not a trace, repro, scenario, lesson or history`] as const,
    ),
    ['script.txt', 'protocol: raft\n\ntick n1\n', 'npx splitbrain open script.txt'],
    ['latin.yaml', Uint8Array.of(0x61, 0xe4, 0x62), 'latin.yaml:1:2: the byte 0xe4 is not valid UTF-8'],
    ['cut.gz', gzipSync('name: x').subarray(0, 14), 'corrupt or truncated'],
    ['mine.ts', 'export {}', 'npx splitbrain open mine.ts'],
  ])('explains why %s cannot be opened', async (name, content, says) => {
    await drop(opened.page, name, content);
    await expect.poll(() => opened.page.locator('.error-over-page').innerText(), SOON).toContain(says);
  });
});
