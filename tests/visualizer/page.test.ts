import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Browser, Page } from 'playwright-core';
import { embedRun, type PageRecord } from '../../analysis/report/embed/embed-run.js';
import { NIGHTLY } from '../optional.js';
import {
  browserMissing,
  follow,
  launchBrowser,
  openPage,
  settle,
  shippedPage,
  showTab,
  type OpenedPage,
} from './page-browser.js';
import { recordedRun } from './recorded-run.js';

const record = recordedRun();
const eventsInAll = record.events.length;

describe.skipIf(browserMissing)('the visualizer', () => {
  let browser: Browser;
  let html: string;
  let shared: OpenedPage;

  beforeAll(async () => {
    [browser, html] = await Promise.all([launchBrowser(), shippedPage()]);
    shared = await open(record);
  });
  afterAll(() => shared.close().finally(() => browser.close()));

  const open = (record: PageRecord): Promise<OpenedPage> =>
    openPage(browser, embedRun(html, record), {}, '#view=inspect');
  const reset = (): Promise<OpenedPage> => follow(shared.page, '#view=inspect').then(() => shared);
  const sentence = (page: Page): Promise<string> => page.getByTestId('event-sentence').innerText();
  const eventNumber = (page: Page): Promise<string> => page.getByTestId('event-number').innerText();

  it('loads from a file without console errors or network requests', async () => {
    const { page, complaints, requests } = shared;
    await expect.poll(() => page.title()).toContain('raft/stale-read');
    expect(await page.getByTestId('verdict').innerText()).toMatch(/^✗\s+not linearizable$/);
    await page.getByRole('button', { name: 'Play' }).click();
    await page.waitForTimeout(300);
    expect(complaints).toEqual([]);
    // The only request is for the page itself.
    expect(requests).toHaveLength(1);
  });

  it('opens a failing run at its violation and shows the causal chain', async () => {
    const { page } = await reset();
    expect(await sentence(page)).toBe('c2 completes read x 1');
    await page.locator('.why').waitFor();
    const why = await page.locator('.why li .grow').allInnerTexts();
    expect(why).toEqual([
      'because c2 receives reply:ok from n2',
      'because n2 sends reply:ok to c2',
      'because n2 receives request:read from c2',
      'because c2 sends request:read to n2',
      'because c2 invokes read x',
    ]);
  });

  it('limits panel heights on a narrow screen and does not overflow', async () => {
    const { page, close } = await openPage(
      browser,
      embedRun(html, record),
      {
        viewport: { width: 390, height: 844 },
      },
      '#view=inspect',
    );
    await showTab(page, 'story');
    await Promise.all(['.state', '.story', '.space-time'].map((panel) => page.locator(panel).waitFor()));
    const heights = await page.evaluate(() =>
      [...document.querySelectorAll('.panel')].map((panel) => Math.round(panel.getBoundingClientRect().height)),
    );
    expect(heights).toHaveLength(4);
    expect(Math.max(...heights)).toBeLessThanOrEqual(470);
    expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(390);
    await close();
  });

  it('steps forward and back by keyboard, showing each state and its changes', async () => {
    const { page } = await reset();
    await page.getByRole('button', { name: 'fields' }).click();
    await page.keyboard.press('Home');
    await settle(page);
    expect(await eventNumber(page)).toBe(`event 0 of ${eventsInAll}`);
    const seen: string[] = [];
    const look = async (): Promise<string> => {
      await settle(page);
      const parts = page.locator('[data-testid=event-number], [data-testid=event-sentence], .state');
      return (await parts.allInnerTexts()).join(' | ');
    };
    for (let step = 0; step < 20; step += 1) {
      await page.keyboard.press('ArrowRight');
      seen.push(await look());
    }
    expect(new Set(seen).size).toBe(20);
    // Event 6 is n2's election timeout, the first step that changes any state after the nodes have started.
    expect(seen[5]).toContain('n2’s timer election fires');
    expect(seen[5]).toMatch(/currentTerm\s+0 → 1/);
    for (let step = 18; step >= 0; step -= 1) {
      await page.keyboard.press('ArrowLeft');
      expect(await look()).toBe(seen[step]);
    }
    await page.keyboard.press('End');
    await settle(page);
    expect(await eventNumber(page)).toBe(`event ${eventsInAll} of ${eventsInAll}`);
  });

  it('plays and pauses with the space bar, also after a click', async () => {
    const { page } = await reset();
    await showTab(page, 'story');
    await page.getByRole('button', { name: 'partition {n1 n2}' }).first().click();
    const before = await eventNumber(page);
    await page.keyboard.press(' ');
    await expect.poll(() => eventNumber(page)).not.toBe(before);
    await page.keyboard.press(' ');
    await settle(page);
    const paused = await eventNumber(page);
    await page.waitForTimeout(100);
    expect(await eventNumber(page)).toBe(paused);
  });

  it('highlights the inconsistent operation in text and in the diagram', async () => {
    const { page } = await reset();
    const marked = page.getByTestId('marked-operations');
    expect(await marked.innerText()).toMatch(/read x → 1 by c2 is inconsistent/);
    await page.keyboard.press('Home');
    await marked.getByRole('button').click();
    await settle(page);
    expect(await sentence(page)).toBe('c2 completes read x 1');
    expect(await markPixels(page)).toBeGreaterThan(20);

    const unmarked = await open({ ...record, footer: { ...record.footer, violations: [] } });
    await showTab(unmarked.page, 'history');
    expect(await unmarked.page.getByTestId('marked-operations').count()).toBe(0);
    expect(await markPixels(unmarked.page)).toBe(0);
    await unmarked.close();
  });

  it('shows markup in names as text', async () => {
    const evil = '<img src=x onerror="window.hacked=1">';
    const script = '</script><script>window.hacked=2</script><!--<script>';
    const hostile = renamed(record, 'n2', evil);
    const { page, complaints, close } = await open({
      ...hostile,
      header: { ...hostile.header, scenario: script, bug: "$&$'\u2028" },
    });
    expect(await page.getByRole('heading', { level: 1 }).innerText()).toBe(script);
    for (const tab of ['story', 'cluster']) await showTab(page, tab);
    expect(await page.locator('.node-name').allTextContents()).toContain(evil);
    expect(await page.locator('img').count()).toBe(0);
    expect(await page.evaluate(() => (window as { hacked?: number }).hacked)).toBeUndefined();
    expect(complaints).toEqual([]);
    await close();
  });

  it("shows a node's final role", async () => {
    const { page, complaints } = await reset();
    await page.keyboard.press('End');
    await page.getByRole('button', { name: 'fields' }).click();
    await settle(page);
    const last = record.events.findLast(({ node, role }) => node === 'n1' && role !== undefined)?.role;
    expect(await page.getByRole('columnheader', { name: /^n1/ }).innerText()).toContain(
      `${last?.name},\nterm ${last?.term}`,
    );
    expect(complaints).toEqual([]);
  });

  it('shows the reproduce command, and how to record missing states', async () => {
    const reproduce = "npx splitbrain replay 'my repro.json'";
    const { page, close } = await open({ ...recordedRun({ trace: 'events' }), reproduce });
    await page.getByRole('button', { name: 'export' }).click();
    expect(await page.locator('.run-copy').innerText()).toContain(reproduce);
    expect(await page.getByTestId('no-states').innerText()).toContain(
      `To record them, run: ${reproduce} --html run.html`,
    );
    await close();
  });

  it('reports corrupt runs and version mismatches, and skips unknown event kinds with a notice', NIGHTLY, async () => {
    const title = async (page: string): Promise<string> => {
      const opened = await openPage(browser, page, {}, '#view=inspect');
      const text = await opened.page.getByRole('heading', { level: 1 }).innerText();
      expect(opened.complaints).toEqual([]);
      await opened.close();
      return text;
    };
    expect(await title(embedRun(html, record).replace('"footer"', '"footer'))).toBe('The embedded run cannot be read');
    const later = { ...record, header: { ...record.header, version: 99 } };
    expect(await title(embedRun(html, later))).toBe('This run was written by another version of splitbrain');

    const odd = {
      ...record,
      events: [...record.events, { ...record.events[0]!, id: 5_000, time: 4e6, kind: 'teleport' }],
    };
    const opened = await open(odd as unknown as PageRecord);
    expect(await opened.page.locator('.notices').innerText()).toContain('Skipped 1 event of unknown kind “teleport”');
    expect(await eventNumber(opened.page)).toContain(`of ${eventsInAll}`);
    await opened.close();
  });
});

/** Counts the opaque pixels in the history canvas that have the highlight colour. */
function markPixels(page: Page): Promise<number> {
  return page.evaluate(() => {
    const canvas = document.querySelector<HTMLCanvasElement>('.history canvas')!;
    const { data } = canvas.getContext('2d')!.getImageData(0, 0, canvas.width, canvas.height);
    let count = 0;
    for (let at = 0; at < data.length; at += 4) {
      // #d55e00 is the highlight colour of the light theme.
      if (data[at] === 0xd5 && data[at + 1] === 0x5e && data[at + 2] === 0 && data[at + 3] === 255) count += 1;
    }
    return count;
  });
}

/** Returns a copy of the run with one node renamed. */
function renamed(record: PageRecord, old: string, name: string): PageRecord {
  return {
    ...record,
    header: { ...record.header, nodes: record.header.nodes.map((node) => (node === old ? name : node)) },
    events: record.events.map((event) => ({
      ...event,
      node: event.node === old ? name : event.node,
      ...(event.peer === old ? { peer: name } : {}),
    })),
  };
}
