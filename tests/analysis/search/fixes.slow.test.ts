import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { expectFixed, expectHolds } from '../../../host/api/testing.js';
import { HANDLER_EDITS, withHandlerEdit } from '../../../bench/fixes/handler-edits.js';
import { replayRevision } from '../../../bench/fixes/replay-revision.js';
import { runRepro, shrink, tryRepro, writtenOut, type Repro } from '../../../analysis/diagnosis/index.js';
import { testCode } from '../../../analysis/diagnosis/repro/test-code.js';
import { ms } from '../../../engine/index.js';
import { withSettings, type Scenario } from '../../../harness/index.js';
import { withPlan } from '../../../harness/run/plan.js';
import { scenarioNamed } from '../../../scenarios/index.js';
import { confirmFix } from '../../../analysis/search/fixes/confirm-fix.js';
import { FixBudget } from '../../../analysis/search/fixes/fix-budget.js';
import { fixPlanOf } from '../../../analysis/search/fixes/fix-plan.js';
import { freedomOf, variationOf } from '../../../analysis/search/fixes/variation.js';
import { fuzzSeed } from '../../../analysis/search/index.js';
import { strategyOf } from '../../../analysis/search/strategies/portfolio.js';
import { RUNTIME_VERSION } from '../../../harness/stored/runtime-version.js';
import { sampled } from '../../optional.js';

const named = (name: string) => scenarioNamed(name) as Scenario;
const ABOUT = { format: 'splitbrain-repro', version: 1, scenario: 'raft/stormy', seed: '1' } as const;

/** @param firstSeed a seed that is known to fail, which saves the search for one */
async function shrunkRepro(scenario: Scenario, bug: string, firstSeed: number): Promise<Repro> {
  const host = {
    run: (repros) => Promise.resolve(repros.map((repro) => tryRepro(scenario, repro))),
    writeOut: (repro) => Promise.resolve(writtenOut(scenario, repro)),
    stopped: () => false,
  };
  for (let seed = firstSeed; seed <= 1_000; seed++) {
    const { repro } = fuzzSeed(scenario, String(seed), { settings: {}, bug, warnings: false });
    if (repro !== null) return (await shrink(repro, host, { runsMax: 300 }))!.repro;
  }
  throw new Error(`${bug} was not found`);
}

describe('the shrunk repro of a planted bug', () => {
  it.each(
    sampled(
      [
        ['raft/stormy', 'skips-log-check', 1],
        ['paxos/generic', 'forgets-promise', 36],
        ['quorum/stormy-small', 'hashes-keys-only', 17],
        ['bully/stormy-quorum', 'forgets-next-check', 86],
      ],
      { every: 4 },
    ),
  )('in %s fails after longer timeouts, and passes without %s', async (name, bug, firstSeed) => {
    const scenario = named(name);
    const repro = await shrunkRepro(scenario, bug, firstSeed);
    const slower = { ...scenario, protocol: withHandlerEdit(scenario.protocol, HANDLER_EDITS['longer timeouts']!) };
    expect(await replayRevision({ scenario: slower, bug }, repro)).toMatch(/saved run|variation|seed/);
    expect(await replayRevision({ scenario }, repro, 11)).toBe('too-short');
  });
});

describe('a plan with one write and default choices', () => {
  const script = [{ at: 0, client: 'c1', request: 'write', args: { key: 'x', value: 1 } }];
  const repro: Repro = { ...ABOUT, plan: { nodes: 3, until: named('raft/stormy').until, script }, others: 'default' };

  it('need not serve a read if it is the repro of another property', () => {
    const { verdict, coverage } = runRepro(named('raft/stormy'), { ...repro, property: 'Log Matching' });
    expect(verdict).toBe('ok');
    expect(coverage.find(({ check }) => check === 'read succeeds')!.reason).toContain('a shrunk run may lack');
  });

  it.each(['read succeeds', undefined])('fails if its own property is %s', (property) => {
    expect(runRepro(named('raft/stormy'), { ...repro, property }).verdict).toBe('violation');
  });
});

