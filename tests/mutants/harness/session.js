// A long-lived vitest process that is reused between mutants, so that only changed modules are transformed again.
// `run.js` sends it the changed files and the tests to run, and kills it if a mutant loops forever.

import path from 'node:path';
import { createVitest } from 'vitest/node';

const root = process.argv[2];

const vitest = await createVitest(
  'test',
  {
    root,
    // Skip vitest.config.ts, because its global setup builds `dist`, which the checker tests do not need.
    config: false,
    watch: false,
    include: ['tests/**/*.test.{ts,tsx}'],
    setupFiles: ['tests/mutants/harness/first-failure.ts'],
    reporters: [{}],
    pool: 'threads',
    maxWorkers: 1,
    bail: 1,
    testTimeout: 60_000,
  },
  { logLevel: 'silent' },
);
await vitest.standalone();

/** @param {{ changed: string[], tests: string[] }} work */
async function run({ changed, tests }) {
  for (const file of changed) vitest.invalidateFile(path.join(root, file));
  for (const test of tests) {
    // Otherwise, results from the previous run would be reported again.
    vitest.state.filesMap.clear();
    vitest.state.clearErrors();
    const specification = vitest.getRootProject().createSpecification(path.join(root, test));
    const { testModules } = await vitest.runTestSpecifications([specification]);
    const module = testModules[0];
    const [failed] = module?.children.allTests('failed') ?? [];
    if (failed !== undefined) return { verdict: 'killed', by: failed.fullName, test };
    if (!module?.ok()) return { verdict: 'broken', by: module?.errors()[0]?.message ?? 'no test ran', test };
  }
  return { verdict: 'SURVIVED', by: '', test: '' };
}

process.on('message', (work) => {
  void run(/** @type {{ changed: string[], tests: string[] }} */ (work)).then(
    (outcome) => process.send?.(outcome),
    (error) => process.send?.({ verdict: 'broken', by: String(error?.stack ?? error), test: '' }),
  );
});
process.send?.({ verdict: 'ready' });
