import { describe, expect, it } from 'vitest';
import { fuzzSeed } from '../../../analysis/search/index.js';
import { refuseIdleClaims } from '../../../analysis/search/strategies/claims/idle-claims.js';
import { claimsOf } from '../../../harness/description/claims.js';
import { permanentCrashesIn } from '../../../harness/faults/unrepaired-faults.js';
import { defineScenario, withSettings, type Scenario } from '../../../harness/index.js';
import { untriedAssumptions } from '../../../harness/reach/assumptions-reach.js';
import { addedReach, type Reach } from '../../../harness/reach/reach.js';
import { expectNoFailure } from '../../../host/api/testing.js';
import { raft } from '../../../protocols/raft/protocol.js';
import { canary } from '../../harness/every-field/canary.js';
import { NIGHTLY, sampled } from '../../optional.js';
import { smallSystem, store } from './small-systems.js';

const CLIENTS = { count: 2, operations: [{ request: 'ping' }], think: { constant: '30ms' } };
const UPGRADE = { options: { version: 2 }, rollback: 'always' };
const TOLERATES = { lostWrites: true, tornWrites: true, reorderedWrites: true, slowSyncs: true, failedSyncs: true };

function scenarioWith(swarm, fields = {}): Scenario {
  const usual = { name: 'mine', summary: 'A test.', nodes: 5, until: '2s', progress: '600ms', clients: CLIENTS };
  return defineScenario({ ...usual, protocol: canary, swarm, ...fields });
}

function reachOf(scenario: Scenario, first = 1, count = 20, onRun?): Reach {
  refuseIdleClaims(scenario);
  const outcomes = Array.from({ length: count }, (_, i) => fuzzSeed(scenario, `${first + i}`, { settings: {}, onRun }));
  expect(outcomes.flatMap(({ message }) => message ?? [])).toEqual([]);
  return outcomes.map(({ reach }) => reach!).reduce(addedReach);
}

function expectAllTried(scenario: Scenario, first = 1): void {
  const { possible, done } = reachOf(scenario, first);
  expect(possible.claims).toHaveLength(claimsOf(scenario).length);
  expect(done.claims).toEqual(possible.claims);
}

describe('any 20 consecutive seeds try every claim', () => {
  it.each(sampled([1, 14, 90_210], { every: 3 }))('with all claims at once, from seed %d', (first) => {
    const swarm = {
      permanent: true,
      wipes: true,
      upgrade: UPGRADE,
      disk: true,
      tolerates: TOLERATES,
      kinds: ['slow', 'clock', 'shutdown', 'disk', 'fsync'],
      endings: ['heal', 'idle', 'crash', 'deaf', 'partial-partition'],
    };
    expectAllTried(scenarioWith(swarm), first);
  });

  it.each([1, 9, 1000])('with 14 strategies and a claim that few of them draw, from seed %d', NIGHTLY, (first) => {
    const names = 'dense uniform walk calm phases chaos pressure overtake sweep outlast repeat barrier storage twins';
    expectAllTried(scenarioWith({ strategies: names.split(' '), byzantine: 1, wipes: ['n5'] }), first);
  });

  it.each(sampled([{}, { disk: { loseUnsynced: false } }], { every: 2, from: 1 }))(
    'if the engine makes the syncs, with %j',
    (fields) => {
      const clients = { count: 2, operations: [{ request: 'read' }, { request: 'write' }] };
      const cluster = { protocol: raft, nodes: 3, until: '4s', progress: '2s', clients, ...fields };
      const { reorderedWrites: _, ...tolerates } = TOLERATES;
      expectAllTried(scenarioWith({ tolerates }, cluster));
    },
  );

  it('with swarm.faultsMax', () => {
    expectAllTried(scenarioWith({ faultsMax: 2, permanent: true, wipes: true, upgrade: UPGRADE, disk: true }));
  });

  it('if only the part that the clients call has a minority', () => {
    const parts = { edge: { protocol: canary, nodes: 3 } };
    expectAllTried(smallSystem({ parts, clients: CLIENTS, swarm: { permanent: true } }));
  });
});

describe('the reach', () => {
  it('does not count a fault that was planned, but met nothing', () => {
    const neverWrites = { ...store, durable: () => ({ unused: 0 }) };
    const fields = { protocol: neverWrites, clients: { count: 1, operations: [{ request: 'read' }] } };
    const { possible, done } = reachOf(scenarioWith({ disk: true, tolerates: { failedSyncs: true } }, fields), 1, 2);
    expect([possible.claims, done.claims]).toEqual([['swarm.disk', 'swarm.tolerates.failedSyncs'], undefined]);
  });

  it('does not count a strategy that leaves its seeds to another one', () => {
    const silent = { protocol: store, clients: undefined, progress: undefined };
    expect(reachOf(scenarioWith({ strategies: 'barrier' }, silent), 1, 2).done.claims).toBeUndefined();
  });

  it('never assumes away a claimed fault, even before a run has had it', () => {
    const scenario = scenarioWith({ permanent: true, wipes: true, upgrade: UPGRADE, disk: true });
    const { possible } = reachOf(scenario, 1, 1);
    const assumed = untriedAssumptions({ possible, done: {} }).map(({ fault }) => fault);
    expect(assumed).toEqual(['reorderedWrites', 'slowSyncs', 'failedSyncs']);
  });
});

