import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { connect, createServer, type AddressInfo } from 'node:net';
import { Queue } from 'bullmq';
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { keysOf, OFFERS_KEY, PREFIX } from '../../../../host/workers/distributed/keys.js';
import type { FuzzReport } from '../../../../host/index.js';
import { VERSION } from '../../../../harness/version.js';
import { sharedPool } from '../../cli/shared-pool.js';
import { ended, toyScenario, Workplace } from '../../cli/workplace.js';
import { node } from '../../built.js';
import { LACKS_REDIS, TestRedis, until } from './test-redis.js';
import { NIGHTLY, optional } from '../../../optional.js';

const IN_SOAK = optional('SOAK=2', process.env['SOAK'] !== undefined && !LACKS_REDIS);
const LEASE = { SPLITBRAIN_LEASE_MS: '1500' };

/**
 * A seed in 20 is unlucky, and runs the given statement. While the file `slow` exists, a node sleeps for 30 ms after
 * each start, so that a campaign lasts long enough to be disturbed without using the CPU.
 */
function scenario(unlucky: string): string {
  const sleep = "if (existsSync('slow')) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 30);";
  const once = `${sleep} if (node.random.chance('unlucky', 0.017)) { ${unlucky} }`;
  const onTimer = `if (node.volatile.last++ === 0) { ${once} }`;
  const outside = "import { existsSync } from 'node:fs';";
  const world = "notChecked: { results: 'it has no clients' }";
  return toyScenario({ onTimer, outside, world }).replace(/<any>|: any| as any/g, '');
}

