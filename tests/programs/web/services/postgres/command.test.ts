import { spawn } from 'node:child_process';
import { chmodSync, existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, describe, expect, onTestFinished, test } from 'vitest';
import { Workplace } from '../../../../host/cli/workplace.js';
import { folderWith } from '../../../programs.js';
import { PACKAGES } from '../../../test-packages.js';
import { NIGHTLY, sampled } from '../../../../optional.js';
import { lacksPostgres } from './script.js';

const examples = fileURLToPath(new URL('../../../../../examples/programs/postgres/', import.meta.url));
const bin = fileURLToPath(new URL('../../../../../bin/splitbrain.js', import.meta.url));
const lacksExamples = lacksPostgres || (!existsSync(`${examples}node_modules`) && process.env['CI'] === undefined);
const place = new Workplace();
afterAll(() => place.remove());

test.skipIf(lacksPostgres)('a new project finds its lost update, and shows the statements', async () => {
  await place.run(['new', 'program', 'bank', '--postgres']);
  symlinkSync(PACKAGES, join(place.folder, 'bank/node_modules'));
  const { stdout } = await place.run(['fuzz', 'bank/scenario.yaml', '--workers', '1']);
  const text = stdout.replace(/\s+/g, ' ');
  expect(text).toContain('db has a row that violates it: (balance 10, deposited 20)');
  for (const session of [1, 2])
    expect(text).toContain(
      `SELECT balance FROM accounts WHERE id = $1 [1] (session ${session}); db: returns (0) server.js:18`,
    );
  expect(text).toMatch(
    /UPDATE accounts [^;]*\(session \d\); db: lock wait \(blockedBy \[\d\]\); races with the UPDATE of c\d server.js:19/,
  );
  expect(text).toContain('suspects bank/server.js:18 reads accounts without seeing the concurrent UPDATE');
});

describe.skipIf(lacksExamples).each([
  { name: 'lost-update', seed: '1', property: 'the balance is the sum of the deposits', control: 'FOR_UPDATE' },
  { name: 'write-skew', seed: '1', property: 'a doctor is on call', control: 'SERIALIZABLE' },
  { name: 'double-charge', seed: '2', property: 'one charge for each purchase', control: 'SAME_KEY' },
  { name: 'outbox', seed: '3', property: 'every event is published', control: 'NO_CURSOR' },
])('the example $name', NIGHTLY, ({ name, seed, property, control }) => {
  const fuzz = (...flags: string[]) =>
    place.run(['fuzz', `${examples}${name}/scenario.yaml`, '--seed', seed, '--no-shrink', '--workers', '1', ...flags]);

  test(`violates "${property}", and its control does not`, async () => {
    expect((await fuzz('--runs', '30')).stdout).toContain(`violation: ${property}`);
    const passing = await fuzz('--runs', '3', '--set', `options.${control}=true`, '--full');
    expect(passing.stdout).toContain(`checked      ${property}`);
    expect(passing.status).toBe(0);
  });
});

test.skipIf(lacksExamples).each(
  sampled(
    [
      ['stale-read', 'not read-your-writes', 'CHECK_POSITION=true'],
      ['lost-order', 'strict/lost-commit', 'COMMIT=on'],
      ['two-primaries', 'strict/lost-commit', 'FENCE=true'],
    ],
    { every: 3 },
  ),
)('the replica example %s reports %s, and its seed passes with %s', async (name, violation, control) => {
  const fuzz = (...flags: string[]) =>
    place.run(['fuzz', `${examples}replicas/${name}.yaml`, '--no-shrink', '--workers', '1', ...flags]);
  const { stdout } = await fuzz('--runs', '20');
  expect(stdout).toContain(`violation: ${violation}`);
  const [, seed] = /seed (\d+) +violation/.exec(stdout)!;
  expect(await fuzz('--seed', seed!, '--runs', '1', '--set', `options.${control}`)).toMatchObject({ status: 0 });
});

