import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { chromium, type Browser, type CDPSession, type Page } from 'playwright-core';
import { CHROMIUM_FLAGS, CHROMIUM_PATH } from '../tests/browser/chromium-flags.js';
import { ROOT } from './root.js';
import { table } from './terminal/report.js';

/** Measures the time that the visualizer needs to open a long run, and to draw each frame, in both of its views. */

const FRAMES = 100;
const PLAYBACK_FRAMES_MAX = 600;
/** The goal for the 95th percentile of script time per frame. */
const GOAL_MS = 16;

const RUNS = [
  { says: '20 nodes, 22 s', settings: ['nodes=20', 'until=22s'] },
  { says: '500 nodes, 1 s', settings: ['nodes=500', 'until=1s'] },
] as const;

/** Waits until the browser has drawn the page. */
const frame = (page: Page): Promise<void> =>
  page.evaluate(() => new Promise<void>((done) => requestAnimationFrame(() => requestAnimationFrame(() => done()))));

/** Returns the CPU time that the browser's main thread spends during `action`, in script and in total. */
async function cpuMs(devtools: CDPSession, action: () => Promise<void>): Promise<{ script: number; total: number }> {
  const read = async (): Promise<Map<string, number>> =>
    new Map((await devtools.send('Performance.getMetrics')).metrics.map(({ name, value }) => [name, value]));
  const before = await read();
  await action();
  const after = await read();
  const spentMs = (name: string): number => 1_000 * (after.get(name)! - before.get(name)!);
  return { script: spentMs('ScriptDuration'), total: spentMs('TaskDuration') };
}

async function openDevtools(page: Page): Promise<CDPSession> {
  const devtools = await page.context().newCDPSession(page);
  await devtools.send('Performance.enable', { timeDomain: 'threadTicks' });
  return devtools;
}

/** Returns the script time of the frame after each action, in milliseconds and in ascending order. */
async function scriptMs(page: Page, action: (index: number) => Promise<void>): Promise<number[]> {
  const devtools = await openDevtools(page);
  const times: number[] = [];
  for (let index = 0; index < FRAMES; index++) {
    const { script } = await cpuMs(devtools, () => action(index).then(() => frame(page)));
    times.push(script);
  }
  await devtools.detach();
  return times.sort((a, b) => a - b);
}

/** Plays the run until it ends or `PLAYBACK_FRAMES_MAX` frames have been drawn, and returns the number of frames. */
function play(page: Page): Promise<number> {
  return page.evaluate(async (framesMax) => {
    const button = document.querySelector<HTMLButtonElement>('.transport .play')!;
    button.click();
    let frames = 0;
    do await new Promise(requestAnimationFrame);
    while (++frames < framesMax && button.ariaLabel === 'Pause');
    return frames;
  }, PLAYBACK_FRAMES_MAX);
}

/** Opens a run in one view, and measures the time until that view is drawn. */
async function open(browser: Browser, file: string, view: 'inspect' | 'stage'): Promise<[Page, string]> {
  const page = await browser.newPage({ viewport: { width: 1440, height: 900 } });
  const devtools = await openDevtools(page);
  const begun = performance.now();
  const { total } = await cpuMs(devtools, async () => {
    await page.goto(`${pathToFileURL(file).href}#view=${view}`);
    await page.waitForFunction(() => document.querySelector('.scene svg') !== null);
    await frame(page);
  });
  const [elapsed, cpu] = [performance.now() - begun, total].map((ms) => (ms / 1_000).toFixed(1));
  await devtools.detach();
  return [page, `${view} opens in ${elapsed} s (main thread ${cpu} s)`];
}

