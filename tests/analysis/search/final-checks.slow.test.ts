import { describe, expect, it } from 'vitest';
import { defineProtocol, invariant, ms, type Invariant } from '../../../engine/index.js';
import { isPermanentCrash } from '../../../engine/faults/fault.js';
import { protocols } from '../../../harness/built-in-protocols.js';
import { defineScenario, type Scenario, type ScenarioInput } from '../../../harness/index.js';
import { finalInvariantsOf } from '../../../harness/swarm/final-invariants.js';
import { drawSwarm } from '../../../analysis/search/strategies/draw-swarm.js';
import { rareFinalChecks, addedTotals, type CheckTotal } from '../../../harness/verdict/check-totals.js';
import { fuzzSeed, type SeedOutcome } from '../../../analysis/search/fuzz/fuzz-seed.js';

interface Maximum {
  durable: { value: number };
  messages: { State: { value: number } };
  timers: { gossip: void };
  requests: { raise: { args: Record<string, never>; result: null } };
  bugs: 'sends-once';
}

const VALUE_MAX = 5;

/** Replicas of a number that only grows. It stops at `VALUE_MAX`, so they converge although the clients continue. */
function scenarioWith(swarm: ScenarioInput['swarm'], flags: Partial<Invariant<Maximum, null>> = {}): Scenario {
  const convergence = invariant<Maximum, null>({
    name: 'Convergence',
    says: 'All running replicas end with the same value.',
    memory: () => null,
    afterStep: () => null,
    atEnd(_, { nodes }) {
      const values = new Set(nodes.filter(({ up }) => up).map(({ durable }) => durable.value));
      return values.size > 1 ? 'the replicas differ' : null;
    },
    ...flags,
  });
  const protocol = defineProtocol<Maximum>({
    name: 'maximum',
    durable: () => ({ value: 0 }),
    onStart: (node) => node.setTimer('gossip', ms(100)),
    onRequest: {
      raise(node, { ref }) {
        if (node.id === 'n1' && node.durable.value < VALUE_MAX && node.monotonic() < ms(500)) {
          node.durable.value++;
          node.broadcast({ type: 'State', value: node.durable.value });
        }
        node.reply(ref, null);
      },
    },
    onMessage: { State: ({ durable }, { value }) => void (durable.value = Math.max(durable.value, value)) },
    onTimer: {
      gossip(node) {
        if (!node.bug('sends-once')) node.broadcast({ type: 'State', value: node.durable.value });
        node.setTimer('gossip', ms(100));
      },
    },
    invariants: [convergence],
    bugs: { 'sends-once': { summary: 'Never repeats a lost value.', property: 'Convergence' } },
  });
  const clients = { count: 3, think: '50ms', target: 'random', operations: [{ request: 'raise', args: {} }] } as const;
  return defineScenario({ name: 'maximum', summary: 'Converges.', protocol, nodes: 3, until: '4s', clients, swarm });
}

const seeds = (count: number): string[] => Array.from({ length: count }, (_, i) => `${i + 1}`);

function campaign(scenario: Scenario, runs: number, bug?: string): SeedOutcome[] {
  return seeds(runs).map((seed) => fuzzSeed(scenario, seed, { settings: {}, ...(bug !== undefined && { bug }) }));
}

function totalsOf(outcomes: readonly SeedOutcome[]): CheckTotal[] {
  expect(outcomes.filter(({ verdict }) => verdict !== 'ok')).toEqual([]);
  return outcomes.reduce<CheckTotal[]>((sum, { checks = [] }) => addedTotals(sum, checks), []);
}

function checkedRuns(scenario: Scenario, runs: number): number | undefined {
  return totalsOf(campaign(scenario, runs)).find(({ check }) => check === 'Convergence')?.runs;
}

describe('an invariant with atEnd', () => {
  it.each(['dense', 'walk', 'phases', 'pressure', 'chaos'])('is checked in every seed of %s', (strategies) => {
    expect(checkedRuns(scenarioWith({ strategies, permanent: false }), 6)).toBe(6);
  });

  it('gets full runs also with needsFullRun: false, which is the default', () => {
    expect(checkedRuns(scenarioWith({ permanent: false }, { needsFullRun: false }), 6)).toBe(6);
  });

  it.each(['walk', 'pressure'])('finds a lost update with %s', (strategies) => {
    const outcomes = campaign(scenarioWith({ strategies }), 20, 'sends-once');
    expect(outcomes.map(({ property }) => property)).toContain('Convergence');
  });

  it('is skipped while a node stays down', () => {
    const scenario = scenarioWith({});
    const outages = seeds(20).filter((seed) => drawSwarm(scenario, seed).added.faults?.some(isPermanentCrash));
    expect(outages.length).toBeGreaterThan(0);
    expect(checkedRuns(scenario, 20)).toBe(20 - outages.length);
  });

  it('does not lengthen the runs of a built-in protocol', () => {
    expect(protocols.flatMap(finalInvariantsOf).map(({ name }) => name)).toEqual([]);
  });
});

describe('a campaign that seldom makes a final check', () => {
  const rareIn = (scenario: Scenario) => rareFinalChecks(totalsOf(campaign(scenario, 10)), 10);

  it('names the setting that is responsible', () => {
    const scenario = scenarioWith({});
    const outages = seeds(40).filter((seed) => drawSwarm(scenario, seed).added.faults?.some(isPermanentCrash));
    const dense = scenarioWith({ strategies: 'dense' });
    const outcomes = outages.map((seed) => fuzzSeed(dense, seed, { settings: {} }));
    const reason = expect.stringMatching(/^only 0 of \d+ runs reached its final check: .*set swarm.permanent/);
    expect(rareFinalChecks(totalsOf(outcomes), outages.length)).toEqual([{ check: 'Convergence', reason }]);
    expect(rareIn(scenario)).toEqual([]);
  });

  it('is accepted with allowsEarlyEnd: true', () => {
    const scenario = scenarioWith({}, { allowsEarlyEnd: true });
    expect(checkedRuns(scenario, 10)).toBeLessThan(5);
    expect(rareIn(scenario)).toEqual([]);
  });
});
