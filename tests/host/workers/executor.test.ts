import { rmSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, expect, it } from 'vitest';
import type { Executor, Job, ResultOf, SubmitOptions, TaskOptions } from '../../../host/api/node.js';
import { exercises } from '../../../teaching/exercises/index.js';
import { toyScenario, Workplace } from '../cli/workplace.js';
import { node } from '../built.js';
import { NIGHTLY } from '../../optional.js';

const place = new Workplace();
const pool = new node.WorkerPool();
afterAll(() => Promise.all([place.remove(), pool.close()]));

/**
 * Simulates a worst-case remote queue: it copies jobs and results, reports no progress, and runs the most recently
 * submitted job first.
 */
class LastInFirstOut implements Executor {
  readonly concurrency = 3;
  readonly kinds = new Set<string>();
  /** The number of jobs that completed while an earlier job was still waiting. */
  overtakes = 0;
  private readonly waiting: (() => Promise<void>)[] = [];
  private isServing = false;

  submit<J extends Job>(job: J, { isolated = false }: SubmitOptions = {}): Promise<ResultOf<J>> {
    this.kinds.add(job.kind);
    return new Promise((resolve, reject) => {
      this.waiting.push(() =>
        pool.submit(structuredClone(job), { isolated }).then((result) => resolve(structuredClone(result)), reject),
      );
      if (!this.isServing) void this.serve();
    });
  }

  private async serve(): Promise<void> {
    this.isServing = true;
    await sleep(0);
    while (this.waiting.length > 0) {
      const batch = this.waiting.splice(0).reverse();
      this.overtakes += batch.length - 1;
      for (const answer of batch) await answer();
    }
    this.isServing = false;
  }
}

/**
 * Runs the same work twice in the same empty folder, once on the plain pool and once on the reordering executor, and
 * compares the results.
 */
async function expectSameResults(work: (out: string, options: TaskOptions) => Promise<object>): Promise<Set<string>> {
  const out = place.path('out');
  const resultWith = async (options: TaskOptions): Promise<unknown> => {
    rmSync(out, { recursive: true, force: true });
    return JSON.parse(
      JSON.stringify(await work(out, options), (key, value: unknown) => (key === 'seconds' ? 0 : value)),
    );
  };
  const executor = new LastInFirstOut();
  expect(await resultWith({ executor })).toEqual(await resultWith({ executor: pool, workers: 1 }));
  expect(executor.overtakes).toBeGreaterThan(0);
  return executor.kinds;
}

it('a campaign, with shrinking and explaining, gives the same results when jobs finish out of order', async () => {
  const kinds = await expectSameResults(async (out, options) => {
    const report = await node.fuzz('lcr/random-placement', {
      bug: 'relays-smaller',
      runs: 24,
      keepGoing: true,
      shrink: false,
      out,
      ...options,
    });
    expect(report.failures.length).toBeGreaterThan(1);
    const small = await node.shrink(report.failures[0]!.repro, { runs: 100, ...options });
    return [report, small, await node.explain(small.repro, options)];
  });
  expect([...kinds]).toEqual(expect.arrayContaining(['seeds', 'repros', 'confirm', 'chain']));
});

it('a study gives the same results when jobs finish out of order', async () => {
  const study = 'name: loss\nscenarios: [abd/happy-path]\nset: { network.loss: [0, 0.1], until: 1s }\nseeds: 3\n';
  const file = place.path(place.write('loss.yaml', study));
  await expectSameResults((out, options) => node.runStudy(file, { out, ...options }));
});

it('grading gives the same results when jobs finish out of order', NIGHTLY, async () => {
  place.write('class/anna.ts', `${exercises[0]!.start}\nthrow new Error('unfinished');\n`);
  place.write('class/ben.ts', 'export const answer = 42;\n');
  const kinds = await expectSameResults((out, options) =>
    node.grade(place.path('class'), { seeds: 1, out, ...options }),
  );
  expect([...kinds]).toEqual(['grade']);
});

it('cancelling a job does not affect the other jobs in the pool', async () => {
  const job = { kind: 'seeds', target: 'abd/happy-path', settings: {}, seeds: ['1', '2'], swarm: false } as const;
  const [cancelled, other] = await Promise.all([pool.submit(job, { signal: AbortSignal.abort() }), pool.submit(job)]);
  expect([cancelled.length, other.length]).toEqual([0, 2]);
});

it('closing a pool rejects its running jobs and any later ones', async () => {
  const closing = new node.WorkerPool();
  const target = place.path(place.write('hang.ts', toyScenario({ onMessage: 'for (;;) ;' })));
  const job = { kind: 'seeds', target, settings: {}, seeds: ['1'], swarm: false } as const;
  const running = expect(closing.submit(job)).rejects.toThrow('the worker pool has been closed');
  await closing.close();
  await running;
  await expect(closing.submit(job)).rejects.toThrow('the worker pool has been closed');
});
