import type { Browser, Locator, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { NIGHTLY, sampled } from '../optional.js';
import { accessibilityViolations } from './accessibility.js';
import { covered } from './overlaps.js';
import { browserMissing, follow, launchBrowser, openPage, settle, shippedPage } from './page-browser.js';
import { screenContent } from './screen-content.js';

const PHONE = { width: 360, height: 640 };
const LAPTOP = { width: 1366, height: 650 };
const RAFT = '#scenario=raft/intro&view=stage&at=279000';
const STALE_READ = '#scenario=raft/bug-stale-read&seed=2&bug=reads-local';
const ALWAYS_IN_SIGHT =
  '.stage-caption > span, .stage-violation, .store-verdict, :is(.stage-header, .stage-tools, .lesson nav, .scrubber) button';

describe.skipIf(browserMissing)('things that a user must reach or see', () => {
  let browser: Browser;
  let page: Page;
  beforeAll(async () => {
    browser = await launchBrowser({ isStill: true });
    ({ page } = await openPage(browser, await shippedPage(), { reducedMotion: 'reduce' }, RAFT));
  });
  afterAll(() => browser.close());

  const button = (name: string): Locator => page.getByRole('button', { name, exact: true });
  const focused = (): Promise<string> =>
    page.evaluate(() => {
      const element = document.activeElement!;
      return element === document.body ? 'the body' : (element.getAttribute('aria-label') ?? element.textContent);
    });

  async function open(address: string, screen = LAPTOP): Promise<void> {
    await page.setViewportSize(screen);
    await follow(page, address);
    await screenContent(page);
  }

  async function press(...keys: string[]): Promise<void> {
    for (const key of keys) {
      await page.keyboard.press(key);
      await screenContent(page);
    }
  }

  async function tabTo(name: RegExp): Promise<void> {
    for (let presses = 0; presses < 12 && !name.test(await focused()); presses++) await page.keyboard.press('Tab');
    expect(await focused()).toMatch(name);
  }

  it('splits the network into two groups with the keyboard, and replaces an earlier split', NIGHTLY, async () => {
    await open(RAFT);
    await press('g');
    expect(await accessibilityViolations(page, '.pinned-actions')).toEqual([]);
    await press('1', 'Tab', 'Space', 'Enter');
    expect((await screenContent(page)).branches[1]).toContain('partition {n1 n2} | {n3 n4 n5 c1}');
    expect(await focused()).not.toBe('the body');
    await press('3', 'g', '1', 'Enter');
    expect((await screenContent(page)).branches[1]).toContain('partition {n1 n3} | {n2 n4 n5 c1}');
  });

  it("goes from a node to its actions and back, and from an export to the menu's button", async () => {
    await open(RAFT);
    await page.getByRole('button', { name: /^n2: follower/ }).focus();
    await press('Enter');
    await tabTo(/^crash$/);
    await press('Enter');
    expect(await focused()).toMatch(/^n2: down/);
    await button('export').press('Enter');
    await button('copy link').press('Enter');
    await expect.poll(focused).toBe('export');
  });

  it.for([RAFT, '#scenario=cap/intro&view=stage&at=250000'])(
    'gives the focus to the form of a request in %s',
    NIGHTLY,
    async (run) => {
      // The form's code is loaded on first use, so this needs a new page.
      const own = (await openPage(browser, await shippedPage(), { reducedMotion: 'reduce' }, run)).page;
      await screenContent(own);
      await own.keyboard.press('a');
      await expect.poll(() => own.locator('.stage-tools:focus form').count()).toBe(1);
      await own.close();
    },
  );

  it.for(sampled(['n1', 'n3', 'n5'], { every: 3 }))(
    'covers no caption, verdict or button of two stores with the card of %s',
    async (node) => {
      await open('#lesson=cap');
      await page
        .getByRole('button', { name: new RegExp(`^${node}:`) })
        .first()
        .click();
      await button('crash').waitFor();
      await settle(page);
      expect(await covered(page, ALWAYS_IN_SIGHT, true)).toEqual([]);
    },
  );

  it('leaves the space bar to a checkbox and to a summary', NIGHTLY, async () => {
    await open('#scenario=raft/leader-crash&view=stage&at=1000');
    await button('settings').click();
    await page.getByLabel('Scripted faults').press('Space');
    await page.getByText('Protocol options').press('Space');
    expect(await page.getByLabel('Scripted faults').isChecked()).toBe(false);
    expect(await page.locator('.settings-form details').getAttribute('open')).toBe('');
    expect(await button('Play').count()).toBe(1);
  });

  it("shows Raft's terms, the whole form of a request and the export on a phone", async () => {
    await open(RAFT, PHONE);
    expect(await page.locator('.node-term').allTextContents()).toEqual(Array(5).fill('t1'));
    await press('1', 'a');
    await button('send').waitFor();
    expect(await covered(page, `.request-form :is(input, select, button), ${ALWAYS_IN_SIGHT}`, false)).toEqual([]);
    await button('export').click();
    await button('copy link').waitFor();
    expect(await covered(page, '.menu li button', true)).toEqual([]);
  });

  it.for(['inspect', 'explain'])('fits the view %s into the width of a phone', async (view) => {
    await open(`${STALE_READ}&view=${view}`, PHONE);
    expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBeLessThanOrEqual(PHONE.width);
    expect(await covered(page, '.view-buttons button, .scrubber button', false)).toEqual([]);
  });

  describe.for([PHONE, LAPTOP])('on a screen of $width×$height', (screen) => {
    const introductions = ['raft', 'zab', 'paxos', 'quorum', 'bully', 'two-generals', 'two-phase-commit', 'cap'];

    async function expectInSight(): Promise<void> {
      await settle(page);
      const caption = await page.locator('.stage-caption').innerText();
      expect(await covered(page, ALWAYS_IN_SIGHT, false), caption).toEqual([]);
      expect(await page.evaluate(() => document.documentElement.scrollWidth), caption).toBeLessThanOrEqual(
        screen.width,
      );
    }

    for (const name of introductions)
      it(`covers no caption, verdict or button at any stop of ${name}`, NIGHTLY, async () => {
        await open(`#scenario=${name}/intro&view=stage&at=0`, screen);
        let before = '';
        for (let now = await page.locator('.clock, .stage-caption').allInnerTexts(); String(now) !== before;) {
          await expectInSight();
          before = String(now);
          await page.keyboard.press('ArrowRight');
          await button('Play').waitFor();
          await screenContent(page);
          now = await page.locator('.clock, .stage-caption').allInnerTexts();
        }
      });

    it.for(['why-majorities', 'a-commit', 'cap'])('covers none in the lesson %s', NIGHTLY, async (lesson) => {
      await open(`#lesson=${lesson}`, screen);
      for (await expectInSight(); (await button('next').count()) > 0; await expectInSight()) await press('PageDown');
    });
  });

  it('leaves room for the bars of the history below a long explanation', async () => {
    await open(`${STALE_READ}&view=inspect`);
    await page.locator('.marked p').evaluate((text) => text.append(' and so on'.repeat(60)));
    expect((await page.locator('.history > .scroll-y').boundingBox())!.height).toBeGreaterThan(60);
  });

  it('goes to an event by its number, and to a time', async () => {
    await open(`${STALE_READ}&view=inspect`);
    const search = async (text: string): Promise<string> => {
      await page.getByRole('searchbox').fill(text);
      await press('Enter');
      return page.locator('.event .panel-head, .clock strong, .search [role="status"]').allTextContents().then(String);
    };
    expect(await search('#12')).toContain('#12 ·');
    expect(await search('1.5s')).toContain('1.500 000 s');
    expect(await search('#999999')).toContain('no matches');
  });

  it('offers the actions of a message that is clicked in the diagram', async () => {
    await open('#scenario=paxos/intro&at=0&axis=steps&from=0&to=25&show=story');
    const box = (await page.locator('.space-time .surface').boundingBox())!;
    const messageTip = page.locator('.tip', { hasText: 'delivered after' });
    for (let x = 100; x < box.width && (await messageTip.count()) === 0; x += 5)
      await page.mouse.move(box.x + x, box.y + 0.45 * box.height);
    await page.mouse.down();
    await page.mouse.up();
    await button('drop').click();
    expect((await screenContent(page)).branches[1]).toMatch(/lost|drop/);
  });

  it('compares a failing branch with its parent in Explain, with one window for both', NIGHTLY, async () => {
    await open(`${STALE_READ}&at=1000&node=n3`);
    await press('j');
    await button('explain').click();
    await button('compare with parent').click();
    await screenContent(page);
    const parent = page.getByRole('region', { name: 'Parent branch' });
    await parent.getByRole('button', { name: 'time', exact: true }).click();
    await parent.getByRole('button', { name: 'fit' }).click();
    await parent.getByRole('button', { name: 'Zoom in' }).click();
    await expect.poll(() => page.url()).toMatch(/view=explain.*&axis=time&from=[1-9]/);
  });
});
