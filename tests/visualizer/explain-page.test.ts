import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Explanation } from '../../analysis/diagnosis/explain/explanation.js';
import type { Repro } from '../../analysis/diagnosis/index.js';
import { explainPage } from '../../analysis/report/html/pages/explain-page.js';
import { violationsInBothThemes } from './accessibility.js';
import { browserMissing, launchBrowser, openPage } from './page-browser.js';

const EVIL = '</pre></title><script>window.broken = 1</script><img src=x onerror="window.broken = 2">';

const repro: Repro = { format: 'splitbrain-repro', version: 1, scenario: EVIL, seed: EVIL, bug: EVIL };
const crash = { fault: { do: 'crash', target: 'n2' }, says: EVIL } as const;
const position = { file: EVIL, line: 7, code: EVIL };
const share = (event: number, failed: number) => ({ event, failed, runs: 60 });

/** An explanation in which every free-text field contains markup. */
const EXPLANATION: Explanation = {
  file: EVIL,
  property: EVIL,
  message: EVIL,
  steadyState: { from: 1_000, to: 3_000, facts: [{ aspect: 'because', event: 9, time: 2_000, says: EVIL, position }] },
  keySteps: [
    {
      event: 9,
      time: 2_000,
      says: EVIL,
      at: ['n1'],
      did: EVIL,
      source: { ...position, handler: EVIL, statement: position },
    },
  ],
  needed: { faults: [{ ...crash, needed: true }], operations: [], settings: [EVIL] },
  sufficient: [[crash]],
  turning: { before: share(40, 3), after: share(41, 60), curve: [share(1, 2), share(30, 3), share(60, 60)] },
  turned: { event: 41, time: 5_000, says: EVIL },
  chain: [
    { event: 3, time: 1_000, says: EVIL, at: [], did: EVIL },
    { event: 9, time: 2_000, says: EVIL, at: ['n1', EVIL], message: { from: ['c1'], says: EVIL }, did: EVIL },
  ],
  mistake: { summary: EVIL, step: { event: 9, time: 2_000, says: EVIL }, withBug: [EVIL], withoutBug: [EVIL] },
};

describe.skipIf(browserMissing)('the explain --html page', () => {
  let browser: Browser;
  beforeAll(async () => {
    browser = await launchBrowser();
  });
  afterAll(() => browser.close());

  it('escapes all text and is accessible in either theme', async () => {
    const opened = await openPage(browser, explainPage(EXPLANATION, repro, encodeURIComponent));
    const { page } = opened;
    expect(await page.locator('script, img').count()).toBe(0);
    expect(await page.evaluate('window.broken')).toBeUndefined();
    expect(await page.locator('h2').allTextContents()).toEqual([
      'Steady state, from 0.001 s to 0.003 s',
      'Key steps',
      'Faults sufficient to cause the failure, before shrinking',
      'Needed to reproduce',
      'Turning point',
      'Effect of the planted bug',
      'Causal chain',
      'Repro',
    ]);
    expect(await page.locator('.chain li').count()).toBe(7);
    expect(await page.locator('.source a').first().getAttribute('href')).toBe(`${encodeURIComponent(EVIL)}#L7`);
    expect(JSON.parse((await page.locator('.repro').textContent())!)).toMatchObject({ scenario: EVIL });
    expect(await violationsInBothThemes(page)).toEqual([]);
    expect([opened.complaints, opened.requests.length]).toEqual([[], 1]);
    await opened.close();
  });

  it('fits a phone screen', async () => {
    const opened = await openPage(browser, explainPage(EXPLANATION, repro), { viewport: { width: 390, height: 800 } });
    expect(await opened.page.evaluate('document.documentElement.scrollWidth')).toBe(390);
    await opened.close();
  });
});
