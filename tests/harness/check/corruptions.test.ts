import { describe, expect, it } from 'vitest';
import { checksOf } from '../../../harness/check/checks.js';
import { notCheckedIn } from '../../../harness/check/coverage.js';
import { runScenario, type RunOptions, type Scenario } from '../../../harness/index.js';
import { addedTotals, concludedTotals, type CheckTotal } from '../../../harness/verdict/check-totals.js';
import { fuzzSeed } from '../../../analysis/search/index.js';
import { storeScenario, type Sent } from '../small-store.js';
import { named } from '../../scenarios/catalogue-runs.js';
import { idleCheckText } from '../../../host/api/test-support/expect-coverage.js';

const LOST = 'a lost update would go unnoticed, because';
const linearizable = (model: string): object => ({ consistency: 'linearizable', model });
const write = (key: string, value = 1): Sent => ['write', { key, value }];
const read = (key: string): Sent => ['read', { key }];

/** Returns the verdict, followed by the reasons of everything that was not checked. */
function outcome(scenario: Scenario, options: Partial<RunOptions> = {}): string[] {
  const { verdict, coverage } = runScenario(scenario, { seed: '1', ...options });
  return [verdict, ...notCheckedIn(coverage).map(({ reason }) => reason)];
}

/** Expects a passing run in which every check has rejected a corrupted copy. */
function expectProven(scenario: Scenario): void {
  const { verdict, undecided, violations, coverage } = runScenario(scenario, { seed: '1' });
  expect(verdict, undecided ?? violations[0]?.message).toBe('ok');
  const proven = coverage.filter(({ noticesCorruption }) => noticesCorruption).map(({ check }) => check);
  expect(proven).toEqual(checksOf(scenario).map(({ name }) => name));
}

