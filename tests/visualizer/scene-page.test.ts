import type { Browser, Locator, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Point } from '../../visualizer/scene/layout/geometry.js';
import { browserMissing, follow, launchBrowser, openPage, shippedPage, type OpenedPage } from './page-browser.js';

describe.skipIf(browserMissing)('the scene', () => {
  let browser: Browser;
  let opened: OpenedPage;
  let page: Page;

  beforeAll(async () => {
    browser = await launchBrowser();
    // At this time n1 is a candidate, and the votes are on their way.
    const address = '#scenario=raft/intro&view=stage&at=165000';
    opened = await openPage(browser, await shippedPage(), { hasTouch: true, reducedMotion: 'reduce' }, address);
    ({ page } = opened);
  });
  afterAll(() => browser.close());

  const poll = <T>(read: () => T) => expect.poll(read);
  const node = (name: string): Locator => page.getByRole('button', { name: new RegExp(`^${name}: `) });

  async function centreOf(element: Locator): Promise<Point> {
    const { x, y, width, height } = (await element.boundingBox())!;
    return { x: x + width / 2, y: y + height / 2 };
  }

  /** Returns the names of the nodes that are drawn in each side of the partition. */
  const sides = (): Promise<string[]> =>
    page.locator('.island rect').evaluateAll((islands) =>
      islands.map((island) => {
        const { left, right, top, bottom } = island.getBoundingClientRect();
        const inside = [...document.querySelectorAll('.node-name')].filter((name) => {
          const { x, y } = name.getBoundingClientRect();
          return left < x && x < right && top < y && y < bottom;
        });
        return inside.map((name) => name.textContent).join(' ');
      }),
    );

  it('shows timeouts and votes, and offers the actions of a message whose label is clicked', async () => {
    expect(await page.locator('.tally').textContent()).toBe('1/5 votes');
    expect(await page.locator('.timeout-ring').count()).toBe(5);
    await page.locator('.message-label').click();
    await page.getByRole('button', { name: 'drop', exact: true }).waitFor();
    await page.locator('.partition-line rect').click({ position: { x: 5, y: 5 } });
    await poll(() => page.locator('.pinned-actions').count()).toBe(0);
  });

  it('isolates a node that is dragged away, and moves another to its side by touch', async () => {
    const start = await centreOf(node('n4').locator('.node-body'));
    await page.mouse.move(start.x, start.y);
    await page.mouse.down();
    await page.mouse.move(start.x - 150, start.y, { steps: 3 });
    await page.mouse.up();
    await poll(sides).toEqual(['n4', 'n1 n2 n3 n5']);

    const touch = await page.context().newCDPSession(page);
    const [from, to] = [await centreOf(node('n2').locator('.node-body')), await centreOf(node('n4'))];
    await touch.send('Input.dispatchTouchEvent', { type: 'touchStart', touchPoints: [from] });
    for (const point of [{ ...from, y: from.y - 30 }, to])
      await touch.send('Input.dispatchTouchEvent', { type: 'touchMove', touchPoints: [point] });
    await touch.send('Input.dispatchTouchEvent', { type: 'touchEnd', touchPoints: [] });
    await poll(sides).toEqual(['n1 n3 n5', 'n2 n4']);
    expect(opened.complaints).toEqual([]);
  });

  it('keeps the tallies of duelling proposers clear of every route', async () => {
    await follow(page, '#scenario=paxos/duelling-proposers&set.until=200ms&view=stage&at=118000');
    expect(await page.locator('.tally').count()).toBe(2);
    const covered = await page.locator('.route').evaluateAll((routes: SVGPathElement[]) => {
      const tallies = [...document.querySelectorAll('.tally')].map((tally) => tally.getBoundingClientRect());
      return routes.map((route) => {
        const points = Array.from({ length: 21 }, (_, i) =>
          route.getPointAtLength((route.getTotalLength() * i) / 20).matrixTransform(route.getScreenCTM()!),
        );
        return points.some(({ x, y }) =>
          tallies.some((box) => box.left < x && x < box.right && box.top < y && y < box.bottom),
        );
      });
    });
    expect(new Set(covered)).toEqual(new Set([false]));
  });

  it('says that a wipe leaves the fault model, from the moment of the wipe', async () => {
    await follow(page, '#scenario=raft/intro&view=stage&at=700000');
    const notice = page.locator('.stage-departure');
    expect(await notice.count()).toBe(0);
    await node('n2').locator('.node-body').click();
    await page.getByRole('button', { name: 'more', exact: true }).click();
    await page.getByRole('button', { name: 'crash and wipe disk' }).click();
    await poll(() => notice.allInnerTexts()).toEqual([expect.stringMatching(/n2 has lost its disk.*may vote twice/)]);
    await page.keyboard.press('Home');
    await poll(() => notice.isVisible()).toBe(false);
  });

  it('lets a general tell a lie, and starts a twin', async () => {
    await follow(page, '#scenario=byzantine-generals/loyal');
    const button = (name: string | RegExp) => page.getByRole('button', { name, exact: true });
    await page.locator('.dot-target').first().dispatchEvent('pointerdown');
    await button('lie …').click();
    await page.getByLabel('false value').fill('retreat');
    await button('lie').click();
    await button(/^n1: Byzantine/).waitFor();
    await button(/^n4: lieutenant/).click();
    await button('more').click();
    await button('start a twin').click();
    await button(/^n4': Byzantine/).waitFor();
    expect(opened.complaints).toEqual([]);
  });
});
