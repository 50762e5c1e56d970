import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vitest/config';
import { parseCLI } from 'vitest/node';
import { filesOf, ISOLATED_TESTS, SUBJECTS } from './tests/subjects.js';
import { V8_FLAGS } from './tools/v8-flags.js';

/** The tests of a user's own protocol or program in the checkout, as `splitbrain new` writes them. */
const USER_TESTS = '*/*.test.{js,ts}';

/** `.ci/run` needs a report of `npm test`, and runs that command without options. */
const REPORT_FILE = process.env['SPLITBRAIN_TEST_REPORT'];
// Some tests start vitest themselves, and must not write to that file.
delete process.env['SPLITBRAIN_TEST_REPORT'];

/** CI must pass on a busy machine. It runs `npm test` without the variable `CI`, but with a report. */
const TIMEOUT_MS = (process.env['CI'] ?? REPORT_FILE) === undefined ? 60_000 : 300_000;
/** `SOAK` multiplies the size of randomized tests, and so the timeout. Timer delays are limited to 31 bits. */
const testTimeout = Math.min(TIMEOUT_MS * Number(process.env['SOAK'] ?? 1), 2 ** 31 - 1);

// The launcher enables Node's compile cache, but most tests start their worker threads without the launcher.
process.env['NODE_COMPILE_CACHE'] ??= fileURLToPath(new URL('node_modules/.cache/node', import.meta.url));

/** The projects do not extend the root's options, because an inherited `maxWorkers` would override `--maxWorkers`. */
const PROJECT_OPTIONS = {
  testTimeout,
  hookTimeout: TIMEOUT_MS,
  // With the default of one second, `expect.poll` would fail on a busy machine.
  expect: { poll: { timeout: 30_000 } },
  // Failures show long messages and values in full.
  chaiConfig: { truncateThreshold: 400 },
  // HTML reports embed their style sheets, which vitest would otherwise replace with empty strings.
  css: true,
  pool: 'forks',
  execArgv: V8_FLAGS,
  server: { deps: { external: [/\/dist\//] } },
};

/** Test files share processes and their optimized code. This halves their time, and checks that no state leaks. */
const SHARED_PROCESSES = {
  isolate: false,
  setupFiles: ['tests/setup.js'],
  experimental: { viteModuleRunner: false, nodeLoader: false },
};

/** Returns true if the command line names files or projects, as in `npm test -- tests/host/cli`. */
function namesTests(): boolean {
  const { filter, options } = parseCLI(['vitest', ...process.argv.slice(2)]);
  return filter.length > 0 || options.project !== undefined;
}

export default defineConfig((environment) => {
  const mode = environment.mode === 'quick' && namesTests() ? 'all' : environment.mode;
  const projects = [
    ...SUBJECTS.map((name) => ({ name, ...filesOf(name, mode), ...SHARED_PROCESSES })),
    // Vitest can isolate only a whole project.
    { name: 'command-isolated', include: mode === 'quick' ? [] : [ISOLATED_TESTS] },
    { name: 'yours', include: [USER_TESTS] },
  ];
  // `NIGHTLY` in tests/optional.ts reads this.
  const env = { SPLITBRAIN_TEST_MODE: mode };
  return {
    test: {
      globalSetup: ['tests/global-setup.js'],
      ...(REPORT_FILE !== undefined && { reporters: ['default', 'json'], outputFile: REPORT_FILE }),
      // The default is one less than the number of cores, which would halve the speed on two cores.
      maxWorkers: '100%',
      projects: projects.map((project) => ({ test: { ...PROJECT_OPTIONS, env, ...project } })),
    },
  };
});
