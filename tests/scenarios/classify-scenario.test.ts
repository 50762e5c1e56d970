import { describe, expect, it } from 'vitest';
import { defineProtocol, invariant } from '../../engine/index.js';
import { defineScenario } from '../../harness/index.js';
import { quorum } from '../../protocols/quorum/protocol.js';
import { classifyScenario } from '../../scenarios/cap/classify-scenario.js';
import { pacelcOf } from '../../scenarios/cap/pacelc.js';
import { ScenarioCheck } from '../../scenarios/cap/scenario-check.js';
import { ScenarioProber } from '../../scenarios/cap/scenario-prober.js';
import { sitesOf } from '../../scenarios/cap/sites.js';

/** A store whose data is on n1. Other nodes redirect the requests that are not `local`. */
function store({ local = [] as string[], before = (_node, _ref): unknown => false, ...more } = {}) {
  const serve =
    (name: string, apply) =>
    (node, { ref, args }) => {
      if (before(node, ref)) return;
      if (node.id !== 'n1' && !local.includes(name)) return node.redirect(ref, 'n1');
      node.reply(ref, apply(node.durable.data, args, node) ?? null);
    };
  return defineProtocol({
    name: 'store',
    durable: () => ({ data: {} }),
    onRequest: {
      get: serve('get', (data, { key }) => data[key]),
      write: serve('write', (data, { key, value }) => void (data[key] = value)),
      cas: serve('cas', (data, { key, from, to }) => (data[key] ?? null) === from && ((data[key] = to), true)),
      append: serve(
        'append',
        (data, { key, value }, node) => void (node.id === 'n1' && (data[key] ??= []).push(value)),
      ),
      txn: serve('txn', (data, [[f, key, value]]) => [[f, key, f === 'r' ? (data[key] ?? null) : (data[key] = value)]]),
    },
    ...more,
  });
}

const GET = { request: 'get', args: { key: '$key' } };
const sending = (...operations) => ({ clients: { count: 1, keys: 3, operations } });
const scenarioOf = (fields) =>
  defineScenario({
    name: 'store',
    summary: 'A store.',
    protocol: store(),
    nodes: 2,
    until: '1s',
    check: { consistency: 'eventual', model: 'kv' },
    ...sending(GET, { request: 'write' }),
    ...fields,
  });
const classify = (fields) => classifyScenario(scenarioOf(fields), ['1'], {}, () => true);
const ALL = ['get', 'write', 'cas', 'txn'];
const TRANSACTIONS = {
  check: { isolation: 'read-committed' },
  ...sending({ request: 'txn', args: [['r', '$key', null]] }, { request: 'txn', args: [['w', '$key', '$unique']] }),
};

it.each([
  ['CP', 'one copy, although survivable would skip the partitions', { survivable: true }],
  ['CP', 'transactions on one copy', TRANSACTIONS],
  ['read-only', 'local reads', { protocol: store({ local: ['get'] }) }],
  ['neither', 'local writes', { protocol: store({ local: ['write'] }) }],
  ['AP', 'local transactions', { protocol: store({ local: ALL }), ...TRANSACTIONS }],
  ['AP', 'a mismatch is an answer', { protocol: store({ local: ALL }), ...sending(GET, { request: 'cas' }) }],
  [
    'AP',
    'request sequences',
    { protocol: store({ local: ALL }), ...sending({ ...GET, then: [{ request: 'write' }] }) },
  ],
])('%s: %s', (name, _, fields) => expect(classify(fields)).toMatchObject({ class: name, notes: [] }));

describe('the class is undecided', () => {
  const flaky = (node, ref) => node.wall() % 10 === 0 && (node.fail(ref, 'busy'), true);
  const throwing = (node) => node.durable.data.x > 100 && expect.unreachable('boom');
  const never = invariant({ name: 'Never', says: 'No.', memory: () => null, afterStep: () => 'it happened' });
  it.each([
    ['would not notice stale reads', sending(GET, { request: 'write', args: { key: '$key', value: null } })],
    ['the partitions may not be the cause', { protocol: store({ local: ALL, before: flaky }) }],
    ['violated no-exceptions', { protocol: store({ local: ALL, before: throwing }) }],
    ['violated Never', { protocol: store({ invariants: [never] }) }],
    ['seed 1 ended at', { protocol: store({ local: ALL }), budget: { events: 2000 } }],
  ])('%s', (reason, fields) => {
    const report = classify(fields);
    expect([report.class, report.notes![0]]).toEqual(['undecided', expect.stringContaining(reason)]);
  });
});

it("a stale reply counts if it comes within the scenario's timeout", () => {
  const protocol = store({
    before: (node, ref) => node.id === 'n2' && ref.startsWith('c2') && (node.setTimer('late', 6e6, ref), true),
    onTimer: { late: (node, ref) => node.reply(ref, null) },
  });
  const { clients } = sending({ ...GET, then: [{ request: 'write' }] });
  const classes = ['1s', '10s'].map((timeout) => classify({ protocol, clients: { ...clients, timeout } }).class);
  expect(classes).toEqual(['CP', 'neither']);
});

it.each(
  ['1', '2', '3'].flatMap((seed) => [
    { seed, r: 1, w: 3 },
    { seed, r: 2, w: 2 },
  ]),
)('a store with R = $r and W = $w is not EC, with seed $seed', ({ seed, r, w }) => {
  const workload = sending({ request: 'read' }, { request: 'write' });
  const scenario = scenarioOf({ protocol: quorum, nodes: 3, options: { r, w }, clocks: 'true', ...workload });
  expect(pacelcOf(new ScenarioProber(scenario, new ScenarioCheck(scenario), seed, {}), [seed]).class).toBe('neither');
});

it('a node that never answers gets no clients', () => {
  const protocol = store({ local: ALL, before: ({ id }) => id === 'witness' });
  expect(classify({ protocol, nodes: ['witness', 'n1', 'n2'] })).toMatchObject({ class: 'AP', nodes: ['n1', 'n2'] });
});

it('counts the additions that a node acknowledges and drops', () => {
  const { losses } = classify({ protocol: store({ local: ['append'] }), ...sending(GET, { request: 'append' }) });
  expect(losses!.lost / losses!.acknowledged).toBeCloseTo(0.5, 0.7);
});

it.each([
  ['has no check', { check: undefined }],
  ['the clients sent no write', sending(GET)],
  ['reads succeeded', { protocol: store({ before: () => true }) }],
  ['does not apply to this history', { check: { consistency: 'linearizable', model: 'set' } }],
  ['sites to partition, got 1', { nodes: 1 }],
  ['independent groups', { nodes: 4, groupSize: 2 }],
])('refuses a scenario: %s', (message, fields) => expect(() => classify(fields)).toThrow(message));

it.each([
  ['a1 b1|a2 b2|c', ['a1', 'a2'], {}],
  ['a1|a2|b1|b2|c', ['a1', 'b1'], {}],
  ['a1 c|a2 b1|b2', ['a1', 'a2'], { x: ['a1', 'c'], y: ['a2', 'b1'] }],
  ['a1 b1|a2 b2|c', ['a1', 'a2'], { front: ['a1', 'a2'], back: ['b1', 'b2'] }],
])('the sites are %s', (expected, called, zones) => {
  const sites = sitesOf(scenarioOf({ nodes: ['a1', 'a2', 'b1', 'b2', 'c'], zones }), called);
  expect(sites.map((site) => site.join(' ')).join('|')).toBe(expected);
});