describe.skipIf(LACKS_REDIS)('a campaign on worker processes', () => {
  let place: Workplace;
  let redis: TestRedis;
  let children: ChildProcess[];

  beforeEach(async () => {
    // With `everysec`, Redis holds acknowledged writes in memory while a sync is running, and SIGKILL loses them.
    redis = await TestRedis.start('--appendonly', 'yes', '--appendfsync', 'always');
    [place, children] = [new Workplace(), []];
    place.write('toy.mjs', scenario("throw new Error('unlucky');"));
  });

  afterEach(async () => {
    await Promise.all(children.map(kill));
    await Promise.all([redis.remove(), place.remove()]);
  });

  function start(...argv: string[]): ChildProcess {
    children.push(place.start(argv, LEASE));
    return children.at(-1)!;
  }

  async function kill(child: ChildProcess): Promise<void> {
    if (child.kill('SIGKILL')) await once(child, 'exit');
  }

  const fuzz = (runs: number) => ['fuzz', 'toy.mjs', '--runs', `${runs}`, '--keep-going', '--no-shrink', '--json'];
  const startWorker = () => start('worker', redis.url, '--workers', '1');
  const untilBusy = () => until(async () => (await redis.client.keys('*:job-*:lock')).length > 0);

  async function untilReplies(count: number): Promise<void> {
    const replies = async () =>
      Number(/cmdstat_rpush:calls=(\d+)/.exec(await redis.client.info('commandstats'))?.[1] ?? 0);
    const goal = (await replies()) + count;
    await until(async () => (await replies()) >= goal);
  }

  function resultOf({ stdout }: { readonly stdout: string }) {
    const { seconds: _, ...report } = JSON.parse(stdout) as FuzzReport;
    return { ...report, repros: report.failures.map(({ repro }) => readFileSync(place.path(repro), 'utf8')) };
  }

  async function localResult(runs: number) {
    const result = resultOf(await place.run([...fuzz(runs), '--workers', '1']));
    rmSync(place.path('.splitbrain'), { recursive: true });
    return result;
  }

  it('keeps a job through two restarts of Redis and a killed worker', async () => {
    vi.stubEnv('SPLITBRAIN_LEASE_MS', LEASE.SPLITBRAIN_LEASE_MS);
    const pool = await node.RedisPool.connect(redis.url);
    onTestFinished(() => pool.close().then(() => void vi.unstubAllEnvs()));
    const settings = { until: '300ms', 'clients.stop': '200ms' };
    // With the default limit, a slow thread would return after the first seed.
    const job = { kind: 'seeds', target: 'abd/happy-path', settings, seeds: ['1', '2'], swarm: true, limitMs: 60_000 };
    const result = pool.submit(job);
    const addedAt = async () => {
      await until(async () => (await redis.client.keys('*:job-0')).length === 1);
      return redis.client.hget((await redis.client.keys('*:job-0'))[0]!, 'timestamp');
    };
    const first = await addedAt();
    await redis.kill();
    await redis.launch();
    expect(await addedAt()).toBe(first);
    await redis.kill();
    redis.forget();
    await redis.launch();
    expect(await addedAt()).not.toBe(first);

    const victim = startWorker();
    await untilBusy();
    await kill(victim);
    const worker = await node.RedisWorker.start(redis.url, { workers: 1 });
    // A worker that is closed just after Redis has been killed waits six seconds for it.
    expect(await result.finally(() => worker.close())).toEqual(await (await sharedPool(() => {})).submit(job));
  });

  it('follows its address to a new primary, some time after the old one has become a replica', NIGHTLY, async () => {
    vi.stubEnv('SPLITBRAIN_LEASE_MS', LEASE.SPLITBRAIN_LEASE_MS);
    const next = await TestRedis.start();
    let primary = redis;
    let connections = 0;
    const address = createServer((client) => {
      connections++;
      const server = connect(primary.port, '127.0.0.1').on('error', () => client.destroy());
      client.on('error', () => server.destroy());
      client.pipe(server).pipe(client);
    });
    await once(address.listen(0, '127.0.0.1'), 'listening');
    const url = `redis://127.0.0.1:${(address.address() as AddressInfo).port}`;
    const log: string[] = [];
    const pool = await node.RedisPool.connect(url, { onLog: (text) => log.push(text) });
    const worker = await node.RedisWorker.start(url, { workers: 1 });
    onTestFinished(async () => {
      await Promise.all([pool.close(), worker.close()]);
      address.close();
      await next.remove();
      vi.unstubAllEnvs();
    });
    const settings = { until: '300ms', 'clients.stop': '200ms' };
    const job = { kind: 'seeds', target: 'abd/happy-path', settings, seeds: ['1'], swarm: true, limitMs: 60_000 };
    const expected = await pool.submit(job);

    await redis.client.replicaof('127.0.0.1', next.port);
    const result = pool.submit(job);
    const severalAttempts = connections + 15;
    await until(() => connections >= severalAttempts);
    primary = next;
    expect(await result).toEqual(expected);
    expect(log.filter((line) => /^(lost the connection|reconnected)/.test(line))).toHaveLength(2);
  });

  it("removes a dead coordinator's queue", async () => {
    const name = 'd'.repeat(16);
    const offer = { version: VERSION, build: '', leaseMs: 500, files: [], protocols: [], hashes: {} };
    const onLog = (text: string): void => void (offer.build ||= /build (\w+)/.exec(text)![1]!);
    const worker = await node.RedisWorker.start(redis.url, { workers: 1, onLog });
    onTestFinished(() => worker.close());
    const queue = new Queue(name, { connection: redis.client, prefix: PREFIX });
    await queue.add('seeds', 'an invalid job, which needs no thread');
    await queue.close();
    await redis.client.multi().set(keysOf(name).offer, JSON.stringify(offer)).hset(OFFERS_KEY, name, 1).exec();
    await until(async () => (await redis.client.llen(keysOf(name).replies)) === 1);
    await redis.untilEmpty();
  });

  it('survives a killed worker, a killed coordinator and two restarts of Redis', IN_SOAK, async () => {
    const expected = await localResult(400);
    expect(expected.failed).toBeGreaterThan(5);
    place.write('slow', '');
    const victim = startWorker();
    const first = start(...fuzz(400), '--pool', redis.url);
    await untilReplies(1);
    await untilBusy();
    await kill(victim);
    startWorker();
    // Only the killed worker's batch can move the checkpoint past the seeds that were first handed out.
    const file = place.path(expected.campaign);
    const savedRuns = () => (JSON.parse(readFileSync(file, 'utf8')) as { tally: { runs: number } }).tally.runs;
    await until(() => existsSync(file) && savedRuns() > 32);
    const [abandoned] = await redis.client.hkeys(OFFERS_KEY);
    await kill(first);

    const second = ended(start(...fuzz(400), '--pool', redis.url, '--resume'));
    // The worker removes the killed coordinator's queue.
    await until(async () => (await redis.client.keys(`*${abandoned}*`)).length === 0);
    for (const isPersistent of [true, false]) {
      await untilReplies(2);
      await redis.kill();
      if (!isPersistent) redis.forget();
      await redis.launch();
    }
    rmSync(place.path('slow'));
    const done = await second;
    expect(resultOf(done)).toEqual(expected);
    expect(done.stderr.match(/^reconnected to/gm)).toHaveLength(2);
    await redis.untilEmpty();
  });

  it('reports a seed that kills every worker, and blames no other', IN_SOAK, async () => {
    const [unlucky, next] = (await localResult(200)).failures.map(({ seed }) => Number(seed)) as [number, number];
    place.write('toy.mjs', scenario('process._kill(process.pid, 9);'));
    let deaths = 0;
    let isOver = false;
    const supervise = (): void => void startWorker().once('exit', () => ++deaths < 4 && !isOver && supervise());
    supervise();
    const { stdout } = await ended(start(...fuzz(next - 1), '--pool', redis.url));
    isOver = true;
    const reason = `worker processes keep dying while they run seed ${unlucky} of toy.mjs`;
    expect(JSON.parse(stdout)).toMatchObject({ runs: next - 1, undecidedFor: [{ reason, runs: 1 }] });
    expect(deaths).toBe(3);
  });

  it('keeps its locks during a seed that outlasts the lease, and returns jobs on SIGTERM', IN_SOAK, async () => {
    place.write('toy.mjs', scenario('').replace('0, 0, 30)', '0, 0, 4000)'));
    place.write('slow', '');
    const leaving = startWorker();
    const coordinator = ended(start(...fuzz(1), '--pool', redis.url));
    await untilBusy();
    leaving.kill('SIGTERM');
    expect((await ended(leaving)).status).toBe(0);
    const [job] = await redis.client.keys('*:job-0');
    expect(await redis.client.lrange(job!.replace('job-0', 'wait'), 0, -1)).toEqual(['job-0']);
    expect(await redis.client.hget(job!, 'stc')).toBeNull();
    rmSync(place.path('slow'));
    startWorker();
    expect(resultOf(await coordinator)).toMatchObject({ runs: 1, verdict: 'ok' });
  });

  it('stops using a worker whose files change', IN_SOAK, async () => {
    const expected = await localResult(100);
    const other = new Workplace(place.folder);
    for (const where of [place, other]) where.write('slow', '');
    other.write('toy.mjs', scenario("throw new Error('unlucky');"));
    children.push(other.start(['worker', redis.url, '--workers', '1']));
    const coordinator = start(...fuzz(100), '--pool', redis.url);
    const done = ended(coordinator);
    let log = '';
    coordinator.stderr!.on('data', (piece) => (log += String(piece)));
    await untilReplies(1);
    other.write('toy.mjs', scenario(''));
    await until(() => log.includes('refuses the jobs: toy.mjs differs'));
    for (const where of [place, other]) rmSync(where.path('slow'));
    startWorker();
    expect(resultOf(await done)).toEqual(expected);
  });
});
