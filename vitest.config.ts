import { globSync } from 'tinyglobby';
import { defineConfig } from 'vitest/config';
import { SLOW_TESTS } from './tests/slow-tests.js';

/** `SOAK` multiplies the size of randomized tests, and so the timeout. Timer delays are limited to 31 bits. */
const testTimeout = Math.min(60_000 * Number(process.env['SOAK'] ?? 1), 2 ** 31 - 1);

/** The second pattern finds the tests of a user's own protocol in the checkout, as `splitbrain new` writes them. */
const ALL_TESTS = ['tests/**/*.test.{ts,tsx}', '*/*.test.ts'];

/**
 * Simulation code keeps no state between runs, so its tests can share a process and its optimized code. This halves
 * their time, and also checks that no state leaks from one run into another.
 */
const SIMULATION_TESTS = 'tests/{bench,checkers,engine,laws,protocols,scenarios,search,teaching}/**/*.test.ts';

/** Simulation tests that call `vi.mock`, and so need a process of their own. */
const MOCKING_TESTS = 'tests/scenarios/**/properties-budget.test.ts';

export default defineConfig(({ mode }) => {
  const find = (patterns: string | readonly string[], ignore: readonly string[] = []): string[] =>
    globSync(patterns, { cwd: import.meta.dirname, ignore: [...ignore, 'node_modules'] });
  // `npm test` uses the mode "quick" and `npm run test:full` the mode "full". Plain `vitest` runs any test.
  const selected = mode === 'quick' ? find(ALL_TESTS, SLOW_TESTS) : find(mode === 'full' ? SLOW_TESTS : ALL_TESTS);
  const simulation = find(SIMULATION_TESTS, [MOCKING_TESTS]);
  return {
    test: {
      globalSetup: ['tests/global-setup.js'],
      testTimeout,
      hookTimeout: 60_000,
      // Failures show long messages and values in full.
      chaiConfig: { truncateThreshold: 400 },
      // HTML reports embed their style sheets, which vitest would otherwise replace with empty strings.
      css: true,
      pool: 'forks',
      // The default is one less than the number of cores, which would halve the speed on two cores.
      maxWorkers: '100%',
      server: { deps: { external: [/\/dist\//] } },
      projects: [
        {
          extends: true,
          test: {
            name: 'shared',
            include: selected.filter((file) => simulation.includes(file)),
            isolate: false,
            execArgv: ['--enable-source-maps', '--import', import.meta.resolve('./tools/register-typescript.js')],
            experimental: { viteModuleRunner: false, nodeLoader: false },
          },
        },
        { extends: true, test: { name: 'isolated', include: selected.filter((file) => !simulation.includes(file)) } },
      ],
    },
  };
});