describe('a check of the history', () => {
  const updating =
    (request: string, reading = 'read'): ((key: string) => Sent[]) =>
    (key) => [
      [request, { key: 'x', value: 1 }],
      [request, { key: 'x', value: 2 }],
      [reading, { key }],
      [reading, { key }],
    ];
  const transactions = (key: string): Sent[] => [
    ['txn', [['w', 'x', 1]]],
    ['txn', [['r', key, null]]],
  ];
  const stores = [
    [linearizable('kv'), 'register', updating('write')],
    [{ consistency: 'sequential', model: 'kv' }, 'register', updating('write')],
    [{ consistency: 'monotonic-reads', model: 'kv' }, 'register', updating('write')],
    [linearizable('counter'), 'counter', updating('add')],
    [linearizable('set'), 'list', updating('add')],
    [linearizable('queue'), 'list', updating('enqueue', 'dequeue')],
    [{ isolation: 'serializable' }, 'register', transactions],
    [{ isolation: 'read-committed' }, 'register', transactions],
    [{ workload: 'counter-bounds' }, 'counter', updating('add')],
    [{ workload: 'pn-counter' }, 'counter', updating('add')],
    [{ workload: 'set-full' }, 'list', updating('add')],
    [{ workload: 'total-queue' }, 'list', updating('enqueue', 'dequeue')],
  ] as const;

  it.each(stores)('%j notices a removed update', (check, kind, requests) => {
    expectProven(storeScenario(requests('x'), { check, options: { kind } }));
  });

  it.each(stores.slice(0, 8))('%j is undecided if the reads use another key', (check, kind, requests) => {
    const scenario = storeScenario(requests('y'), { check, options: { kind, forgets: true } });
    expect(outcome(scenario)).toEqual(['undecided', `${LOST} writes use x, but reads use y`]);
  });

  it('says that the writes have no key', () => {
    const scenario = storeScenario([['write', { value: 1 }], read('x')], { check: linearizable('register') });
    expect(outcome(scenario)).toEqual(['undecided', `${LOST} writes have no key, but reads use x`]);
  });

  it('is undecided if every read comes before the writes', () => {
    const scenario = storeScenario([read('x'), read('x'), write('x')], { check: linearizable('kv') });
    expect(outcome(scenario)).toEqual(['undecided', `${LOST} no read followed a write of its key`]);
  });

  it.each([
    [{ consistency: 'monotonic-reads', model: 'kv' }, updating('write')('x')],
    [{ isolation: 'serializable' }, transactions('x')],
  ])('is undecided if %j allows a store to drop every write', (check, requests) => {
    expect(outcome(storeScenario(requests, { check, options: { forgets: true } }))).toEqual([
      'undecided',
      `${LOST} no read showed the effect of an update, which this check allows`,
    ]);
  });

  it('does not count the read of a transaction’s own write', () => {
    const own: Sent = [
      'txn',
      [
        ['w', 'x', 1],
        ['r', 'x', null],
      ],
    ];
    expect(outcome(storeScenario([own], { check: { isolation: 'serializable' } }))[0]).toBe('undecided');
  });

  it.each<[string, object, Sent[]]>([
    ['a value that is written twice', linearizable('kv'), [write('x'), write('x'), read('x')]],
    ['a deletion', linearizable('kv'), [write('x'), ['write', { key: 'x', value: null }], read('x')]],
    ['a repeated id', linearizable('unique-ids'), [['generate'], ['generate']]],
    ['a lock', linearizable('mutex'), [['acquire'], ['release'], ['acquire']]],
    ['a lost echo', { workload: 'echo' }, [['echo', { value: 'hello' }]]],
    [
      'a long fork',
      { workload: 'long-fork' },
      [0, 1, 2].map((i) => [
        'txn',
        i === 1
          ? [['w', 'x', 1]]
          : [
              ['r', 'x', null],
              ['r', 'y', null],
            ],
      ]),
    ],
  ])('has a corruption for %s', (_name, check, requests) => expectProven(storeScenario(requests, { check })));

  describe.each([
    { check: { workload: 'bank:10' } },
    { properties: [{ property: 'conservation', request: 'read', total: 10 }] },
  ])('%j', (checks) => {
    const transfer: Sent = ['transfer', { from: 'a', to: 'b', amount: 1 }];
    const bank = (requests: Sent[], forgets = false): Scenario =>
      storeScenario(requests, { ...checks, options: { kind: 'bank', forgets } });
    it('notices half a transfer', () => {
      expectProven(bank([['read'], transfer, ['read']]));
      expectProven(bank([transfer, ['read']]));
    });
    it('is undecided if transfers change no balance', () => {
      expect(outcome(bank([['read'], transfer, ['read']], true))[0]).toBe('undecided');
    });
  });

  it('passes if reads only overlap a write, and lists lost updates as not checked', () => {
    const script = [
      { at: '1ms', client: 'c1', request: 'write', args: { key: 'x', value: 1 } },
      ...['10ms', '30ms'].map((at) => ({ at, client: 'c2', request: 'read', args: { key: 'x' } })),
    ];
    const faults = [{ do: 'link', at: 0, from: 'c1', to: 'n1', rule: { latency: '100ms' } }];
    const scenario = storeScenario([], { script, faults, check: linearizable('kv') });
    expect(outcome(scenario)).toEqual(['ok', 'no read followed a write of its key']);
  });

  it('needs no updates if the scenario evidently tests something else', () => {
    const readOnly = (more: object): string[] =>
      outcome(storeScenario([read('x')], { check: linearizable('kv'), ...more }));
    expect(readOnly({})).toEqual(['undecided', `${LOST} no update was acknowledged`]);
    expect(readOnly({ progress: '500ms' })).toEqual(['ok', `${LOST} no update was acknowledged`]);
  });

  it('does not change the verdict with requireInput: false, or in a repro or a fuzzed run', () => {
    const blind = (more: object): Scenario =>
      storeScenario([write('x'), read('y')], { check: { ...linearizable('kv'), ...more } });
    expect(outcome(blind({ requireInput: false }))).toEqual(['ok', `${LOST} writes use x, but reads use y`]);
    expect(outcome(blind({}), { requireChecks: false })).toEqual(['ok']);
    expect(fuzzSeed(blind({}), '1', { settings: {} }).verdict).toBe('ok');
  });

  it('applies to the calls to a part', () => {
    const { protocol } = storeScenario([]);
    const system = (key: string): Scenario =>
      storeScenario([], {
        protocol: undefined,
        nodes: undefined,
        parts: { db: { protocol, check: linearizable('kv') } },
        clients: {
          count: 1,
          operations: [
            { request: 'write', args: { key: 'x', value: '$unique' } },
            { request: 'read', args: { key } },
          ],
        },
      });
    expectProven(system('x'));
    expect(outcome(system('y'))).toEqual(['undecided', `${LOST} writes use x, but reads use y`]);
  });
});

