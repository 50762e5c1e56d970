// Tests the built site. It is not part of the vitest suites, which must run without VitePress.

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readdirSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { after, test } from 'node:test';
import { chromium, type Locator } from 'playwright-core';
import { builtSite } from '../../../host/input/files/site-files.js';
import { protocols } from '../../../protocols/built-in.js';
import { exercises } from '../../../teaching/exercises/index.js';
import { CHROMIUM_FLAGS, CHROMIUM_PATH } from '../../../tests/browser/chromium-flags.js';
import { lessonNameOf, readFile, ROOT, titleOf } from '../pages/documents.js';
import { MOVED } from '../pages/moved-pages.js';
import { deadLinks } from './dead-links.js';

const names = protocols.map(({ name }) => name);
const SUB_PATH = '/some/project';
const site = builtSite()!;
const server = createServer(({ url = '' }, response) => {
  const file = url.startsWith(SUB_PATH) ? site.fileAt(url.slice(SUB_PATH.length).split('?')[0]!) : undefined;
  if (file === undefined) response.writeHead(404).end();
  else response.writeHead(200, { 'content-type': file.type }).end(file.body);
});
await once(server.listen(0, '127.0.0.1'), 'listening');
const home = `http://127.0.0.1:${(server.address() as AddressInfo).port}${SUB_PATH}/`;

const browser = await chromium.launch({ executablePath: CHROMIUM_PATH, args: [...CHROMIUM_FLAGS] });
const page = await browser.newPage({ viewport: { width: 1280, height: 720 } });
const problems: string[] = [];
page.on('pageerror', (error) => problems.push(String(error)));
page.on('console', (message) => message.type() === 'error' && problems.push(message.text()));
page.on('request', (request) => {
  if (!/^(http:\/\/127\.0\.0\.1:|blob:|data:)/.test(request.url())) problems.push(`requested ${request.url()}`);
});
after(async () => {
  await browser.close();
  server.close();
});

const nodeInFrame = (name: string): Locator =>
  page.frameLocator('.live-run iframe').getByRole('button', { name: new RegExp(`^(Node )?${name}\\b`) });

/** Returns the visible controls that a click would miss. */
function coveredControls(): Promise<string[]> {
  return page.evaluate(() =>
    Array.from(document.querySelectorAll('.VPNavBar :is(a, button), .front :is(a, iframe)')).flatMap((control) => {
      if (!control.checkVisibility({ visibilityProperty: true })) return [];
      control.scrollIntoView({ block: 'center', behavior: 'instant' });
      const { x, y, width, height } = control.getClientRects()[0]!;
      const isHit = control.contains(document.elementFromPoint(x + width / 2, y + height / 2));
      return isHit && x >= 0 && x + width <= innerWidth ? [] : [control.outerHTML.slice(0, 120)];
    }),
  );
}

void test('no link is dead', () => {
  const paths = readdirSync(`${ROOT}tools/site/dist`, { recursive: true, encoding: 'utf8' });
  const isPage = (path: string): boolean => path.endsWith('.html') && path !== 'visualizer.html';
  assert.deepEqual(
    deadLinks(new Map(paths.map((path) => [path, isPage(path) ? readFile(`tools/site/dist/${path}`) : '']))),
    [],
  );
  const planted = '<a href="b.html"></a><a href="#b"></a><img src="/a.html"><a id="a" href="a.html#a"></a>';
  assert.equal(deadLinks(new Map([['a.html', planted]])).length, 3);
});

void test('every protocol has three starter scenarios and a picture with messages', () => {
  const incomplete = names.filter((name) => {
    const [html, picture] = ['index.html', 'run.svg'].map((file) =>
      readFile(`tools/site/dist/protocols/${name}/${file}`),
    );
    return html!.split('<strong>▶').length !== 4 || !picture!.includes('class="delivered"');
  });
  assert.deepEqual(incomplete, []);
});

void test('the front page has a cluster in which a node can be crashed', async () => {
  await page.goto(home);
  await nodeInFrame('n2').click();
  const frame = page.frameLocator('.live-run iframe');
  await frame.getByRole('button', { name: 'crash', exact: true }).click();
  await nodeInFrame('n2\\b.*(down|crashed)').waitFor();
  assert.equal(await page.getByRole('navigation', { name: 'Entry points' }).getByRole('link').count(), 3);
});

void test('the first screen has the pitch, the code, the install command, the cluster and the entry points', async () => {
  assert.match(await page.locator('.front header').innerText(), /simulator for TypeScript/);
  assert.equal(await page.locator('.front .language-ts .line').count(), 10);
  assert.match(await page.locator('.front .language-sh code').innerText(), /^npm install/);
  const hidden = await page
    .locator('.front-top :is(header, pre, iframe, nav a)')
    .evaluateAll((all) =>
      all
        .filter(
          (one) => one.getBoundingClientRect().bottom + scrollY > innerHeight || one.scrollWidth > one.clientWidth,
        )
        .map((one) => one.tagName),
    );
  assert.deepEqual(hidden, []);
});

void test('the navigation has a menu with the pages of the guide, and a link to the reference', async () => {
  const [guide] = readFile('docs/README.md').split('## More');
  const titles = Array.from(guide!.matchAll(/^- \[(.+?)\]/gm), ([, title]) => title);
  const links = await page.locator('.VPNavBar nav a').allTextContents();
  assert.deepEqual(
    links.slice(0, titles.length + 1).map((text) => text.trim()),
    [...titles, 'Reference'],
  );
});