describe('a variation', () => {
  const raft = named('raft/generic');
  const gaps = fc.array(fc.integer({ min: ms(1), max: ms(900) }), { minLength: 5, maxLength: 5 });
  const twoFaults = ([start, first, between, second, quiet]: number[], kind = 'crash'): Repro => {
    const at = start + first + between;
    const faults = [
      { do: kind, target: 'n1', at: start, for: first },
      { do: 'crash', target: 'n2', at, for: second },
    ];
    const plan = { nodes: 3, clients: raft.clients, faults, until: at + second + quiet };
    return { ...ABOUT, plan, property: 'progress' } as Repro;
  };

  it('is valid, keeps separate faults apart, and keeps the time to recover', async () => {
    const property = fc.property(gaps, fc.integer({ min: 1, max: 200 }), (times, number) => {
      const repro = twoFaults(times);
      const { faults, until } = withPlan(raft, variationOf(repro, freedomOf(raft, repro), number).plan!);
      const [first, second] = faults!;
      expect(faults).not.toEqual(repro.plan!.faults);
      expect(second.at).toBeGreaterThan(first.at + first.for);
      expect(until - second.at - second.for).toBeGreaterThanOrEqual(times[4]);
    });
    await fc.assert(property, { seed: 1 });
  });

  it('is not made of requests whose contexts came from replies', () => {
    const repro = { ...ABOUT, plan: { nodes: 3, until: ms(100) } };
    expect(fixPlanOf(named('quorum/generic'), repro, {}).freedom).toBeNull();
    expect(fixPlanOf(named('raft/leader-crash'), repro, {}).freedom).toMatchObject({ times: 'moved' });
  });

  it('keeps the times of a fault that the model does not allow', () => {
    const repro = twoFaults([100, 100, 100, 100, 100].map(ms), 'pause');
    const onlyCrashes = withSettings(raft, { 'swarm.families': '["crash"]' });
    expect(variationOf(repro, freedomOf(onlyCrashes, repro), 1).plan).toEqual(repro.plan);
  });
});

describe('the default budget', () => {
  function seedsOf(kind, runs: number, events: number) {
    const budget = new FixBudget(kind, { seed: '1', runs }, undefined, 1_000);
    let seeds = 0;
    for (; budget.allowsSeed; seeds++) budget.spend('seeds', events);
    return { seeds, isEnough: seeds >= budget.seedsNeeded };
  }

  it('has a default campaign as its floor for handlers', () => expect(seedsOf('handlers', 1, 1_000).seeds).toBe(1_000));
  it('confirms nothing if that campaign is too costly', () =>
    expect(seedsOf('handlers', 1, 100_000).isEnough).toBe(false));
  it('grows with the effort of the finding', () => expect(seedsOf('handlers', 500, 1_000).seeds).toBe(6 * 500));
  it('ends too soon for a rare bug of a large server', () =>
    expect(seedsOf('programs', 81, 20_000).isEnough).toBe(false));
});

describe('the seeds after a default campaign', () => {
  const scenario = named('raft/generic');

  async function seedsAfterCampaign(runs: number): Promise<string[]> {
    const repro = { ...ABOUT, property: 'linearizable', origin: { seed: String(runs), strategy: 'walk', runs } };
    const seeds: string[] = [];
    await confirmFix(repro, {
      plan: { ...fixPlanOf(scenario, repro, {}), freedom: null, reportingChecks: null },
      workers: 1,
      doubtInvariants: () => Promise.resolve([]),
      fuzzSeed(seed) {
        seeds.push(seed);
        return Promise.resolve({ seed, verdict: 'ok', events: 1_000 });
      },
    });
    return seeds.slice(seeds.findLastIndex((seed) => Number(seed) <= 1_000) + 1);
  }

  it('are none for a failure that was found at once', async () => expect(await seedsAfterCampaign(7)).toEqual([]));

  it('belong to the strategy that found a rare failure, and are six times its effort', async () => {
    const seeds = await seedsAfterCampaign(124);
    expect(seeds.map((seed) => strategyOf(scenario, seed).strategy.name)).toEqual(Array(6 * 124).fill('walk'));
  });
});

describe('expectFixed', () => {
  const scenario = named('raft/bug-stale-read');
  const run = {
    seed: '1',
    property: 'linearizable',
    runtimeVersion: RUNTIME_VERSION,
    plan: { nodes: 3, until: '100ms' },
  };

  it('fails where expectHolds passes', async () => {
    expectHolds(scenario, { ...run, bug: 'reads-local' });
    await expect(expectFixed(scenario, { ...run, bug: 'reads-local' }, { runs: 10 })).rejects.toThrow(
      /the saved run passes, but another run violates linearizable[^]*violation: not linearizable/,
    );
  });

  it.each([1, 3])('fails after %i runs if no check reports the property', async (runs) => {
    await expect(expectFixed(scenario, { ...run, property: 'A Deleted Invariant' }, { runs })).rejects.toThrow(
      /undecided[^]*A Deleted Invariant: no check reports it/,
    );
  });

  it('passes without the bug, but not after a short search', async () => {
    const stormy = named('raft/stormy');
    await expectFixed(stormy, run, { runs: 61 });
    await expect(expectFixed(stormy, run, { runs: 5 })).rejects.toThrow(/^\? .*too little to confirm a fix/);
  });

  it('is called by an exported test, with the default budget', () => {
    const code = testCode({ ...ABOUT, property: 'progress', settings: { nodes: '3' } });
    expect(code).toMatch(/await expectFixed\(scenario, \{[^]*settings: \{ nodes: '3' \}[^]*\}\);/);
  });
});
