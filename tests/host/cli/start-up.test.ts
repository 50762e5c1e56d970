import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { NIGHTLY } from '../../optional.js';
import { toyScenario, Workplace } from './workplace.js';

const bin = fileURLToPath(new URL('../../../bin/splitbrain.js', import.meta.url));

// The bundler puts a comment with the source path before each module's code.
const HOOKS = `export function load(url, context, next) {
  const loaded = next(url, context);
  const [heavy] = /^.. (harness.schema|engine.simulation|protocols.raft|node_modules.(?:zod|preact)).*/m.exec(loaded.source ?? '') ?? [];
  if (heavy !== undefined) throw new Error('loads ' + url + ' with ' + heavy);
  return loaded;
}`;

/** Code that prints the URL of each script that its thread has loaded so far. */
const PRINT_LOADED = `import { Session } from 'node:inspector';
  const session = new Session();
  session.connect();
  session.on('Debugger.scriptParsed', ({ params }) => console.log(params.url));
  session.post('Debugger.enable');
  session.disconnect();`;

const asModule = (code: string): string => `data:text/javascript,${encodeURIComponent(code)}`;
const registering = (hooks: string): string =>
  asModule(`import { registerHooks } from 'node:module'; ${hooks}; registerHooks({ load });`);

const HISTORY = ['invoke', 'ok'].map(
  (type, index) => `{"index":${index},"time":0,"type":"${type}","process":0,"f":"read","value":null}`,
);

it.each([['--help'], ['check', '-', '--model', 'register']])(
  '%s does not load the slow modules: scenarios, protocols, the engine and HTML rendering',
  (...words) => {
    const options = { encoding: 'utf8', input: HISTORY.join('\n') } as const;
    const run = spawnSync(process.execPath, ['--import', registering(HOOKS), bin, ...words], options);
    expect(run.stderr).toBe('');
    expect(run.status).toBe(0);
  },
);

it('a worker thread loads no built-in protocol and no code for programs at start-up', () => {
  const files = new Set([new URL('../../../dist/workers/worker.js', import.meta.url).href]);
  for (const file of files) {
    const code = readFileSync(new URL(file), 'utf8');
    expect(/^\/\/ (protocols.(?!parts)|programs.).*/m.exec(code)?.[0], file).toBeUndefined();
    for (const [, path] of code.matchAll(/^import .*"(\.[^"]+)";$/gm)) files.add(new URL(path!, file).href);
  }
  expect(files.size).toBeGreaterThan(1);
});

it('a scenario file is compiled once, and does not load the catalogue for `defineScenario`', ({ onTestFinished }) => {
  const place = new Workplace();
  onTestFinished(() => place.remove());
  place.write('toy.ts', toyScenario({ outside: PRINT_LOADED }));
  const loaded = () =>
    place
      .spawn(['run', 'toy.ts'], { env: { XDG_CACHE_HOME: place.folder } })
      .stderr.match(/\b(babel\.cjs|api\/scenarios\.js|define-scenario\.js)$/gm);
  expect(new Set(loaded())).toEqual(new Set(['babel.cjs', 'define-scenario.js']));
  expect(loaded()).toEqual(['define-scenario.js']);
});

it('the protocol of a YAML scenario is compiled once', NIGHTLY, ({ onTestFinished }) => {
  const place = new Workplace();
  onTestFinished(() => place.remove());
  place.write('toy.ts', toyScenario({ outside: PRINT_LOADED }));
  place.write('toy.yaml', 'name: toy\nsummary: Pings go round.\nprotocol: ./toy.ts\nnodes: 3\nuntil: 200ms\n');
  const loadsCompiler = (): boolean => {
    const { stderr, status } = place.spawn(['run', 'toy.yaml'], { env: { XDG_CACHE_HOME: place.folder } });
    expect(status).toBe(0);
    return stderr.includes('babel.cjs');
  };
  expect(loadsCompiler()).toBe(true);
  expect(loadsCompiler()).toBe(false);
});

it('a campaign does not load the catalogue for `defineScenario` either', NIGHTLY, ({ onTestFinished }) => {
  const place = new Workplace();
  onTestFinished(() => place.remove());
  place.write('toy.ts', toyScenario({}));
  const hooks = `import { writeSync } from 'node:fs';
    export function load(url, context, next) {
      writeSync(2, url + '\\n');
      return next(url, context);
    }`;
  const words = ['--import', registering(hooks), bin, 'fuzz', 'toy.ts', '--runs', '2'];
  const { stderr } = spawnSync(process.execPath, words, { encoding: 'utf8', cwd: place.folder });
  // This job evaluates the user's file a second time.
  expect(stderr).toMatch(/\/outside-state-job-/);
  expect(stderr.includes('api/scenarios.js')).toBe(false);
});

it('a passing campaign loads neither the engine in its main thread, nor the catalogue in its worker', ({
  onTestFinished,
}) => {
  const place = new Workplace();
  onTestFinished(() => place.remove());
  place.write('toy.ts', toyScenario({}));
  const hooks = String.raw`import { writeSync } from 'node:fs';
    import { isMainThread } from 'node:worker_threads';
    export function load(url, context, next) {
      const loaded = next(url, context);
      for (const [, path] of String(loaded.source).matchAll(/^\/\/ (\S+\.[jt]s)$/gm))
        writeSync(2, (isMainThread ? 'main ' : 'worker ') + path + '\n');
      return loaded;
    }`;
  const words = ['--import', registering(hooks), bin, 'fuzz', 'toy.ts', '--runs', '2'];
  const { stderr, stdout } = spawnSync(process.execPath, words, { encoding: 'utf8', cwd: place.folder });
  expect(stdout).toContain('0 failures');
  expect(stderr).toMatch(/^main host.tasks.campaign.fuzz\.ts$/m);
  expect(stderr).toMatch(/^worker engine.simulation\.ts$/m);
  expect(
    stderr.match(/^main (engine.simulation|node_modules.(zod|yaml)|analysis.diagnosis.shrink.shrink).*/m),
  ).toBeNull();
  expect(stderr.match(/^worker protocols.raft.*/m)).toBeNull();
});

it('looking up one scenario does not build the rest of the catalogue', NIGHTLY, () => {
  const scenarios = new URL('../../../dist/api/scenarios.js', import.meta.url);
  const program = `import { catalogue, scenarioNamed } from ${JSON.stringify(scenarios.href)};
    scenarioNamed('raft/leader-crash');
    const made = Object.values(Object.getOwnPropertyDescriptors(catalogue)).filter((entry) => entry.value?.kind === 'scenario');
    console.log(made.length, catalogue.filter((entry) => entry.kind === 'scenario').length > 300);`;
  const run = spawnSync(process.execPath, ['--input-type=module', '-e', program], { encoding: 'utf8' });
  expect([run.stdout, run.stderr]).toEqual(['1 true\n', '']);
});
