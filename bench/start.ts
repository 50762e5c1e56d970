// Measures the CPU time of whole commands: relative to `node -e 0`, or to another built checkout with `--against`.
//
// The parts `etcd` and `yjs` need `npm install --ignore-scripts --no-package-lock --prefix bench/library`.
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { median } from '../harness/statistics.js';
import { exitWithUsage, print, settingsOrUsage } from './terminal/command-line.js';
import { ROOT } from './root.js';
import { correctedTemplate } from './explanations/library-edits.js';
import { table, verdict } from './terminal/report.js';
import { timedCommand, timedNode } from './timing/timed-command.js';

const USAGE =
  'usage: npm run bench -- start [--against DIR [--only run|readme|applications|raft|hangs|etcd|yjs] [--rounds N]]';
const SHORT_ROUNDS = 10;
const RUN = ['run', 'raft/leader-crash'];
const README = ['fuzz', 'raft/leader-crash', '--bug', 'counts-votes-not-voters'];
const APPLICATIONS = [
  'bench/applications/orm.yaml',
  'bench/applications/cache.yaml',
  'examples/programs/orders/scenario.yaml',
  'bench/applications/computing.yaml',
];
/** The first seeds of a campaign load and compile the code, so their time is subtracted. */
const [WARM_UP_SEEDS, TIMED_SEEDS] = [2, 12];
const LIBRARY_SEEDS = 60;
/** Without this call, a leader that steps down leaves the calls of its clients hanging. */
const REJECTION = "reject(new Error('leadership was lost'))";

/** Returns CPU seconds. */
type Measure = () => number;

/** Runs a command in an empty folder, because a campaign would first repeat the failures of an earlier one. */
function seconds(checkout: string, words: readonly string[]): number {
  const folder = mkdtempSync(join(tmpdir(), 'splitbrain-bench-'));
  try {
    return timedCommand(checkout, folder, words[0] === 'fuzz' ? [...words, '--workers', '1'] : words).seconds;
  } finally {
    rmSync(folder, { recursive: true });
  }
}

function campaign(checkout: string, target: string, runs: number): number {
  return seconds(checkout, ['fuzz', target, '--runs', `${runs}`, '--keep-going', '--no-shrink']);
}

function warmSeed(checkout: string, file: string): number {
  const warmUp = campaign(checkout, file, WARM_UP_SEEDS);
  return (campaign(checkout, file, WARM_UP_SEEDS + TIMED_SEEDS) - warmUp) / TIMED_SEEDS;
}

/** Measures the corrected Raft of `new library`, in a folder that is removed afterwards. */
function withTemplate<T>(variant: 'correct' | 'hanging', measure: (scenarioFile: string) => T): T {
  const folder = correctedTemplate(mkdtempSync(join(tmpdir(), 'splitbrain-bench-')));
  try {
    const file = join(folder, 'raft.ts');
    const text = readFileSync(file, 'utf8');
    if (!text.includes(REJECTION)) throw new Error(`${file} does not contain ${REJECTION}`);
    if (variant === 'hanging') writeFileSync(file, text.replace(REJECTION, 'void reject'));
    return measure(join(folder, 'scenario.yaml'));
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** Interleaves two measurements, and reports the median of their ratios. */
function row(work: string, goal: number, rounds: number, baseline: Measure, measure: Measure): string[] {
  const pairs = Array.from({ length: rounds }, () => [baseline(), measure()] as const);
  const times = [0, 1].map((side) => `${(1000 * median(pairs.map((pair) => pair[side]!))).toFixed(0)} ms`);
  const ratio = median(pairs.map(([before, now]) => now / before));
  return [work, ...times, ratio.toFixed(2), verdict(ratio <= goal, `≤ ${goal}`)];
}

function besideNode(): string[][] {
  const nothing: Measure = () => timedNode(ROOT, ['-e', '0']).seconds;
  const [hundred, twoHundred] = [100, 200].map((runs) => campaign(ROOT, 'raft/leader-crash', runs)) as [number, number];
  return [
    row('--version', 1.5, SHORT_ROUNDS, nothing, () => seconds(ROOT, ['--version'])),
    row(RUN.join(' '), 5, SHORT_ROUNDS, nothing, () => seconds(ROOT, RUN)),
    row(
      'first 100 seeds of fuzz, beside the next 100',
      2,
      1,
      () => twoHundred - hundred,
      () => hundred,
    ),
  ];
}

function besideCheckout(other: string, names: readonly string[] | undefined, rounds: number): string[][] {
  const compared = (work: string, goal: number, count: number, measure: (checkout: string) => number): string[] =>
    row(
      work,
      goal,
      count,
      () => measure(other),
      () => measure(ROOT),
    );
  const library = (name: string, goal: number, file: string): string[][] => [
    compared(`${LIBRARY_SEEDS} seeds of ${name}`, goal, rounds, (checkout) => campaign(checkout, file, LIBRARY_SEEDS)),
  ];
  const parts: Readonly<Record<string, () => string[][]>> = {
    run: () => [compared(RUN.join(' '), 0.6, SHORT_ROUNDS, (checkout) => seconds(checkout, RUN))],
    readme: () => [compared("the README's command", 0.75, rounds, (checkout) => seconds(checkout, README))],
    applications: () =>
      APPLICATIONS.map((file) =>
        compared(`a warm seed of ${file}`, 0.75, rounds, (checkout) => warmSeed(checkout, join(ROOT, file))),
      ),
    raft: () => withTemplate('correct', (file) => library("the template's Raft", 0.6, file)),
    hangs: () => withTemplate('hanging', (file) => library("the template's Raft, with hangs", 0.6, file)),
    etcd: () => library("a port of etcd's Raft, with hangs", 0.6, join(ROOT, 'bench/library/etcd.yaml')),
    yjs: () => library('Yjs', 0.8, join(ROOT, 'bench/library/yjs.yaml')),
  };
  const chosen = (names ?? Object.keys(parts)).map((name) => parts[name] ?? exitWithUsage(USAGE));
  // This fills the caches on disk.
  for (const checkout of [other, ROOT]) campaign(checkout, 'raft/leader-crash', 1);
  return chosen.flatMap((part) => part());
}

const { against, only, rounds } = settingsOrUsage(USAGE, () => {
  const text = { type: 'string' } as const;
  const { values } = parseArgs({ options: { against: text, only: { ...text, multiple: true }, rounds: text } });
  const count = Number(values.rounds ?? 3);
  if (!Number.isInteger(count) || count < 1)
    throw new Error(`--rounds: expected a positive integer, got ${values.rounds}`);
  return { ...values, rounds: count };
});
print(table(against === undefined ? besideNode() : besideCheckout(resolve(against), only, rounds)));
