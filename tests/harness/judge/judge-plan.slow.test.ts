import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { scenarioNamed } from '../../../host/api/scenarios.js';
import { shrunk } from '../../../host/api/test-support/shrunk.js';
import { expectHolds, expectNoFailure } from '../../../host/api/testing.js';
import { scenario as snapshotPaxos } from '../../../bench/first-drafts/snapshot-paxos/scenario.js';
import { readRepro, runRepro, tryRepro, writtenOut } from '../../../analysis/diagnosis/index.js';
import { reproText } from '../../../analysis/diagnosis/repro/repro-text.js';
import { reproOf } from '../../../analysis/diagnosis/repro/repro.js';
import { defineProtocol, invariant, ms, seconds } from '../../../engine/index.js';
import { withSettings, defineScenario } from '../../../harness/index.js';
import { executeSeeds } from '../../../host/workers/jobs/seeds-job.js';
import { tryVariation } from '../../../analysis/search/fixes/try-variation.js';
import { fuzzSeed } from '../../../analysis/search/fuzz/fuzz-seed.js';
import { fuzzKeptSeed } from '../../analysis/search/kept-seed.js';
import { runSwarm } from '../../analysis/search/run-swarm.js';
import { attempt } from '../../../analysis/search/mutate/trial.js';
import { planOf } from '../../../analysis/search/strategies/plan-of.js';
import { storedFailure } from '../../../analysis/search/strategies/stored-plan.js';
import { byTier } from '../../optional.js';
import { backOff, needsPeer, slowQueue, soleServer, unreplicatedShard } from './excusable-systems.js';

const RESTART = { do: 'crash', target: 'all', at: ms(60), for: ms(10) };
const ASKING_RUNNING_NODES = { opening: { until: ms(500), target: 'random' }, target: { nodes: { random: 3 } } };
const losing = (target) => ({ faults: [RESTART, { do: 'crash', target, at: ms(300) }], clients: ASKING_RUNNING_NODES });

/** Each plan fails its correct system in some seeds, unless it is excused. */
const CASES = [
  { limit: "the plan's permanent outage", scenario: soleServer({ swarm: { permanent: false } }), added: losing('n1') },
  { limit: 'service while n1 stays down', scenario: soleServer(), added: losing('n1') },
  { limit: 'partial outages', scenario: unreplicatedShard(), added: losing('n3') },
  {
    limit: 'the time limit of progress under other loads',
    scenario: slowQueue(),
    added: { faults: [RESTART], clients: { opening: { until: seconds(1), extraClients: 15 } } },
  },
  {
    limit: 'the time limit of progress for clients of a node that cannot receive',
    scenario: needsPeer(),
    added: {
      faults: [RESTART, { do: 'partition', shape: { from: { not: 'n2' }, to: 'n2' }, at: ms(300) }],
      clients: ASKING_RUNNING_NODES,
    },
  },
  {
    limit: 'the time limit of progress after long outages',
    scenario: backOff(),
    added: { faults: [{ ...RESTART, for: ms(3_940) }], until: seconds(5.2) },
  },
];

const SEEDS = Array.from({ length: 20 }, (_, i) => String(i + 1));

function reproFor({ scenario, added }, seed, bug?) {
  const run = { scenario, seed, bug, property: 'progress', digest: null };
  return reproOf(run, {}, added);
}

const fuzzed = (repro) => readRepro(reproText({ ...repro, fuzzed: true }), 'repro.json');

function withExplicitPlan(scenario, repro) {
  const { faults: _, clients: __, ...rest } = repro;
  return { ...rest, plan: writtenOut(scenario, repro).plan };
}

function throws(call): boolean {
  try {
    call();
    return false;
  } catch (error) {
    expect(error.name).toBe('ScenarioFailure');
    return true;
  }
}

/** Asks each command that reads a repro whether it fails. */
function failuresOf(scenario, repro) {
  return {
    replay: runRepro(scenario, repro).verdict === 'violation',
    variation: tryVariation(scenario, repro, {}).failure !== undefined,
    shrink: tryRepro(scenario, { ...repro, continuesInFull: true }).cause !== null,
    storedPlan: storedFailure(scenario, repro, {}) !== null,
    expectHolds: throws(() => expectHolds(scenario, repro)),
  };
}

