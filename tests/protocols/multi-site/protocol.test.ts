import { describe, expect, it } from 'vitest';
import type { MultiSite } from '../../../protocols/multi-site/shape.js';
import { clockSkew } from '../../../scenarios/multi-site/experiments/clock-skew.js';
import { readYamlScenario, runScenario, withSettings, type Scenario } from '../../../harness/index.js';
import { drawSwarm } from '../../../analysis/search/strategies/draw-swarm.js';
import {
  assertFailsWithoutGuarantee,
  dropsMessages,
  inPart,
  overridesNode,
} from '../../laws/fails-without-guarantee.js';
import { named } from '../../scenarios/catalogue-runs.js';
import { yamlText } from '../../harness/yaml-text.js';

type Options = Partial<MultiSite['options']>;

function scenarioOf(fields: object): Scenario {
  const scenario = { name: 'test/sites', summary: 'A test.', network: { latency: '1ms' }, until: '3s', ...fields };
  return readYamlScenario(yamlText(scenario), 'test.yaml');
}

const sites = (options: Options, fields: object) =>
  scenarioOf({ protocol: 'multi-site', nodes: 3, options, ...fields });

/** Returns the result of each read and get, and the error of each request that did not succeed. */
function answers(scenario: Scenario): unknown[] {
  const { result, violations } = runScenario(scenario, { seed: '1' });
  expect(result.ending, JSON.stringify(violations)).toBe('finished');
  return result.history.flatMap(({ type, f, value, error }): unknown[] => {
    if (type === 'ok') return f === 'read' || f === 'get' ? [value] : [];
    return type === 'invoke' ? [] : [error];
  });
}

/** Sends one request every 100 ms. */
function scripted(...requests: (readonly [target: string | string[], request: string, args?: object])[]) {
  return requests.map(([target, request, args], i) => ({
    at: `${100 * (i + 1)}ms`,
    client: 'c1',
    target,
    request,
    args: request === 'promote' ? {} : { key: 'x', ...args },
  }));
}

function violationsInSwarms(scenario: Scenario): string[] {
  return ['1', '2', '3'].flatMap((seed) => {
    const { verdict, violations } = runScenario(scenario, { seed, ...drawSwarm(scenario, seed).added });
    return verdict === 'ok' ? [] : [violations[0]?.message ?? verdict];
  });
}

describe('conflicts', () => {
  it('a skewed clock erases later updates under last writer wins, and a CRDT keeps them', () => {
    const skewed = named('multi-site/skewed-cart');
    expect(answers(skewed)).toEqual([['milk'], ['milk']]);
    const both = ['milk', 'eggs'];
    expect(answers(withSettings(skewed, { 'options.timestamps': 'hybrid' }))).toEqual([both, both]);
    expect(answers(named('multi-site/merged-cart'))).toEqual([both, both, ['eggs', 'milk'], ['eggs', 'milk']]);
  });

  it('the fraction of lost increments follows the formulas', () => {
    const { comparisons } = clockSkew.run({ seed: '1', settings: { increments: 100 }, progress() {} });
    expect(comparisons.filter(({ holds }) => !holds)).toEqual([]);
    const lost = (name: string) => comparisons.find((one) => one.name === `${name}, 400 ms`)!.measured;
    expect(lost('last writer wins')).toBeGreaterThan(4 * lost('with hybrid timestamps'));
    expect(lost('with hybrid timestamps')).toBeGreaterThan(0);
    expect(lost('CRDT counter')).toBe(0);
  });

  it('version vectors keep siblings until a put with their context replaces them', () => {
    expect(answers(named('multi-site/siblings'))).toMatchObject([
      { values: ['Ana', 'Ken'] },
      { values: ['Ana and Ken'] },
    ]);
  });

  it('a set with siblings accepts only a whole value', () => {
    const script = scripted(
      ['n1', 'put', { value: [1] }],
      ['n2', 'put', { value: [2] }],
      ['n3', 'read'],
      ['n3', 'add', { value: 3 }],
      ['n3', 'write', { value: [1, 2] }],
      ['n1', 'add', { value: 3 }],
      ['n2', 'read'],
    );
    const refused = 'x has 2 siblings; get them, and put a value that merges them';
    expect(answers(sites({ conflicts: 'version-vectors', type: 'set' }, { script }))).toEqual([
      refused,
      refused,
      [1, 2, 3],
    ]);
  });

  it('a counter cannot prevent two sales of the last ticket', () => {
    expect(answers(named('multi-site/last-ticket'))).toEqual([1, 1, 1, -1, -1]);
  });

  it('an insertion waits for its right origin', () => {
    expect(answers(named('multi-site/late-origin'))).toEqual([[...'cart'], [...'cart']]);
  });
});

