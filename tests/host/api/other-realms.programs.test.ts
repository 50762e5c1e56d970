import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, symlinkSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { Workplace } from '../cli/workplace.js';
import { lacksPackages, PACKAGES } from '../../programs/test-packages.js';
import { NIGHTLY } from '../../optional.js';

// Jest and vitest's vm pools load each test file, and the packages that it imports, in a `node:vm` context.

const root = fileURLToPath(new URL('../../../', import.meta.url));
const place = new Workplace();
afterAll(() => place.remove());

const PATIENCE_MS = 300_000;
const ENTRIES = ['checkers', 'engine', 'node', 'runtime', 'scenarios', 'testing'];
const specifierOf = (name) => (name === 'engine' ? 'splitbrain' : `splitbrain/${name}`);
const IMPORTS = ENTRIES.map((name) => `import * as ${name} from '${specifierOf(name)}';`).join('');
const REQUIRES = ENTRIES.map((name) => `const ${name} = require('${specifierOf(name)}');`).join('');
const CONTEXT = `{ test, expect, mocks, ${ENTRIES.join()} }`;
const CASES = `cases(${CONTEXT});`;
const ES_CASES = `import ownRealm from './own-realm-cases.cjs'; ownRealm(${CONTEXT}); ${CASES}`;

const PROGRAMS = {
  lease: `const expires = Date.now() + 60_000;
    setTimeout(() => { if (Date.now() > expires) throw new Error('expired'); }, 300_000);`,
  ambient: `const values = () => [Date.now(), Math.random(), performance.now(), crypto.randomUUID(), process.pid];
    splitbrain.expose(() => ({ start }));
    const start = new Set(values());
    setTimeout(() => splitbrain.mark('later', values()), 300_000 + 1000 * Math.random());`,
  fetch: `fetch('http://127.0.0.1:' + process.env.PORT).catch(({ cause }) => splitbrain.mark(cause.code));`,
  ping: `setTimeout(() => {
    require('net').connect(6379, 'n1').on('data', (data) => splitbrain.mark(String(data).trim())).write('PING\\r\\n');
  }, 100);`,
  repl: `require('repl').start();`,
  threads: `new (require('worker_threads').Worker)('', { eval: true, workerData: new SharedArrayBuffer(4) });`,
};

beforeAll(async () => {
  mkdirSync(place.path('node_modules'));
  symlinkSync(root, place.path('node_modules/splitbrain'));
  cpSync(new URL('runner-cases.cjs', import.meta.url), place.path('cases.cjs'));
  cpSync(new URL('own-realm-cases.cjs', import.meta.url), place.path('own-realm-cases.cjs'));
  place.write('package.json', JSON.stringify({ jest: { transform: {}, testTimeout: PATIENCE_MS } }));
  for (const [name, code] of Object.entries(PROGRAMS)) {
    place.write(`${name}.js`, code);
    place.write(`${name}.yaml`, `{ name: ${name}, summary: A test., nodes: 2, programs: ./${name}.js, until: 6m }`);
  }
  place.write(
    'ping.ts',
    `import { definePrograms, redis } from 'splitbrain/runtime';
    import { defineScenario } from 'splitbrain/scenarios';
    const protocol = definePrograms({ base: import.meta.url, programs: { n1: redis(), n2: './ping.js' } });
    export const ping = defineScenario({ protocol, name: 'ping', summary: 'A test.', nodes: 2, until: '1s' });`,
  );
  const { stdout } = await place.run(['run', 'ambient.yaml', '--seed', '1', '--json']);
  place.write('reference.json', JSON.stringify({ reference: (JSON.parse(stdout) as { digest: string }).digest }));
});

function outputOf(...args: string[]): string {
  const env = { ...process.env, NO_COLOR: '1' };
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { cwd: place.folder, encoding: 'utf8', env });
  expect(status, stdout + stderr).toBe(0);
  return stdout + stderr;
}

const JEST = [`${PACKAGES}/jest/bin/jest.js`, '--runInBand', '--cacheDirectory', place.path('cache')];

it.skipIf(lacksPackages)('works in Jest with CommonJS', { timeout: PATIENCE_MS }, () => {
  place.write('required.test.js', `${REQUIRES} const cases = require('./cases.cjs'), mocks = jest; ${CASES}`);
  expect(outputOf(...JEST, 'required')).toContain('7 passed');
});

it.skipIf(lacksPackages)('works in Jest with ES modules', { ...NIGHTLY, timeout: PATIENCE_MS }, () => {
  place.write(
    'imported.test.mjs',
    `${IMPORTS} import cases from './cases.cjs'; const mocks = import.meta.jest; ${ES_CASES}`,
  );
  expect(outputOf('--experimental-vm-modules', ...JEST, 'imported')).toContain('11 passed');
});

it.each(['vmThreads', 'vmForks'])("works in vitest's %s", { ...NIGHTLY, timeout: PATIENCE_MS }, (pool) => {
  place.write(
    'vitest.config.mjs',
    'export default { test: { globals: true, testTimeout: 0, server: { deps: { external: [/dist|cases/] } } } };',
  );
  place.write(
    'pooled.test.mjs',
    `${IMPORTS} import cases from './cases.cjs'; const mocks = vi; ${ES_CASES}
    import { testScenario } from 'splitbrain/vitest';
    testScenario(scenarios.withSettings(await node.loadScenario('ambient.yaml'), { 'notChecked.results': 'none' }), { seeds: 1 });`,
  );
  expect(outputOf(`${root}node_modules/vitest/vitest.mjs`, 'run', '--pool', pool, 'pooled')).toContain('12 passed');
});