void test('no control of the front page is covered', async () => {
  for (const [width, height] of [
    [390, 844],
    [800, 1000],
    [1920, 1080],
    [1280, 720],
  ] as const) {
    await page.setViewportSize({ width, height });
    await page.evaluate(() => new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done))));
    assert.deepEqual(await coveredControls(), [], `at ${width}×${height}`);
  }
  await page.evaluate(() =>
    document.body.insertAdjacentHTML('beforeend', '<p style="position:fixed;inset:0;z-index:99">'),
  );
  assert.notDeepEqual(await coveredControls(), []);
});

void test('the old addresses of pages and sections lead to the new ones', async () => {
  const moves = Object.entries(MOVED);
  const hasAnchor = (address: string): boolean => {
    const [file, anchor] = address.split('#');
    return anchor === undefined || readFile(`tools/site/dist/${file}`).includes(` id="${anchor}"`);
  };
  assert.deepEqual(
    moves.filter(([, to]) => !hasAnchor(to)),
    [],
  );
  // A page, a section that has kept its anchor, a section that has left a moved page, and one whose page has stayed.
  for (const [from, to] of [
    ['guides/course.html', 'guides/teaching.html#a-twelve-week-course'],
    ['guides/course.html#the-labs', 'guides/teaching.html#the-labs'],
    ['guides/fixes.html#the-budget', 'guides/failures.html#the-budget'],
    ['guides/failure-traces.html#statistics', 'reference/trace-inputs.html#statistics'],
  ]) {
    await page.goto(`${home}docs/${from}`, { waitUntil: 'commit' });
    await page.waitForURL(`${home}docs/${to}`);
  }
});

void test('a guide embeds a run', async () => {
  await page.goto(`${home}docs/guides/cap.html`);
  await page.locator('.live-run').scrollIntoViewIfNeeded();
  await nodeInFrame('n1').waitFor();
});

void test('search finds pages, lessons and scenarios', async () => {
  await page.getByRole('button', { name: 'Search', exact: true }).click();
  const results = page.getByRole('dialog').getByRole('link');
  for (const [query, ...expected] of [
    ['cap', 'docs/guides/cap.html', 'visualizer.html#lesson=cap'],
    ['linearizability', 'docs/reference/checkers.html#checking-linearizability'],
    ['FLP', 'protocols/paxos/index.html#the-flp-', 'visualizer.html#scenario=paxos/duelling-proposers'],
    ['2pc', 'protocols/two-phase-commit/index.html'],
  ] as const) {
    await page.getByRole('searchbox').fill(query);
    await results.first().waitFor();
    const links = await results.evaluateAll((all) => all.map((link) => (link as HTMLAnchorElement).href));
    for (const [at, link] of expected.entries())
      assert.ok(links[at]?.startsWith(home + link), `${query}: ${links[at]}`);
  }
  await page.keyboard.press('Enter');
  await page.getByRole('heading', { level: 1, name: /two-phase commit/i }).waitFor();
});

void test('a protocol page shows the Stage and invariants, and opens a planted bug', async () => {
  await page.locator('.VPSidebar').getByRole('link', { name: 'abd', exact: true }).click();
  await page.getByRole('figure', { name: /abd\// }).frameLocator('iframe').locator('.node-body').first().waitFor();
  await page.getByText('One Value Per Tag.').first().waitFor();
  await page.locator('a[href*="&bug="]').first().click();
  await page.getByRole('heading', { level: 1, name: /^abd\b/i }).waitFor();
});

void test('the course page opens every lesson, and each lab in the playground', async () => {
  await page.goto(`${home}docs/guides/teaching.html`);
  const links = await page
    .locator('.vp-doc a')
    .evaluateAll((all) => all.map((link) => (link as HTMLAnchorElement).href));
  await page.getByRole('link', { name: 'exactly-once', exact: true }).first().click();
  await page.getByRole('textbox').first().waitFor();
  await page.goBack();
  await page.getByRole('link', { name: 'Two Generals' }).click();
  await page.getByRole('radio').first().waitFor();

  // The other links are followed from the open visualizer, because loading it takes seconds.
  const follow = async (fragment: string, title: string): Promise<void> => {
    const link = `${home}visualizer.html${fragment}`;
    assert.ok(links.includes(link), `the course has no link to ${fragment}`);
    await page.goto(link);
    await page.getByRole('heading', { name: title, exact: true }).first().waitFor();
  };
  for (const file of readdirSync(`${ROOT}teaching/lessons`))
    await follow(`#lesson=${lessonNameOf(file)}`, titleOf(readFile(`teaching/lessons/${file}`)));
  for (const lab of ['exactly-once', 'replicated-log', 'snapshots', 'linearizable-store'])
    await follow(`#exercise=${lab}`, exercises.find(({ name }) => name === lab)!.title);
  assert.ok(!existsSync(`${ROOT}tools/site/dist/teaching/lessons`), 'a page shows the answers');
});

void test('`open` serves the site, and old links reach the visualizer', async (context) => {
  const child = spawn(process.execPath, [`${ROOT}bin/splitbrain.js`, 'open'], { stdio: ['ignore', 'pipe', 'inherit'] });
  context.after(() => child.kill());
  const [line] = (await Promise.race([once(child.stdout, 'data'), once(child, 'exit')])) as unknown[];
  const root = /^the site is at (\S+)/.exec(String(line))![1]!;
  await page.goto(`${root}?lesson=cap&embed=1`, { waitUntil: 'commit' });
  await page.getByText('Two stores, one cut').first().waitFor();
  await page.goto(`${root}#scenario=paxos/intro`, { waitUntil: 'commit' });
  await page.getByRole('heading', { level: 1, name: 'Paxos: Introduction' }).waitFor();
});

void test('no page had an error or contacted another host', () => assert.deepEqual(problems, []));