const dissenters = (answers, fails) => Object.keys(answers).filter((command) => answers[command] !== fails);

describe.each(CASES)('the excuse for $limit', (excusable) => {
  const { scenario, limit } = excusable;
  const failing = () =>
    SEEDS.map((seed) => reproFor(excusable, seed)).find((repro) => runRepro(scenario, repro).verdict === 'violation');

  it('clears the plan and its explicit form, but only if the fuzzer drew it', () => {
    for (const repro of [failing(), withExplicitPlan(scenario, failing())]) {
      expect(runRepro(scenario, repro).violations).toMatchObject([{ property: 'progress' }]);
      const { verdict, coverage } = runRepro(scenario, fuzzed(repro));
      expect(verdict).toBe('ok');
      expect(coverage).toContainEqual({ check: limit, reason: expect.any(String), isRequired: false });
      expect(tryRepro(scenario, fuzzed(repro)).cause).toBeNull();
    }
  });

  it('does not clear a system that stops serving', () => {
    expect(runRepro(scenario, fuzzed({ ...failing(), bug: 'wedged' })).verdict).toBe('violation');
  });
});

it('the plan without a tried outage has the clients of its scenario', () => {
  const outcome = fuzzSeed(scenarioNamed('multi-paxos/stormy-reconfiguration'), '79', { settings: {} });
  expect(outcome.verdict).toBe('ok');
});

describe('no excuse', () => {
  it('removes a fault that the user wrote', () => {
    const scenario = soleServer({ faults: [{ do: 'crash', target: 'n1', at: '300ms' }] });
    const repro = fuzzed(reproFor({ scenario, added: { faults: [RESTART] } }, '1'));
    for (const form of [repro, withExplicitPlan(scenario, repro)])
      expect(runRepro(scenario, form).violations).toMatchObject([{ property: 'progress' }]);
  });

  it('blames the load for elections that collide, although a backlog that drains in time is excused', () => {
    const outcome = fuzzKeptSeed(snapshotPaxos, '1603', { bug: 'election-waits-for-timeout' });
    expect(outcome).toMatchObject({ property: 'progress', cause: 'late' });
    const scenario = withSettings(slowQueue(), { until: '20s' });
    const repro = reproFor({ scenario, added: { clients: { opening: { until: seconds(1), extraClients: 15 } } } }, '1');
    expect(runRepro(scenario, repro).violations).toMatchObject([{ cause: 'late' }]);
    expect(runRepro(scenario, fuzzed(repro)).verdict).toBe('ok');
  });

  it('hides those elections because the scenario has a fault of its own', () => {
    const settings = { faults: '[{ "do": "pause", "target": "n1", "at": "1ms", "for": "1ms" }]' };
    const scenario = withSettings(snapshotPaxos, settings);
    const { verdict, warnings } = fuzzKeptSeed(scenario, '1603', { settings, bug: 'election-waits-for-timeout' });
    expect({ verdict, warnings }).toMatchObject({ verdict: 'ok', warnings: [{ cause: 'late under another load' }] });
    expect(runRepro(scenario, warnings[0].repro).violations).toMatchObject([{ property: 'progress' }]);
  });

  it('clears a violation of safety that follows one of liveness', () => {
    const allUp = invariant({
      name: 'All Up',
      says: 'All run.',
      memory: () => null,
      afterStep: () => null,
      atEnd: (_, { nodes }) => (nodes.every(({ up }) => up) ? null : 'one is down'),
    });
    const read = (node, { ref }) => node.reply(ref, 'never written');
    const scenario = soleServer({
      protocol: defineProtocol({ name: 'liar', onRequest: { read }, invariants: [allUp] }),
      clients: { count: 1, operations: [{ request: 'read' }] },
      check: { consistency: 'linearizable', model: 'kv' },
      swarm: { permanent: false },
    });
    const repro = fuzzed(reproFor({ scenario, added: { faults: losing('n1').faults.slice(1) } }, '1'));
    expect(runRepro(scenario, repro).violations).toMatchObject([{ property: 'All Up' }, { property: 'linearizable' }]);
  });
});

