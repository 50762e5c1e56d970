import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { compareOutcomes } from '../../../../programs/web/self/outcomes/compare-outcomes.js';
import { FieldRules } from '../../../../programs/web/self/outcomes/field-rules.js';
import { serialOrders } from '../../../../programs/web/self/outcomes/serial-orders.js';
import { RUN_START } from '../../../../programs/web/self/outcomes/times.js';
import { outcomeComparison } from '../../../../programs/web/self/check/difference-text.js';
import { EPOCH_MS } from '../../../../programs/system/host.js';

const table = (name, rows, sequences?) => ({ kind: 'table' as const, node: 'db', name, rows, sequences });
const reply = (node, row) => ({ kind: 'reply' as const, node, name: 'reply', rows: [row] });

describe('outcomes with random ids', () => {
  const outcome = (run, { parent = 'ann', balance = 10 } = {}) => [
    table(
      'users',
      ['ann', 'bob'].map((name) => ({ id: `${name}-id-${run}`, name, at: `2030-01-01T00:00:0${run}Z`, dice: run })),
    ),
    table('posts', [{ hash: `hash-of-${run}`, data: JSON.stringify({ owner: `${parent}-id-${run}` }) }]),
    table('log', [{ line: `${1_893_456_000_000 + run} balance ${balance}` }]),
  ];
  const rules = (ignore?) => new FieldRules([[outcome(1), outcome(2)]], ignore);
  const differing = (changes, ignore?) =>
    compareOutcomes(outcome(3, changes), outcome(1), rules(ignore))?.[0].map((row) => row.table.name);

  it('are equal up to renaming, without the fields that are simply random', () => {
    expect([differing({}), [...rules().unstable]]).toEqual([undefined, ['users.dice']]);
  });
  it('differ if a row points to the wrong parent', () => expect(differing({ parent: 'bob' })).toContain('posts'));
  it('may list their ids in any order', () => {
    const listing = (run, names) => [...outcome(run), reply('c1', { all: names.map((name) => `${name}-id-${run}`) })];
    const serial = [1, 2].map((run) => listing(run, ['ann', 'bob']));
    const isEqual = (...names) => compareOutcomes(listing(3, names), serial[0], new FieldRules([serial])) === null;
    expect([isEqual('bob', 'ann'), isEqual('bob', 'bob')]).toEqual([true, false]);
  });
  it('differ in a quantity beside a time', () => expect(differing({ balance: 20 })).toEqual(['log']));
  it.each(['log', 'log.line', '*.line'])('can ignore %s', (name) =>
    expect(differing({ balance: 20 }, [name])).toBeUndefined(),
  );
});

describe('outcomes with sequence numbers', () => {
  const outcome = ([a, b], { owner = a, replies = [a, b], count = 2 } = {}) => [
    table(
      'users',
      [
        { id: a, name: 'a' },
        { id: b, name: 'b' },
      ],
      { id: 'users' },
    ),
    table('posts', [{ id: 1, owner, count }], { id: 'posts', owner: 'users' }),
    ...replies.map((id, i) => reply(`c${i}`, { id })),
  ];

  it.each([
    ['a gap', [1, 3], {}, true],
    ['crossed numbers', [2, 1], {}, true],
    ['a wrong parent', [2, 1], { owner: 1 }, false],
    ['one number in two replies', [2, 1], { replies: [2, 2] }, false],
    ['a count that equals a renamed number', [1, 3], { count: 3 }, false],
  ])('with %s', (_, ids, changes, isEqual) => {
    expect(compareOutcomes(outcome(ids, changes), outcome([1, 2]), new FieldRules([])) === null).toBe(isEqual);
  });
});

describe('sequence numbers in other fields', () => {
  const outcome = (id, { items = 2, noted = id, count = 1 } = {}) => [
    table('orders', [{ id }], { id: 'orders' }),
    table('audit', [
      { text: `INV-${String(noted).padStart(5, '0')} has ${items} items`, cursor: btoa(`o${id}`), count },
    ]),
  ];

  it.each([
    ['a gap', outcome(2), true],
    ['another quantity in the same text', outcome(2, { items: 3 }), false],
    ['the number of another row', outcome(2, { noted: 3 }), false],
    ['a count that has moved with the id', outcome(2, { count: 2 }), false],
  ])('with %s', (_, actual, isEqual) => {
    const rules = new FieldRules([]);
    rules.traceSequences(outcome(1), outcome(1_010));
    expect(compareOutcomes(actual, outcome(1), rules) === null).toBe(isEqual);
  });
});

