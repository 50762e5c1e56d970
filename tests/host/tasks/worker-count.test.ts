import { describe, expect, it, vi } from 'vitest';
import { WorkerCount } from '../../../host/tasks/campaign/worker-count.js';
import { WorkerPool } from '../../../host/workers/pool/pool.js';
import { scenarioNamed } from '../../../scenarios/index.js';
import { runCampaign } from '../../../analysis/search/fuzz/campaign.js';
import { fuzzSeed } from '../../../analysis/search/index.js';

describe('the number of workers on 16 cores', () => {
  const task = { executor: new WorkerPool(), workers: 16 };

  it.each([
    { seeds: 100, workers: 1 },
    { seeds: 1_000, workers: 5 },
    { seeds: Infinity, workers: 16 },
  ])('is 1 for the first 16 of $seeds seeds, and then $workers', async ({ seeds, workers }) => {
    const count = new WorkerCount(task, () => 0);
    await count.timed(Promise.resolve(Array.from({ length: 15 })));
    expect(count.forSeeds(seeds + 16)).toBe(1);
    await count.timed(Promise.resolve(['the 16th outcome']));
    expect(count.forSeeds(seeds + 16)).toBe(workers);
  });

  it('gives each worker two seconds of the remaining seeds, once they are known to be slow', async () => {
    const now = vi.fn().mockReturnValueOnce(0).mockReturnValueOnce(2_000);
    const count = new WorkerCount(task, now);
    await count.timed(Promise.resolve(['first outcome', 'second outcome']));
    expect(count.forSeeds(2 + 20)).toBe(10);
  });

  it('is the number that the user has asked for', () =>
    expect(new WorkerCount({ ...task, areWorkersChosen: true }).forSeeds(100)).toBe(16));

  it('includes the threads that have started already', () => {
    const executor = new WorkerPool();
    vi.spyOn(executor, 'threads', 'get').mockReturnValue(4);
    expect(new WorkerCount({ ...task, executor }).forSeeds(100)).toBe(4);
  });
});

it('a campaign adds a worker before its first batch of eight slow seeds has ended', async () => {
  const passed = fuzzSeed(scenarioNamed('abd/happy-path'), '1', { settings: {} });
  const started: string[] = [];
  const host = {
    workers: 1,
    now: () => 0,
    stopped: () => false,
    async run([seed]) {
      started.push(seed);
      await Promise.resolve();
      host.workers = 2;
      return [{ ...passed, seed }];
    },
  };
  await runCampaign(host, { prefix: '', first: 1, shard: 0, of: 1, runs: 16, timeMs: Infinity, failuresMax: 1 });
  expect(started.slice(0, 3)).toEqual(['1', '9', '2']);
});