describe.each(['last-writer-wins', 'version-vectors', 'crdt'] as const)('requests with %s', (conflicts) => {
  it('edit a sequence like an array', () => {
    const script = scripted(
      ['n1', 'append', { value: 'b' }],
      ['n2', 'insert', { index: 0, value: 'a' }],
      ['n3', 'append', { value: 'd' }],
      ['n1', 'delete', { index: 1 }],
      ['n2', 'insert', { index: 1, value: 'c' }],
      ['n3', 'read'],
    );
    expect(answers(sites({ conflicts, type: 'sequence' }, { script }))).toEqual([[...'acd']]);
  });

  it.each([
    ['register', 'add', { value: 1 }, /^x: a register accepts write, but not add; set options.type/],
    ['g-counter', 'add', { value: -1 }, /cannot decrease/],
    ['pn-counter', 'add', { value: 'one' }, /expected an integer to add, but got one/],
    ['set', 'write', { value: 1 }, /a set (cannot hold 1|accepts add, remove)/],
    ['sequence', 'delete', { index: 0 }, /cannot delete at index 0 in a sequence of length 0/],
    ['register', 'put', { value: 1, context: { n1: [2] } }, /expected the context that get returned/],
    ['register', 'promote', {}, /needs topology "active-passive"/],
  ] as const)('refuse a bad update to a %s (%s)', (type, request, args, error) => {
    const scenario = sites({ conflicts, type }, { script: scripted(['n1', request, args]), until: '200ms' });
    expect(answers(scenario)).toEqual([expect.stringMatching(error)]);
  });
});

describe('options', () => {
  it('a site halts if another site uses a different CRDT for a key', () => {
    const fields = {
      nodeOptions: { n2: { conflicts: 'crdt' } },
      script: scripted(['n1', 'write', { value: 1 }], ['n2', 'read']),
    };
    expect(answers(sites({}, fields))).toEqual(['timed out']);
  });

  it('the longest prefix gives a key its type', () => {
    const script = scripted(...['c', 'cart/1', 'x'].map((key) => ['n1', 'read', { key }] as const));
    expect(answers(sites({ types: { cart: 'set', c: 'g-counter' } }, { script }))).toEqual([0, [], null]);
  });

  it.each([
    [{ topology: 'active-passive', conflicts: 'crdt' }, /needs topology "active-active"/],
    [{ topology: 'active-passive', failoverMs: 200 }, /must exceed digestMs/],
    [{ types: { x: 'map' } }, /a map from key prefixes to types/],
  ])('reject %j', (options, error) => {
    expect(() => runScenario(sites(options as Options, {}), { seed: '1' })).toThrow(error);
  });
});

