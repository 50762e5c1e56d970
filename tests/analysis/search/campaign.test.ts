import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { mergedTally, TallySum } from '../../../analysis/search/fuzz/campaign-tally.js';
import { runCampaign, type CampaignOptions, type CampaignState } from '../../../analysis/search/fuzz/campaign.js';
import type { SeedOutcome } from '../../../analysis/search/fuzz/fuzz-seed.js';

interface Shape {
  readonly runs: number;
  readonly failuresMax: number;
  readonly failing: ReadonlySet<number>;
}

/**
 * Returns fake fault counts for a seed. Seeds divisible by 3 generate two pauses, one of which is injected. No seed
 * generates a link or disk fault. The crash that the scenario declares is never injected, and the disk fault that it
 * declares is always injected.
 */
function faultsOf(number: number): SeedOutcome['faults'] {
  const pause = number % 3 === 0 ? { planned: 2, struck: 1 } : { planned: 0, struck: 0 };
  const own = [
    { family: 'crash', struck: 0, why: `seed ${number}` },
    { family: 'disk', struck: 1 },
  ] as const;
  const disk = { planned: 0, struck: 0 };
  return { own, swarm: { pause, clock: { planned: 1, struck: 0 }, link: { planned: 0, struck: 0 }, disk } };
}

function outcomeOf(seed: string, { failing }: Shape): SeedOutcome {
  const number = Number(seed);
  const verdict = failing.has(number) ? 'violation' : number % 7 === 0 ? 'undecided' : 'ok';
  const marks = { met: number % 3, ['of ' + String(number)]: 1 };
  return {
    seed,
    verdict,
    property: null,
    message: verdict === 'ok' ? null : `broke at ${number}`,
    digest: '',
    events: number,
    faults: faultsOf(number),
    marks,
    missed: { marks: number % 5 === 0 ? ['c'] : ['b', 'c'], handlers: number % 2 === 0 ? ['onTimer.x'] : [] },
    repro: null,
  };
}

/** Runs a campaign with fake workers. The pending batch with the lowest `pace` value always finishes next. */
async function campaign(
  shape: Shape,
  workers: number,
  pace: (seed: number) => number,
  more: Partial<CampaignOptions> = {},
): Promise<CampaignState> {
  const waiting: { readonly turn: number; readonly go: () => void }[] = [];
  const host = {
    workers,
    now: () => 0,
    stopped: () => false,
    run: (seeds: readonly string[]) =>
      new Promise<readonly SeedOutcome[]>((resolve) => {
        const turn = pace(Number(seeds[0]));
        // Workers sometimes return only part of a batch.
        const some = seeds.slice(0, (Math.abs(turn) % seeds.length) + 1);
        waiting.push({ turn, go: () => resolve(some.map((seed) => outcomeOf(seed, shape))) });
      }),
  };
  const running = runCampaign(host, { prefix: '', first: 1, shard: 0, of: 1, timeMs: Infinity, ...shape, ...more });
  let over = false;
  void running.then(() => (over = true));
  while (!over) {
    waiting.sort((a, b) => a.turn - b.turn);
    waiting.shift()?.go();
    for (let i = 0; i < 10; i++) await Promise.resolve();
  }
  return running;
}

const shapes = fc.record({
  runs: fc.integer({ min: 1, max: 120 }),
  failuresMax: fc.integer({ min: 1, max: 4 }),
  failing: fc.array(fc.integer({ min: 1, max: 120 }), { maxLength: 6 }).map((seeds) => new Set(seeds)),
});