describe('a property', () => {
  const emit = (mark: string, node: string, id = 1): Sent => ['emit', { mark, id }, node];
  const [a, b, c] = ['a', 'b', 'c'].map((mark) => ({ mark }));
  const within = '500ms';
  const broadcast = { broadcast: a, deliver: b, message: 'id' };
  const oneMessage = [emit('a', 'n1'), emit('b', 'n1'), emit('b', 'n2')];
  const twoMessages = [...oneMessage, emit('a', 'n1', 2), emit('b', 'n1', 2), emit('b', 'n2', 2)];
  const aThenB = [emit('a', 'n1'), emit('b', 'n1')];
  const having = (property: object, requests: Sent[]): Scenario =>
    storeScenario(requests, { nodes: 2, properties: [property] });

  it.each<[object, Sent[]]>([
    [{ property: 'always', holds: { not: c } }, aThenB],
    [{ property: 'always', holds: { inside: { enter: a, leave: b, max: 1 } } }, aThenB],
    [{ property: 'eventually', holds: a, within }, aThenB],
    [{ property: 'eventually', holds: a, within: '5s' }, aThenB],
    [{ property: 'eventually', holds: { inside: { enter: a, leave: b, min: 1 } }, within }, aThenB],
    [{ property: 'eventuallyAlways', holds: { not: a }, within }, aThenB],
    [{ property: 'leadsTo', when: a, then: b, within }, aThenB],
    [{ property: 'one leader a term', leads: a, term: 'id' }, aThenB],
    [{ property: 'short elections', stands: a, leads: b, term: 'id', within, termsMax: 2 }, aThenB],
    [{ property: 'mutual exclusion', enter: a, leave: b }, aThenB],
    [
      { property: 'atomic commitment', participants: ['n1'], votesYes: a, commits: b, aborts: c, transaction: 'id' },
      aThenB,
    ],
    ...['at most once', 'at least once', 'exactly once'].map((property): [object, Sent[]] => [
      { property, sent: a, delivered: b, message: 'id' },
      aThenB,
    ]),
    ...['validity', 'integrity', 'FIFO order', 'uniform causal order'].map((property): [object, Sent[]] => [
      { property, ...broadcast },
      twoMessages,
    ]),
    [{ property: 'agreement', deliver: b, message: 'id' }, oneMessage],
    [{ property: 'total order', deliver: b, message: 'id' }, twoMessages],
    [{ property: 'no lost update', read: 'read' }, [read('x'), write('x')]],
  ])('%j notices a corruption', (property, requests) => expectProven(having(property, requests)));

  const WHATEVER = 'it holds whether or not the events that it names happen';
  it.each<[object, Sent[], string]>([
    [{ property: 'eventually', holds: { not: a }, within }, aThenB, 'its condition holds before anything has happened'],
    [{ property: 'always', holds: { inside: { enter: a, leave: b, max: 2 } } }, aThenB, WHATEVER],
    [{ property: 'leadsTo', when: a, then: a, within }, aThenB, WHATEVER],
    [
      { property: 'one leader a term', leads: { ...a, node: 'n1' }, term: 'id' },
      aThenB,
      'no second node could have led',
    ],
    [
      { property: 'total order', deliver: b, message: 'id' },
      oneMessage,
      'no two nodes delivered the same two messages',
    ],
    [{ property: 'FIFO order', ...broadcast }, oneMessage, 'no node delivered two messages that must be in order'],
    [{ property: 'no lost update', read: 'read' }, [read('x'), write('y')], 'no client updated a key that it had read'],
  ])('%j is undecided if it could not have failed', (property, requests, cause) => {
    expect(outcome(having(property, requests))).toEqual(['undecided', `it could not have failed: ${cause}`]);
  });
});

describe('a check of service', () => {
  const clients = { count: 2, think: '10ms', timeout: '100ms', operations: [{ request: 'read' }] };
  it.each([
    { progress: '500ms' },
    { progress: '5s' },
    { availability: 0.1 },
    { recovery: { within: '100ms' } },
    { recovery: { within: '100ms', served: 0 }, clients: { ...clients, think: undefined, rate: 200 } },
  ])('%j notices that nothing is served', (checks) => expectProven(storeScenario([], { clients, ...checks })));

  it('is disabled by availability: 0', () => {
    expect(outcome(storeScenario([], { clients, availability: 0 }))).toEqual(['ok', 'it is set to 0']);
  });
});

describe('a campaign', () => {
  const reading = (key: string): Scenario => storeScenario([write('x'), read(key)], { check: linearizable('kv') });
  const [sighted, blind] = [reading('x'), reading('y')];
  const totals = (scenario: Scenario, ...seeds: number[]): readonly CheckTotal[] =>
    seeds.map((seed) => fuzzSeed(scenario, String(seed), { settings: {} }).checks!).reduce(addedTotals);

  it('is undecided if no sampled run noticed a corruption, wherever its seeds begin', () => {
    const reason = `linearizable was not checked in any run: ${LOST} writes use x, but reads use y`;
    expect(idleCheckText(totals(blind, 1, 2, 5))).toBe(reason);
    expect(idleCheckText(totals(blind, ...Array.from({ length: 16 }, (_, i) => 1000 + i)))).toBe(reason);
  });

  it('only lists the check as not checked after a single sampled run', () => {
    expect(idleCheckText(totals(blind, 1))).toBeUndefined();
    expect(concludedTotals(totals(blind, 1))[0]).toMatchObject({ check: 'linearizable', runs: 0 });
  });

  it('passes if one run noticed a corruption, in any order of its shards', () => {
    const [one, other] = [totals(blind, 1, 2, 5), totals(sighted, 3)];
    expect(addedTotals(one, other)).toEqual(addedTotals(other, one));
    expect(concludedTotals(addedTotals(one, other))[0]).toEqual({
      check: 'linearizable',
      runs: 4,
      reason: null,
      isRequired: true,
    });
  });
});

it('a function of the history may concern only the requests with certain arguments', () => {
  expectProven(named('three-phase-commit/stormy-replies'));
});
