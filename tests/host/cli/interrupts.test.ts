import { openSync, readdirSync, rmSync } from 'node:fs';
import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { NIGHTLY } from '../../optional.js';
import { ended, Workplace } from './workplace.js';

const bin = fileURLToPath(new URL('../../../bin/splitbrain.js', import.meta.url));
const HOURS = ['--set', 'until=5h'];
const RUNNING = /a handler runs/;

let place: Workplace;
beforeAll(() => {
  place = new Workplace();
});
afterAll(() => place.remove());

describe('Ctrl-C', () => {
  it.each([
    ['a run with output files', ['run', 'raft/leader-crash', ...HOURS, '--trace', 'a.jsonl', '--html', 'a.html']],
    ['run --seeds', ['run', 'raft/leader-crash', ...HOURS, '--seeds', '4']],
    ['verify', ['verify', 'raft/leader-crash', ...HOURS]],
  ])('stops %s without output, a verdict or leftover files', async (_, argv) => {
    expect(await place.interrupted(argv, RUNNING)).toEqual({ status: 130, stdout: '', stderr: '' });
    expect(readdirSync(place.folder)).toEqual([]);
  });
});

/**
 * Returns a history that is too expensive to check: it has many pending compare-and-set operations, and each read
 * depends on more of them.
 */
function endless(): string {
  const lines: string[] = [];
  let drawn = 11;
  const one = (below: number): number => {
    drawn = (drawn * 1_103_515_245 + 12_345) % 2_147_483_648;
    return Math.floor(drawn / 65_536) % below;
  };
  const add = (type: string, process: number, f: string, value: unknown): void => {
    lines.push(JSON.stringify({ index: lines.length, time: lines.length, type, process, f, value }));
  };
  add('invoke', 0, 'write', 0);
  add('ok', 0, 'write', 0);
  for (let process = 1; process <= 60; process++) {
    const from = one(8);
    add('invoke', process, 'cas', [from, (from + 1 + one(7)) % 8]);
  }
  for (let i = 0; i < 60; i++) {
    add('invoke', 0, 'read', null);
    add('ok', 0, 'read', one(8));
  }
  return lines.join('\n');
}

describe('a check that is interrupted', () => {
  it.each(['SIGINT', 'SIGTERM'] as const)('reports its partial result (%s)', async (signal) => {
    const input = place.write('endless.jsonl', endless());
    const budget = ['--steps', '100000M', '--memory', '3GB'];
    const argv = ['check', input, '--model', 'cas-register', ...budget];
    const { status, stdout, stderr } = await place.interrupted([...argv, '--json'], /a check searches/, signal);
    rmSync(place.path(input));
    expect([status, stderr]).toEqual([130, '']);
    expect(JSON.parse(stdout)).toMatchObject({ verdict: 'undecided', exhausted: 'stopped', interrupted: true });
  });
  it('exits while waiting for input', async () => {
    expect(await place.interrupted(['check', '-', '--model', 'kv'], /reads its input/)).toMatchObject({
      status: 130,
      stdout: '',
    });
  });
});

describe('closing the terminal', () => {
  it('stops a run with output files, and leaves nothing behind', async () => {
    const argv = ['run', 'raft/leader-crash', ...HOURS, '--trace', 'a.jsonl'];
    expect(await place.interrupted(argv, RUNNING, 'SIGHUP')).toEqual({ status: 130, stdout: '', stderr: '' });
    expect(readdirSync(place.folder)).toEqual([]);
  });
  it('stops the rendering of a page, and leaves nothing behind', NIGHTLY, async () => {
    const argv = ['open', 'raft/leader-crash', ...HOURS];
    // Node would keep its compile cache in the temporary folder.
    const env = { TMPDIR: place.folder, NODE_DISABLE_COMPILE_CACHE: '1' };
    expect(await place.interrupted(argv, RUNNING, 'SIGHUP', env)).toMatchObject({
      status: 0,
      stdout: '',
    });
    expect(readdirSync(place.folder)).toEqual([]);
  });
});

it('a violation keeps its exit status if the output pipe is closed', async () => {
  const child = place.start(['run', 'raft/bug-stale-read', '--bug', 'reads-local']);
  child.stdout!.destroy();
  expect((await ended(child)).status).toBe(1);
});

describe.runIf(process.platform === 'linux')('standard output', () => {
  it('on a full disk gives a one-line error instead of a verdict', () => {
    const full = openSync('/dev/full', 'w');
    const { status, stderr } = spawnSync(process.execPath, [bin, 'list', 'lcr/stormy'], {
      stdio: ['ignore', full, 'pipe'],
      encoding: 'utf8',
    });
    expect([status, stderr]).toEqual([2, 'splitbrain: cannot write to standard output: the disk is full\n']);
  });
});
