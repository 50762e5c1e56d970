import { readdirSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vitest/config';
import { SLOW_TESTS } from './tests/slow-tests.js';
import { V8_FLAGS } from './tools/v8-flags.js';

/** `SOAK` multiplies the size of randomized tests, and so the timeout. Timer delays are limited to 31 bits. */
const testTimeout = Math.min(60_000 * Number(process.env['SOAK'] ?? 1), 2 ** 31 - 1);

/** The tests of a user's own protocol or program in the checkout, as `splitbrain new` writes them. */
const USER_TESTS = '*/*.test.{js,ts}';

/**
 * Tests that call `vi.mock` or `vi.hoisted`, and so need a process of their own. All other tests share processes and
 * their optimized code. This halves their time, and also checks that no state leaks from one run into another.
 */
const ISOLATED_TESTS = ['tests/cli/bad-protocols.test.ts', 'tests/runner/workers/worker.test.ts', USER_TESTS];

const QUICK_TESTS = readdirSync(new URL('tests', import.meta.url), { recursive: true, encoding: 'utf8' })
  .map((path) => `tests/${path.replaceAll('\\', '/')}`)
  .filter((path) => /\.test\.tsx?$/.test(path) && !path.includes('/node_modules/') && !SLOW_TESTS.includes(path));

/** `npm test` uses the mode "quick" and `npm run test:full` the mode "full". Plain `vitest` runs any test. */
const SKIPPED_IN_MODE: Record<string, readonly string[]> = { quick: SLOW_TESTS, full: [...QUICK_TESTS, USER_TESTS] };

/** `.ci/run` needs a report of `npm test`, and runs that command without options. */
const REPORT_FILE = process.env['SPLITBRAIN_TEST_REPORT'];
// Some tests start vitest themselves, and must not write to that file.
delete process.env['SPLITBRAIN_TEST_REPORT'];

// No test contacts another host, and with this variable Node 20 parses every certificate in each process that it starts.
delete process.env['NODE_EXTRA_CA_CERTS'];

// The launcher enables Node's compile cache, but most tests start their worker threads without the launcher.
process.env['NODE_COMPILE_CACHE'] ??= fileURLToPath(new URL('node_modules/.cache/node', import.meta.url));

/** The projects do not extend the root's options, because an inherited `maxWorkers` would override `--maxWorkers`. */
const PROJECT_OPTIONS = {
  testTimeout,
  hookTimeout: 60_000,
  // Failures show long messages and values in full.
  chaiConfig: { truncateThreshold: 400 },
  // HTML reports embed their style sheets, which vitest would otherwise replace with empty strings.
  css: true,
  pool: 'forks',
  execArgv: V8_FLAGS,
  server: { deps: { external: [/\/dist\//] } },
};

export default defineConfig(({ mode }) => {
  const skipped = ['**/node_modules/**', ...(SKIPPED_IN_MODE[mode] ?? [])];
  return {
    test: {
      globalSetup: ['tests/global-setup.js'],
      ...(REPORT_FILE !== undefined && { reporters: ['default', 'json'], outputFile: REPORT_FILE }),
      // The default is one less than the number of cores, which would halve the speed on two cores.
      maxWorkers: '100%',
      // Projects run in alphabetical order. The second has hundreds of short files, which keep every core busy.
      projects: [
        { test: { ...PROJECT_OPTIONS, name: 'isolated', include: ISOLATED_TESTS, exclude: [...skipped] } },
        {
          test: {
            ...PROJECT_OPTIONS,
            name: 'native',
            include: ['tests/**/*.test.{ts,tsx}'],
            exclude: [...ISOLATED_TESTS, ...skipped],
            isolate: false,
            setupFiles: ['tests/setup.js'],
            experimental: { viteModuleRunner: false, nodeLoader: false },
          },
        },
      ],
    },
  };
});
