import { setFlagsFromString } from 'node:v8';
import { isMainThread } from 'node:worker_threads';

/** Later versions have a quick optimizing compiler, and gain little. */
const SLOW_OPTIMIZER_NODE = 20;

/** These flags decide only when and how much V8 optimizes. It cannot report their usual values. */
const FLAGS = [
  { name: 'interrupt-budget', lighter: 100_000, usual: 67_584 },
  { name: 'max-inlined-bytecode-size-cumulative', lighter: 100, usual: 920 },
] as const;

/** The number of searches under way, which is above 1 in concurrent tests. */
let searches = 0;

/**
 * Makes the optimizing compiler of Node 20 do less during a search, and then restores its defaults. That compiler
 * otherwise takes two fifths of the CPU time of a hundred seeds.
 */
export async function withLighterOptimizer<Result>(search: () => Promise<Result>): Promise<Result> {
  if (!mayChangeFlags()) return search();
  if (searches++ === 0) setFlags('lighter');
  try {
    return await search();
  } finally {
    if (--searches === 0) setFlags('usual');
  }
}

/** Flags belong to the whole process, so a test in a worker thread changes none. A user's own values stay too. */
function mayChangeFlags(): boolean {
  const given = process.execArgv.join(' ').replaceAll('_', '-');
  const isChosenByUser = FLAGS.some(({ name }) => given.includes(`--${name}`));
  return parseInt(process.versions.node) === SLOW_OPTIMIZER_NODE && isMainThread && !isChosenByUser;
}

function setFlags(values: 'lighter' | 'usual'): void {
  for (const flag of FLAGS) setFlagsFromString(`--${flag.name}=${flag[values]}`);
}
