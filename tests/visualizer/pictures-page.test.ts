import { readFile } from 'node:fs/promises';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { EXPORTS } from '../../analysis/report/exports/exports.js';
import { catalogue } from '../../scenarios/index.js';
import { byTier, NIGHTLY } from '../optional.js';
import { overlapsIn, STAGE_PARTS } from './overlaps.js';
import {
  browserMissing,
  follow,
  launchBrowser,
  openPage,
  settle,
  shippedPage,
  type OpenedPage,
} from './page-browser.js';
import { Lecture } from './what-ifs/lecture.js';

const LECTURES = catalogue.map(({ name }) => name).filter((name) => /\/(intro|given-state)$/.test(name));

describe.skipIf(browserMissing)('pictures', () => {
  let browser: Browser;
  let opened: OpenedPage;
  let page: Page;

  beforeAll(async () => {
    browser = await launchBrowser();
    const options = { viewport: { width: 1280, height: 720 }, reducedMotion: 'reduce', colorScheme: 'dark' } as const;
    opened = await openPage(browser, await shippedPage(), options, '#scenario=raft/given-state');
    ({ page } = opened);
    await page.locator('.scene svg').waitFor();
  });
  afterAll(() => browser.close());

  const click = (name: string | RegExp): Promise<void> => page.getByRole('button', { name, exact: true }).click();

  async function saved(item: string | RegExp): Promise<Buffer> {
    await click('export');
    const download = page.waitForEvent('download');
    await click(item);
    return readFile(await (await download).path());
  }

  /** A second press skips the way to the stop. */
  async function nextStop(): Promise<void> {
    await page.keyboard.press('PageDown');
    if (await page.getByRole('button', { name: 'Pause', exact: true }).isVisible())
      await page.keyboard.press('PageDown');
    await page.getByRole('button', { name: 'Pause', exact: true }).waitFor({ state: 'hidden' });
    await settle(page);
  }

  /** A stop may continue on another branch, which clears the selection when it arrives. */
  async function openMenu(node: number): Promise<void> {
    const isOpen = async (): Promise<boolean> => {
      if (await page.locator('.pinned-actions').isHidden())
        await page.locator('.node').nth(node).dispatchEvent('click');
      await settle(page);
      return page.locator('.pinned-actions').isVisible();
    };
    await expect.poll(isOpen).toBe(true);
  }

  it.each(byTier(['raft/intro'], LECTURES))(
    'nothing covers a node or a label at any stop of %s, and neither does a menu',
    async (scenario) => {
      const { stops, model } = Lecture.open(`#scenario=${scenario}`);
      await follow(page, `#scenario=${scenario}&view=stage&at=0`);
      for (const [index] of stops.entries()) {
        await nextStop();
        await openMenu(index % model.nodes.length);
        // The menu moves to its place once it has been measured, which can take several frames on a busy machine.
        await expect.poll(() => overlapsIn(page, STAGE_PARTS), { message: `stop ${index + 1}` }).toEqual([]);
        await page.keyboard.press('Escape');
      }
    },
  );

  it('no label covers another in an exported diagram', NIGHTLY, async () => {
    const sheet = await browser.newPage();
    for (const scenario of [...LECTURES, 'raft/bug-figure-8', 'raft/stormy&set.until=3s']) {
      const { model, stops } = Lecture.open(`#scenario=${scenario}`);
      for (const until of [model.endTime, stops.at(Math.min(5, stops.length - 1))!.time]) {
        await sheet.setContent(EXPORTS.svg.text(model, { from: 0, until }));
        expect.soft(await overlapsIn(sheet, 'text'), scenario).toEqual([]);
      }
    }
    await sheet.close();
  });

  it('starts from a state that is typed in, and saves it as text in a plain, light picture', async () => {
    await follow(page, '#scenario=raft/intro&view=stage&at=0');
    await click('settings');
    await page.getByLabel('State at time 0').fill('A: 1 x');
    await click('restart with these settings');
    await page.getByRole('alert').getByText('line 1: expected a term').waitFor();
    await page.getByLabel('State at time 0').fill('A: 1 2:<&\nB: 1\nC: 1');
    await click('restart with these settings');
    await page.getByText('This state is possible').waitFor();
    expect(decodeURIComponent(page.url())).toContain('set.state=A: 1 2:<&\nB: 1');
    const [stage, table] = [String(await saved('stage as SVG')), String(await saved('table as SVG'))];
    for (const svg of [stage, table]) {
      expect(svg).toContain('>&lt;&amp;</text>');
      expect(svg).toContain('fill="rgb(255,255,255)"');
      expect(svg).not.toMatch(/foreignObject|<style|class=|var\(/);
    }
    expect([stage, table].map((svg) => svg.includes('>follower<'))).toEqual([true, false]);
    expect((await saved('stage as PNG')).readUInt32BE(16)).toBe(2_560);
  });

  it('saves every line of a long caption inside the picture', async () => {
    await follow(page, '#scenario=two-generals/intro&view=stage&at=0');
    await page.keyboard.press('End');
    await page.getByText('Extra copies only lower the risk').waitFor();
    const svg = String(await saved('stage as SVG'));
    const lastLine = /<text [^>]*\by="([\d.]+)"[^>]*>[^<]*lower the risk\.<\/text>/.exec(svg)!;
    // The baseline leaves room for the descenders and the margin.
    expect(Number(lastLine[1])).toBeLessThan(705);
  });

  it('saves the reasons why a state is impossible', async () => {
    const state = encodeURIComponent('A: 1 2, leader of term 2\nB: 2 2, leader of term 2');
    await follow(page, `#scenario=raft/given-state&set.state=${state}&view=stage`);
    await page.getByText('This state is impossible').waitFor();
    expect(String(await saved('stage as SVG'))).toContain('Election Safety: A and B are both leaders of term 2.');
  });

  it('opens a saved page where it was saved', async () => {
    await follow(page, '#scenario=paxos/intro&view=stage&at=150000');
    const caption = await page.locator('.stage-caption').innerText();
    const copy = await openPage(browser, String(await saved(/^\.html/)));
    await expect.poll(() => copy.page.locator('.stage-caption').innerText()).toBe(caption);
    expect(await copy.page.getByRole('button', { name: 'Pause' }).count()).toBe(0);
    await copy.close();
  });

  it('prints the state of each question on a worksheet', NIGHTLY, async () => {
    await follow(page, '#lesson=figure-8&step=1');
    await page.evaluate(() => void (window.print = () => document.body.setAttribute('data-printed', '')));
    await click('print');
    await page.locator('[data-printed]').waitFor();
    const pictures = await page
      .locator('.sheet section:has(strong):not(.answers)')
      .evaluateAll((sections) =>
        sections
          .filter(({ textContent }) => textContent.includes('☐'))
          .map((section) => section.querySelectorAll('.sheet-picture').length),
      );
    expect(new Set(pictures)).toEqual(new Set([1]));
    expect(opened.complaints).toEqual([]);
  });
});
