import { describe, expect, it } from 'vitest';
import { defineProtocol, ms, type AnyProtocol, type Fault, type RequestRef } from '../../../engine/index.js';
import { familyOf, isEndless } from '../../../engine/faults/fault.js';
import { defineScenario, protocolNamed, type Scenario, type ScenarioInput } from '../../../harness/index.js';
import { scenarioNamed } from '../../../scenarios/index.js';
import { drawSwarm } from '../../../analysis/search/strategies/draw-swarm.js';
import { atFullLength, type SwarmPlan } from '../../../harness/swarm/swarm-plan.js';
import { fuzzSeed, type SeedOutcome } from '../../../analysis/search/fuzz/fuzz-seed.js';
import { runSwarm } from './run-swarm.js';
import { readRepro, runRepro } from '../../../analysis/diagnosis/index.js';
import { reproOf } from '../../../analysis/diagnosis/repro/repro.js';
import { NIGHTLY, sampled } from '../../optional.js';

const raft = protocolNamed('raft');
const clients = { count: 3, keys: 2, operations: [{ request: 'read' }, { request: 'write' }] };

function generic(more: Partial<ScenarioInput> = {}, protocol: AnyProtocol = raft): Scenario {
  const plain = { name: 'my/generic', summary: 'Nothing is tuned.', nodes: 5, until: '10s', progress: '2s' };
  return defineScenario({ ...plain, clients, swarm: {}, ...more, protocol });
}

const seeds = (count: number): string[] => Array.from({ length: count }, (_, i) => `${i + 1}`);
const plansOf = (scenario: Scenario, count = 200): SwarmPlan[] => seeds(count).map((seed) => drawSwarm(scenario, seed));
const faultsOf = (scenario: Scenario): Fault[] => plansOf(scenario).flatMap(({ added }) => added.faults ?? []);
const isPermanent = (fault: Fault): boolean => fault.do === 'crash' && fault.for === undefined;

function firstFailure(scenario: Scenario, count: number, bug?: string): SeedOutcome | undefined {
  for (const seed of seeds(count)) {
    const outcome = fuzzSeed(scenario, seed, { settings: {}, ...(bug !== undefined && { bug }) });
    if (outcome.verdict !== 'ok') return outcome;
  }
  return undefined;
}

