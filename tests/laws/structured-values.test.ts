import { describe, expect, it } from 'vitest';
import { ms, Simulation, type AnyProtocol, type Plain } from '../../engine/index.js';
import { copyValue, sameValue, showValue } from '../../protocols/parts/values.js';
import {
  defineScenario,
  protocolNamed,
  protocols,
  runScenario,
  simulationConfig,
  withSettings,
  type Scenario,
} from '../../harness/index.js';
import { scenarioNamed } from '../../scenarios/index.js';
import { shown } from './describe.js';
import { overridesNode } from './fails-without-guarantee.js';
import { assertSameAtBothSpeeds } from './same-at-both-speeds.js';
import { assertKeepsStructuredValues, structuredValues, type StoreSetup } from './structured-values.js';

const stores = protocols.filter(({ onRequest }) => 'read' in onRequest && 'write' in onRequest);

/**
 * The stores that need a setup other than three nodes with default options. Logs are compacted early so that values
 * pass through snapshots.
 */
const SETUPS: Readonly<Record<string, Partial<StoreSetup>>> = {
  raft: { options: { snapshotAfter: 3 } },
  'multi-paxos': { options: { snapshotAfter: 3 } },
  'viewstamped-replication': { options: { checkpointAfter: 3 } },
  zab: { options: { snapshotAfter: 3 } },
  abd: { hasCas: false },
  quorum: { options: { versions: 'timestamps' }, hasCas: false },
};

function setupOf({ name, onRequest }: AnyProtocol): StoreSetup {
  return { nodes: 3, options: {}, hasCas: 'cas' in onRequest, ...SETUPS[name] };
}

describe('lists and maps as values', () => {
  // A protocol with ports cannot run alone, so only its storm is tested.
  const standalone = stores.filter(({ ports }) => ports === undefined);

  it.each(standalone.map((store) => [store.name, store] as const))('are preserved by %s', (_, store) => {
    assertKeepsStructuredValues(store, setupOf(store));
  });

  it('are detected as lost in a store that flattens them', () => {
    const abd = protocolNamed('abd');
    const flattening = overridesNode((node) => ({
      reply: (ref, result: unknown) => node.reply(ref, (Array.isArray(result) ? result.flat() : result) as never),
    }));
    expect(() => assertKeepsStructuredValues(flattening(abd), setupOf(abd))).toThrow(/^abd: .*linearizable/);
  });

  const value = { id: '$unique', tags: ['a', { n: [1] }] };

  /**
   * The first 1.5 s of a storm. In recorded mode, handlers see drafts, which must not leak between the durable and the
   * volatile state.
   */
  it.each([...stores.map(({ name }) => `${name}/stormy`), 'abd/stormy-single-writer'])(
    'raise no false alarm in %s',
    (name) => {
      const storm = scenarioNamed(name) as Scenario;
      const operations = storm.clients!.operations.map((one) =>
        ['write', 'put'].includes(one.request)
          ? { ...one, args: { key: '$key', value, ...(one.request === 'put' && { context: '$context' }) } }
          : one,
      );
      const config = simulationConfig(storm, { seed: '1', executionMode: 'recorded' });
      const { violations, history } = new Simulation({
        ...config,
        until: ms(1_500),
        clients: { ...config.clients!, operations },
      }).run();
      expect(violations).toEqual([]);
      expect(shown(history.filter(({ type }) => type === 'ok'))).toContain('"tags":["a",{"n":[1]}]');
    },
  );

  it('are chosen by Paxos, whose invariants still distinguish two maps', () => {
    const withMaps = (name: string): Scenario => {
      const scenario = scenarioNamed(name) as Scenario;
      const script = scenario.script!.map((step, i) => ({ ...step, args: { value: { id: [i] } } }));
      return withSettings(scenario, { script: JSON.stringify(script) });
    };
    const scenario = withSettings(withMaps('paxos/bug-own-value'), { 'disk.syncLatency': '1ms' });
    const { verdict, result } = runScenario(scenario, { seed: '1' });
    expect([verdict, result.marks.get('learned')]).toEqual(['ok', 3]);
    assertSameAtBothSpeeds(simulationConfig(scenario, { seed: '1' }), ['1']);
    const [violation] = runScenario(scenario, { seed: '1', bug: 'keeps-own-value' }).violations;
    expect(violation?.message).toMatch(/^\{"id":\[0\]\} was chosen .* \{"id":\[1\]\} was chosen/);
  });

  it('do not include null for Paxos, which rejects it', () => {
    const script = [{ at: '10ms', client: 'c1', request: 'propose', args: { value: null } }];
    const scenario = defineScenario({
      protocol: protocolNamed('paxos'),
      name: 'paxos/null',
      summary: 'Null is proposed.',
      nodes: 3,
      until: '1s',
      script,
    });
    expect(runScenario(scenario, { seed: '1' }).result.history.at(-1)).toMatchObject({
      type: 'fail',
      error: 'null cannot be proposed',
    });
  });

  it.each(['locking', 'snapshot', 'optimistic'])(
    'survive a restart of the transactional store with %s',
    (concurrency) => {
      const txn = (atMs: number, args: Plain) => ({ at: ms(atMs), client: 'c1', request: 'txn', args });
      const steps = (f: string) => structuredValues().map((one, i) => [f, `k${i}`, one]);
      const scenario = defineScenario({
        protocol: protocolNamed('transactions'),
        name: 'transactions/structured-values',
        summary: 'Lists and maps are written, the store restarts, and the values are read.',
        nodes: 1,
        options: { concurrency, checkpointEvery: 3 },
        until: '2s',
        disk: { syncLatency: '1ms' },
        script: [
          ...steps('w').map((step, i) => txn(100 * i + 10, [step])),
          txn(
            1_200,
            steps('r').map(([f, key]) => [f, key, null]),
          ),
        ],
        faults: [{ do: 'crash', target: 'n1', at: '1s', for: '50ms' }],
        check: { isolation: 'strict-serializable' },
      });
      const { verdict, result } = runScenario(scenario, { seed: '1' });
      expect([verdict, result.history.at(-1)?.value]).toEqual(['ok', steps('r')]);
      assertSameAtBothSpeeds(simulationConfig(scenario, { seed: '1' }), ['1']);
    },
  );

  it('are copied deeply', () => {
    const original = { list: [[1]], map: new Map([['a', [2]]]), set: new Set([3]) };
    const copy = copyValue(original);
    expect(copy).toEqual(original);
    expect([
      copy.list[0] === original.list[0],
      copy.map.get('a') === original.map.get('a'),
      copy.set === original.set,
    ]).toEqual([false, false, false]);
  });

  it('keep their byte arrays when copied', () => {
    const bytes = Uint8Array.of(1, 2);
    const [copy] = copyValue([bytes]);
    expect(copy).toEqual(bytes);
    expect(copy).not.toBe(bytes);
  });

  it('are compared and shown by content', () => {
    const [ones, others] = [structuredValues(), structuredValues()];
    ones.forEach((one, i) =>
      expect(others.map((other) => sameValue(one, other))).toEqual(others.map((_, j) => i === j)),
    );
    expect([1, 'a', null, [1, 2], { a: [1] }].map(showValue)).toEqual(['1', 'a', 'null', '[1,2]', '{"a":[1]}']);
  });
});
