import { readFileSync, rmSync } from 'node:fs';
import { Queue } from 'bullmq';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { decode, toJson } from '../../../../host/workers/distributed/encoding.js';
import { keysOf, OFFERS_KEY, PREFIX } from '../../../../host/workers/distributed/keys.js';
import { replySchema } from '../../../../host/workers/distributed/messages.js';
import { mutate } from '../../../../host/tasks/mutate/mutate.js';
import type { Executor, FuzzOptions, Job, RedisPool, RedisWorker } from '../../../../host/index.js';
import { VERSION } from '../../../../harness/version.js';
import { toyScenario, Workplace } from '../../cli/workplace.js';
import { node } from '../../built.js';
import { NIGHTLY, sampled } from '../../../optional.js';
import { LACKS_REDIS, TestRedis, until } from './test-redis.js';

const SHORT = { until: '300ms', 'clients.stop': '200ms' };
const SEEDS = {
  kind: 'seeds',
  target: 'abd/happy-path',
  settings: SHORT,
  seeds: ['1', '2', '3'],
  swarm: true,
  limitMs: 60_000,
} as const;

describe.skipIf(LACKS_REDIS)('a pool with a worker in this process', () => {
  const before = process.cwd();
  const place = new Workplace();
  const local = new node.WorkerPool();
  let redis: TestRedis;
  let pool: RedisPool;
  let worker: RedisWorker;

  beforeAll(async () => {
    process.chdir(place.folder);
    // With a long lease, the queue for built-in scenarios and its thread serve all tests.
    vi.stubEnv('SPLITBRAIN_LEASE_MS', '60000');
    redis = await TestRedis.start();
    pool = await node.RedisPool.connect(redis.url, { local });
    worker = await node.RedisWorker.start(redis.url, { workers: 1 });
  });

  afterAll(async () => {
    await Promise.all([pool.close(), worker.close(), local.close()]);
    vi.unstubAllEnvs();
    process.chdir(before);
    await Promise.all([redis.remove(), place.remove()]);
  });

  async function onBoth<Result>(run: (executor: Executor) => Promise<Result>): Promise<[Result, Result]> {
    return [await run(pool), await run(local)];
  }

  async function campaign(target: string, options: FuzzOptions) {
    rmSync('out', { recursive: true, force: true });
    const { seconds: _, ...result } = await node.fuzz(target, { ...options, out: 'out', workers: 1 });
    // Strings also compare the order of keys.
    return JSON.stringify([result, result.failures.map(({ repro }) => readFileSync(repro, 'utf8'))]);
  }

  /** Puts a job into the open queue as another program might, and returns the worker's reply. */
  async function replyTo(data: string, fields: Record<string, string> = {}) {
    const [open] = await redis.client.hkeys(OFFERS_KEY);
    const name = 'f'.repeat(16);
    await redis.client.copy(keysOf(open!).offer, keysOf(name).offer);
    const queue = new Queue(name, { connection: redis.client, prefix: PREFIX });
    await queue.pause();
    const { id } = await queue.add('seeds', data, { removeOnComplete: true });
    await redis.client.hset(`${PREFIX}:${name}:${id}`, { name: 'seeds', ...fields });
    await Promise.all([queue.resume(), redis.client.hincrby(OFFERS_KEY, name, 1)]);
    const [, reply] = (await redis.client.blpopBuffer(keysOf(name).replies, 0))!;
    await queue.close();
    return decode(replySchema, reply, 'reply');
  }

  it('gives a campaign the same result and repros, and reports failures as they are found', async () => {
    const options = { runs: 6, keepGoing: true, shrink: false };
    const log: string[] = [];
    const [onLog, onProgress] = [(text: string) => log.push(text), ({ text }: { text: string }) => log.push(text)];
    const [remote, expected] = await onBoth((executor) =>
      campaign('abd/bug-new-old-inversion', { ...options, executor, ...(executor === pool && { onLog, onProgress }) }),
    );
    expect(remote).toBe(expected);
    expect(remote).toContain('"verdict":"violation"');
    expect(log).toContainEqual(expect.stringMatching(/^seed \d+ violates .*: out.abd-bug/));
    expect(log.findLast((line) => !line.startsWith('finding the causes'))).toMatch(
      /^\d workers? {3}abd\/\S+ {3}6 of 6 runs .* runs\/s {3}0 s left$/,
    );
  });

  it(
    'gives plans that depend on the code the same results as one thread, shards and a resumed campaign',
    NIGHTLY,
    async () => {
      const onTimer = 'if (node.random.integer("luck", 1, 20) === 1) throw new Error("bad luck");';
      const toy = place.write('observed.ts', toyScenario({ onTimer, world: 'swarm: {}' }));
      // These seeds are the portfolio's first round.
      const options = { seed: '21', runs: 16, keepGoing: true, shrink: false, executor: local };
      const [remote, expected] = await onBoth((executor) => campaign(toy, { ...options, executor }));
      expect(remote).toBe(expected);
      const { events, faults, failures } = await node.fuzz(toy, { ...options, out: 'out' });
      expect(failures.map(({ strategy }) => strategy)).toEqual(expect.arrayContaining(['sweep', 'pressure', 'phases']));

      const same = {
        events,
        faults,
        failures: failures.map(({ seed, strategy, digest }) => ({ seed, strategy, digest })),
      };
      await node.fuzz(toy, { ...options, runs: 7, out: 'resumed' });
      expect(await node.fuzz(toy, { ...options, resume: true, out: 'resumed' })).toMatchObject(same);
      const shards = [2, 1].map((index) => node.fuzz(toy, { ...options, runs: 8, shard: { index, count: 2 } }));
      const files = (await Promise.all(shards)).map((shard) => shard.campaign);
      expect(await node.mergeCampaigns(files, { out: 'merged' })).toMatchObject(same);
    },
  );

  const set = '{ until: 300ms, clients.stop: 200ms, network.loss: [0, 0.2] }';
  const timeUntil = '{ stored: { mark: kept-newer } }';
  it.each(
    sampled(
      [
        `name: Loss\nscenarios: [abd/happy-path]\nset: ${set}\ntimeUntil: ${timeUntil}\nseeds: 3\n`,
        'name: Trace\ntrace: { file: outages.csv, unit: s, means: crash }\nprotocols: [raft]\nseeds: 2\n',
        'name: Fleet\ntrace: { file: outages.csv, unit: s, means: wipe, nodes: 3, fleetSize: 6 }\nprotocols: [raft]\n' +
          'placement: { count: 10 }\nreplacement: 1min\nseeds: 2\n',
      ],
      { every: 3 },
    ),
  )('gives study %$ the same files', async (study) => {
    place.write('outages.csv', 'node,start,end\na,100,900\nb,300,700\nc,1000,1100\n');
    place.write('study.yaml', study);
    const [remote, expected] = await onBoth(async (executor) => {
      rmSync('study', { recursive: true, force: true });
      const result = await node.runStudy('study.yaml', { executor, workers: 1 });
      return [result, result.files.map((file) => readFileSync(file, 'utf8'))];
    });
    expect(remote).toEqual(expected);
  });

  it.each<Job>([
    { kind: 'zoo', protocol: 'bully', bug: 'answers-nobody', campaigns: [['1']], shrinkRuns: 0 },
    { kind: 'generic-control', protocol: 'paxos', seed: '1', seeds: 1 },
  ])('gives a $kind job the same result', async (job) => {
    const withoutTimes = (key: string, value: unknown): unknown => (key === 'seconds' ? 0 : value);
    const [remote, expected] = await onBoth(async (executor) =>
      JSON.stringify(await executor.submit(job), withoutTimes),
    );
    expect(remote).toBe(expected);
  });

  it("passes on a worker's error", async () => {
    const job = { ...SEEDS, settings: { knots: '3' } };
    await expect(pool.submit(job)).rejects.toMatchObject({ code: 'invalid-scenario', message: /knots/ });
  });

  it('serves a second pool, and answers its invalid jobs with errors', async () => {
    expect((await replyTo('{')).error).toMatchObject({ message: 'invalid job in the queue: it cannot be decoded' });
    place.write('other.mjs', "import 'splitbrain'; throw new Error('loaded');");
    const { error } = await replyTo(toJson({ job: { ...SEEDS, target: 'other.mjs' }, isolated: false }));
    expect(error).toMatchObject({ message: "invalid job in the queue: it names other files than its queue's offer" });
  });

  it('runs a job seed by seed after two deaths, and blames the seed of the third', async () => {
    const request = toJson({ job: SEEDS, isolated: false });
    expect((await replyTo(request, { stc: '2' })).result).toEqual(await local.submit(SEEDS));
    const notes = await redis.client.xrange(`${PREFIX}:${'f'.repeat(16)}:events`, '-', '+');
    expect(notes.flatMap(([, fields]) => (fields[1] === 'progress' ? [fields.at(-1)] : []))).toEqual(['1', '2', '3']);
    expect((await replyTo(request, { stc: '3', progress: '2' })).error).toEqual({ kind: 'fatal', seedIndex: 1 });
    await redis.client.hdel(OFFERS_KEY, 'f'.repeat(16));
  });

  it('measures the same code coverage', NIGHTLY, async () => {
    const toy = place.write('covered.ts', toyScenario({ onTimer: 'if (node.id === "n9") return;' }));
    const [remote, expected] = await onBoth((executor) => campaign(toy, { runs: 2, coverage: true, executor }));
    expect(remote).toBe(expected);
    expect(remote).toContain('"missedBranches":[{"file":"covered.ts","line":11,"type":"if","arm":0}]');
  });

  it('gives the mutants of a file the same fates', NIGHTLY, async () => {
    const onMessage = "if (message.value.n < 0) throw new Error('negative'); node.durable.seen++;";
    const file = place.write('toy.mjs', toyScenario({ onMessage }).replace(/<any>|: any| as any/g, ''));
    const [remote, expected] = await onBoth(async (executor) => {
      const { seconds: _, ...report } = await mutate([place.path(file)], { seeds: 1 }, { executor, workers: 1 });
      return report;
    });
    expect(remote).toEqual(expected);
    expect(remote.killed).toBeGreaterThan(0);
  });

  it('fails with the reason if every worker refuses', async () => {
    const file = place.write('node_modules/mine.yaml', 'name: mine');
    await expect(pool.submit({ ...SEEDS, target: file })).rejects.toThrow(
      /^worker .+ refuses the jobs: node_modules\/mine.yaml is not among the worker's files$/,
    );
  });

  it.each([
    [{ version: '0.0.1' }, /splitbrain is \S+ on the worker, not 0\.0\.1/],
    [{ build: 'other' }, /splitbrain \S+ is build \w+ on the worker, not other/],
  ])('refuses another splitbrain: %j', async (change, reason) => {
    const name = ('build' in change ? 'b' : 'c').repeat(16);
    await redis.client.set(keysOf(name).offer, toJson({ version: VERSION, build: '', ...change }));
    await redis.client.hset(OFFERS_KEY, name, 1);
    await until(async () => reason.test(String(await redis.client.hvals(keysOf(name).workers))));
    await redis.client.hdel(OFFERS_KEY, name);
  });

  it('leaves nothing in Redis when it is closed', async () => {
    expect(await redis.client.keys('*:job-*')).toEqual([]);
    await pool.close();
    await redis.untilEmpty();
    await expect(pool.submit(SEEDS)).rejects.toThrow('the worker pool has been closed');
  });
});
