import { existsSync, readdirSync, rmSync, statSync } from 'node:fs';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { chromium, firefox, type Browser, type BrowserContextOptions, type Locator, type Page } from 'playwright-core';
import { vi } from 'vitest';
import { CHROMIUM_FLAGS, CHROMIUM_PATH } from '../browser/chromium-flags.js';
import { FIREFOX, FIREFOX_SETTINGS } from '../browser/browsers.js';

/** True if `SPLITBRAIN_TEST_BROWSER` asks for Firefox in place of Chromium. */
export const isFirefox = process.env['SPLITBRAIN_TEST_BROWSER'] === 'firefox';
const BROWSER_PATH = isFirefox ? FIREFOX.path : CHROMIUM_PATH;

/** True if the browser tests should be skipped. They are never skipped in CI. */
export const browserMissing = !existsSync(BROWSER_PATH) && process.env['CI'] === undefined;

if (browserMissing) console.warn(`skipping visualizer tests: no browser found at ${BROWSER_PATH}`);

/** Returns the built visualizer. The global test setup rebuilds it if its sources changed. */
export function shippedPage(): Promise<string> {
  return readFile(new URL('../../dist/visualizer/page.html', import.meta.url), 'utf8');
}

/** Returns the built browser script of the `check --html` report. */
export function shippedVerdictProgram(): Promise<string> {
  return readFile(new URL('../../dist/visualizer/verdict.js', import.meta.url), 'utf8');
}

/** The folder in which each Firefox saves files. */
const downloadFolders = new WeakMap<Browser, string>();

/** @param isStill true if every page is opened with reduced motion, which Playwright cannot emulate in Firefox */
export async function launchBrowser({ isStill = false } = {}): Promise<Browser> {
  if (!isFirefox) return chromium.launch({ executablePath: BROWSER_PATH, args: [...CHROMIUM_FLAGS] });
  const downloadsPath = await mkdtemp(join(tmpdir(), 'splitbrain-downloads-'));
  const firefoxUserPrefs = { ...Object.fromEntries(FIREFOX_SETTINGS), 'ui.prefersReducedMotion': Number(isStill) };
  // This channel drives an unpatched Firefox through WebDriver BiDi. Playwright 1.65 needs a command that the ESR lacks.
  const browser = await firefox.launch({
    channel: 'moz-firefox',
    executablePath: BROWSER_PATH,
    firefoxUserPrefs,
    downloadsPath,
  });
  downloadFolders.set(browser, downloadsPath);
  return browser.once('disconnected', () => rmSync(downloadsPath, { recursive: true, force: true }));
}

/** Clicks a button, and returns the file that the browser then saves. */
export async function savedBy(button: Locator): Promise<{ readonly name: string; readonly content: Buffer }> {
  const page = button.page();
  if (!isFirefox) {
    const [download] = await Promise.all([page.waitForEvent('download'), button.click()]);
    return { name: download.suggestedFilename(), content: await readFile(await download.path()) };
  }
  // Playwright has no event for a download that Firefox starts without a navigation.
  const folder = downloadFolders.get(page.context().browser()!)!;
  await button.click();
  const finished = (): string | false => {
    // Until a download has ended, Firefox has an empty file and a second one with its parts.
    const [name, ...others] = readdirSync(folder);
    return (
      name !== undefined &&
      others.length === 0 &&
      !name.endsWith('.part') &&
      statSync(join(folder, name)).size > 0 &&
      name
    );
  };
  const name = await vi.waitUntil(finished, 30_000);
  const content = await readFile(join(folder, name));
  await rm(join(folder, name));
  return { name, content };
}

/** Waits until the browser has drawn the page. */
export function settle(page: Page): Promise<void> {
  return page.evaluate(
    () => new Promise<void>((done) => requestAnimationFrame(() => requestAnimationFrame(() => done()))),
  );
}

/** Opens the visualizer at a URL fragment such as `#scenario=raft/happy-path`, and waits until it is shown. */
export async function openAddress(browser: Browser, address: string): Promise<OpenedPage> {
  const opened = await openPage(browser, await shippedPage(), {}, address);
  await opened.page.locator('h1').waitFor();
  await settle(opened.page);
  return opened;
}

/** Follows a link to a run within an open page. That resets the view, and is much cheaper than opening a new page. */
export async function follow(page: Page, address: string): Promise<void> {
  const old = await page.locator('main').elementHandle();
  // A link to the present address would do nothing.
  await page.evaluate((hash) => (location.hash = hash === location.hash ? `${hash}&` : hash), address);
  await page.waitForFunction((main) => !main!.isConnected, old);
  await settle(page);
}

/** Drops a file on the page. */
export async function drop(page: Page, name: string, content: string | Uint8Array): Promise<void> {
  await page.evaluate(
    ([file, base64]) => {
      const dataTransfer = new DataTransfer();
      dataTransfer.items.add(new File([Uint8Array.from(atob(base64), (byte) => byte.charCodeAt(0))], file));
      document.body.dispatchEvent(new DragEvent('drop', { dataTransfer, bubbles: true, cancelable: true }));
    },
    [name, Buffer.from(content).toString('base64')] as const,
  );
}

/** Brings up one of Inspect's tabs. */
export async function showTab(page: Page, name: string): Promise<void> {
  await page.locator('.panel-tabs').getByRole('button', { name, exact: true }).click();
  await page.locator('.tabbed > .panel').waitFor();
  await settle(page);
}

/** Reads the digest of the displayed run in the export menu, without moving the focus or closing another menu. */
export async function digestIn(page: Page): Promise<string | null> {
  const menu = page.getByRole('button', { name: 'export', exact: true });
  const digest = page.locator('.copyable', { hasText: /^digest/ }).locator('code');
  // A run that arrives in the meantime replaces the header, and so closes the menu.
  return vi.waitFor(async () => {
    if ((await menu.getAttribute('aria-expanded')) === 'false') await menu.dispatchEvent('click');
    const text = await digest.getAttribute('title', { timeout: 1_000 });
    await menu.evaluate((button: HTMLElement) => button.ariaExpanded === 'true' && button.click());
    return text;
  }, 30_000);
}

/** A page opened from a file, with its console errors, warnings and network requests. */
export interface OpenedPage {
  readonly page: Page;
  readonly complaints: readonly string[];
  readonly requests: readonly string[];
  close(): Promise<void>;
}

export async function openPage(
  browser: Browser,
  html: string,
  options: BrowserContextOptions = {},
  address = '',
): Promise<OpenedPage> {
  const folder = await mkdtemp(join(tmpdir(), 'splitbrain-page-'));
  const file = join(folder, 'run.html');
  await writeFile(file, html);
  const context = await browser.newContext({ viewport: { width: 1440, height: 900 }, ...options });
  const page = await context.newPage();
  const complaints: string[] = [];
  const requests: string[] = [];
  page.on('console', (message) => {
    if (message.type() === 'error' || message.type() === 'warning') complaints.push(message.text());
  });
  page.on('pageerror', (error) => complaints.push(String(error)));
  page.on('request', (request) => requests.push(request.url()));
  await page.goto(pathToFileURL(file).href + address);
  // The visualizer renders asynchronously into `#app`; static reports are ready immediately.
  await page.locator('#app > *, body:not(:has(#app)) > *').first().waitFor({ state: 'attached' });
  await page.locator('#prerendered').waitFor({ state: 'detached' });
  await settle(page);
  return {
    page,
    complaints,
    requests,
    async close() {
      await context.close();
      await rm(folder, { recursive: true });
    },
  };
}