describe('a campaign', () => {
  it('gives the same result regardless of the number and speed of workers', async () => {
    const paces = fc.func(fc.integer({ min: 0, max: 1000 }));
    await fc.assert(
      fc.property(shapes, fc.integer({ min: 2, max: 6 }), paces, async (shape, workers, pace) => {
        expect(await campaign(shape, workers, pace)).toEqual(await campaign(shape, 1, () => 0));
      }),
      { seed: 1, numRuns: 100 },
    );
  });

  it('resumes from a saved state as if it had never been interrupted', async () => {
    const cut = fc.integer({ min: 0, max: 120 });
    await fc.assert(
      fc.property(shapes, cut, async (shape, runs) => {
        const before = await campaign(shape, 2, () => 0, { runs: Math.min(runs, shape.runs) });
        const from = JSON.parse(JSON.stringify(before)) as CampaignState;
        expect(await campaign(shape, 3, () => 0, { from })).toEqual(await campaign(shape, 1, () => 0));
      }),
      { seed: 1, numRuns: 100 },
    );
  });

  it('gives the same result when split into shards and merged', async () => {
    await fc.assert(
      fc.property(shapes, fc.integer({ min: 1, max: 5 }), async ({ failing }, of) => {
        const shape = { runs: 12, failuresMax: 100, failing };
        const shards = await Promise.all(
          Array.from({ length: of }, (_, shard) => campaign(shape, 2, () => 0, { shard, of })),
        );
        const whole = await campaign({ ...shape, runs: 12 * of }, 1, () => 0);
        expect(
          mergedTally(
            shards.map(({ tally }) => tally),
            Number,
          ),
        ).toEqual(whole.tally);
      }),
      { seed: 1, numRuns: 50 },
    );
  });

  it('reports a failure immediately, while earlier seeds are still running', async () => {
    const found: string[] = [];
    const shape = { runs: 100, failuresMax: 1, failing: new Set([5, 30, 35]) };
    const state = await campaign(shape, 6, (seed) => -seed, { found: ({ seed }) => void found.push(seed) });
    expect([found, state.failures.map(({ seed }) => seed)]).toEqual([['35', '30', '5'], ['5']]);
  });

  it('stops at the lowest failing seed, and ignores later seeds', async () => {
    const shape = { runs: 100, failuresMax: 1, failing: new Set([5, 30, 31]) };
    // The batches with seeds 30 and 31 finish long before the batch with seed 5.
    const state = await campaign(shape, 6, (seed) => -seed);
    expect(state.failures.map(({ seed }) => seed)).toEqual(['5']);
    expect([state.runs, state.events, state.marks['met']]).toEqual([5, 15, 6]);
    expect(state.faults.struck).toEqual({ disk: 5, pause: 1 });
  });

  it('reports scenario and swarm faults that were never injected, with the reason', async () => {
    const { faults } = await campaign({ runs: 9, failuresMax: 1, failing: new Set() }, 2, (seed) => -seed);
    expect(faults).toEqual({
      struck: { disk: 9, pause: 3 },
      neverStruck: [
        'fault 1 of the scenario (crash): seed 1',
        'clock: drawn 9×, but never injected',
        'link: not drawn by any seed',
      ],
    });
  });

  it('continues up to the failure limit, in seed order', async () => {
    const state = await campaign({ runs: 100, failuresMax: 2, failing: new Set([40, 5, 30]) }, 4, (seed) => -seed);
    expect([state.failures.map(({ seed }) => seed), state.runs]).toEqual([['5', '30'], 30]);
  });

  it('without a failure limit, keeps the first 100 failures and the first failure for each new cause, and counts the rest', async () => {
    const failing = new Set(Array.from({ length: 400 }, (_, i) => i + 1));
    const found: string[] = [];
    const shape = { runs: 300, failuresMax: Infinity, failing };
    const state = await campaign(shape, 3, () => 0, { found: ({ seed }) => void found.push(seed) });
    expect([state.runs, state.failed, state.failures.length, state.tally.alike]).toEqual([300, 300, 100, { 1: 200 }]);
    expect(found.length).toBeLessThan(130);
    const from = JSON.parse(JSON.stringify(state)) as CampaignState;
    expect((await campaign({ ...shape, runs: 400 }, 2, () => 0, { from })).tally.alike).toEqual({ 1: 300 });

    const sum = new TallySum(state.tally);
    const other = { ...outcomeOf('301', shape), message: 'two leaders' };
    for (const seed of ['301', '302', '303']) sum.take({ ...other, seed });
    const { failures, alike } = sum.tally();
    expect([sum.failed, failures.length, failures.at(-1)!.seed, alike]).toEqual([303, 101, '301', { 1: 200, 301: 2 }]);
  });

  it('counts only the seeds that finished before the campaign was stopped', async () => {
    let asked = 0;
    const host = {
      workers: 1,
      now: () => 0,
      stopped: () => asked > 0,
      run: (seeds: readonly string[]) => {
        asked++;
        const cut = seeds.slice(0, 3).map((seed) => outcomeOf(seed, { runs: 100, failuresMax: 1, failing: new Set() }));
        return Promise.resolve(cut);
      },
    };
    const options = { prefix: '', first: 1, shard: 0, of: 1, timeMs: Infinity, runs: 100, failuresMax: 1 };
    expect((await runCampaign(host, options)).runs).toBe(3);
  });

  it('gives shards disjoint seeds that together cover all seeds', async () => {
    const seen: string[] = [];
    for (let shard = 0; shard < 3; shard++) {
      const run = (seeds: readonly string[]): Promise<SeedOutcome[]> => {
        seen.push(...seeds);
        return Promise.resolve(seeds.map((seed) => outcomeOf(seed, { runs: 0, failuresMax: 1, failing: new Set() })));
      };
      const host = { workers: 2, now: () => 0, stopped: () => false, run };
      await runCampaign(host, { prefix: '', first: 1, shard, of: 3, timeMs: Infinity, runs: 10, failuresMax: 1 });
    }
    expect(seen.map(Number).sort((a, b) => a - b)).toEqual(Array.from({ length: 30 }, (_, i) => i + 1));
  });
});