/** Drags the scrubber over the whole run, after a jump to the end that completes the snapshots. */
async function scrub(page: Page): Promise<string> {
  await page.keyboard.press('End');
  await frame(page);
  const times = await scriptMs(page, (index) =>
    page.evaluate((fraction) => {
      const slider = document.querySelector<HTMLInputElement>('input[type=range]')!;
      slider.value = String(fraction * Number(slider.max));
      requestAnimationFrame(() => slider.dispatchEvent(new Event('input', { bubbles: true })));
    }, index / FRAMES),
  );
  return summary('scrub', times);
}

function summary(what: string, times: readonly number[]): string {
  const p95 = times[Math.floor(0.95 * FRAMES)]!;
  return `${what} ${times[FRAMES / 2]!.toFixed(1)}, p95 ${p95.toFixed(1)} ms ${p95 <= GOAL_MS ? '✓' : '✗'} ≤ ${GOAL_MS}`;
}

/** The Stage is drawn in SVG, so its frame time includes style, layout and paint as well as script. */
async function measureStage(browser: Browser, file: string): Promise<string[]> {
  const [page, opened] = await open(browser, file, 'stage');
  await page.keyboard.press('Home');
  await frame(page);
  let frames = 0;
  const { script, total } = await cpuMs(await openDevtools(page), async () => {
    frames = await play(page);
  });
  const scrubbed = await scrub(page);
  await page.close();
  const mean = (ms: number): string => (ms / frames).toFixed(1);
  return [opened, `play ${mean(total)} ms, of which script ${mean(script)} (${frames} frames)`, scrubbed];
}

async function measureInspect(browser: Browser, file: string): Promise<string[]> {
  const [page, opened] = await open(browser, file, 'inspect');
  const scrubbed = await scrub(page);
  await page.keyboard.press('Home');
  const diagram = page.getByRole('region', { name: 'Messages over time' });
  const { x, y, width } = (await diagram.locator('canvas').last().boundingBox())!;
  const events = /of (\d+)/.exec(await page.getByTestId('event-number').innerText())![1]!;
  await diagram.getByRole('button', { name: 'fit' }).click();
  await page.mouse.move(x + width / 2, y + 100);
  const zoom = await scriptMs(page, (index) => page.mouse.wheel(0, index < FRAMES / 2 ? -80 : 80));
  await page.mouse.wheel(0, -150);
  const pan = await scriptMs(page, (index) => page.mouse.wheel(index % 8 < 4 ? 40 : -40, 0));
  const step = await scriptMs(page, () => page.keyboard.press('ArrowRight'));
  await page.close();
  return [
    `${Number(events).toLocaleString('en')} events`,
    opened,
    summary('zoom', zoom),
    summary('pan', pan),
    summary('step', step),
    scrubbed,
  ];
}

if (!existsSync(CHROMIUM_PATH)) {
  process.stderr.write(`no browser at ${CHROMIUM_PATH}: set CHROMIUM_PATH`);
  process.exit(2);
}
const folder = mkdtempSync(join(tmpdir(), 'splitbrain-bench-'));
const browser = await chromium.launch({ executablePath: CHROMIUM_PATH, args: [...CHROMIUM_FLAGS] });
try {
  const rows: string[][] = [];
  for (const { says, settings } of RUNS) {
    const file = join(folder, 'run.html');
    const set = settings.flatMap((setting) => ['--set', setting]);
    const words = [join(ROOT, 'bin/splitbrain.js'), 'run', 'raft/happy-path', ...set, '--html', file];
    const { status, stderr } = spawnSync(process.execPath, words, { encoding: 'utf8' });
    // With 500 nodes there is no leader after one second, so the run exits with status 1. It can still be displayed.
    if (status !== 0 && status !== 1) throw new Error(`the run with ${says} exited with status ${status}: ${stderr}`);
    const size = `${(statSync(file).size / 1e6).toFixed(1)} MB`;
    rows.push([says, size, ...(await measureInspect(browser, file)), ...(await measureStage(browser, file))]);
  }
  process.stdout.write(`${table(rows)}\n`);
} finally {
  await browser.close();
  rmSync(folder, { recursive: true });
}
