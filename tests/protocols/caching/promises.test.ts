import { describe, expect, it } from 'vitest';
import { ms, type Node, type NodeId, type NodeView, seconds, Simulation } from '../../../engine/index.js';
import { caching, type Caching } from '../../../protocols/caching/protocol.js';
import {
  readYamlScenario,
  runScenario,
  type Scenario,
  simulationConfig,
  withSettings,
} from '../../../harness/index.js';
import {
  assertFailsWithoutGuarantee,
  assertSameAtBothSpeeds,
  overridesNode,
  replacesHandlers,
  type Sabotage,
  swallowsReplies,
} from '../../laws/index.js';
import { named } from '../../scenarios/catalogue-runs.js';
import { yamlText } from '../../harness/yaml-text.js';

type Options = Partial<Caching['options']>;

function scenarioOf(fields: object): Scenario {
  const common = { name: 'test/cache', protocol: 'caching', summary: 'A test.', nodes: ['cache', 'store', 'a'] };
  return readYamlScenario(yamlText({ ...common, network: { latency: '1ms' }, ...fields }), 'test.yaml');
}

function withOptions(scenario: Scenario, options: Options): Scenario {
  return { ...scenario, options: { ...scenario.options, ...options } };
}

const check = { consistency: 'linearizable', model: 'kv' };
const read = (at: string, key = 'x') => ({ at, client: 'c2', request: 'read', args: { key }, target: 'a' });
const write = (at: string, value: unknown) => ({ ...read(at), request: 'write', args: { key: 'x', value } });

describe.each(['aside', 'through', 'uncached'] as const)('reads: %s', (reads) => {
  it.each(['aside', 'through', 'back'] as const)('with writes: %s is linearizable under faults', (writes) => {
    const storm = named(writes === 'back' ? 'caching/stormy-write-back' : 'caching/stormy-mixed');
    expect(runScenario(withOptions(storm, { reads, writes }), { seed: '4' }).violations).toEqual([]);
  });

  it.each(['aside', 'through', 'back', 'around'] as const)('with writes: %s returns lists and maps', (writes) => {
    const values = [[1, [2]], { a: { b: 1 } }];
    const script = [write('100ms', values[0]), read('200ms'), write('300ms', values[1]), read('400ms'), read('900ms')];
    const scenario = scenarioOf({ until: '1s', options: { reads, writes, ttlMs: 50 }, script, check });
    const { verdict, result } = runScenario(scenario, { seed: '1' });
    const seen = result.history.filter(({ type, f }) => type === 'ok' && f === 'read').map(({ value }) => value);
    expect([verdict, seen]).toEqual(['ok', [values[0], values[1], values[1]]]);
    assertSameAtBothSpeeds(simulationConfig(scenario, { seed: '1' }), ['1']);
  });
});

describe.each(['aside', 'through'] as const)('with reads: %s', (reads) => {
  it('a store that is slower than a lease answers a read with one call, and fills the cache', () => {
    const options = { reads, storeMs: 600, storeTimes: 'constant' };
    const scenario = scenarioOf({ until: '2s', options, script: [read('0ms'), read('1s')] });
    const simulation = new Simulation(simulationConfig(scenario, { seed: '1' }));
    const answered = simulation.run().history.filter(({ type }) => type === 'ok');
    const [cache, store] = simulation.world.nodes as readonly NodeView<Caching>[];
    expect([answered.length, store!.volatile.served, cache!.volatile.cache.hits]).toEqual([2, 1, 1]);
  });

  it('a flush from a broken connection does not overwrite a newer one', () => {
    const scenario = scenarioOf({
      until: '4s',
      options: { reads, writes: 'back', ttlMs: 100, flushMs: 10, storeMs: 100 },
      script: [write('100ms', 1), write('115ms', 2), read('3s')],
      faults: [{ do: 'partition', shape: { isolate: 'store' }, at: '120ms', for: '5ms' }],
      check,
    });
    for (let seed = 1; seed <= 30; seed++) expect(runScenario(scenario, { seed: `${seed}` }).verdict).toBe('ok');
  });

  it.each([500, 0])('LFU admits a hot key although previously popular keys fill the cache (ttlMs: %d)', (ttlMs) => {
    const scenario = scenarioOf({
      until: '2s',
      options: { reads, capacity: 2, eviction: 'lfu', ttlMs },
      script: [read('10ms', 'p'), read('100ms', 'p'), read('200ms', 'q'), read('300ms', 'q')],
      clients: { count: 1, operations: [{ request: 'read' }], start: '1s', think: '10ms', target: { nodes: ['a'] } },
    });
    const simulation = new Simulation(simulationConfig(scenario, { seed: '1' }));
    simulation.run();
    const { hits, misses } = (simulation.world.nodes[0] as NodeView<Caching>).volatile.cache;
    expect(hits).toBeGreaterThan(60);
    expect(misses).toBe(ttlMs === 0 ? 3 : 4);
  });

  it('a late reply from the store frees no connection', () => {
    const scenario = scenarioOf({
      until: '2s',
      options: { reads, connections: 1, storeMs: 300, storeTimes: 'constant' },
      script: [read('100ms')],
      faults: [{ do: 'partition', shape: { isolate: 'store' }, at: '150ms', for: '5ms' }],
    });
    const simulation = new Simulation(simulationConfig(scenario, { seed: '1' }));
    expect(simulation.run().violations).toEqual([]);
    const nodes = simulation.world.nodes as readonly NodeView<Caching>[];
    expect(nodes[1]!.volatile.served).toBeGreaterThan(0);
    expect(nodes.map(({ volatile }) => volatile.connections.busy)).toEqual([0, 0, 0]);
  });
});

