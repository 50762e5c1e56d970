import { defineConfig } from 'vitest/config';

// Limits of timers are of 31 bits.
const soakTimeout = Math.min(60_000 * Number(process.env['SOAK'] ?? 1), 2 ** 31 - 1);

/**
 * Rooms without state outside of a run, as all that may run in a simulation is. Their tests share a process, with its modules and all that
 * the compiler has learned, which saves more than half of the time; and that the state of one test reaches no other is tested on the way.
 */
const SHARING = [
  'bench',
  'checkers',
  'engine',
  'laws',
  'protocols',
  'scenarios',
  'search',
  'teaching',
].map((room) => `tests/${room}/**/*.test.ts`);
/** A protocol of one's own, in a folder beside these rooms: from the tutorial, or from `splitbrain new`. */
const OWN = '*/*.test.ts';
/** … but for those that put something else in a module's place. */
const MOCKING = ['tests/scenarios/properties-budget.test.ts'];

export default defineConfig({
  test: {
    // Failures show long messages and values in full.
    chaiConfig: { truncateThreshold: 400 },
    globalSetup: ['tests/global-setup.ts'],
    testTimeout: soakTimeout,
    hookTimeout: 60_000,
    // Pages hold their style sheets. Else these would be empty here.
    css: true,
    pool: 'forks',
    // One less is usual, which on two cores is one.
    maxWorkers: '100%',
    // What is built is run as it is.
    server: { deps: { external: [/\/dist\//] } },
    projects: [
      { extends: true, test: { name: 'sharing', include: SHARING, exclude: MOCKING, isolate: false } },
      { extends: true, test: { name: 'alone', include: ['tests/**/*.test.{ts,tsx}', OWN], exclude: SHARING } },
      { extends: true, test: { name: 'mocking', include: MOCKING } },
    ],
  },
});
