// `npm run screenshots` makes the pictures in docs/images, except the drawings disk.svg and engine.svg.
// `npm run screenshots -- cap.png` makes only that picture. The animation needs ffmpeg.

import { execFileSync, spawnSync } from 'node:child_process';
import { copyFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { chromium, type Page } from 'playwright-core';
import { CHROMIUM_FLAGS, CHROMIUM_PATH } from '../browser/chromium-flags.js';
import { editOf } from '../docs/shown-edits.js';
import { fencesOf, type Fence } from '../tidy/repository.js';

const ROOT = fileURLToPath(new URL('../../', import.meta.url));
const VISUALIZER = pathToFileURL(join(ROOT, 'dist/visualizer/page.html')).href;
const WINDOW = { width: 1280, height: 720 };
/** The time for panels that load on demand to appear. */
const SETTLE_MS = 1_000;
const RECORDING_MS_MAX = 300_000;
/** Makes a GIF small enough for a README, with fewer frames, fewer pixels and one palette for all frames. */
const GIF_FILTER =
  'fps=25/3,scale=896:-1:flags=area,split[frames][copy];[copy]palettegen=max_colors=64[palette];' +
  '[frames][palette]paletteuse=dither=none';

/** Writes a picture to the given path in the current folder, which is empty and temporary. */
type Picture = (path: string) => Promise<void> | void;

interface Screenshot {
  readonly address: string;
  readonly height?: number;
  prepare?(page: Page): Promise<void>;
}

/** Runs the command, and accepts the status of a violation, because some pictures show one. */
function splitbrain(...argv: string[]): void {
  const { status } = spawnSync(process.execPath, [join(ROOT, 'bin/splitbrain.js'), ...argv], { stdio: 'inherit' });
  if (status !== 0 && status !== 1) throw new Error(`splitbrain ${argv.join(' ')} exited with ${status}`);
}

function fencesOfPage(page: string): Fence[] {
  return fencesOf(page, readFileSync(join(ROOT, page), 'utf8'));
}

/** Writes the YAML block whose first line is the given file name. */
function writeShownFile(fences: readonly Fence[], name: string): void {
  const fence = fences.find(({ text }) => text.startsWith(`# ${name}\n`));
  if (fence === undefined) throw new Error(`the page has no block that starts with "# ${name}"`);
  writeFileSync(name, fence.text);
}

async function visit(url: string, viewport: typeof WINDOW, work: (page: Page) => Promise<unknown>): Promise<void> {
  const browser = await chromium.launch({ executablePath: CHROMIUM_PATH, args: [...CHROMIUM_FLAGS] });
  try {
    const page = await browser.newPage({ viewport, reducedMotion: 'reduce' });
    await page.goto(url);
    await page.locator('main').waitFor();
    await work(page);
  } finally {
    await browser.close();
  }
}

function screenshot({ address, height = WINDOW.height, prepare }: Screenshot): Picture {
  return (path) =>
    visit(VISUALIZER + address, { ...WINDOW, height }, async (page) => {
      await prepare?.(page);
      await page.waitForTimeout(SETTLE_MS);
      await page.screenshot({ path });
    });
}

async function solveTask(page: Page): Promise<void> {
  await page.getByRole('button', { name: 'show solution' }).click();
  await page.getByRole('button', { name: 'skip to the outcome' }).click();
  await page.locator('.is-met').waitFor();
}

function animation(address: string): Picture {
  return async (path) => {
    await visit(VISUALIZER + address, WINDOW, async (page) => {
      await page.emulateMedia({ reducedMotion: 'no-preference' });
      await page.getByRole('button', { name: 'export' }).click();
      const download = page.waitForEvent('download', { timeout: RECORDING_MS_MAX });
      await page.getByRole('button', { name: 'save GIF' }).click();
      await (await download).saveAs('saved.gif');
    });
    execFileSync('ffmpeg', ['-v', 'error', '-i', 'saved.gif', '-filter_complex', GIF_FILTER, path]);
  };
}

/** The report of `cap`, from its title down to the legend of its table. */
async function capTable(path: string): Promise<void> {
  splitbrain('cap', '--brief', '--html', 'cap.html');
  const width = 1040;
  await visit(pathToFileURL('cap.html').href, { ...WINDOW, width }, async (page) => {
    const height = await page.locator('.picture-legend').evaluate((legend) => legend.getBoundingClientRect().bottom);
    await page.screenshot({ path, fullPage: true, clip: { x: 0, y: 0, width, height: height + 8 } });
  });
}

function studyFigure(study: string, figure: string): Picture {
  return (path) => {
    splitbrain('study', study, '--out', 'study');
    copyFileSync(join('study/figures', figure), path);
  };
}

/** Follows the guide to forks up to its study. */
async function electionTimes(path: string): Promise<void> {
  const fences = fencesOfPage('docs/guides/forks.md');
  splitbrain('new', 'my-raft', '--from', 'raft');
  for (const edit of fences.map(editOf)) {
    if (edit?.file.startsWith('my-raft/')) writeFileSync(edit.file, edit.apply(readFileSync(edit.file, 'utf8')));
  }
  writeShownFile(fences, 'failover.yaml');
  writeShownFile(fences, 'elections.yaml');
  await studyFigure('elections.yaml', 'distribution-new-leader.svg')(path);
}

function goodput(path: string): void {
  writeShownFile(fencesOfPage('docs/reference/load.md'), 'spike.yaml');
  splitbrain('capacity', 'spike.yaml', '--vary', 'parts.retry.options.retryBudget=null,0.1', '--plot', path);
}

function retryStorm(...flags: string[]): Picture {
  return (path) => {
    splitbrain('run', join(ROOT, 'examples/retry-storm.yaml'), '--trace', 'run.jsonl', ...flags);
    splitbrain('export', 'run.jsonl', '--to', 'parts-svg', '--part', 'edge', '--out', path);
  };
}

/** The pictures, by their names in docs/images. */
const PICTURES: Readonly<Record<string, Picture>> = {
  'cap-lesson.png': screenshot({
    address: '#lesson=cap',
    async prepare(page) {
      await page.getByRole('radio', { name: 'From neither' }).check();
      await solveTask(page);
    },
  }),
  'lesson.png': screenshot({ address: '#lesson=why-majorities&step=2', prepare: solveTask }),
  'lesson-question.png': screenshot({
    address: '#lesson=two-phase-commit&step=3',
    prepare: (page) => page.getByRole('radio', { name: 'Abort' }).check(),
  }),
  'lesson-figure-8.png': screenshot({ address: '#lesson=figure-8&step=6' }),
  'page.png': screenshot({
    address: '#scenario=raft/bug-stale-read&bug=reads-local&view=inspect&state=fields',
    height: 800,
  }),
  'playground.png': screenshot({
    address: '#exercise=register',
    // At this height, no line of the exercise is cut in half.
    height: 734,
    async prepare(page) {
      await page.locator('button.main').click();
      await page.locator('.goals li').last().getByRole('button', { name: 'view run' }).scrollIntoViewIfNeeded();
    },
  }),
  // The client writes only once, and the run ends when the followers know of the second leader's first commit.
  'stage.gif': animation('#scenario=raft/intro-with-crash&set.clients.think=1s&set.until=670ms&view=stage'),
  'cap.png': capTable,
  'goodput.svg': goodput,
  'retry-storm.svg': retryStorm(),
  'retry-budget.svg': retryStorm('--set', 'parts.retry.options.retryBudget=0.1'),
  'study-candidates.svg': electionTimes,
  'study-crash.svg': studyFigure(join(ROOT, 'examples/consensus-study/crash.yaml'), 'throughput-over-time.svg'),
  'study-fleet.svg': studyFigure(join(ROOT, 'examples/trace-study/fleet.yaml'), 'metric-downtime.svg'),
  'study-load.svg': studyFigure(join(ROOT, 'examples/consensus-study/load.yaml'), 'latency-throughput-p50.svg'),
};

const named = process.argv.slice(2);
for (const name of named.length > 0 ? named : Object.keys(PICTURES)) {
  const picture = PICTURES[name];
  if (picture === undefined) throw new Error(`expected one of ${Object.keys(PICTURES).join(', ')}, got ${name}`);
  const folder = mkdtempSync(join(tmpdir(), 'splitbrain-picture-'));
  process.chdir(folder);
  try {
    await picture(name);
    copyFileSync(name, join(ROOT, 'docs/images', name));
  } finally {
    process.chdir(ROOT);
    rmSync(folder, { recursive: true });
  }
}
