import { createHash } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import type { AnyProtocol } from '../../engine/index.js';
import { genericScenario } from '../../scenarios/catalogue/generic-scenarios.js';
import { defineScenario, protocolNamed, type Scenario, type SystemDefinition } from '../../scenarios/index.js';
import { drawSwarm } from '../../scenarios/swarm/swarm.js';
import { fuzzSeed, readRepro, runRepro, type SeedOutcome } from '../../search/index.js';
import { caspaxosScenario } from './caspaxos.js';

const seeds = (count: number): string[] => Array.from({ length: count }, (_, i) => `${i + 1}`);
const plansOf = (scenario: Scenario) => seeds(60).map((seed) => drawSwarm(scenario, seed).added);
const operations = [{ request: 'read' }, { request: 'write' }];

function behindProxy(protocol: AnyProtocol, fields: Partial<SystemDefinition>, options = {}): Scenario {
  return defineScenario({
    name: 'my/proxied',
    summary: 'A store behind a proxy.',
    parts: {
      proxy: { protocol: protocolNamed('resilience'), uses: { backend: 'db' } },
      db: { protocol, nodes: 3, options },
    },
    clients: { count: 3, operations },
    check: { consistency: 'linearizable', model: 'kv' },
    until: '12s',
    ...fields,
  });
}

function firstFailure(scenario: Scenario, among: readonly string[], bug?: string): SeedOutcome | undefined {
  for (const seed of among) {
    const outcome = fuzzSeed(scenario, seed, { settings: {}, ...(bug !== undefined && { bug }) });
    if (outcome.verdict !== 'ok') return outcome;
  }
  return undefined;
}

function expectReplay(scenario: Scenario, { repro, digest }: SeedOutcome): void {
  expect(runRepro(scenario, readRepro(JSON.stringify(repro), 'r.json')).result.digest).toBe(digest);
}

it('keeps the plans of planner 2, for clusters and for systems', () => {
  const names = ['raft', 'viewstamped-replication', 'load-balancer', 'shard-router'];
  const plans = names.map((name) => plansOf(genericScenario(name, { planner: 2 })!));
  expect(createHash('sha256').update(JSON.stringify(plans)).digest('hex').slice(0, 16)).toBe('19dfeb376e99bf9c');
});

describe('a part of a system', () => {
  const raft = protocolNamed('raft');

  it('has disk syncs that suit its own links', () => {
    const network = { links: [{ from: 'clients', to: 'proxy', latency: '300ms' }] };
    const slowestSync = (planner: 2 | 3): number =>
      Math.max(
        ...plansOf(behindProxy(raft, { network, swarm: { planner } })).map(({ disk: { syncLatency } = {} }) =>
          syncLatency !== undefined && 'uniform' in syncLatency ? syncLatency.uniform[1] : 0,
        ),
      );
    expect(slowestSync(2)).toBeGreaterThan(300_000);
    expect(slowestSync(3)).toSatisfy((us: number) => us > 0 && us <= 22_000);
  });

  it('gets torn writes only if its fault model allows them', () => {
    const disks = (protocol: AnyProtocol): string =>
      JSON.stringify(plansOf(behindProxy(protocol, { swarm: { disk: true } })).map(({ disk }) => disk));
    expect(disks(raft)).toContain('torn');
    expect(disks({ ...raft, faultModel: { permanent: false } })).not.toContain('torn');
  });

  it('keeps a majority if its fault model needs one, while the other parts still crash', () => {
    const diskless = protocolNamed('viewstamped-replication');
    const system = (protocol: AnyProtocol): Scenario => behindProxy(protocol, { progress: '3s', swarm: {} });
    expect(firstFailure(system({ ...diskless, faultModel: {} }), seeds(20))?.property).toBe('progress');
    expect(firstFailure(system(diskless), seeds(20))).toBeUndefined();
    const unlimited = plansOf(system(diskless)).filter(({ survivable }) => survivable === undefined);
    expect(JSON.stringify(unlimited)).toContain('"do":"crash","whom":"proxy');
  });

  it.each([{ swarm: {} }])('is asked at its followers too, with %j', (fields) => {
    const clients = { count: 3, target: 'random' as const, think: '2ms', operations };
    const scenario = behindProxy(protocolNamed('zab'), { clients, until: '3s', ...fields }, { reads: 'local' });
    const failure = firstFailure(scenario, seeds(30))!;
    expect(failure.property).toContain('linearizable');
    expectReplay(scenario, failure);
  });
});

describe('in a leaderless register, the default 1,000 seeds', () => {
  it.each<[string, string]>([
    ['counts-earlier-incarnation', '611'],
    ['counts-old-promise', '208'],
    ['counts-old-accepted', '174'],
    ['accept-keeps-promise', '89'],
    ['stores-promised-ballot', '124'],
  ])('expose the bug %s, with seed %s', (bug, seed) => {
    const failure = firstFailure(caspaxosScenario(), [seed], bug)!;
    expect(failure.property).toBe('linearizable');
    expectReplay(caspaxosScenario(), failure);
    expect(firstFailure(caspaxosScenario(), [seed])).toBeUndefined();
    expect(firstFailure(caspaxosScenario({ planner: 2 }), [seed], bug)).toBeUndefined();
  });
});