it.each([
  [{ nodes: ['n1'] }, 2, ['n2', 'n3', 'n4', 'n5']],
  [{ nodes: ['n1', 'n2'] }, 2, ['n1', 'n2', 'n3', 'n4', 'n5']],
  ['sticky', 1, ['n2', 'n3', 'n4', 'n5']],
])('a claimed outage leaves a target of the clients, with %j and %d clients', NIGHTLY, (target, count, victims) => {
  const swarm = { permanent: true, families: ['crash'], nodesMin: 5 };
  const scenario = scenarioWith(swarm, { clients: { ...CLIENTS, count, target } });
  const candidates: string[][] = [];
  reachOf(scenario, 1, 80, ({ faults = [], seed }) => {
    const nodes = permanentCrashesIn(faults, scenario).flatMap((crash) => crash.nodes);
    const isTriggered = faults.some((fault) => fault.do === 'crash' && fault.for === undefined && fault.when);
    if (seed !== 'probe' && !isTriggered) candidates.push(nodes);
  });
  expect([...new Set(candidates.flat())].toSorted()).toEqual(victims);
  expect(candidates.filter((nodes) => nodes.includes('n1') && nodes.includes('n2'))).toEqual([]);
});

describe('a claim that cannot take effect', () => {
  it.each([
    [{ disk: true, families: ['link'] }, {}, 'swarm.disk: true', 'it needs crash in swarm.families'],
    [{ disk: true }, { disk: {} }, 'swarm.disk: true', 'the scenario sets "disk"'],
    [{ permanent: true }, { nodes: 2 }, 'swarm.permanent: true', 'fewer than three nodes'],
    [
      { permanent: ['n1'] },
      { clients: { ...CLIENTS, count: 1, target: 'sticky' } },
      'swarm.permanent: ["n1"]',
      'the clients use only n1',
    ],
    [{ wipes: true, strategies: 'as-written' }, {}, 'swarm.wipes: true', 'swarm.strategies is as-written'],
    [{ upgrade: UPGRADE, faultsMax: 1 }, {}, 'swarm.upgrade.rollback: "always"', 'an upgrade and its rollback'],
    [{ kinds: ['reset'] }, {}, 'reset in swarm.kinds', 'it needs network.transport: connection'],
    [{ endings: ['deaf'] }, { nodes: 2 }, 'deaf in swarm.endings', 'it needs three nodes'],
    [{ endings: ['crash'], permanent: false }, {}, 'crash in swarm.endings', 'no node may stay down'],
    [{ strategies: 'walk', faultsMax: 3 }, {}, 'walk in swarm.strategies', 'swarm.faultsMax limits'],
    [{ strategies: 'twins' }, {}, 'twins in swarm.strategies', 'it needs a node that may be Byzantine'],
  ])('is refused: %j with %j', async (swarm, fields, line, reason) => {
    const message = `mine: ${line} cannot take effect: ${reason}`;
    await expect(async () => expectNoFailure(scenarioWith(swarm, fields), { seeds: 1 })).rejects.toThrow(message);
  });

  it("is tried by the scenario's own fault, to which as-written adds nothing", () => {
    const faults = [{ do: 'crash', target: 'n5', at: '100ms' }];
    const { done } = reachOf(scenarioWith({ permanent: true, strategies: 'as-written' }, { faults }), 1, 1);
    expect([done.claims, done.faults]).toEqual([['swarm.permanent'], ['crash']]);
  });

  it.each([{ nodes: '2' }, { 'swarm.permanent': 'false' }])('is only named if %j has ruled it out', (settings) => {
    const { possible } = reachOf(withSettings(scenarioWith({ permanent: true, disk: true }), settings), 1, 1);
    expect([possible.claims, possible.ruledOutClaims]).toEqual([['swarm.disk'], ['swarm.permanent']]);
  });

  it('is refused if a setting has added it', () => {
    const scenario = withSettings(scenarioWith({}, { nodes: 2 }), { 'swarm.permanent': 'true' });
    expect(() => refuseIdleClaims(scenario)).toThrow('swarm.permanent: true cannot take effect');
  });
});
