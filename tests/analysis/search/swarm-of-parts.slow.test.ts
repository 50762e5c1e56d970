import { describe, expect, it } from 'vitest';
import { isEndless } from '../../../engine/faults/fault.js';
import { defineProtocol, type Fault } from '../../../engine/index.js';
import { raft } from '../../../protocols/raft/protocol.js';
import { runScenario, type Scenario, type SystemDefinition } from '../../../harness/index.js';
import { scenarioNamed } from '../../../scenarios/index.js';
import { drawSwarm } from '../../../analysis/search/strategies/draw-swarm.js';
import { fuzzSeed } from '../../../analysis/search/index.js';
import { proxy, smallSystem, store } from './small-systems.js';

const clients = { count: 2, target: 'random', operations: [{ request: 'read' }, { request: 'write' }] } as const;

function beforeRaft(fields: Partial<SystemDefinition> = {}): Scenario {
  const parts = {
    edge: { protocol: proxy, nodes: 10, uses: { next: 'db' } },
    db: { protocol: raft, nodes: 3, copies: 2 },
  };
  return smallSystem({ parts, clients: { ...clients, operations: [...clients.operations] }, swarm: {}, ...fields });
}

const plansOf = (scenario: Scenario, count: number) =>
  Array.from({ length: count }, (_, seed) => drawSwarm(scenario, String(seed)).added);

const injected = (scenario: Scenario, count: number): Fault[] =>
  plansOf(scenario, count).flatMap((added) => runScenario(scenario, { seed: '1', ...added }).result.struckFaults);

describe('the swarm of a composed system', () => {
  it('aims at a small store in most seeds, however many other nodes there are', () => {
    const isInsideStore = ({ when }: Fault): boolean => ['db', 'db1', 'db2'].some((copy) => when?.node === copy);
    const hits = plansOf(beforeRaft(), 100).filter(({ faults = [] }) => faults.some(isInsideStore));
    expect(hits.length).toBeGreaterThan(50);
  });

  it('aims at leaders, whole copies, calls and replies', () => {
    const text = JSON.stringify(plansOf(beforeRaft(), 100));
    for (const expected of [
      '"target":"db2/leader"',
      '"target":"db1"',
      '"groups":[["db1-',
      '"groups":["edge","db',
      '"types":["request:write"]',
      '"delivered":"reply:ok","node":"edge"',
      '"mark":"became-leader"',
    ])
      expect(text).toContain(expected);
  });

  it('keeps each part within its own fault model', () => {
    const fragile = defineProtocol({ ...store, faultModel: { families: ['pause'] } });
    const parts = { edge: { protocol: proxy, nodes: 2, uses: { next: 'db' } }, db: { protocol: fragile, nodes: 2 } };
    const faults = injected(beforeRaft({ parts, until: '300ms' }), 40);
    const kindsAt = (part: string): Set<string> =>
      new Set(
        faults.filter((fault) => 'target' in fault && String(fault.target).includes(part)).map((fault) => fault.do),
      );
    expect([...kindsAt('db')].filter((kind) => kind !== 'slow')).toEqual(['pause']);
    expect(kindsAt('edge')).toContain('crash');
  });

  it('varies the options of parts, and refuses to vary their size', () => {
    const varied = (options: true | Record<string, number[]>): string[] =>
      plansOf(beforeRaft({ swarm: { options } }), 10).flatMap((added) => Object.keys(added.options ?? {}));
    expect(varied(true).length).toBeGreaterThan(0);
    expect(varied(true).filter((name) => !name.startsWith('db/'))).toEqual([]);
    expect(varied({ 'db/heartbeatMs': [20, 30] })).toContain('db/heartbeatMs');
    expect(() => beforeRaft({ swarm: { nodesMin: 3 } })).toThrow('does not vary the size of parts');
  });

  it('leaves a minority of one copy down for good only on request', () => {
    const lasting = (permanent: boolean): Fault[] =>
      plansOf(beforeRaft({ progress: '500ms', swarm: permanent ? { permanent } : {} }), 40)
        .flatMap(({ faults = [] }) => faults)
        .filter(isEndless);
    expect(lasting(false)).toEqual([]);
    expect(lasting(true).length).toBeGreaterThan(0);
    for (const fault of lasting(true)) expect(fault).toMatchObject({ target: [expect.stringMatching(/^db\d?-\d$/)] });
  });

  it('finds a bug of Raft behind application servers', () => {
    const scenario = scenarioNamed('app-server/stormy') as Scenario;
    const finds = (seed: string): boolean =>
      fuzzSeed(scenario, seed, { settings: {}, bug: 'db/skips-log-check' }).verdict === 'violation';
    expect(Array.from({ length: 30 }, (_, i) => String(i + 1)).some(finds)).toBe(true);
  });

  it('reports the handlers and marks that each part never reached', () => {
    const script = [{ at: 0, client: 'c1', request: 'write', args: { key: 'x', value: 1 } }];
    expect(fuzzSeed(smallSystem({ script }), '1', { settings: {} }).missed).toEqual({
      marks: ['db/compacted'],
      handlers: ['db/onRequest.read', 'db/onRequest.compact'],
    });
    expect(fuzzSeed(smallSystem(), '1', { settings: {} }).missed!.handlers.slice(0, 2)).toEqual([
      'edge/onResult.next',
      'edge/onAnyRequest',
    ]);
  });
});

describe('a survivable plan', () => {
  const applied = (faults: SystemDefinition['faults']): readonly Fault[] =>
    runScenario(beforeRaft({ faults, survivable: true, until: '10ms' }), { seed: '1' }).result.struckFaults;

  it('keeps a majority in each copy', () => {
    expect(applied([{ do: 'crash', target: 'db', at: '1ms' }])).toMatchObject([{ target: ['db1-1', 'db2-1'] }]);
  });

  it('allows a cut between parts, but not one that splits a copy into minorities', () => {
    expect(applied([{ do: 'partition', shape: { isolate: 'db' }, at: '1ms' }])).toHaveLength(1);
    expect(applied([{ do: 'partition', shape: { groups: ['db2-1', 'db2-2', 'db2-3'] }, at: '1ms' }])).toEqual([]);
  });
});