describe('the plans of the dense planner', () => {
  it('end every temporary fault before the recovery is measured', () => {
    for (const { added, endOnRecoveryFrom = 8_000_001 } of plansOf(generic())) {
      for (const fault of (added.faults ?? []).filter((one) => !isPermanent(one))) {
        expect(isEndless(fault)).toBe(false);
        expect((fault.at ?? fault.when!.until!) + (fault.after ?? 0) + (fault.for ?? 0)).toBeLessThan(
          endOnRecoveryFrom,
        );
      }
    }
  });

  it.each<Partial<ScenarioInput>>([
    {},
    { nodes: 1 },
    { nodes: ['a', 'b'] },
    { until: '3ms', progress: '1ms' },
    { until: '2d', progress: '1h' },
    { network: { latency: 0 } },
    { network: { latency: '3s' } },
    { swarm: { families: ['disk', 'membership'] } },
    { swarm: { permanent: true, nodesMin: 2 }, faults: [{ do: 'crash', target: 'n1', at: '1s', for: '1s' }] },
    { clients: { count: 2, rate: 10, start: '9s', operations: [{ request: 'read' }] } },
  ])('are valid repros of bounded size for %j', (more) => {
    const scenario = generic(more);
    for (const seed of seeds(25)) {
      const { added } = drawSwarm(scenario, seed);
      const repro = reproOf({ scenario, seed, bug: undefined, property: undefined, digest: null }, {}, added);
      expect(added.faults?.length ?? 0).toBeLessThan(500);
      expect(readRepro(JSON.stringify(repro), 'r.json')).toMatchObject({ seed });
    }
  });

  it("wait for the protocol's own events, and name no role", () => {
    const faults = faultsOf(generic({}, protocolNamed('abd')));
    const awaited = new Set(faults.map(({ when }) => when?.sent));
    for (const type of Object.keys(protocolNamed('abd').onMessage)) expect(awaited).toContain(type);
    expect(JSON.stringify(faults)).not.toContain('leader');
  });

  it("stay within the protocol's fault model, unless the scenario says otherwise", () => {
    const modest = {
      ...raft,
      faultModel: { families: ['crash', 'link'], duplicates: false, disk: false, permanent: false },
    } as const;
    const plans = JSON.stringify(plansOf(generic({}, modest)));
    for (const word of ['duplicate', 'syncLatency', 'resetOnRestart']) expect(plans).not.toContain(word);
    expect(new Set(faultsOf(generic({}, modest)).map(familyOf))).toEqual(new Set(['crash', 'link']));
    expect(faultsOf(generic({}, modest)).some(isPermanent)).toBe(false);
    expect(faultsOf(generic({ swarm: { permanent: true } }, modest)).some(isPermanent)).toBe(true);
  });

  it('reject a fault model with an unknown family', () => {
    const typo = { ...raft, faultModel: { families: ['partitions'] } } as unknown as AnyProtocol;
    expect(() => generic({}, typo)).toThrow(
      /faultModel.families: unknown fault family "partitions".*did you mean partition/,
    );
  });

  it.each<[ScenarioInput['swarm'], string]>([
    [{ families: ['membership'] }, 'crash'],
    [{ late: true }, 'link'],
  ])('count the faults of %j under the family %s', (swarm, family) => {
    const scenario = generic({ nodes: 3, until: '2s', swarm }, { ...raft, faultModel: { families: ['crash'] } });
    const counts = seeds(3).map((seed) => fuzzSeed(scenario, seed, { settings: {} }).faults.swarm);
    expect(counts.some((count) => count[family as 'link']!.struck > 0)).toBe(true);
  });

  it('tear writes only if the protocol or the scenario asks for it', () => {
    const disks = (swarm: ScenarioInput['swarm'], faultModel: object): string =>
      JSON.stringify(plansOf(generic({ swarm }, { ...raft, faultModel }), 20).map(({ added }) => added.disk));
    expect(disks({}, {})).toContain('syncLatency');
    expect(disks({}, {})).not.toContain('torn');
    expect(disks({ disk: true }, {})).toContain('torn');
    expect(disks({}, { disk: true })).toContain('torn');
  });

  it('respect faultsMax and late: false', () => {
    for (const { drawn } of plansOf(generic({ swarm: { faultsMax: 2 } }))) expect(drawn.length).toBeLessThanOrEqual(2);
    expect(JSON.stringify(faultsOf(generic({ swarm: { late: false } })))).not.toMatch(/mixture|constant/);
  });

  it.each<[Partial<ScenarioInput>, boolean]>([
    [{}, true],
    [{ options: { heartbeatMs: 50 } }, true],
    [{ options: { voters: ['n1', 'n2', 'n5'] } }, false],
    [{ options: { pipelineMax: 4 } }, false],
    [{ swarm: { nodesMin: 5 } }, false],
  ])('use three nodes only if nothing may depend on the size: %j', (more, expected) => {
    expect(plansOf(generic(more), 30).some(({ added }) => added.nodes === 3)).toBe(expected);
  });

  it('keep the length and nodes of a scenario with its own faults and no permanent outages', () => {
    const plans = plansOf(
      generic({ faults: [{ do: 'crash', target: 'n1', at: '1s', for: '1s' }], swarm: { permanent: false } }),
    );
    for (const { added, endOnRecoveryFrom } of plans)
      expect([endOnRecoveryFrom, added.nodes]).toEqual([undefined, undefined]);
    expect(plans.flatMap(({ added }) => added.faults ?? []).some(isPermanent)).toBe(false);
  });

  it('vary the clients of a scenario with its own faults, unless it has a property', () => {
    const faults = [{ do: 'crash', target: 'n1', at: '1s', for: '1s' }];
    const properties = [{ property: 'eventually', holds: { mark: 'became-leader' }, within: '2s' }];
    const variesClients = (more) =>
      plansOf(generic({ faults, swarm: { permanent: false }, ...more })).some(({ added }) => added.clients);
    expect(variesClients({})).toBe(true);
    expect(variesClients({ properties })).toBe(false);
  });
});

