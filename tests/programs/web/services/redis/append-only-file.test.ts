import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Fault } from '../../../../../engine/index.js';
import { redis, type RedisOptions } from '../../../../../host/api/runtime.js';
import { replayRecords } from '../../../../../programs/web/services/redis/append-only-file.js';
import { encode } from '../../../../../programs/web/services/redis/reply.js';
import { printed, runPrograms, type Setup } from '../../../programs.js';

const PRELUDE = `
  const until = (ms) => new Promise((resolve) => setTimeout(resolve, ms - performance.now()));
  const send = (command, host = 'db') => new Promise((resolve) => {
    const socket = require('net').connect(6379, host).end(command + '\\r\\n');
    socket.on('data', (reply) => resolve(String(reply).trim().replaceAll('\\r\\n', ' ')));
    socket.on('error', () => {}).on('close', () => resolve('no reply'));
  }).then(console.log);`;

/** Runs the body of an async function next to a server, with default choices except for the overrides. */
function run(body: string, options: RedisOptions, setup: Setup, overrides: Record<string, number> = {}) {
  const programs = { db: redis(options), backup: redis({ ...options, replicaOf: 'db' }), app: 'main.js' };
  return runPrograms(
    `${PRELUDE} (async () => { ${body} })();`,
    { nodes: Object.keys(programs), until: '5s', define: { programs }, ...setup },
    { choices: { missing: 'default', overrides: new Map(Object.entries(overrides)) } },
  );
}

const powerLoss = (atMs: number): Fault => ({
  do: 'crash',
  target: 'db',
  scope: 'machine',
  at: atMs * 1000,
  for: 1000,
});
const full = (target: string): Fault => ({ do: 'disk', target, how: 'full', at: 100_000, for: 500_000 });
const SET_AND_GET = `await send('SET a 1'); await until(500); await send('GET a');`;