describe('all commands agree', () => {
  const cases = fc.constantFrom(...CASES);
  const seeds = fc.integer({ min: 1, max: 200 }).map(String);
  const bugs = fc.constantFrom(undefined, undefined, 'wedged');

  it('about a plan, whichever strategy proposes it', async () => {
    const verdicts = new Set();
    const agree = (excusable, seed, bug) => {
      const { scenario } = excusable;
      const plan = planOf(scenario, excusable.added);
      const strategy = {
        name: 'any',
        *propose() {
          yield { plan };
        },
      };
      const { verdict } = fuzzSeed(scenario, seed, { settings: {}, bug, assignment: { strategy, turn: 0 } });
      verdicts.add(verdict);
      const answers = {
        ...failuresOf(scenario, fuzzed(reproFor(excusable, seed, bug))),
        runSwarm: runSwarm(scenario, seed, plan, { bug }, 'direct').verdict === 'violation',
      };
      expect(dissenters(answers, verdict === 'violation')).toEqual([]);
    };
    await fc.assert(fc.property(cases, seeds, bugs, agree), { seed: 1, numRuns: byTier(10, 40) });
    expect(verdicts).toEqual(new Set(['ok', 'violation']));
  });

  it('about a seed of the portfolio, and about the repro of its failure', async () => {
    const verdicts = new Set();
    const agree = (excusable, seed, bug) => {
      const scenario = withSettings(excusable.scenario, bug ? { bug } : {});
      const { verdict, repro } = fuzzSeed(scenario, seed, { settings: {} });
      verdicts.add(verdict);
      const mutate = attempt(scenario, { seed, both: false }, {}).verdict === 'violation';
      expect(dissenters({ mutate, ...(repro && failuresOf(scenario, repro)) }, verdict === 'violation')).toEqual([]);
    };
    await fc.assert(fc.property(cases, seeds, bugs, agree), { seed: 1, numRuns: byTier(15, 60) });
    expect(verdicts).toEqual(new Set(['ok', 'violation']));
  });

  it('that a stuck kind of request fails a grade, as it fails a campaign', async () => {
    const faults = [{ do: 'crash', target: 'n3', at: '1s' }];
    const settings = {
      faults: JSON.stringify(faults),
      'clients.timeout': '100ms',
      'swarm.permanent': 'true',
      'swarm.strategies': 'as-written',
    };
    const scenario = withSettings(unreplicatedShard(), settings);
    const propertyWith = async (mode) => {
      const job = { kind: 'seeds', target: 'stuck-shard', settings: {}, seeds: ['1'], ...mode };
      const [outcome] = await executeSeeds(
        job,
        async () => scenario,
        {},
        new Int32Array(16),
        () => {},
      );
      return outcome.property;
    };
    expect(await propertyWith({ swarm: true })).toBe('progress/stuck');
    expect(await propertyWith({ swarm: false })).toBe('progress/stuck');
  });

  it('that a sole server passes listed seeds', async () => {
    await expect(expectNoFailure(soleServer(), { seeds: SEEDS })).resolves.toBeUndefined();
  });

  it('that a shrunk failure passes after its fix, although a smaller plan would only lose the sole server', async () => {
    const scenario = soleServer({ bug: 'wedged' });
    const { repro } = await shrunk(scenario, fuzzed(reproFor({ scenario, added: losing('n1') }, '1')));
    expect(repro.plan.faults).toMatchObject([{ do: 'crash', for: expect.any(Number) }]);
    expect(runRepro(soleServer(), repro).verdict).toBe('ok');
  });
});

it('asks about an outage that leaves no majority while the written faults last', () => {
  const { input, protocol } = scenarioNamed('bully/stormy-quorum');
  const unclaimed = defineScenario({ ...input, protocol, swarm: { ...input.swarm, permanent: undefined } });
  const { verdict, warnings } = fuzzKeptSeed(unclaimed, '43');
  expect([verdict, warnings]).toMatchObject(['ok', [{ isQuestion: true }]]);
});