it('any rows equal themselves in another order, and differ from fewer rows', async () => {
  const holds = (values) => {
    const rows = values.map((value) => ({ n: 1, value }));
    const compare = (others) => compareOutcomes([table('t', rows)], [table('t', others)], new FieldRules([]));
    return compare(rows.toReversed()) === null && compare(rows.slice(1)) !== null;
  };
  await fc.assert(fc.property(fc.array(fc.oneof(fc.jsonValue(), fc.json()), { minLength: 1 }), holds), { seed: 1 });
});

it('knows the time at which the runtime starts its clocks', () => {
  expect([RUN_START.epochMs, Date.parse(RUN_START.firstHour[0])]).toEqual([EPOCH_MS, EPOCH_MS]);
});

it('serial orders respect real time, and may leave out optional requests', () => {
  const spans = [
    ['a', 0, 5],
    ['b', 1, Infinity],
    ['c', 6, 7],
  ].map(([name, from, to]) => ({ name, from, to, isOptional: name === 'b' }));
  expect(serialOrders(spans, 4).map((order) => order.map(({ name }) => name).join(''))).toEqual([
    'abc',
    'acb',
    'bac',
    'ac',
  ]);
  expect(serialOrders(spans, 3)).toBeNull();
});

it.each([
  { from: 5, orders: ['ab', 'ba'] },
  { from: 6, orders: ['ab'] },
])('if a ends at 5 and b begins at $from, the serial orders are $orders', ({ from, orders }) => {
  const spans = [
    { name: 'a', from: 0, to: 5, isOptional: false },
    { name: 'b', from, to: 9, isOptional: false },
  ];
  expect(serialOrders(spans, 2)!.map((order) => order.map(({ name }) => name).join(''))).toEqual(orders);
});

it.each([
  ['2030-01-01 00:00:00.108', '2030-01-01 00:00:00.113', true],
  ['2030-03-01 09:00:00', '2030-03-01 10:00:00', false],
  ['2030-01-01T00:00:00.000Z', '2030-01-02T00:00:00.000Z', false],
])('treats a time on which two runs agree as generated only if a clock has shown it: %s', (agreed, other, isEqual) => {
  const [serial, actual] = [agreed, other].map((at) => [table('projects', [{ at }])]);
  expect(compareOutcomes(actual, serial, new FieldRules([[serial, serial]])) === null).toBe(isEqual);
});

const token = (claims) => `eyJh.${Buffer.from(JSON.stringify(claims)).toString('base64url')}.x`;
const NOW = 1_893_456_000_000;
it.each([
  [
    'a deadline that is extended once',
    (run, isOdd) => new Date(NOW + run * 1_300 + (isOdd ? 30 : 60) * 60_000).toISOString(),
    false,
  ],
  ['a Unix time that is a day early', (run, isOdd) => NOW + run + (isOdd ? 1 : 2) * 86_400_000, false],
  ['a deadline that is a minute late', (run, isOdd) => NOW + run + (isOdd ? 61 : 60) * 60_000, true],
  ['a deadline with jitter', (run) => NOW + run * 3_600_000, true],
  ['a stored list in another order', (_, isOdd) => (isOdd ? [{ n: 1 }, { n: 2 }] : [{ n: 2 }, { n: 1 }]), false],
  ['a second token with an id', (run, isOdd) => [run, isOdd ? 9 : run].map((jti) => token({ jti })), false],
  ['a second token without one', (run, isOdd) => [run, isOdd ? 9 : run].map((iat) => token({ iat })), true],
  [
    'times in base 36 that coincide',
    (run, isOdd) => [run, isOdd ? run : run + 9].map((ms) => (NOW + ms).toString(36)),
    true,
  ],
  ['short random keys', (run) => ({ ['abcd'[run]]: 1 }), true],
])('compares %s', (_, valueOf, isEqual) => {
  const [first, second, actual] = [1, 2, 3].map((run) => [table('t', [{ n: 1, value: valueOf(run, run === 3) }])]);
  expect(compareOutcomes(actual, first, new FieldRules([[first, second]])) === null).toBe(isEqual);
});

it('shows a record that a file lacks, although a temporary file has it', () => {
  const file = (path, balance) => ({ path, content: JSON.stringify([{ balance }]) });
  const disk = (...rows) => [{ kind: 'files' as const, node: 'web', name: 'files', rows }];
  const serial = disk(file('users.json', 50));
  const rules = new FieldRules([[serial, serial]]);
  const difference = compareOutcomes(disk(file('users.json', 0), file('users.tmp', 50)), serial, rules)!;
  const mismatches = [{ order: [], replies: [], difference, isStateEqual: false }];
  expect(outcomeComparison([], { mismatches, rules }, 'a finding').orders).toMatchObject([
    {
      actual: ['web files: content.balance 0, content.position 0'],
      serial: ['web files: content.balance 50, content.position 0'],
    },
  ]);
});