describe('the append-only file', () => {
  it('loses an acknowledged write only if the sync has lied', async () => {
    for (const [lyingSync, reply] of [[0, '$1 1'] as const, [1, '$-1'] as const]) {
      const result = await run(
        SET_AND_GET,
        { persistence: 'always' },
        { disk: { lyingSync }, faults: [powerLoss(200)] },
      );
      expect(printed(result, 'app')).toEqual(['+OK', reply]);
    }
  });

  it('delays replies until the sync ends with `always`, and lets waiting writes share the next sync', async () => {
    const body = `
      await until(1000);
      await Promise.all([1, 2, 3].map((n) => send('INCR n').then(() => console.log(Math.floor(performance.now() / 100)))));`;
    const disk = { syncLatency: { uniform: ['200ms', '200ms'] } } as const;
    const times = async (persistence: 'always' | 'everysec'): Promise<string[]> =>
      printed(await run(body, { persistence }, { disk }), 'app').filter((line) => !line.startsWith(':'));
    expect(await times('always')).toEqual(['12', '14', '14']);
    expect(await times('everysec')).toEqual(['10', '10', '10']);
  });

  it('waits for the disk before it replies', async () => {
    const main = `${PRELUDE} send('SET a 1').then(() => console.log(performance.now() < 200));`;
    const programs = { db: redis({ persistence: 'always' }), app: 'main.js' };
    const setup = { nodes: ['db', 'app'], define: { programs }, disk: { syncLatency: '200ms' } } as const;
    expect(printed(await runPrograms(main, setup), 'app')).toEqual(['+OK', 'false']);
  });

  it('drops a torn transaction as a whole, and appends after the last complete record', async () => {
    const body = `
      await send('SET a 1');
      await send('MULTI\\r\\nSET b 2\\r\\nSET c 3\\r\\nEXEC');
      await until(500);
      await send('SET d 4');
      await until(2500);
      await send('KEYS *');`;
    const overrides = { 'fs.kept-writes db#1': 0.7, 'fs.torn db#1': 0.9, 'fs.torn-length db#1': 0.9 };
    const result = await run(body, { persistence: 'everysec' }, { faults: [200, 2000].map(powerLoss) }, overrides);
    expect(printed(result, 'app').at(-1)).toBe('*2 $1 a $1 d');
    expect(printed(result, 'db')).toContain('AOF appendonly.aof loaded anyway because aof-load-truncated is enabled');
  });

  it('refuses writes and PING while the disk is full with `everysec`, and then catches up', async () => {
    const body = `
      await until(200);
      for (const command of ['SET a 1', 'SET b 2', 'PING', 'GET a']) await send(command);
      await until(3000);
      for (const command of ['PING', 'KEYS *']) await send(command);`;
    const refusal = '-MISCONF Errors writing to the AOF file: No space left on device';
    const result = await run(body, { persistence: 'everysec' }, { faults: [full('db'), powerLoss(2500)] });
    expect(printed(result, 'app')).toEqual(['+OK', refusal, refusal, '$1 1', '+PONG', '*1 $1 a']);
  });

  it('removes what a short write has stored', async () => {
    const body = `await send('SET a 1'); await until(200); await send('SET b 2'); await until(3000); await send('KEYS *');`;
    const faults = [full('db'), powerLoss(2500)];
    const result = await run(body, { persistence: 'everysec' }, { faults }, { 'fs.short-write db#1': 0.5 });
    expect(printed(result, 'db')).toContainEqual(
      expect.stringMatching(/^full disk: the write to appendonly.aof stops/),
    );
    expect(printed(result, 'app').at(-1)).toBe('*2 $1 a $1 b');
  });

  const failedSync: Fault = { do: 'fsync', target: 'db', at: 100_000 };

  it('refuses writes after a failed sync with `everysec`, until the next sync', async () => {
    const body = `for (const ms of [200, 1500, 2500]) { await until(ms); await send('INCR n'); }`;
    const result = await run(body, { persistence: 'everysec' }, { faults: [failedSync] });
    const refusal = '-MISCONF Errors writing to the AOF file: Input/output error';
    expect(printed(result, 'app')).toEqual([':1', refusal, ':2']);
  });

  it('exits without a reply after a failed sync with `always`', async () => {
    const result = await run(
      `await until(200); await send('SET a 1');`,
      { persistence: 'always' },
      { faults: [failedSync] },
    );
    expect(printed(result, 'app')).toEqual(['no reply']);
    expect(printed(result, 'db')).toContainEqual(expect.stringMatching(/^Can't persist AOF for fsync error/));
    expect(result.violations).toEqual([]);
  });

  it.each(['SAVE', 'BGSAVE'])('keeps the old snapshot if the sync of %s fails', async (save) => {
    const body = `await send('SET a 1'); await send('SAVE'); await until(200); await send('SET a 2'); await send('${save}');
      await until(1000); await send('GET a');`;
    const result = await run(body, {}, { faults: [failedSync, powerLoss(500)] });
    expect(printed(result, 'db')).toContain('Write error saving DB on disk: Input/output error');
    expect(printed(result, 'app').at(-1)).toBe('$1 1');
  });

  const damage = (how: 'corrupt' | 'unreadable'): Fault[] => [
    { do: 'disk', target: 'db', how, at: 100_000 },
    powerLoss(200),
  ];
  const LATE_WRITES = `await until(200); await send('SET a 1'); await send('SET a 2');`;

  it.each([
    ['db', 'always', LATE_WRITES, [full('db')], /^Can't recover from AOF write error/],
    ['backup', 'everysec', LATE_WRITES, [full('backup')], /^Replica was unable to write/],
    ['db', 'always', SET_AND_GET, damage('corrupt'), /^Bad file format/],
    ['db', 'always', SET_AND_GET, damage('unreadable'), /^Unrecoverable error .*: Input\/output error/],
  ] as const)('ends the server on %s without a violation (%#)', async (node, persistence, body, faults, message) => {
    const result = await run(body, { persistence }, { faults });
    expect(printed(result, node).at(-1)).toMatch(message);
    expect([...result.result.trace!.events(['halt'])]).toMatchObject([{ node, why: 'exit status 1' }]);
    expect(result.violations).toEqual([]);
  });
});

it('replays exactly the complete records of any prefix, and ends on any damaged file', async () => {
  const records = [1, 22, 333].map((n) => ['REPLICATE', String(n), encode(['set', 'key', 'x'.repeat(n)])]);
  const file = records.map((record) => encode(record)).join('');
  const property = fc.property(fc.nat(file.length), fc.nat(7), (offset, bit) => {
    const replayed: string[][] = [];
    const length = replayRecords(file.slice(0, offset), (record) => replayed.push(record));
    expect(replayed).toEqual(records.filter((_, i) => encode(records.slice(0, i + 1)).length - 4 <= offset));
    expect(length).toBe(replayed.map((record) => encode(record)).join('').length);
    const damaged =
      file.slice(0, offset) + String.fromCharCode(file.charCodeAt(offset) ^ (1 << bit)) + file.slice(offset + 1);
    try {
      replayRecords(damaged, () => {});
    } catch (error) {
      expect(String(error)).toMatch(/record|Protocol error/);
    }
  });
  await fc.assert(property, { seed: 1, numRuns: 500 });
});
