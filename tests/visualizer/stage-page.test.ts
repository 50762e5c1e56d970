import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { runScenario, withSettings, type Scenario } from '../../harness/index.js';
import { scenarioNamed } from '../../scenarios/index.js';
import { NIGHTLY } from '../optional.js';
import { accessibilityViolations } from './accessibility.js';
import {
  browserMissing,
  digestIn,
  follow,
  launchBrowser,
  openAddress,
  settle,
  type OpenedPage,
} from './page-browser.js';
import { covered } from './overlaps.js';

const SCREENS = [
  { width: 1280, height: 720 },
  { width: 1920, height: 1080 },
  { width: 390, height: 844 },
];
const CONTROLS = 'button, select, input, a[href], summary';

describe.skipIf(browserMissing)('the Stage', () => {
  let browser: Browser;
  let opened: OpenedPage;
  let page: Page;

  beforeAll(async () => {
    browser = await launchBrowser();
    opened = await openAddress(browser, '#scenario=raft/intro');
    ({ page } = opened);
  });
  afterAll(() => browser.close());

  const button = (name: string | RegExp) => page.getByRole('button', { name, exact: true });
  const clock = (): Promise<string> => page.locator('.clock').innerText();
  const poll = <T>(read: () => T) => expect.poll(read);

  async function onEachScreen(check: (isPhone: boolean) => Promise<void>): Promise<void> {
    for (const screen of SCREENS) {
      await page.setViewportSize(screen);
      await settle(page);
      await check(screen.width < 500);
      expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(screen.width);
    }
    await page.setViewportSize(SCREENS[0]!);
  }

  it('plays by itself, waits while a node is selected, and plays on after an action', NIGHTLY, async () => {
    await poll(() => page.locator('.stage-caption').innerText()).toContain('timed out');
    await page.keyboard.press('3');
    await button('time out now').waitFor();
    const held = await clock();
    await settle(page);
    expect(await clock()).toBe(held);
    await button('time out now').click();
    await poll(() => decodeURIComponent(page.url())).toMatch(/"do":"expire","node":"n3".*"end-script".*&view=stage$/);
    await poll(clock).not.toBe(held);
    expect(await page.locator('.stage-actions').count()).toBe(0);
    await button('Pause').click();
    expect(await page.locator('.branches button').allInnerTexts()).toEqual([
      expect.stringContaining('original run'),
      expect.stringContaining('n3 times out'),
    ]);
    for (const name of ['inspect', 'compare with parent', 'stage']) await button(name).click();
    expect(await page.getByRole('region', { name: 'Parent branch' }).locator('.node').count()).toBe(5);
  });

  it('rejects invalid settings, and runs valid ones with the same digest as the terminal', async () => {
    await page.emulateMedia({ reducedMotion: 'reduce' });
    const field = (name: string) => page.getByRole('textbox', { name });
    await button('settings').click();
    await field('Message loss').fill('5');
    await button('restart with these settings').click();
    await poll(() => page.getByRole('alert').innerText()).toMatch(/network\.loss.*1/s);
    await field('Message loss').fill('0.1');
    await field('Nodes').fill('3');
    await field('Latency').fill('5ms to 9ms');
    await page.getByRole('combobox', { name: 'Planted bug' }).selectOption('reads-local');
    await button('restart with these settings').click();
    await poll(() => page.locator('.node').count()).toBe(3);
    expect(page.url()).toMatch(/bug=reads-local.*set\.nodes=3/);
    // With reduced motion, the new run does not start by itself.
    expect(await button('Play').count()).toBe(1);
    await button('settings').click();
    const settings = { nodes: '3', 'network.loss': '0.1', 'network.latency': '{"uniform":["5ms","9ms"]}' };
    const scenario = withSettings(scenarioNamed('raft/intro') as Scenario, settings);
    expect(await digestIn(page)).toBe(runScenario(scenario, { seed: '1', bug: 'reads-local' }).result.digest);
    await onEachScreen(async () => expect(await covered(page, `.settings :is(${CONTROLS})`, true)).toEqual([]));
  });

  it('leaves the link to the next run alone while that run loads', NIGHTLY, async () => {
    await follow(page, '#scenario=raft/happy-path&seed=1&view=stage&at=1000000');
    await poll(() => page.url()).toContain('runtimeVersion');
    const next = '#scenario=paxos/intro';
    const hash = await page.evaluate(async (next) => {
      // This changes the link without the event that would load its run.
      history.pushState(null, '', next);
      document.querySelector<HTMLElement>('[aria-label="Play"]')!.click();
      await new Promise((resolve) => setTimeout(resolve, 1_000));
      return location.hash;
    }, next);
    expect(hash).toBe(next);
  });

  it('keeps a request to a busy client when a crash is added next', NIGHTLY, async () => {
    await follow(page, '#scenario=raft/happy-path&seed=1&set.until=1500ms&view=stage&at=1000000');
    await page.keyboard.press('a');
    await page.getByRole('combobox', { name: 'request' }).selectOption('write');
    await page.getByRole('textbox', { name: 'value' }).fill('901');
    await button('send').click();
    await button(/c1 queues write/).waitFor();
    await page.keyboard.press('1');
    await button('crash').click();
    await poll(() => decodeURIComponent(page.url())).toMatch(/"value":901.*"do":"crash"/);
  });

  it('shows all five Raft logs and covers no control', NIGHTLY, async () => {
    await follow(page, '#scenario=raft/intro&view=stage&at=600000');
    await onEachScreen(async () => {
      expect(await page.locator('[data-log]:visible').count()).toBe(5);
      expect(await covered(page, '[data-log], .stage-caption', false)).toEqual([]);
      for (const key of ['1', '2', '3', '4', '5', 'a']) {
        await page.keyboard.press(key);
        await settle(page);
        expect(await page.locator('.stage-actions button').count()).toBeGreaterThan(1);
        expect(await covered(page, CONTROLS, false), key).toEqual([]);
      }
      await page.keyboard.press('Escape');
    });
    await page.keyboard.press('2');
    expect(await accessibilityViolations(page)).toEqual([]);
    // The check must notice a planted fault.
    await page.locator('.stage-caption').evaluate((caption) => (caption.style.cssText = 'position: fixed; inset: 0'));
    expect(await covered(page, '.stage-header button', false)).not.toEqual([]);
  });

  it('covers no control in Inspect, even below a long description', async () => {
    await follow(page, '#scenario=outages/github-2018&set.until=12s&at=10500000&node=east');
    await onEachScreen(async (isPhone) => {
      expect(await button('crash').count()).toBe(1);
      expect(await covered(page, '.manual-controls button', isPhone)).toEqual([]);
      expect(await covered(page, CONTROLS, true)).toEqual([]);
    });
  });

  it('covers no control in a lesson', async () => {
    await follow(page, '#lesson=a-commit&step=2');
    await page.keyboard.press('1');
    await button('crash').waitFor();
    await onEachScreen(async (isPhone) => {
      expect(await covered(page, '.stage-actions button, .lesson nav button, [data-log]', isPhone)).toEqual([]);
      expect(await covered(page, CONTROLS, true)).toEqual([]);
    });
  });

  it('reveals a violation only when playback reaches it', async () => {
    await follow(page, '#scenario=two-generals/intro');
    expect(await page.locator('[data-testid=verdict], .track-violation').count()).toBe(0);
    await page.keyboard.press('End');
    expect(await page.getByTestId('verdict').innerText()).toMatch(/^✗ (not|violation:) /);
  });

  it('continues a run that has ended', async () => {
    await follow(page, '#scenario=raft/intro&set.until=300ms');
    await page.keyboard.press('End');
    await button('run longer').click();
    await poll(() => page.url()).toMatch(/set\.until=600ms&view=stage&at=300000/);
  });

  it('plays in an embedded page without taking the focus or scrolling', async () => {
    await page.emulateMedia({ reducedMotion: 'no-preference' });
    await page.setViewportSize({ width: 620, height: 460 });
    await follow(page, '#scenario=raft/intro&embed=1');
    await button('Pause').waitFor();
    expect(await page.locator('.stage-header').isVisible()).toBe(false);
    expect(await covered(page, `${CONTROLS}, [data-log]`, false)).toEqual([]);
    expect(await page.evaluate(() => [document.activeElement!.tagName, document.documentElement.scrollHeight])).toEqual(
      ['BODY', 460],
    );
    expect(opened.complaints).toEqual([]);
  });
});
