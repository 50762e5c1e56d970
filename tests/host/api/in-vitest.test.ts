import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { Workplace } from '../cli/workplace.js';
import { ONE_PROCESS } from './vitest-flags.js';

/*
 * An end-to-end test with a protocol that loses its value. The test fails, the seed is saved next to it, and the
 * failure is written as a separate test. All of them pass once the protocol is fixed.
 */

const root = fileURLToPath(new URL('../../../', import.meta.url));
// The folder must be inside the checkout, so that imports of `splitbrain` resolve to this package.
const place = new Workplace(join(root, '.splitbrain'));
afterAll(() => place.remove());

const PATIENCE_MS = 300_000;
const read = (file: string): string => readFileSync(place.path(file), 'utf8');
const original = (): string => read('my-register/protocol.ts');

/** Runs all tests in the folder in a separate vitest process. */
function vitest(env: Readonly<Record<string, string>> = {}): {
  readonly status: number | null;
  readonly output: string;
} {
  const args = [join(root, 'node_modules/vitest/vitest.mjs'), 'run', '--root', place.folder, ...ONE_PROCESS];
  const { status, stdout, stderr } = spawnSync(process.execPath, args, {
    cwd: place.folder,
    encoding: 'utf8',
    env: { ...process.env, CI: '', NO_COLOR: '1', ...env },
  });
  return { status, output: stdout + stderr };
}

beforeAll(async () => {
  place.write('vitest.config.mjs', 'export default { test: { server: { deps: { external: [/\\/dist\\//] } } } };\n');
  expect((await place.run(['new', 'my-register'])).status).toBe(0);
  // Short runs and few seeds keep the three test runs quick. tests/docs/examples.test.ts runs the files unchanged.
  const shorten = (file: string, change: (text: string) => string): string => place.write(file, change(read(file)));
  shorten('my-register/scenario.ts', (text) =>
    text.replace("until: '10s'", "until: '5s'").replace("stop: '9s'", "stop: '4s'"),
  );
  shorten('my-register/my-register.test.ts', (text) => text.replace('(scenario)', '(scenario, { seeds: 10 })'));
  const careless = original()
    .replace('durable: {', 'volatile: {')
    .replace('durable: () =>', 'volatile: () =>')
    .replaceAll('node.durable.', 'node.volatile.')
    .replaceAll('node.synced', 'node.volatile');
  place.write('store/protocol.ts', careless);
  place.write('store/scenario.ts', read('my-register/scenario.ts'));
  place.write('store/store.test.ts', read('my-register/my-register.test.ts'));
});

it(
  'reports a failure, saves its seed, and writes a test that passes once the bug is fixed',
  { timeout: PATIENCE_MS },
  async () => {
    const inCi = vitest({ CI: 'true' });
    expect(inCi.output).toMatch(/ScenarioFailure: ✗ my-register {3}seed .* {3}violation: Versions Grow\n/);
    expect(inCi.output).toContain(`reproduce: testScenario(scenario, { seeds: ['1'] })`);
    expect(inCi.output).not.toMatch(/dist\/|api\/test-support/);
    expect(existsSync(place.path('store/store.test.seeds'))).toBe(false);

    const fuzzed = await place.run(['fuzz', 'store/scenario.ts', '--runs', '1'], { env: { COLUMNS: '100' } });
    const [keySteps] = /(?<= {2}key steps.*)\n[^]* protocol\.ts:\d+[^]*?(?=\n +reproduce)/.exec(fuzzed.stdout)!;
    expect([fuzzed.status, inCi.output]).toEqual([1, expect.stringContaining(keySteps)]);
    // The repro is already minimized, and `--json` skips the slow explanation.
    const small = '.splitbrain/store-scenario-ts-1-small.json';
    const write = ['shrink', small, '--runs', '20', '--json', '--test', 'store/crash.test.ts'];
    expect((await place.run(write)).status).toBe(0);
    expect((await place.run(write)).status).toBe(0);
    const test = read('store/crash.test.ts');
    expect(test).toContain(`import { scenario } from './scenario.js';`);

    place.write('store/crash.test.ts', `${test}// Mine.\n`);
    expect(await place.refusal(write)).toMatch(/store\/crash\.test\.ts already exists, and its content would be lost/);
    expect(await place.refusal([...write.slice(0, -1), 'crash.ts'])).toMatch(
      /vitest will not recognise crash\.ts as a test/,
    );

    const { status, output } = vitest();
    expect([status, output]).toEqual([1, expect.stringMatching(/Tests {2}2 failed \| 1 passed/)]);
    expect(read('store/store.test.seeds')).toMatch(/^1 {2}# my-register: Versions Grow\n#plan /m);

    place.write('store/protocol.ts', original());
    const fixed = vitest();
    expect([fixed.status, fixed.output]).toEqual([0, expect.stringMatching(/Tests {2}3 passed/)]);
  },
);
