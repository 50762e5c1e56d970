import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { CapReport } from '../../scenarios/index.js';
import { capPage } from '../../analysis/report/html/pages/cap-page.js';
import { accessibilityViolations } from './accessibility.js';
import { browserMissing, launchBrowser, openPage, type OpenedPage } from './page-browser.js';

const EVIL = '</pre></title><script>window.broken = 1</script><img src=x onerror="window.broken = 2">';

const half = { asked: 10, ok: 0.5, failed: 0.3 };
const answered = { reads: half, writes: { asked: 10, ok: 1, failed: 0 } };

/** A report in which every free-text field contains markup. */
const REPORT: CapReport = {
  store: EVIL,
  kind: 'store',
  safety: EVIL,
  service: EVIL,
  configuration: `" onclick="window.broken = 3" ${EVIL}`,
  class: 'neither',
  pacelc: { class: 'neither', readSlope: 2, writeSlope: 0, refuted: true },
  noFault: answered,
  cuts: [
    {
      cut: 'halves',
      sides: `${EVIL}{n1} | {n2}`,
      groups: [[EVIL], ['n2']],
      all: [answered, answered, answered],
      bySide: [answered, answered],
      byNode: [answered, answered],
      verdict: 'refuted',
      operations: 1_234,
      contended: 567,
      evidence: { seed: EVIL, text: EVIL },
      converged: 190_000,
    },
  ],
  losses: { acknowledged: 9, lost: 2 },
  lossesBy: 'appends to lists',
  seeds: [EVIL],
  runs: 1,
};

describe.skipIf(browserMissing)('the cap --html page', () => {
  let browser: Browser;
  let shared: OpenedPage;
  beforeAll(async () => {
    browser = await launchBrowser();
    shared = await openPage(browser, capPage([REPORT], [REPORT]));
    await shared.page.locator('summary').last().click();
  });
  afterAll(() => shared.close().finally(() => browser.close()));

  it('escapes names and evidence, and makes no network requests', async () => {
    const { page, complaints, requests } = shared;
    expect(await page.locator('pre').allTextContents()).toEqual([EVIL, EVIL]);
    expect(await page.locator('tbody th').first().textContent()).toContain('<script>');
    expect(await page.locator('img, script, [onclick]').count()).toBe(0);
    expect(await page.evaluate('window.broken')).toBeUndefined();
    expect([complaints, requests.length]).toEqual([[], 1]);
  });

  it('shows errors and timeouts separately, per-node results, and the number of operations checked', async () => {
    const figures = (await shared.page.locator('details table').textContent())!;
    expect(figures).toContain('n1 50/100, n2 50/100');
    expect(figures).toContain('reads 3 errors and 2 timeouts out of 10, writes 0 errors and 0 timeouts out of 10');
    expect(figures).toContain('after 190 ms1234567');
  });

  it("begins with the table of all kinds of protocol, and draws who is served in each row's partition", async () => {
    const service = (ok: number) => ({ reads: { asked: 0, ok: 0, failed: 0 }, writes: { asked: 10, ok, failed: 0 } });
    const cut = {
      ...REPORT.cuts[0]!,
      cut: 'majority and minority',
      groups: [['b', 'c'], ['a']],
      bySide: [service(1), service(0)],
      byNode: [service(0), service(1), service(1)],
      verdict: 'not refuted',
      evidence: null,
    } as const;
    const terms = { kind: 'no data', safety: 'One Leader', service: 'has a leader' } as const;
    const election: CapReport = {
      ...REPORT,
      ...terms,
      store: 'vote',
      class: 'CP',
      nodes: ['a', 'b', 'c'],
      cuts: [cut],
    };
    const opened = await openPage(browser, capPage([election], [election]));
    const cells = opened.page.locator('.overview td');
    expect((await cells.allTextContents()).slice(1)).toEqual(['One Leader', 'held', 'the majority', 'CP']);
    expect(await cells.locator('svg').getAttribute('aria-label')).toBe(
      'vote: b served, c served; cut off from a not served',
    );
    expect(await opened.page.locator('table').count()).toBe(1);
    await opened.close();
  });

  it('has no accessibility violations', async () => {
    expect(await accessibilityViolations(shared.page)).toEqual([]);
  });
});
