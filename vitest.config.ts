import { defineConfig } from 'vitest/config';
import { SLOW_TESTS } from './tests/slow-tests.js';

/** `SOAK` multiplies the size of randomized tests, and so the timeout. Timer delays are limited to 31 bits. */
const testTimeout = Math.min(60_000 * Number(process.env['SOAK'] ?? 1), 2 ** 31 - 1);

/** The second pattern finds the tests of a user's own protocol in the checkout, as `splitbrain new` writes them. */
const ALL_TESTS = ['tests/**/*.test.{ts,tsx}', '*/*.test.ts'];

/**
 * The code in these folders keeps no state between runs, so its tests can share a process and its optimized code. This
 * halves their time, and also checks that no state leaks from one run into another.
 */
const SHARED_FOLDERS = [
  'bench',
  'checkers',
  'engine',
  'laws',
  'protocols',
  'report',
  'scenarios',
  'search',
  'teaching',
  'tidy',
  'types',
];
const SHARED_TESTS = SHARED_FOLDERS.map((folder) => `tests/${folder}/**/*.test.ts`);

/** Tests in those folders that call `vi.mock`, and so need a process of their own. */
const MOCKING_TESTS = ['tests/scenarios/**/properties-budget.test.ts'];

// `npm test` uses the mode "quick" and `npm run test:full` the mode "full". Plain `vitest` runs any test.
export default defineConfig(({ mode }) => {
  const slowSharedTests = SLOW_TESTS.filter((pattern) => SHARED_FOLDERS.includes(pattern.split('/')[1]!));
  const skipped = mode === 'quick' ? SLOW_TESTS : [];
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
            include: mode === 'full' ? slowSharedTests : SHARED_TESTS,
            exclude: [...MOCKING_TESTS, ...skipped],
            isolate: false,
            execArgv: ['--enable-source-maps', '--import', import.meta.resolve('./tools/register-typescript.js')],
            experimental: { viteModuleRunner: false, nodeLoader: false },
          },
        },
        {
          extends: true,
          test: {
            name: 'isolated',
            include: mode === 'full' ? [...SLOW_TESTS] : ALL_TESTS,
            exclude: [...SHARED_TESTS, ...skipped],
          },
        },
        { extends: true, test: { name: 'mocking', include: mode === 'full' ? [] : MOCKING_TESTS } },
      ],
    },
  };
});