describe('a run that ends on recovery', () => {
  it.each<Partial<ScenarioInput>>([
    { properties: [{ property: 'eventually', holds: { mark: 'became-leader' }, within: '2s' }] },
    { check: { consistency: 'eventual', model: 'kv' } },
  ])('is not used if the scenario needs the final state: %j', (more) => {
    const plans = plansOf(generic({ ...more, swarm: { permanent: false } }), 30);
    expect(plans.filter(({ endOnRecoveryFrom }) => endOnRecoveryFrom !== undefined)).toEqual([]);
  });

  it('is a passing prefix of the full run, and does not count the final checks as done', () => {
    const scenario = generic();
    const seed = seeds(20).find((one) => drawSwarm(scenario, one).endOnRecoveryFrom !== undefined)!;
    const swarm = drawSwarm(scenario, seed);
    const [early, full] = [swarm, atFullLength(swarm)].map((plan) => runSwarm(scenario, seed, plan, {}, 'direct'));
    expect(early!.verdict).toBe('ok');
    expect(early!.progress).toEqual({ unjudged: null, broken: null });
    expect(early!.result.events).toBeLessThan(full!.result.events);
    expect(full!.result.history.slice(0, early!.result.history.length)).toEqual(early!.result.history);
    const reasonOf = (run: typeof early): unknown =>
      run!.coverage.find(({ check }) => check === 'Machines Agree')!.reason;
    expect(reasonOf(full)).toBeNull();
    expect(reasonOf(early)).toBe('the run stopped before its final check');
  });
});

interface Counter {
  volatile: { next: number; open: Map<number, { ref: RequestRef<Counter>; acks: string[] }> };
  messages: { Copy: { id: number }; Ack: { id: number } };
  timers: { resend: void };
  requests: { ping: { args: Record<string, never>; result: null } };
  bugs: 'waits-for-all';
}

/** Answers a request once a majority has acknowledged it. It declares no roles and no marks. */
const acknowledged = defineProtocol<Counter>({
  name: 'acknowledged',
  volatile: () => ({ next: 0, open: new Map() }),
  onRequest: {
    ping(node, { ref }) {
      const id = node.volatile.next++;
      node.volatile.open.set(id, { ref, acks: [] });
      node.broadcast({ type: 'Copy', id });
      node.setTimer('resend', ms(200));
    },
  },
  onMessage: {
    Copy: (node, { id }, from) => node.send(from, { type: 'Ack', id }),
    Ack(node, { id }, from) {
      const open = node.volatile.open.get(id);
      if (open === undefined || open.acks.includes(from)) return;
      open.acks.push(from);
      if (open.acks.length < (node.bug('waits-for-all') ? node.peers.length : node.peers.length / 2)) return;
      node.reply(open.ref, null);
      node.volatile.open.delete(id);
    },
  },
  onTimer: {
    resend(node) {
      for (const id of [...node.volatile.open.keys()].slice(-1)) node.broadcast({ type: 'Copy', id });
    },
  },
  bugs: { 'waits-for-all': { summary: 'Waits for every node.', property: 'progress' } },
});

describe('a permanent outage', () => {
  const pings = { count: 2, operations: [{ request: 'ping', args: {} }], target: 'random' as const, timeout: '900ms' };
  const scenario = generic({ clients: pings, swarm: { strategies: 'dense' } }, acknowledged);

  it('exposes a protocol that waits for every node, with a repro that replays', () => {
    const { property, message, repro, digest } = firstFailure(scenario, 40, 'waits-for-all')!;
    expect([property, message]).toEqual(['progress', expect.stringContaining('still active')]);
    expect(runRepro(scenario, readRepro(JSON.stringify(repro), 'r.json')).result.digest).toBe(digest);
  });

  it('is the only way to expose it', () => {
    expect(
      firstFailure(generic({ clients: pings, swarm: { permanent: false } }, acknowledged), 40, 'waits-for-all'),
    ).toBeUndefined();
  });

  it('does not blame a correct protocol for clients that wait for a crashed node', NIGHTLY, () => {
    const outages = seeds(500).filter((seed) => drawSwarm(scenario, seed).added.faults?.some(isPermanent));
    expect(outages.length).toBeGreaterThan(40);
    for (const seed of outages) expect(fuzzSeed(scenario, seed, { settings: {} }).verdict, seed).toBe('ok');
  });
});

describe('with default settings, fuzzing finds', () => {
  it.each(
    sampled(
      [
        ['raft/generic', 'forgets-vote'],
        ['abd/generic', 'counts-replies-of-earlier-lives'],
      ],
      { every: 2, from: 1 },
    ),
  )('in %s the bug %s, which needs a restart within a round', (name, bug) => {
    expect(firstFailure(scenarioNamed(name) as Scenario, 300, bug)?.verdict).toBe('violation');
  });
});