describe('anti-entropy', () => {
  const counter = { conflicts: 'crdt', type: 'pn-counter' } as const;

  it('gives every site the exact sum under random faults', () => {
    const operations = [
      { request: 'read' },
      ...[3, -2].map((value) => ({ request: 'add', args: { key: 'x', value }, times: 8 })),
    ];
    const clients = { count: 3, target: 'sticky', think: '150ms', timeout: '200ms', operations };
    const check = { workload: 'pn-counter', settle: '500ms' };
    expect(violationsInSwarms(sites(counter, { clients, check, swarm: {}, until: '6s' }))).toEqual([]);
  });

  it('refills a wiped site, whose new updates do not collide with its old ones', () => {
    const script = scripted(['n1', 'add', { value: 5 }], ['n1', 'add', { value: 1 }]);
    const reads = ['n1', 'n2'].map((target) => ({ at: '1s', client: 'c1', target, request: 'read' }));
    const faults = [{ do: 'crash', target: 'n1', disk: 'wiped', at: '150ms', for: '49ms' }];
    expect(answers(sites(counter, { script: [...script, ...reads], faults }))).toEqual([6, 6]);
  });
});

describe('active–passive', () => {
  const manual = { topology: 'active-passive', failoverMs: null } as const;

  it('a failover loses the write that had not been replicated, and the old site rejoins as a passive one', () => {
    const scenario = named('multi-site/failover');
    expect(answers(scenario)).toEqual([1, 3]);
    const { marks } = runScenario(scenario, { seed: '1' }).result;
    expect([marks.get('promoted'), marks.get('rolled-back')]).toEqual([1, 1]);
  });

  it('is linearizable without failovers, whatever the clocks say', () => {
    const clients = { count: 3, target: 'random', operations: [{ request: 'read' }, { request: 'write' }] };
    const check = { consistency: 'linearizable', model: 'kv' };
    expect(violationsInSwarms(sites(manual, { clients, check, swarm: {} }))).toEqual([]);
  });

  it('a planned promotion loses nothing, even if the new site has a slower clock', () => {
    const script = scripted(
      ['n1', 'write', { value: 1 }],
      ['n3', 'promote'],
      [['n1', 'n3'], 'write', { value: 2 }],
      [['n2', 'n3'], 'read'],
    );
    const scenario = sites(manual, { script, clocks: { perNode: { n1: { offset: '10s' } } } });
    expect(runScenario(scenario, { seed: '1' }).result.history.at(-1)).toMatchObject({ value: 2, node: 'n3' });
  });
});

describe('composition', () => {
  it('geographic keys reach the group of sites of their region', () => {
    const parts = {
      route: {
        protocol: 'shard-router',
        uses: { shards: 'db' },
        options: { placement: 'geographic', regions: { eu: ['db1'], us: ['db2'] } },
      },
      db: { protocol: 'multi-site', nodes: 2, copies: 2, options: { conflicts: 'crdt', type: 'set' } },
    };
    const key = 'us/cart';
    const script = scripted(
      ['route', 'add', { key, value: 'milk' }],
      ...['route', 'db2-1', 'db2-2', 'db1-1'].map((target) => [target, 'read', { key }] as const),
    );
    expect(answers(scenarioOf({ parts, script }))).toEqual([['milk'], ['milk'], ['milk'], []]);
  });
});

describe('the storms fail', () => {
  it('without anti-entropy', () => {
    expect(assertFailsWithoutGuarantee('multi-site/stormy', dropsMessages('Repair'))).toBe('Eventual Delivery');
  });

  it('if sites ignore a later epoch', () => {
    const seeds = Array.from({ length: 10 }, (_, i) => `${i + 1}`);
    const sabotage = inPart('site', dropsMessages('Snapshot'));
    expect(assertFailsWithoutGuarantee('multi-site/stormy-failover', sabotage, seeds)).toBe('Eventual Delivery');
  });

  it.each([
    ['removes-by-value', 'No Lost Update', '2'],
    ['ignores-right-origin', 'Strong Convergence', '6'],
  ])('with %s', (planted, property, seed) => {
    const sabotage = overridesNode<MultiSite>(() => ({ bug: (name) => name === planted }));
    expect(assertFailsWithoutGuarantee('multi-site/stormy', sabotage, [seed])).toBe(property);
  });
});
