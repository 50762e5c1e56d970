import { describe, expect, it } from 'vitest';
import type { Invariant } from '../../../../../engine/index.js';
import { redis, type ProgramsShape, type RedisOptions } from '../../../../../host/api/runtime.js';
import { printed, runPrograms, type Setup } from '../../../programs.js';
import { lacksPackages } from '../../../test-packages.js';

const PRELUDE = `
const Redis = require('ioredis');
const connect = (host, options) => new Redis({ host, ...options }).on('error', () => {});
const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));
const until = (ms) => sleep(ms - performance.now());
const show = (...values) => console.log(values.map((value) => JSON.stringify(value)).join(' '));
`;

/** Runs the body of an async function on the node `app`, next to one Redis server for each entry of `servers`. */
function run(body: string, servers: Record<string, RedisOptions> = { db: {} }, setup: Setup = {}) {
  const programs = Object.fromEntries(Object.entries(servers).map(([name, options]) => [name, redis(options)]));
  return runPrograms(`${PRELUDE}(async () => {${body}})();`, {
    nodes: [...Object.keys(servers), 'app'],
    define: { programs: { ...programs, app: 'main.js' } },
    ...setup,
  });
}

describe.skipIf(lacksPackages)('ioredis', () => {
  it('runs scripts, and expires keys in virtual time', async () => {
    const result = await run(`
      const db = connect('db');
      db.defineCommand('lock', {
        numberOfKeys: 1,
        lua: "return redis.call('set', KEYS[1], ARGV[1], 'nx', 'pxat', ARGV[2] + 1000) and 1 or 0",
      });
      show(await db.lock('lock', 'a', Date.now()), await db.lock('lock', 'b', Date.now()), await db.get('lock'));
      await sleep(1100);
      show(await db.lock('lock', 'b', Date.now()));`);
    expect(printed(result, 'app')).toEqual(['1 0 "a"', '1']);
  });

  it('receives messages and keyspace notifications', async () => {
    const result = await run(`
      const [db, listener] = [connect('db'), connect('db')];
      listener.on('pmessage', (_pattern, channel, message) => show(channel, message));
      await listener.psubscribe('news.*', '__keyevent@0__:*');
      await db.multi().publish('news.today', 'grüße').set('session', 1, 'EX', 5).exec();
      await db.config('SET', 'notify-keyspace-events', 'Ex');`);
    expect(printed(result, 'app')).toEqual(['"news.today" "grüße"', '"__keyevent@0__:expired" "session"']);
  });

  it('blocks in a pop until another client pushes, or the time is up', async () => {
    const result = await run(`
      const [db, worker] = [connect('db'), connect('db')];
      sleep(3000).then(() => db.lpush('jobs', 'a'));
      for (const timeout of [0, 2]) show(await worker.brpop('jobs', timeout), Math.floor(performance.now() / 1000));`);
    expect(printed(result, 'app')).toEqual(['["jobs","a"] 3', 'null 5']);
  });

  const FAILOVER = `
    const [db, backup] = [connect('db'), connect('backup')];
    await until(1500);
    show(await db.set('early', 1), await db.wait(1, 100));
    await until(2500);
    show(await db.set('late', 1), await db.wait(1, 100), (await backup.role())[0]);
    await until(5000);
    show((await backup.role())[0], await backup.mget('early', 'late'));`;
  const PAIR = { db: {}, backup: { replicaOf: 'db', promoteAfterMs: 2000 } };
  const PARTITION: Setup = { faults: [{ at: '2s', do: 'partition', shape: { from: 'db', to: 'backup' } }] };

  it('loses an acknowledged write in a failover, with one digest', async () => {
    const [first, second] = [await run(FAILOVER, PAIR, PARTITION), await run(FAILOVER, PAIR, PARTITION)];
    expect(printed(first, 'app')).toEqual(['"OK" 1', '"OK" 0 "slave"', '"master" ["1",null]']);
    expect(second.result.digest).toBe(first.result.digest);
  });

  it('neither promotes nor loses anything without the partition', async () => {
    expect(printed(await run(FAILOVER, PAIR), 'app')).toEqual(['"OK" 1', '"OK" 1 "slave"', '"slave" ["1","1"]']);
  });

  it.each([
    ['none', 'process', '[null,null]'],
    ['everysec', 'process', '["1","2"]'],
    ['everysec', 'machine', '["1",null]'],
    ['always', 'machine', '["1","2"]'],
  ] as const)(
    'with persistence %s, a crash of the %s leaves %s, also on the replica',
    async (persistence, scope, left) => {
      const result = await run(
        `await connect('db').set('a', 1);
      await until(2500);
      await connect('db').set('b', 2);
      await until(8000);
      for (const host of ['db', 'backup']) show(await connect(host).mget('a', 'b'));`,
        { db: { persistence }, backup: { replicaOf: 'db:6379' } },
        { faults: [{ at: '3s', do: 'crash', target: 'db', scope, for: '500ms' }] },
      );
      expect(printed(result, 'app')).toEqual([left, left]);
    },
  );

  it('counts a replica once after it has lost its machine', async () => {
    const result = await run(`await until(5000); show(await connect('db').wait(2, 100));`, PAIR, {
      faults: [{ at: '2s', do: 'crash', target: 'replica', scope: 'machine', for: '500ms' }],
    });
    expect(printed(result, 'app')).toEqual(['1']);
    expect(printed(result, 'backup')).toEqual(['replicating db:6379', 'replicating db:6379']);
  });

  it('shows its role and keys to invariants', async () => {
    const seen = new Set<string>();
    const records: Invariant<ProgramsShape> = {
      name: 'records',
      says: 'Records the state.',
      memory: () => null,
      afterStep: (_memory, { id, volatile }) => void (id === 'db' && seen.add(JSON.stringify(volatile))),
    };
    await run(
      `await connect('db').multi().set('lock', 'a', 'PX', 100).rpush('jobs', 1, 2).exec();`,
      { db: {} },
      { define: { programs: { db: redis(), app: 'main.js' }, invariants: [records] } },
    );
    expect([...seen].slice(-2)).toEqual([
      '{"role":"primary","keys":{"lock":"a","jobs":["1","2"]}}',
      '{"role":"primary","keys":{"jobs":["1","2"]}}',
    ]);
  });

  it('ends the run at a command that is not simulated', async () => {
    await expect(run(`await connect('db').pfadd('a', 1).catch(() => {});`)).rejects.toThrow(
      'db uses the Redis command PFADD, which cannot be simulated',
    );
  });
});