const ignoresFlushTimer = replacesHandlers({ onTimer: { flush: () => undefined } });
const acknowledgesDeleteOnly = replacesHandlers({
  onMessage: {
    Delete: (node: Node<Caching>, { number }: { number: number }, from: NodeId) =>
      node.send(from, { type: 'Done', number }),
  },
} as never);
/** The cache keeps its old value after the store has confirmed a write-through. */
const keepsOldEntry: Sabotage = (protocol) =>
  replacesHandlers({
    onMessage: {
      Answer(node: Node<Caching>, answer: never, from: NodeId) {
        const { key } = answer as { key: string };
        const old = node.volatile.cache.byKey.get(key)?.value;
        caching.onMessage.Answer(node, answer, from);
        const entry = node.volatile.cache.byKey.get(key);
        if (entry !== undefined && old !== undefined) entry.value = old;
      },
    },
  } as never)(protocol);

describe('a storm scenario fails if the guarantee that it tests is broken', () => {
  it.each([
    ['caching/stormy', 'never invalidates', acknowledgesDeleteOnly],
    ['caching/stormy-through', 'never updates an entry', keepsOldEntry],
    ['caching/stormy-mixed', 'never updates an entry', keepsOldEntry],
    ['caching/stormy-write-back', 'never flushes', ignoresFlushTimer],
  ])('%s %s', (storm, _, sabotage) => {
    expect(assertFailsWithoutGuarantee(storm, sabotage)).toBe('linearizable');
  });

  describe.each(['stormy', 'stormy-through', 'stormy-mixed', 'stormy-write-back'])('caching/%s', (storm) => {
    it.each(['read', 'write'])('never answers a %s', (request) => {
      expect(assertFailsWithoutGuarantee(`caching/${storm}`, swallowsReplies(request))).toBe(`a ${request} succeeds`);
    });
  });
});

describe('invariants', () => {
  const oneSlowRead = scenarioOf({
    until: '10s',
    options: { storeMs: 600, storeTimes: 'constant' },
    script: [read('0ms')],
  });

  it('No Read Starves detects a cache that refuses every late value', () => {
    const Fill = (node: Node<Caching>, { number, key }: { number: number; key: string }, from: NodeId): void =>
      caching.onMessage.Get(node, { type: 'Get', number, key }, from);
    expect(assertFailsWithoutGuarantee(oneSlowRead, replacesHandlers({ onMessage: { Fill } } as never))).toBe(
      'No Read Starves',
    );
  });

  it('No Read Starves detects a read-through cache that restarts every slow fetch', () => {
    const leaseIsOver = (node: Node<Caching>, { key }: { key: string }): void => {
      const { from, number } = node.volatile.cache.fetches.get(key)!.waiting[0]!;
      node.volatile.cache.fetches.delete(key);
      caching.onMessage.Get(node, { type: 'Get', number, key }, from);
    };
    const restarts = replacesHandlers({ onTimer: { leaseIsOver } } as never);
    expect(assertFailsWithoutGuarantee(withOptions(oneSlowRead, { reads: 'through' }), restarts)).toBe(
      'No Read Starves',
    );
  });

  it('Connections Are Counted detects a reply that frees a connection twice', () => {
    const answersTwice = overridesNode<Caching>((node) => ({
      send(to, message) {
        node.send(to, message);
        if (message.type === 'Answer') node.send(to, message);
      },
    }));
    expect(assertFailsWithoutGuarantee(withOptions(oneSlowRead, { reads: 'through' }), answersTwice)).toBe(
      'Connections Are Counted',
    );
  });

  it('are reported as not checked if there is no cache or no request', () => {
    const notChecked = (options: Options, until: number): string[] => {
      const config = simulationConfig(withOptions(named('caching/two-writers'), options), { seed: '1' });
      return new Simulation({ ...config, until }).run().invariantsNotChecked.map(({ check: name }) => name);
    };
    expect(notChecked({}, seconds(1))).toEqual([]);
    expect(notChecked({ reads: 'uncached' }, seconds(1))).toEqual(['The Cache Fits', 'No Read Starves']);
    expect(notChecked({}, ms(50))).toEqual(caching.invariants!.map(({ name }) => name));
  });
});

it.each([
  ['writes', 'write-back', 'aside, through, back, around'],
  ['eviction', 'fifo', 'lru or lfu'],
  ['connections', '0', 'an integer of at least 1'],
])('%s: %s is rejected', (option, value, valid) => {
  expect(() => withSettings(named('caching/happy-path'), { [`options.${option}`]: value })).toThrow(valid);
});
