import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { readFile } from 'node:fs/promises';
import type { Browser, Page } from 'playwright-core';
import { readRepro, runRepro } from '../../analysis/diagnosis/index.js';
import { pageParts } from '../../analysis/search/fuzz/page-parts.js';
import { openRun, runScenario, traceFooter, traceHeader, type Scenario } from '../../harness/index.js';
import { scenarioNamed } from '../../scenarios/index.js';
import { embedRun, type PageRecord } from '../../analysis/report/embed/embed-run.js';
import { buildRunModel } from '../../analysis/report/model/run-model.js';
import { createAxis } from '../../visualizer/canvas/axis.js';
import { geometryOf } from '../../visualizer/canvas/space-time-geometry.js';
import { Workplace } from '../host/cli/workplace.js';
import {
  browserMissing,
  digestIn,
  follow,
  isFirefox,
  launchBrowser,
  openPage,
  savedBy,
  settle,
  shippedPage,
  showTab,
  type OpenedPage,
} from './page-browser.js';
import { NIGHTLY, optional } from '../optional.js';

const scenario = scenarioNamed('raft/bug-stale-read') as Scenario;
/** Keeps the Stage from playing by itself, which would occupy a core. */
const STILL = { reducedMotion: 'reduce' } as const;

function recordOfRun(seed: string): PageRecord {
  const run = openRun(scenario, { seed, bug: 'reads-local', trace: 'states', executionMode: 'recorded' }).finish();
  const events = [...run.result.trace!.events()];
  const record = { header: traceHeader(run, {}, 'states'), events, history: run.result.history };
  return { ...record, footer: traceFooter(run), ...pageParts(run, {}) };
}

/** Describes the partition between the nodes and clients that are drawn above and below a horizontal line. */
async function partitionAt(page: Page, lineY: number): Promise<string> {
  const above: string[] = [];
  const below: string[] = [];
  for (const name of ['n1', 'n2', 'n3', 'c1', 'c2']) {
    const drawn = page.locator(`.node [aria-label^="${name}"], .client [aria-label^="Client ${name}"]`);
    const y = await drawn.evaluate((group: SVGGElement) => group.getScreenCTM()!.f);
    (y < lineY ? above : below).push(name);
  }
  return `partition {${above.join(' ')}} | {${below.join(' ')}}`;
}

