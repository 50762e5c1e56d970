import { expect, it } from 'vitest';
import type { Fault } from '../../../engine/index.js';
import type { ShrinkOutcome, Repro, WrittenOut } from '../../../analysis/diagnosis/index.js';
import { beginningOf, causeIn } from '../../../analysis/diagnosis/shrink/cause.js';
import { NO_FAILURE } from '../../../analysis/diagnosis/shrink/no-failure.js';
import { restoreEndTimeOfSlowSearch } from '../../../analysis/diagnosis/shrink/passes/end-time.js';
import { ShrinkSearch } from '../../../analysis/diagnosis/shrink/search.js';
import { Workers } from '../../../analysis/diagnosis/shrink/workers.js';
import type { RunPlan } from '../../../harness/index.js';

const crashes: Fault[] = ['n1', 'n2', 'n3'].map((target) => ({ do: 'crash', target, at: 0 }));
const planOf = (nodes: number, faults: number): RunPlan => ({ nodes, faults: crashes.slice(0, faults), until: 1_000 });
const found: Repro = { format: 'splitbrain-repro', version: 1, scenario: 'made-up', seed: '1', plan: planOf(3, 3) };

/** Starts a search against a fake system, in which `fails` decides each outcome. */
async function searchIn(
  first: Repro,
  fails: (repro: Repro) => boolean,
  how: Partial<ShrinkOutcome> = {},
): Promise<ShrinkSearch> {
  const workers = new Workers({
    run: (repros) =>
      Promise.resolve(repros.map((one) => (fails(one) ? { ...NO_FAILURE, cause: 'it', ...how } : NO_FAILURE))),
    writeOut: () => Promise.resolve({ plan: first.plan } as WrittenOut),
    stopped: () => false,
  });
  return (await ShrinkSearch.from(first, workers, { runsMax: 100 }))!;
}

it('repeats a shrinking pass if its last repro fails even without the planted bug', async () => {
  const search = await searchIn(
    { ...found, bug: 'planted' },
    ({ bug, plan }) => bug !== undefined || plan!.nodes === 1,
  );
  await search.checkingLast(async () => {
    for (const nodes of [2, 1]) await search.takePlans([planOf(nodes, 3)]);
  });
  expect(search.best.plan!.nodes).toBe(2);
});

it('rejects a plan that loses liveness even without faults', async () => {
  // A single node waits forever for the other nodes' votes.
  const hasNoLeader = ({ plan }: Repro): boolean => plan!.nodes === 1 || plan!.faults!.length > 0;
  const search = await searchIn(found, hasNoLeader, { isLiveness: true });
  expect(await search.takePlans([planOf(3, 2)])).toBe(0);
  expect(await search.takePlans([planOf(1, 1), planOf(2, 1)])).toBe(1);
});

it('identifies a liveness violation by the start of its message', () => {
  const cause = (message: string): string => beginningOf(causeIn('Convergence', message));
  expect(cause('n1 has a delete (n2:11), 4 (n1:2) of x')).toBe(cause('n3 has 1 (n3:1) of y'));
  expect(cause('n1 has 1 (n3:1) of x')).not.toBe(cause('n1 does not know the ring that n2 knows'));
  expect(cause('message 2 left the queue')).not.toBe(cause('message 2 is still in the queue'));
});

it.each([
  { runs: 'slow', events: 20_000, accepted: -1 },
  { runs: 'quick', events: 500, accepted: 0 },
])('stops when the time is over only if runs are slow: $runs', async ({ events, accepted }) => {
  const { plan: _, ...unshrunk } = found;
  const workers = new Workers({
    run: (repros) => Promise.resolve(repros.map(() => ({ ...NO_FAILURE, cause: 'it', events }))),
    writeOut: () => Promise.resolve({ plan: found.plan, isCostly: true } as WrittenOut),
    stopped: () => false,
    isOutOfTime: () => true,
  });
  const search = (await ShrinkSearch.from(unshrunk, workers, { runsMax: 100 }))!;
  expect(await search.take([search.withPlan(planOf(3, 1))])).toBe(accepted);
});

it.each([
  { violation: 'stops the run', at: 100, until: 1_000 },
  { violation: 'shows only at the end', at: 200, until: 200 },
])('ends at $until after a slow search whose violation $violation', async ({ at, until }) => {
  const { plan: _, ...unshrunk } = found;
  let isOutOfTime = false;
  const workers = new Workers({
    run: (repros) => Promise.resolve(repros.map(() => ({ ...NO_FAILURE, cause: 'it', events: 20_000, at }))),
    writeOut: () => Promise.resolve({ plan: found.plan, isCostly: true } as WrittenOut),
    stopped: () => false,
    isOutOfTime: () => isOutOfTime,
  });
  const search = (await ShrinkSearch.from(unshrunk, workers, { runsMax: 100 }))!;
  await search.take([search.withPlan({ ...planOf(3, 1), until: 200 })]);
  isOutOfTime = true;
  await restoreEndTimeOfSlowSearch(search);
  expect(search.plan).toEqual({ ...planOf(3, 1), until });
});
