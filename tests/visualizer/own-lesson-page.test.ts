import type { Browser, Locator, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { startOpen } from '../host/cli/start-open.js';
import { Workplace } from '../host/cli/workplace.js';
import { accessibilityViolations } from './accessibility.js';
import { browserMissing, launchBrowser } from './page-browser.js';

const step = (title: string, ...block: string[]): string => `## ${title}\n\n\`\`\`step\n${block.join('\n')}\n\`\`\`\n`;
const CRASH = ['try: Crash n2.', 'check: crash n2', 'solution: [{ do: crash, target: n2 }]', 'done: n2 is down.'];
const scenarioWith = (nodes: number): string =>
  `{ name: own, summary: Raft., protocol: raft, nodes: ${nodes}, until: 400ms }`;

const lessonWith = (until: string, set = '{}'): string =>
  [
    '# Failover in `Raft`',
    'Read chapter 5 first.',
    '## Welcome, *class*',
    'R &amp; W need ~~two~~ three <b onclick="x">votes</b>. ![Logs](logs.svg)\n\n3. third\n\n- [ ] a box',
    step('Without a position', 'scenario: own.yaml', ...CRASH),
    step('Edited', `set: ${set}`, `until: ${until}`, ...CRASH),
  ].join('\n\n');

describe.skipIf(browserMissing)('a teacher’s own lesson, served by `open`', () => {
  const place = new Workplace();
  let browser: Browser;
  beforeAll(async () => void (browser = await launchBrowser()));
  afterAll(() => Promise.all([browser.close(), place.remove()]));

  async function open(): Promise<Page> {
    place.write('own.yaml', scenarioWith(3));
    place.write('logs.svg', '<svg xmlns="http://www.w3.org/2000/svg" width="40" height="20"/>');
    const server = await startOpen(place, place.write('mine.md', lessonWith('100 ms')), '--port', '0');
    const page = await browser.newPage();
    await page.goto(server.url);
    return page;
  }

  it('shows its Markdown, plays its solutions, and follows each edit after a reload', async () => {
    const page = await open();
    const text: Locator = page.locator('.lesson .scroll-y');
    const click = (name: string): Promise<void> => page.getByRole('button', { name, exact: true }).click();
    await page.getByRole('heading', { name: 'Welcome, class' }).waitFor();
    expect(await text.innerText()).toMatch(/^Read chapter 5 first\.[^]*R & W need two three <b onclick="x">votes<\/b>/);
    expect(await page.locator('h1 code, .lesson-text :is(del, ol[start="3"])').filter({ visible: true }).count()).toBe(
      3,
    );
    expect(await text.locator('img').evaluate((image: HTMLImageElement) => image.naturalWidth)).toBe(40);
    expect(await accessibilityViolations(page, '.lesson')).toEqual([]);

    for (const title of ['Without a position', 'Edited']) {
      await click('next');
      await page.getByRole('heading', { name: title }).waitFor();
      await click('show solution');
      await text.getByText('n2 is down.').waitFor();
    }

    const afterReload = async (): Promise<object> => {
      await page.reload();
      await page.locator('.node').first().waitFor();
      await text.waitFor();
      const [nodes, down] = [await page.locator('.node').count(), await page.locator('.node.is-down').count()];
      return { time: await page.locator('.clock strong').innerText(), nodes, down };
    };
    place.write('mine.md', lessonWith('100 ms').replace('chapter 5', 'chapter 6'));
    expect(await afterReload()).toMatchObject({ nodes: 3, down: 1 });
    place.write('mine.md', lessonWith('200 ms'));
    expect(await afterReload()).toEqual({ time: '0.200 s', nodes: 3, down: 0 });
    place.write('own.yaml', scenarioWith(4));
    expect(await afterReload()).toMatchObject({ nodes: 4 });
    place.write('mine.md', lessonWith('200 ms', '{ nodes: 5 }'));
    expect(await afterReload()).toMatchObject({ nodes: 5 });

    await page.getByRole('link', { name: 'all lessons', exact: true }).click();
    const firstLesson = page.getByRole('link', { name: 'The Two Generals problem' });
    await expect.poll(async () => (await firstLesson.boundingBox())!.y).toBeLessThan(page.viewportSize()!.height);

    place.write('mine.md', lessonWith('no-such-event'));
    expect(await (await page.reload())!.text()).toMatch(/mine\.md:\d+:1: until: no event in this run matches/);
  });
});
