import { execFileSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { defineScenario, runScenario } from '../../../../harness/index.js';
import { definePrograms, inMacrotask } from '../../../../host/api/runtime.js';
import { folderWith, printed } from '../../programs.js';
import { byTier } from '../../../optional.js';

// The other comparisons with Node make one call at a time, and show that we do nothing that Node would not. This one
// shows the opposite direction: whatever Node does with two concurrent operations, some seed does too.

const PROGRAM = fileURLToPath(new URL('run-pair.cjs', import.meta.url));
const SOAK = Number(process.env['SOAK'] ?? 1);
const PAIRS = byTier(15, 60) * SOAK;
const REAL_TRIALS = 25;
const TRIALS_PER_SEED = 25;
/** The search ends as soon as it has found every outcome, which for most pairs takes one seed. */
const SEEDS_MAX = 2000;

interface Pair {
  /** The step in whose callback both operations start. It decides the phase of the event loop. */
  readonly startsAfter: string;
  readonly fixture: 'file' | 'directory';
  readonly operations: readonly (readonly string[])[];
}

const stepsOf = (names: string): fc.Arbitrary<string> => fc.constantFrom(...names.split(' '));
const onFile = stepsOf(
  'readFile promises.readFile readFileSync stat writeFile writeFileSync appendFile copyFile rename unlink',
);
const onDirectory = stepsOf('mkdir rm readdir opendir');
const onLoop = stepsOf('setTimeout setImmediate nextTick tcp udp stat');

/** Both operations take their steps from one family, so that they conflict. */
function pairOf(step: fc.Arbitrary<string>, fixture: Pair['fixture'] = 'file'): fc.Arbitrary<Pair> {
  const operations = fc.tuple(fc.tuple(step, step), fc.array(step, { minLength: 1, maxLength: 2 }));
  return fc.record({
    startsAfter: stepsOf('setTimeout setImmediate tcp stat'),
    fixture: fc.constant(fixture),
    operations,
  });
}

const anyPair = fc.oneof(
  pairOf(onFile),
  pairOf(onDirectory, 'directory'),
  pairOf(onLoop),
  pairOf(fc.oneof(onFile, onLoop)),
);

function realOutcomes(pairs: readonly Pair[], trials: number): string[][] {
  const env = { FOLDER: folderWith({}), JOB: JSON.stringify({ pairs, trials, isReal: true }) };
  return JSON.parse(execFileSync(process.execPath, [PROGRAM], { env, encoding: 'utf8' })) as string[][];
}

/** Returns those of the outcomes that no seed gives. */
function neverSimulated(pair: Pair, outcomes: readonly string[], seedsMax = SEEDS_MAX) {
  const env = { FOLDER: '/tmp', JOB: JSON.stringify({ pairs: [pair], trials: TRIALS_PER_SEED }) };
  const protocol = definePrograms({ base: PROGRAM, programs: PROGRAM, env });
  const scenario = defineScenario({ name: 'pair', summary: 'A pair.', nodes: 1, until: '10s', protocol });
  const missing = new Set(outcomes);
  return inMacrotask(() => {
    for (let seed = 1; seed <= seedsMax && missing.size > 0; seed++) {
      const run = runScenario(scenario, {
        seed: String(seed),
        trace: 'events',
      });
      const [simulated] = JSON.parse(printed(run).at(-1)!) as [string[]];
      for (const outcome of simulated) missing.delete(outcome);
    }
    return [...missing];
  });
}

describe.runIf(process.platform === 'linux')('an outcome of two concurrent operations on real Node', () => {
  test('occurs for some seed', { timeout: 300_000 * SOAK }, async () => {
    const pairs = await fc.sample(anyPair, { seed: SOAK, numRuns: PAIRS });
    const real = realOutcomes(pairs, REAL_TRIALS);
    // Pairs with a single outcome would show nothing.
    expect(real.filter((outcomes) => outcomes.length > 1).length).toBeGreaterThan(PAIRS / 10);
    const missing: string[] = [];
    for (const [i, pair] of pairs.entries())
      for (const outcome of await neverSimulated(pair, real[i]!)) missing.push(`${JSON.stringify(pair)}: ${outcome}`);
    expect(missing).toEqual([]);
  });

  test('may have a stale result', async () => {
    const pair: Pair = {
      startsAfter: 'stat',
      fixture: 'file',
      operations: [
        ['stat', 'writeFileSync'],
        ['stat', 'writeFileSync'],
      ],
    };
    const stale = 'A:stat(2) A:writeFileSync() B:stat(2) B:writeFileSync(); f=ssss g=none';
    expect(realOutcomes([pair], 200)[0]).toContain(stale);
    expect(await neverSimulated(pair, [stale], 20)).toEqual([]);
  });
});
