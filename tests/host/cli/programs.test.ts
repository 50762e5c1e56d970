import { spawnSync } from 'node:child_process';
import { appendFileSync, cpSync, readFileSync, symlinkSync, mkdirSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { gunzipSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type * as Testing from '../../../host/api/testing.js';
import type { RunReport } from '../../../analysis/report/json/reports.js';
import type { Scenario } from '../../../harness/index.js';
import { node } from '../built.js';
import { NIGHTLY, sampled } from '../../optional.js';
import { ended, Workplace } from './workplace.js';

// These tests take an HTTP counter with a lost update through the commands, in a folder that lacks the package.

const root = fileURLToPath(new URL('../../../', import.meta.url));
const place = new Workplace();
const read = (file: string): string => readFileSync(place.path(file), 'utf8');
beforeAll(() => cpSync(`${root}tests/fixtures/programs`, place.folder, { recursive: true }));
afterAll(() => place.remove());

const PRINTED = 'web │ count is 1 </script>\\u001b[2J';

/** Writes a scenario in which two nodes run this program, and returns its file. */
function scenarioWith(name: string, program: string): string {
  place.write(`${name}.js`, program);
  const fields = [`name: ${name}`, 'summary: A test.', `programs: ${name}.js`, 'nodes: 2', 'until: 1s'];
  return place.write(`${name}.yaml`, fields.join('\n'));
}

describe('a failure that fuzz finds', () => {
  const small = '.splitbrain/counter-yaml-1-small.json';
  let fuzzed: Awaited<ReturnType<Workplace['run']>>;
  beforeAll(async () => void (fuzzed = await place.run(['fuzz', 'counter.yaml', '--workers', '1'])));

  it('is shrunk and explained, with console output and without warnings', () => {
    expect([fuzzed.status, fuzzed.stderr]).toEqual([1, '']);
    expect(fuzzed.stdout).toContain('violation: not linearizable');
    expect(fuzzed.stdout).toContain('prints "count is 1 </script>\\u001b[2J"');
    expect(fuzzed.stdout).toMatch(/^ +c\d +\|—+ read x → /m);
    expect(fuzzed.stdout).toMatch(/shrunk +to 3 operations/);
    expect(fuzzed.stdout).toMatch(/POST \/counters\/:id\/increments.*server\.js:\d+/);
  });

  it('replays strictly from a trace, with the same output', async () => {
    expect((await place.run(['replay', small, '--trace', 'run.jsonl'])).status).toBe(1);
    const { status, stdout } = await place.run(['replay', 'run.jsonl']);
    expect(stdout).toContain('identical to the recorded run');
    expect(stdout).toContain(PRINTED);
    expect(status).toBe(1);
  });

  it.each(['mermaid', 'perfetto', 'shiviz', 'itf'])('keeps its output in the %s export', async (format) => {
    const { stdout } = await place.run(['export', small, '--to', format]);
    expect(stdout).toContain('count is 1');
    expect(stdout).not.toContain('\u001b');
  });

  it('becomes a page that says why it is a recording', async () => {
    await place.run(['replay', small, '--html', 'run.html']);
    expect(read('run.html')).toContain('"readOnly":"A browser cannot run programs');
    expect(read('run.html')).not.toContain('"own":');
  });

  it('becomes a test that fails until the bug is fixed', NIGHTLY, async () => {
    mkdirSync(place.path('project/node_modules'), { recursive: true });
    symlinkSync(root, place.path('project/node_modules/splitbrain'));
    // The generated test also runs under node:test, which starts much faster than vitest.
    await place.run(['export', small, '--to', 'test', '--out', 'project/lost.test.ts']);
    const script = read('project/lost.test.ts')
      .replace("'vitest'", "'node:test'")
      .replaceAll(/^import \{ type .*| as Scenario/gm, '');
    const fixed = script
      .slice(script.indexOf('\ntest('))
      .replace('linearizable', 'fixed')
      .replace('plan: {', "settings: { 'options.RACE': 'false' }, plan: { options: { RACE: false },");
    const file = place.path(place.write('project/lost.mjs', script + fixed));
    const { stdout } = spawnSync(process.execPath, ['--test-reporter=tap', file], { encoding: 'utf8' });
    expect(stdout).toMatch(/^not ok 1 - .*linearizable[^]*count is 1[^]*^ok 2 - .*fixed/m);
  });
});

it('runs a JavaScript scenario that imports splitbrain/runtime, and verifies it', async () => {
  place.write(
    'scenario.js',
    `import { definePrograms } from 'splitbrain/runtime';
    import { defineScenario } from 'splitbrain/scenarios';
    const protocol = definePrograms({ base: import.meta.url, programs: './ambient.js' });
    export const scenario = defineScenario({ protocol, name: 'ambient', summary: 'A test.', nodes: 2, until: '1s' });`,
  );
  place.write('ambient.js', "setInterval(() => splitbrain.mark('tick', [Date.now(), Math.random()].sort()), 300);");
  const { status, stdout, stderr } = await place.run(['verify', 'scenario.js']);
  expect(stdout).toContain('identical in all three runs');
  expect([status, stderr]).toEqual([0, '']);
  expect(await place.refusal(['mutate', 'scenario.js'])).toContain('scenario.js runs programs');
});

it('shows the last lines of output, and all of them with --logs', async () => {
  const file = scenarioWith('chatty', 'for (let i = 1; i <= 10; i++) setTimeout(() => console.log(`line ${i}.`), i);');
  const brief = (await place.run(['run', file])).stdout;
  expect(brief).toMatch(/line 10\.\n.* 17 more; --logs shows all/);
  const full = (await place.run(['run', file, '--full'])).stdout;
  expect(full).toContain('8 earlier lines of output');
  expect(full).not.toContain('line 4.');
  expect((await place.run(['run', file, '--logs'])).stdout).toMatch(/0\.001 s {2}n2 │ line 1\./);
  const { story } = JSON.parse((await place.run(['run', file, '--json'])).stdout) as RunReport;
  expect(story.filter(({ kind, node }) => kind === 'output' && node === 'n1')).toHaveLength(10);
});

it('ends a campaign with the seed in which a program uses something that is not simulated', async () => {
  const file = scenarioWith('prompts', "if (Math.random() < 0.1) require('node:repl').start();");
  expect(await place.refusal(['fuzz', file, '--workers', '1'])).toMatch(
    /^splitbrain: prompts\.js:1.*repl\.start, which cannot be simulated \(in seed \d+\)/,
  );
});

it('does not resume a campaign after an edit of a file that a program imports', async () => {
  const file = scenarioWith('edited', "require('./part.cjs');");
  const argv = ['fuzz', file, '--runs', '1', '--workers', '1'];
  place.write('part.cjs', '');
  await place.run(argv);
  expect((await place.run([...argv, '--resume'])).status).not.toBe(2);
  appendFileSync(place.path('part.cjs'), '// edited');
  expect(await place.refusal([...argv, '--resume'])).toContain('was written before a change');
});

it('reports endless microtasks, and reruns with --watch once the program is fixed', NIGHTLY, async () => {
  const file = scenarioWith('endless', 'setTimeout(async () => { for (;;) await null; }, 5);');
  const child = place.start(['fuzz', file, '--watch', '-n', '1', '-w', '1', '--no-shrink'], {
    SPLITBRAIN_HANG_MS: '500',
  });
  let rounds = 0;
  child.stderr!.on('data', (text: Buffer) => {
    if (!text.includes('watching')) return;
    if (++rounds === 1) place.write('endless.js', '');
    else child.kill('SIGINT');
  });
  expect((await ended(child)).stdout.replaceAll(/\s+/g, ' ')).toMatch(
    /the program on n\d running its setTimeout callback is stuck in a loop: it has not returned to the event loop.*0 failures/,
  );
});

it('writes the page of a failing test', async () => {
  const { expectNoFailure } = (await import(`${root}dist/api/testing.js`)) as typeof Testing;
  const scenario = await node.loadScenario(place.path(scenarioWith('throws', "throw new Error('boom');")));
  await expect(expectNoFailure(scenario as Scenario, { page: place.path('test.html') })).rejects.toThrow('boom');
  expect(read('test.html')).toContain('"readOnly":"A browser cannot run programs');
});

it('drives programs from a script', async () => {
  const actions = [
    'ask web add key: x, value: 1',
    'ask web add key: x, value: 1',
    'tick web 5ms',
    'ask web read key: x',
  ];
  place.write(
    'race.txt',
    ['protocol: ./counter.yaml', 'nodes: [web]', ...actions.map((one) => `quietly ${one}`)].join('\n'),
  );
  expect((await place.run(['script', 'race.txt', '--update', '--trace', 'race.jsonl'])).status).toBe(0);
  expect(read('race.txt')).toMatch(/c1 completes add[^]*c2 completes add[^]*c3 completes read \(1\)/);
  expect((await place.run(['replay', 'race.jsonl'])).status).toBe(0);
});

it.each([
  ['lost', 'synced'],
  ['kept', 'synced unsynced'],
])("lets a script decide that a program's unsynced writes are %s", async (unsynced, content) => {
  const program = `
    const fs = require('node:fs');
    if (fs.existsSync('log')) console.log(fs.readFileSync('log', 'utf8'));
    const log = fs.openSync('log', 'a');
    fs.writeSync(log, 'synced');
    fs.fsyncSync(log);
    fs.fsyncSync(fs.openSync('.', 'r'));
    fs.writeSync(log, ' unsynced');
    setInterval(() => {}, 1000);`;
  const scenario = scenarioWith('appends', program);
  for (const seed of [1, 2, 3, 4]) {
    const actions = `crash n1 unsynced: ${unsynced}\nrestart n1\n`;
    place.write('crash.txt', `protocol: ./${scenario}\nnodes: 1\nseed: ${seed}\n\n${actions}`);
    await place.run(['script', 'crash.txt', '--update']);
    expect(read('crash.txt')).toMatch(new RegExp(`n1 prints "?${content}"?\n`));
  }
});

it('measures programs in a study', async () => {
  place.write('study.yaml', 'name: Counter\nscenarios: [counter.yaml]\nset: { options.RACE: false }\nseeds: 2\n');
  const { status, stderr } = await place.run(['study', 'study.yaml']);
  expect(status, stderr).toBe(0);
  expect(read('study/runs.csv')).toContain('counter.yaml');
});

describe('--set', () => {
  const program = "if (process.env.SYNC === '1.10') process.exitCode = 3;";

  it.each(['options.SYNC=1.10', 'env.SYNC=1.10'])('%s gives a program that very string', async (setting) => {
    const file = scenarioWith('variables', program);
    appendFileSync(place.path('variables.yaml'), "\nenv: { SYNC: 'false' }");
    expect((await place.run(['run', file, '--set', setting])).stdout).toContain('exited with status 3');
  });

  it('changes the fields of programs in a part, and rejects an invalid value', async () => {
    place.write('part.js', 'setTimeout(() => process.exit(1), 300);');
    const parts = 'parts: { app: { programs: part.js, nodes: 1 } }';
    const file = place.write('part.yaml', ['name: part', 'summary: A test.', parts, 'until: 1s'].join('\n'));
    const run = (value: string) => place.run(['run', file, '--set', `parts.app.onFailure=${value}`]);
    expect([(await run('violation')).status, (await run('restart')).status]).toEqual([1, 0]);
    expect((await run('retry')).stderr).toContain('cannot set parts.app.onFailure to retry: ');
  });
});

it('compresses an output whose name ends in .gz, in the format that the rest of its name gives', async () => {
  await place.run(['run', 'abd/happy-path', '--trace', 'run.jsonl.gz', '--history', 'history.edn.gz']);
  expect(String(gunzipSync(readFileSync(place.path('history.edn.gz'))))).toContain(':type :invoke');
  expect(String(gunzipSync(readFileSync(place.path('run.jsonl.gz'))))).toContain('abd/happy-path');
  expect((await place.run(['replay', 'run.jsonl.gz'])).status).toBe(0);
});

const underLimit = (limit: number, ...args: string[]) =>
  spawnSync('sh', ['-c', `ulimit -v ${limit}; exec "$@"`, 'sh', process.execPath, ...args], {
    cwd: place.folder,
    encoding: 'utf8',
  });

const ALLOCATE = 'for (const all = []; ; ) all.push(new Array(1e5).fill(0));';
const WASM = 'new WebAssembly.Memory({ initial: 1 });';

it.runIf(process.platform === 'linux').each(
  sampled(
    [
      [4_000_000, "require('http').createServer().listen(80);", 0, ''],
      [4_000_000, WASM, 2, '(ulimit -v 4000000) leaves no room'],
      [16_000_000, WASM, 0, ''],
      [2_000_000, ALLOCATE, 2, '(ulimit -v 2000000) leaves no room for a worker thread'],
      [2_500_000, ALLOCATE, 2, '(ulimit -v 2500000) leaves no room for a larger heap'],
    ],
    { every: 9 },
  ),
)('under ulimit -v %i, `%s` passes or names the limit', (limit, program, expected, message) => {
  const { status, stderr } = underLimit(limit, `${root}bin/splitbrain.js`, 'run', scenarioWith('limited', program));
  expect([status, stderr]).toEqual([expected, expect.stringContaining(message)]);
});