test.skipIf(lacksExamples).each([
  ['lost-update', 'FOR_UPDATE', 'db accounts: balance'],
  ['write-skew', 'SERIALIZABLE', 'db doctors: on_call'],
])('model: self finds the %s without its invariant, and passes with %s', NIGHTLY, async (name, control, row) => {
  const text = readFileSync(`${examples}${name}/scenario.yaml`, 'utf8')
    .replace(/ {6}invariants:\n( {8}.*\n)+/, '')
    .replaceAll('./', `${examples}${name}/`);
  const file = place.write(`${name}.yaml`, `${text}check: { consistency: linearizable, model: self }\n`);
  const fuzz = (...flags) => place.run(['fuzz', file, '--runs', '3', '--no-shrink', '--workers', '1', ...flags]);
  expect((await fuzz()).stdout).toMatch(new RegExp(`corrupted state in [^]*this run +${row}`));
  expect((await fuzz('--set', `options.${control}=true`)).stdout).toContain('checked      linearizable');
});

// A digest is valid for one build of PostgreSQL, but the times and the number of events hold for all.
test.skipIf(lacksExamples).each([2, 3])('a stored repro of runtime version %i still fails', async (version) => {
  const file = fileURLToPath(new URL(`../../../../golden/lost-update-runtime-${version}.json`, import.meta.url));
  const repro = readFileSync(file, 'utf8').replace('lost-update/', `${examples}$&`);
  expect((await place.run(['replay', place.write('stored.json', repro)])).status).toBe(1);
});

test.skipIf(lacksPostgres)(
  'kill -9 leaves neither a process nor a file, even with a suspended backend and a suspended replay',
  async () => {
    const folder = folderWith({
      'scenario.yaml':
        'name: a\nsummary: A.\nnodes: [app, db, db2]\nprograms: { app: ./app.mjs, db: { postgres: {} }, db2: { postgres: { standbyOf: db } } }\nuntil: 9s',
      'app.mjs': `
      import pg from 'pg';
      for (const sql of ['create table t ()', 'begin; table t', 'begin; lock t', 'table t', 'do $$ begin loop end loop; end $$']) {
        const client = new pg.Client({ user: 'postgres', host: sql === 'begin; table t' ? 'db2' : 'db' });
        await client.connect();
        client.query(sql);
        await new Promise((resolve) => setTimeout(resolve, 500));
      }`,
    });
    const temporary = mkdtempSync('/tmp/splitbrain-');
    chmodSync(temporary, 0o1777);
    const child = spawn(process.execPath, [bin, 'run', 'scenario.yaml'], {
      cwd: folder,
      env: { ...process.env, TMPDIR: temporary },
      stdio: 'ignore',
    });
    onTestFinished(() => void (child.kill('SIGKILL'), rmSync(temporary, { recursive: true, force: true })));
    const clusters = (): string[] => readdirSync(temporary).filter((name) => name.startsWith('splitbrain-postgres-'));
    const paths = (name: string): string[] => clusters().map((cluster) => join(temporary, cluster, 'data', name));
    const backends = (): number[] =>
      paths('splitbrain')
        .flatMap((path) => readdirSync(path))
        .map(Number)
        .filter(Boolean);
    await expect.poll(() => backends().length, { timeout: 40_000 }).toBeGreaterThanOrEqual(6);
    const pids = [...paths('postmaster.pid').map((path) => parseInt(readFileSync(path, 'utf8'))), ...backends()];
    const isAlive = (pid: number): boolean => {
      try {
        return process.kill(pid, 0);
      } catch {
        return false;
      }
    };
    expect(pids.filter(isAlive)).toEqual(pids);
    child.kill('SIGKILL');
    await expect.poll(clusters, { timeout: 15_000 }).toEqual([]);
    expect(pids.filter(isAlive)).toEqual([]);
  },
);
