import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ROOT } from './contestants.js';
import { childrenCpuMs } from './cpu-clock.js';
import { table } from './report.js';

/** Measures the CPU time of whole commands relative to `node -e 0`, and the warm-up cost of a campaign. */

const ROUNDS = 10;
const SPLITBRAIN = join(ROOT, 'bin/splitbrain.js');
/** Each goal is the maximum CPU time as a multiple of `node -e 0`. */
const COMMANDS = [
  { words: ['--version'], goal: 1.5 },
  { words: ['run', 'raft/leader-crash', '--seed', '42'], goal: 5 },
];
const SEEDS_GOAL = 2;

/** With these variables, Node reads certificates or more code at every start, which would inflate the baseline. */
const { NODE_EXTRA_CA_CERTS: _, NODE_OPTIONS: __, ...env } = process.env;

function cpuMsOf(args: readonly string[]): number {
  const before = childrenCpuMs();
  const { status, stderr } = spawnSync(process.execPath, args, { encoding: 'utf8', env });
  if (status !== 0) throw new Error(`node ${args.join(' ')} exited with status ${status}: ${stderr}`);
  return childrenCpuMs() - before;
}

/** Runs every command once per round and returns the total for each. */
function measured(commands: readonly (readonly string[])[], rounds: number): number[] {
  const sums = commands.map(() => 0);
  for (let round = 0; round < rounds; round++) {
    commands.forEach((command, i) => (sums[i]! += cpuMsOf(command)));
  }
  return sums;
}

const [nothing, ...times] = measured([['-e', '0'], ...COMMANDS.map(({ words }) => [SPLITBRAIN, ...words])], ROUNDS);
const folder = mkdtempSync(join(tmpdir(), 'splitbrain-bench-'));
const campaign = (runs: number): string[] => [
  SPLITBRAIN,
  'fuzz',
  'raft/leader-crash',
  '--runs',
  `${runs}`,
  '--out',
  folder,
];
const [hundred, twoHundred] = measured([campaign(100), campaign(200)], 1);
rmSync(folder, { recursive: true });

const row = (what: string, multiple: number, goal: number): string[] => [
  what,
  `${multiple.toFixed(1)} ×`,
  `${multiple <= goal ? '✓' : '✗'} ≤ ${goal}`,
];
const rows = [
  ...COMMANDS.map(({ words, goal }, i) => row(`splitbrain ${words.join(' ')}`, times[i]! / nothing!, goal)),
  row('first 100 seeds of fuzz, relative to the next 100', hundred! / (twoHundred! - hundred!), SEEDS_GOAL),
];
process.stdout.write(`node -e 0   ${(nothing! / ROUNDS).toFixed(0)} ms\n${table(rows)}\n`);