describe('options', () => {
  it.each([
    [null, 'expected an object, got null'],
    [{ replicaof: 'db' }, 'unknown option replicaof'],
    [{ port: 0 }, 'port: expected an integer from 1 to 65535, got 0'],
    [{ replicaOf: 'redis://db' }, 'replicaOf: expected a node name, or host:port, got "redis://db"'],
    [{ persistence: true }, 'persistence: expected none, snapshots, everysec or always, got true'],
    [{ settings: { save: 60 } }, 'settings.save: Invalid save parameters, got 60'],
    [{ settings: { maxmemory: '1gb' } }, 'settings.maxmemory: this is not simulated; expected a value of'],
    [{ settings: { appendonly: 'yes' } }, 'settings.appendonly: use the option persistence instead'],
    [{ promoteAfterMs: 100 }, 'promoteAfterMs applies only to a replica'],
  ])('rejects %j', (options, message) => {
    expect(() => redis(options as RedisOptions)).toThrow(`redis: ${message}`);
  });

  it.each([
    ['bd', 'db is a replica of bd, which is not a node'],
    ['db', 'db is a replica of itself'],
  ])('rejects the primary %s', async (replicaOf, message) => {
    await expect(runPrograms('', { nodes: ['db'], define: { programs: redis({ replicaOf }) } })).rejects.toThrow(
      message,
    );
  });
});