describe.skipIf(browserMissing)('interactive runs in the visualizer', () => {
  let browser: Browser;
  let html: string;
  let opened: OpenedPage;

  const record = recordOfRun('2');
  const inspect = (options = {}): Promise<OpenedPage> =>
    openPage(browser, embedRun(html, record), options, '#view=inspect&show=cluster');
  const reset = (address = '#view=inspect&show=cluster'): Promise<OpenedPage> =>
    follow(opened.page, address).then(() => opened);

  beforeAll(async () => {
    [browser, html] = await Promise.all([launchBrowser(), shippedPage()]);
    opened = await inspect();
  });
  afterAll(() => opened.close().finally(() => browser.close()));

  const branches = (page: Page): Promise<string[]> => page.locator('.branch-list button').allInnerTexts();
  /** Waits until there are `count` branches and the newest is drawn. */
  const changed = async (page: Page, count: number): Promise<void> => {
    await expect.poll(() => page.locator('.branch-list button').count()).toBe(count);
    await settle(page);
  };

  it('crashes the selected node from the keyboard, and saves a branch that replays to the same digest', async () => {
    const { page, complaints } = opened;
    const before = await digestIn(page);
    await page.getByRole('button', { name: /^n3: / }).click();
    await page.keyboard.press('c');
    await changed(page, 2);
    expect(await digestIn(page)).not.toBe(before);
    expect((await branches(page))[1]).toContain('crash n3');
    expect(await page.getByRole('button', { name: /^n3: / }).getAttribute('aria-label')).toContain('down');

    const saved = await savedBy(page.getByRole('button', { name: 'save branch' }));
    const repro = readRepro(String(saved.content), 'saved.json');
    expect(runRepro(scenario, repro).result.digest).toBe(await digestIn(page));
    expect(complaints).toEqual([]);
  });

  it('exports the branch as a Vitest test', async () => {
    const { page } = opened;
    await page.getByRole('button', { name: 'export', exact: true }).click();
    const saved = await savedBy(page.getByRole('button', { name: 'Vitest test' }));
    const code = String(saved.content);
    expect(saved.name).toMatch(/\.test\.ts$/);
    expect(code).toContain(`scenarioNamed('${scenario.name}')`);
    expect(code).toMatch(/interventions: \[\n.*'crash'/);
  });

  it('partitions the cluster along a drawn line', async () => {
    const { page } = opened;
    const box = (await page.locator('.partition-line rect').boundingBox())!;
    const expected = await partitionAt(page, box.y + 0.5 * box.height);
    await page.mouse.move(box.x + 0.02 * box.width, box.y + 0.5 * box.height);
    await page.mouse.down();
    await page.mouse.move(box.x + 0.98 * box.width, box.y + 0.5 * box.height, { steps: 4 });
    await page.mouse.up();
    await changed(page, 3);
    expect((await branches(page))[2]).toContain(expected);
  });

  it('keeps the original run and compares a branch with its parent', async () => {
    const { page } = opened;
    await page.getByRole('button', { name: 'compare with parent' }).click();
    expect(await page.getByRole('region', { name: 'Parent branch' }).isVisible()).toBe(true);
    await page.getByRole('button', { name: 'original run' }).click();
    await settle(page);
    expect(await page.getByTestId('verdict').innerText()).toContain('not linearizable');
  });

  it('shows an error for invalid request arguments', async () => {
    const { page } = opened;
    await page.getByRole('button', { name: 'request …' }).click();
    await page.getByRole('combobox', { name: 'request' }).selectOption('addServer');
    await page.getByRole('button', { name: 'send', exact: true }).click();
    expect(await page.getByRole('alert').innerText()).toBe('server: enter a value');
  });

  it('updates all panels for a new branch', NIGHTLY, async () => {
    const { page, complaints } = await reset();
    const [from, to] = await Promise.all(
      [/^n2: leader/, /^n1: leader/].map((name) => page.getByRole('button', { name }).boundingBox()),
    );
    await page.mouse.move(from!.x + from!.width / 2, from!.y + from!.height / 2);
    await page.mouse.down();
    await page.mouse.move(to!.x + to!.width, to!.y + to!.height / 2, { steps: 6 });
    await page.mouse.up();
    await changed(page, 2);
    expect((await branches(page))[1]).toContain('partition {n1 n2} | {n3}');
    expect(await page.evaluate(() => document.activeElement === document.body)).toBe(true);
    await showTab(page, 'story');
    expect(await page.locator('.story-line[aria-current]').innerText()).toContain('partition {n1 n2} | {n3}');
    await showTab(page, 'cluster');

    await page.getByRole('button', { name: 'compare with parent' }).click();
    await page.getByRole('button', { name: 'request …' }).click();
    await page.getByRole('textbox', { name: 'value' }).fill('41');
    await page.getByRole('button', { name: 'send', exact: true }).click();
    await changed(page, 3);
    expect((await branches(page))[2]).toContain('c1 invokes write x 41');
    const compared = page.getByRole('region', { name: 'Parent branch' });
    expect(await compared.isVisible()).toBe(true);
    await page.getByRole('button', { name: 'original run' }).click();
    await settle(page);
    expect(await compared.count()).toBe(0);

    await page.keyboard.press('Home');
    while ((await page.locator('.dot-target').count()) === 0) await page.keyboard.press('ArrowRight');
    await page.locator('.dot-target').first().click();
    for (const count of [4, 5]) {
      await page.keyboard.press('k');
      await changed(page, count);
    }
    expect(complaints).toEqual([]);
  });

  it('applies the action of each fault key to the selected node', NIGHTLY, async () => {
    const { page } = await reset();
    const actions = { f: 'pause n2', x: 'partition {n2} | {n1 n3}', j: 'clock', w: 'crash n2' };
    await page.keyboard.press('2');
    for (const [i, [key, says]] of Object.entries(actions).entries()) {
      await page.keyboard.press(key);
      await changed(page, i + 2);
      expect((await branches(page))[i + 1], key).toContain(says);
      await page.getByRole('button', { name: 'original run' }).click();
    }
  });

  it('delivers, drops or duplicates a pending message', NIGHTLY, async () => {
    const { page } = await reset();
    await page.keyboard.press('Home');
    await page.getByRole('searchbox').fill('RequestVote kind:send');
    await page.getByRole('button', { name: 'next', exact: true }).click();
    await page.keyboard.press('e');
    const digests = new Set([await digestIn(page)]);
    for (const [i, name] of ['duplicate', 'drop', 'deliver'].entries()) {
      await page.locator('.pending-events').getByRole('button', { name }).last().click();
      await changed(page, i + 2);
      digests.add(await digestIn(page));
      await page.getByRole('button', { name: 'original run' }).click();
    }
    expect(digests.size).toBe(4);
  });

  it('offers no action on a duplicate that would affect its first copy', async () => {
    const { page } = await reset();
    await page.keyboard.press('Home');
    await page.getByRole('searchbox').fill('RequestVote kind:send');
    await page.getByRole('button', { name: 'next', exact: true }).click();
    await page.keyboard.press('e');
    const rows = page.locator('.pending-events li');
    await rows.getByRole('button', { name: 'duplicate' }).first().click();
    await changed(page, 2);
    const duplicate = rows.filter({ has: page.getByTitle('once the first copy has arrived') });
    await duplicate.waitFor();
    const copies = rows.filter({ hasText: (await duplicate.locator('.grow').textContent())! });
    await copies.first().getByRole('button', { name: 'drop' }).waitFor();
    expect(await copies.count()).toBe(2);
    expect(await duplicate.getByRole('button').count()).toBe(0);
  });

  it('delays a message when its arrowhead is dragged to a later time', async () => {
    const { result } = openRun(scenario, { seed: '2', trace: 'events' }).finish();
    const { time, node } = [...result.trace!.events(['deliver'])].find(({ name }) => name === 'RequestVote')!;
    // Centre a 20 ms window on the delivery.
    const view = `at=${time}&axis=time&from=${time - 10_000}&to=${time + 10_000}`;
    const { page } = await reset(`#scenario=${scenario.name}&seed=2&${view}`);
    const box = (await page.locator('.space-time canvas').last().boundingBox())!;
    const model = buildRunModel(record);
    const axis = createAxis(model);
    axis.show(time - 10_000, time + 10_000);
    const geometry = geometryOf(model, axis, box.width, box.height);
    const y = box.y + geometry.y(node!)!;
    await page.mouse.move(box.x + geometry.x(time), y);
    await page.mouse.down();
    await page.mouse.move(box.x + geometry.x(time + 8_000), y, { steps: 4 });
    await page.mouse.up();
    await changed(page, 2);
    const saved = await savedBy(page.getByRole('button', { name: 'save branch' }));
    const { interventions } = readRepro(String(saved.content), 'saved.json');
    expect(interventions).toMatchObject([{ do: 'delay', message: expect.stringContaining('RequestVote') as string }]);
    expect(Math.abs((interventions![0] as { until: number }).until - time - 8_000)).toBeLessThan(100);
  });

  it('shows the same verdicts as Node for other seeds, and opens them', async () => {
    const { page } = await reset();
    await page.getByRole('button', { name: 'other seeds' }).click();
    const third = page.getByRole('link', { name: /^seed 3: / });
    const { verdict, result } = runScenario(scenario, { seed: '3', bug: 'reads-local' });
    expect(await third.getAttribute('aria-label')).toContain(`seed 3: ${verdict}`);
    await third.click();
    await expect.poll(() => digestIn(page)).toBe(result.digest);
  });

  it('keeps menus on a phone screen and closes them; presentation mode shows the cluster', async () => {
    const { page } = await reset();
    await page.setViewportSize({ width: 390, height: 844 });
    for (const [name, menu] of [
      ['export', '.menu ul'],
      ['other seeds', '.seeds ol'],
    ] as const) {
      await page.getByRole('button', { name }).click();
      await page.locator(`${menu} li`).first().waitFor();
      const box = (await page.locator(menu).boundingBox())!;
      expect(box.x).toBeGreaterThanOrEqual(0);
      expect(box.x + box.width).toBeLessThanOrEqual(390);
      await page.keyboard.press('Escape');
      expect(await page.locator(menu).count()).toBe(0);
    }
    await page.setViewportSize({ width: 1280, height: 720 });
    await page.keyboard.press('t');
    await settle(page);
    const [panel, picture, buttons] = await Promise.all(
      ['.cluster', '.cluster .scene', '.manual-controls'].map((part) => page.locator(part).boundingBox()),
    );
    expect(picture!.height).toBeGreaterThan(150);
    expect(buttons!.y + buttons!.height).toBeLessThanOrEqual(panel!.y + panel!.height);
  });

  it(
    'partitions on a swipe across the cluster, and scrolls on a swipe below it',
    isFirefox ? optional("Chromium's touch events", false) : NIGHTLY,
    async () => {
      const phone = { viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true };
      const { page, close } = await inspect(phone);
      const touch = await page.context().newCDPSession(page);
      const swipe = async (along: (share: number) => { readonly x: number; readonly y: number }): Promise<void> => {
        await touch.send('Input.dispatchTouchEvent', { type: 'touchStart', touchPoints: [along(0)] });
        for (const share of [0.2, 0.4, 0.6, 0.8, 1])
          await touch.send('Input.dispatchTouchEvent', { type: 'touchMove', touchPoints: [along(share)] });
        await touch.send('Input.dispatchTouchEvent', { type: 'touchEnd', touchPoints: [] });
      };
      const box = (await page.locator('.partition-line rect').boundingBox())!;
      const middle = box.y + 0.5 * box.height;
      const expected = await partitionAt(page, middle);
      await swipe((share) => ({ x: box.x + (0.05 + 0.9 * share) * box.width, y: middle }));
      await changed(page, 2);
      expect((await branches(page))[1]).toContain(expected);
      const scene = (await page.locator('.scene').boundingBox())!;
      await swipe((share) => ({ x: box.x + 0.5 * box.width, y: scene.y + scene.height + 30 - 200 * share }));
      await expect.poll(() => page.evaluate(() => scrollY)).toBeGreaterThan(50);
      expect(await page.locator('.branch-list button').count()).toBe(2);
      await close();
    },
  );

  it("runs a user's protocol and saves a branch that can be replayed", NIGHTLY, async () => {
    const place = new Workplace();
    await place.run(['new', 'my-register']);
    await place.run(['run', 'my-register/scenario.ts', '--set', 'until=4s', '--html', 'own.html']);
    const { page, complaints, close } = await openPage(browser, await readFile(place.path('own.html'), 'utf8'), STILL);
    await page.getByRole('button', { name: /^n2: / }).click();
    await page.keyboard.press('c');
    await changed(page, 2);
    expect((await branches(page))[1]).toContain('crash n2');
    await page.getByRole('button', { name: 'inspect' }).click();
    const saved = await savedBy(page.getByRole('button', { name: 'save branch' }));
    place.write('branch.json', String(saved.content));
    expect((await place.run(['replay', 'branch.json'])).stdout).toContain('my-register');
    expect(complaints).toEqual([]);
    await close();
    await place.remove();
  });

  it('shows the catalogue if no run is embedded, and restores the time from a link', NIGHTLY, async () => {
    const { page, close } = await openPage(browser, html, STILL);
    await page.getByText('splitbrain simulates distributed systems').waitFor();
    // The seven protocols and CAP.
    expect(await page.locator('.introductions').getByRole('link').count()).toBe(8);
    await page
      .getByRole('link', { name: /Figure 7/ })
      .first()
      .waitFor();
    await page.getByText(/^Lessons/).click();
    await page.locator('a[href="#lesson=paxos"]').waitFor();
    await page.getByRole('searchbox').fill('two-generals lossy');
    const card = page.getByRole('link', { name: 'Two Generals · Lossy messengers' });
    await card.locator('.thumbnail img').first().waitFor({ state: 'attached' });
    await card.click();
    await expect.poll(() => page.locator('h1').innerText()).toBe('Two Generals: Lossy messengers');
    await page.keyboard.press('End');
    await expect
      .poll(() => page.url())
      .toMatch(/#scenario=two-generals\/lossy-messengers&seed=1&runtimeVersion=\d+&view=stage&at=[1-9]/);
    const [address, instant] = [page.url(), await page.locator('.clock').innerText()];
    await page.goto('about:blank');
    await page.goto(address);
    await expect.poll(() => page.locator('.clock').innerText()).toBe(instant);
    await page.goto(`${address.replace(/at=\d+/, 'at=99000000')}&node=n9`);
    await expect
      .poll(() => page.locator('.notices').allInnerTexts())
      .toEqual([expect.stringMatching(/time 99 s, but this run ends at.*\n.*node n9, which this run does not have/)]);
    await page.goto(`${address.split('#')[0]!}#scenario=paxos/intro&runtimeVersion=1`);
    await expect
      .poll(() => page.locator('.notices').allInnerTexts())
      .toEqual([expect.stringContaining('saved under the rules of an earlier release')]);
    await page.goto(`${address.split('#')[0]!}#scenario=raft/no-such-thing`);
    await expect.poll(() => page.locator('main').innerText()).toContain('unknown scenario "raft/no-such-thing"');
    await close();
  });
});
