import { readFileSync, writeFileSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Workplace } from '../host/cli/workplace.js';
import { NIGHTLY } from '../optional.js';
import {
  browserMissing,
  follow,
  launchBrowser,
  openPage,
  settle,
  shippedPage,
  type OpenedPage,
} from './page-browser.js';

const SCREEN = { width: 1280, height: 720 };
const DARK_PANEL = [24, 30, 38];

describe.skipIf(browserMissing)('the Stage in class', () => {
  let browser: Browser;
  let opened: OpenedPage;
  let page: Page;
  let place: Workplace;

  beforeAll(async () => {
    place = new Workplace();
    browser = await launchBrowser();
    opened = await openPage(browser, await shippedPage(), {
      viewport: SCREEN,
      reducedMotion: 'reduce',
      permissions: ['clipboard-read', 'clipboard-write'],
    });
    ({ page } = opened);
  });
  afterAll(async () => {
    await opened.close();
    await browser.close();
    await place.remove();
  });

  const button = (name: string) => page.getByRole('button', { name, exact: true });
  const texts = (selector: string): Promise<string[]> => page.locator(selector).allTextContents();
  const factsOf = (node: string): Promise<string[]> => texts(`.node:has([aria-label^="${node}:"]) .node-fact`);
  const caption = (text: string): Promise<void> => page.locator('.stage-caption', { hasText: text }).waitFor();

  it('shows the votes, and each leader’s indexes, during a partition', async () => {
    await follow(page, '#scenario=raft/bug-stale-read&view=stage&at=650000');
    expect(await texts('.node-fact')).toEqual(['voted for n1', 'voted for n2', 'voted for n2']);
    expect((await texts('.fact-tables :is(th, td)')).join(' ')).toBe(
      'leader n1 n2 n3 nextIndex 2 2 matchIndex 1 1 leader n2 n1 n3 nextIndex 2 4 matchIndex 0 3',
    );
  });

  it('shows Paxos’s ballots, and that both clients get the same value', async () => {
    await follow(page, '#lesson=paxos&step=4');
    expect(await factsOf('n3')).toEqual(['promised 2.n2', 'accepted A in 1.n1']);
    await page.keyboard.press('End');
    await caption('The value A is chosen');
    expect(await texts('.client-result')).toEqual(['→ A', '→ A']);
  });

  it('shows each participant’s phase, even after it has forgotten the transaction', async () => {
    await follow(page, '#scenario=two-phase-commit/intro&view=stage&at=240000');
    expect(await factsOf('n2')).toEqual(['txn c1#2.1', 'phase prepared']);
    await page.keyboard.press('End');
    await caption('c1#2.1 aborted');
    expect(await texts('.client-result, .node-fact')).toEqual([
      '→ abort',
      ...Array<string[]>(4).fill(['txn c1#2.1', 'phase aborted']).flat(),
    ]);
  });

  it('plays Two Generals through to its lesson', NIGHTLY, async () => {
    await follow(page, '#scenario=two-generals/intro&view=stage&at=119000');
    await button('Play').click();
    await page.getByText('slow motion').waitFor();
    await button('play again').waitFor();
    await caption('More acknowledgements would not help');
  });

  it('narrates the component of a lesson', async () => {
    await follow(page, '#lesson=resharding&step=4');
    await caption('route-2 finds a tombstone');
  });

  it('fills the screen with large text when presenting', async () => {
    await follow(page, '#scenario=raft/intro&view=stage&at=520000');
    await button('present').click();
    await page.waitForFunction(() => document.fullscreenElement !== null);
    await settle(page);
    const { height, ...box } = (await page.locator('.stage').boundingBox())!;
    expect(box).toEqual({ x: 0, y: 0, width: SCREEN.width });
    expect(height).toBeGreaterThan(0.93 * SCREEN.height);
    const sizes = await page
      .locator('.stage-caption, .node-fact, .node-role, .log-grid :is(li span, td)')
      .evaluateAll((all) =>
        all.map(
          (one) =>
            parseFloat(getComputedStyle(one).fontSize) * (one instanceof SVGTextElement ? one.getScreenCTM()!.a : 1),
        ),
      );
    expect(Math.min(...sizes)).toBeGreaterThanOrEqual(20);
    await page.evaluate(() => document.exitFullscreen());
    await button('present').waitFor();
    // The address follows after a delay, and the next test reloads it.
    await page.waitForURL(({ hash }) => !hash.includes('presentation'));
  });

  it('switches the theme, and remembers the choice', async () => {
    const colour = () => page.locator('.stage-picture').evaluate((one) => getComputedStyle(one).backgroundColor);
    expect(await colour()).toBe('rgb(255, 255, 255)');
    await button('Dark theme').click();
    expect(await colour()).toBe(`rgb(${DARK_PANEL.join(', ')})`);
    await page.reload();
    expect(await colour()).toBe(`rgb(${DARK_PANEL.join(', ')})`);
  });

  it('saves a GIF that the browser decodes, and that rests on the result', async () => {
    await follow(page, '#scenario=raft/intro&set.until=130ms&view=stage');
    await button('export').click();
    const [download] = await Promise.all([page.waitForEvent('download'), button('save GIF').click()]);
    const frames = await page.evaluate(
      async (base64) => {
        const decoder = new ImageDecoder({
          data: Uint8Array.from(atob(base64), (one) => one.charCodeAt(0)),
          type: 'image/gif',
        });
        await decoder.tracks.ready;
        const context = new OffscreenCanvas(1280, 720).getContext('2d', { willReadFrequently: true })!;
        const all = [];
        for (let frameIndex = 0; frameIndex < decoder.tracks.selectedTrack!.frameCount; frameIndex++) {
          const { image } = await decoder.decode({ frameIndex });
          context.drawImage(image, 0, 0);
          all.push({ us: image.duration, behindCaption: [...context.getImageData(24, 670, 1, 1).data.slice(0, 3)] });
          image.close();
        }
        return all;
      },
      readFileSync(await download.path(), 'base64'),
    );
    expect(frames.length).toBeGreaterThan(5);
    expect(frames[0]).toEqual({ us: 80_000, behindCaption: DARK_PANEL });
    expect(frames.at(-1)!.us).toBe(6_000_000);
    expect(frames.at(-1)!.behindCaption).not.toEqual(DARK_PANEL);
  });

  it('copies an iframe that shows the same run, with its interventions', NIGHTLY, async () => {
    await follow(page, '#scenario=raft/intro&set.until=400ms&view=stage&at=200000&node=n3');
    await button('crash').click();
    await caption('n3 crashes');
    await button('export').click();
    await button('copy iframe').click();
    await page.getByText('Copied the iframe').waitFor();
    writeFileSync(place.path('slide.html'), await page.evaluate(() => navigator.clipboard.readText()));
    await page.goto(pathToFileURL(place.path('slide.html')).href);
    await page.frameLocator('iframe').getByRole('slider').press('End');
    await page
      .frameLocator('iframe')
      .getByRole('button', { name: /^n3: down/ })
      .waitFor();
  });

  it('uses the narration of the manual’s example, also after an intervention', NIGHTLY, async () => {
    const manual = readFileSync(new URL('../../docs/reference/handlers.md', import.meta.url), 'utf8');
    writeFileSync(place.path('rumour.ts'), /\/\/ rumour\.ts.*?(?=```)/s.exec(manual)![0]);
    writeFileSync(
      place.path('run.yaml'),
      '{ name: rumour, summary: News., protocol: ./rumour.ts, nodes: 3, until: 1s }',
    );
    expect((await place.run(['run', 'run.yaml', '--html', 'run.html'])).status).toBe(0);
    await page.goto(`${pathToFileURL(place.path('run.html')).href}#view=stage`);
    await page.locator('.node').first().waitFor();
    expect(await factsOf('n2')).toEqual(['heard from nobody']);
    await page.keyboard.press('3');
    await button('crash').click();
    await caption('n3 crashes');
    await page.keyboard.press('End');
    await caption('The news reached 1 of 2 listeners');
    expect(await factsOf('n2')).toEqual(['heard from n1']);
    await button('original run').click();
    await page.keyboard.press('End');
    await caption('The news reached 2 of 2 listeners');
    await page.keyboard.press('Shift+ArrowLeft');
    await caption('hears the news from n1');
    expect(opened.complaints).toEqual([]);
  });
});
