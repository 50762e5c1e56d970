import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { printed, runPrograms, type Setup } from '../../programs.js';
import { lacksPackages } from '../../test-packages.js';

const FORK = "const child = require('child_process').fork('./child.js');";
const withChild = (child: string, setup?: Setup, parent = '') =>
  runPrograms({ 'main.js': FORK + parent, 'child.js': child }, setup);

test('children and cluster workers behave as on real Node, with or without a trace', async () => {
  const file = fileURLToPath(new URL('cases/family.cjs', import.meta.url));
  const expected = execFileSync(process.execPath, [file], { encoding: 'utf8' }).trimEnd().split('\n');
  const text = readFileSync(file, 'utf8');
  for (const seed of ['1', '2', '3', '4']) {
    const run = await runPrograms(text, {}, { seed });
    expect(run.result.violations).toEqual([]);
    expect(printed(run)).toEqual(expected);
    expect(JSON.stringify(run.coverage)).toContain('the command absent-tool');
    expect((await runPrograms(text, {}, { seed, trace: 'off' })).result.digest).toBe(run.result.digest);
  }
});

test('a child is paused and killed with its node', async () => {
  const run = await withChild('setInterval(() => console.log(new Date().getSeconds()), 1000)', {
    faults: [
      { do: 'pause', target: 'n1', at: '1500ms', for: '2s' },
      { do: 'crash', target: 'n1', at: '4s', for: '4s' },
    ],
  });
  expect(printed(run)).toEqual(['1', '3', '9']);
});

test("a crash can interrupt a child's step", async () => {
  const run = await withChild("require('fs').writeFileSync('a', 'x'); console.log('written')", {
    faults: [{ do: 'crash', scope: 'process', target: 'subject', when: { systemCall: 'write' } }],
  });
  expect(printed(run)).toEqual([expect.stringContaining('interrupted between create a and write a')]);
});

test("a child's exception fails the run, and is named if the parent fails too", async () => {
  const survived = await withChild("throw new Error('broken')");
  expect(survived.result.violations).toEqual([]);
  expect(JSON.stringify(survived.violations)).toContain('child.js threw Error: broken');
  const failed = await withChild("throw new Error('broken')", {}, "child.on('exit', (code) => process.exit(code))");
  expect(failed.result.violations[0]!.message).toMatch(/main\.js exited with status 1, after .*child\.js.*broken/);
});

test('a child has its own random numbers and threads', async () => {
  const draw = 'console.log(Math.random())';
  const run = await withChild(`${draw}; new (require('worker_threads').Worker)('${draw}', { eval: true })`, {}, draw);
  expect(new Set(printed(run)).size).toBe(3);
});

test('a child can serve requests and expose state, and its hung handler is located', async () => {
  const child = `splitbrain.expose(() => ({ role: 'child' }));
    splitbrain.serve({ read: () => new Promise(() => console.log('read')) })`;
  const roles = new Set<unknown>();
  const observer = {
    name: 'Roles',
    says: 'Records roles.',
    source: 'this test',
    memory: () => null,
    afterStep: (_: unknown, { volatile }: { volatile: { role?: unknown } }) => (roles.add(volatile.role), null),
  };
  const run = await withChild(child, {
    define: { requests: ['read'], invariants: [observer] },
    clients: { count: 1, think: '1s', operations: [{ request: 'read', args: {} }] },
  });
  expect(printed(run)).toContain('read');
  expect(roles).toContain('child');
  expect(JSON.stringify(run.violations)).toContain('child.js');
});

test('a synchronous child that waits for the network is refused', async () => {
  const files = {
    'main.js': "require('child_process').execSync('node s')",
    's.js': "require('net').createServer().listen(1)",
  };
  await expect(runPrograms(files)).rejects.toThrow('a synchronous child process while the child uses the network');
});

test('two processes cannot open one SQLite database, whose locks they would not share', async () => {
  const open = "new (require('node:sqlite').DatabaseSync)('a.db').exec('create table if not exists t (x)')";
  await expect(withChild(open, {}, open)).rejects.toThrow('in two processes at once');
});

test('an asynchronous write to standard output survives an exit', async () => {
  expect(printed(await runPrograms("require('fs').write(1, 'last', () => {}); process.exit(1)"))).toEqual(['last']);
});

test.skipIf(lacksPackages)("pino's last lines are shown once, in order", async () => {
  const run = await runPrograms("const log = require('pino')(); log.info('a'); log.error('b'); process.exit(1)");
  expect(printed(run).map((line) => (JSON.parse(line) as { msg: string }).msg)).toEqual(['a', 'b']);
});
