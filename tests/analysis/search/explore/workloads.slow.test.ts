// The model's clients send what the engine's clients send. The reference is what the nodes of real runs receive.

import { describe, expect, it } from 'vitest';
import { defineProtocol, invariant, ms } from '../../../../engine/index.js';
import { defineScenario, runScenario } from '../../../../harness/index.js';
import { confirm, startingRepro } from '../../../../analysis/search/explore/confirm/confirm.js';
import { buildModel } from '../../../../analysis/search/explore/model/build-model.js';
import { searchToEnd } from './search-to-end.js';

/** A node keeps the latest request. n1 is the `boss`, or n2 once its timer has fired. A request `move` is sent on to n3. */
function probeScenario(fields: object, observe: (node: string, request) => string | void) {
  const take = (node, { ref, name, args }) => {
    node.volatile.latest = { client: ref.split('#')[0], name, args: JSON.stringify(args) };
    if (name === 'move' && node.id !== 'n3') node.redirect(ref, 'n3');
    else node.reply(ref, { id: `${node.id}-${args.key}` });
  };
  const protocol = defineProtocol({
    name: 'probe',
    options: { promotes: false },
    volatile: () => ({ latest: null, isPromoted: false }),
    roles: ['boss', 'worker'],
    role: ({ id, volatile }) => ({ name: id === 'n1' || volatile.isPromoted ? 'boss' : 'worker' }),
    onStart: (node) => void (node.options.promotes && node.id === 'n2' && node.setTimer('promote', ms(100))),
    onTimer: { promote: (node) => void (node.volatile.isPromoted = true) },
    onRequest: { ask: take, tell: take, move: take },
    exploration: { symmetric: true },
    invariants: [
      invariant({
        name: 'observer',
        says: '',
        memory: () => null,
        afterStep: (_, { id, volatile }) =>
          (volatile.latest && observe(id, { ...volatile.latest, ...volatile })) ?? null,
      }),
    ],
  } as never);
  return defineScenario({ protocol, name: 'probe', summary: 'A test.', nodes: 3, until: '300ms', ...fields } as never);
}

type Describe = (node: string, request) => string;

function receivedInRuns(fields: object, describeRequest: Describe): string[] {
  const received = new Set<string>();
  const scenario = probeScenario(fields, (node, request) => void received.add(describeRequest(node, request)));
  for (let seed = 1; seed <= 10; seed++) runScenario(scenario, { seed: String(seed) });
  return [...received].sort();
}

function receivedInSearch(fields: object, describeRequest: Describe, bounds: object = {}): string[] {
  const received = new Set<string>();
  const scenario = probeScenario(fields, (node, request) => void received.add(describeRequest(node, request)));
  const model = buildModel(scenario, { bounds: { faults: 0, attempts: 2, ...bounds } });
  expect(searchToEnd(model, { symmetry: false }).verdict).toBe('ok');
  return [...received].sort();
}

/** Returns true if a search with all reductions finds the request, and the engine confirms its path. */
function isFound(fields: object, describeRequest: Describe, wanted: string, bounds: object = {}): boolean {
  const scenario = probeScenario(fields, (node, request) =>
    describeRequest(node, request) === wanted ? wanted : undefined,
  );
  const model = buildModel(scenario, { bounds: { faults: 0, attempts: 2, ...bounds } });
  const { counterexample } = searchToEnd(model, {});
  const repro = startingRepro(scenario, {}, undefined);
  return counterexample !== undefined && 'repro' in confirm(scenario, { counterexample, bounds: model.limits, repro });
}

function expectSameRequests(fields: object, describeRequest: Describe, expected: string[], bounds: object = {}): void {
  expect(receivedInRuns(fields, describeRequest)).toEqual(expected);
  expect(receivedInSearch(fields, describeRequest, bounds)).toEqual(expected);
  expect(expected.filter((request) => !isFound(fields, describeRequest, request, bounds))).toEqual([]);
}

const clients = (more: object) => ({ clients: { count: 2, think: '10ms', operations: [{ request: 'ask' }], ...more } });

describe('a request goes to the same nodes as in the engine', () => {
  const zones = { east: ['n3'], west: ['n1', 'n2'] };
  const moves = [{ request: 'move' }];

  it.each([
    { target: { nodes: 'n2' }, nodes: ['n2'] },
    { target: { nodes: ['east', 'n1'] }, nodes: ['n1', 'n3'] },
    { target: { nodes: { zone: 'west' } }, nodes: ['n1', 'n2'] },
    { target: { nodes: { not: 'n3' } }, nodes: ['n1', 'n2'] },
    { target: { nodes: { not: { not: 'east' } } }, nodes: ['n3'] },
    { target: { nodes: 'all' }, nodes: ['n1', 'n2', 'n3'] },
    { target: { nodes: { random: 1, of: ['n2', 'east'] } }, nodes: ['n2', 'n3'] },
    { target: { nodes: { not: { random: 2 } } }, nodes: ['n1', 'n2', 'n3'] },
    { target: { nodes: 'boss' }, nodes: ['n1'] },
    { target: { nodes: { role: 'worker' } }, nodes: ['n2', 'n3'] },
    { target: { nodes: { not: ['boss', 'east'] } }, nodes: ['n2'] },
    { target: 'random', nodes: ['n1', 'n2', 'n3'] },
    { target: 'sticky', nodes: ['n1', 'n2'] },
    { target: 'sticky', count: 3, nodes: ['n1', 'n2', 'n3'] },
    { target: 'sticky', operations: moves, nodes: ['n1', 'n2'] },
    { target: 'pinned', count: 1, operations: moves, nodes: ['n1', 'n3'] },
    { target: { nodes: 'west' }, operations: moves, nodes: ['n1', 'n2'] },
    { target: 'sticky', operations: [{ request: 'ask', target: 'n3' }], nodes: ['n3'] },
    { target: { nodes: 'boss' }, operations: [{ request: 'ask', target: ['n2', 'n3'] }], nodes: ['n2', 'n3'] },
    { target: 'leader', operations: [{ request: 'move', target: ['n1', 'n2'] }], nodes: ['n1', 'n2'] },
  ])('with %j', ({ nodes, ...more }) => {
    expectSameRequests({ zones, ...clients(more) }, (node) => node, nodes);
  });

  it('if roles change', () => {
    const fields = { options: { promotes: true }, ...clients({ target: { nodes: 'boss' } }) };
    const withRole: Describe = (node, { isPromoted }) => `${node}${isPromoted ? ' after its promotion' : ''}`;
    expectSameRequests(fields, withRole, ['n1', 'n2 after its promotion']);
  });

  it('in a script, by its own target or else by the policy', () => {
    const script = [
      { at: 0, client: 'c1', request: 'move', target: 'n2' },
      { at: 0, client: 'c3', request: 'ask' },
    ];
    const fields = { script, ...clients({ count: 3, operations: [], target: { nodes: 'boss' } }) };
    expectSameRequests(fields, (node, { name }) => `${name} at ${node}`, ['ask at n1', 'move at n2']);
  });
});

describe('clients send the same requests as in the engine', () => {
  const withArguments: Describe = (_, { name, args }) => `${name} ${args}`;
  const atFirstNode = (operations: object[], more: object = {}) =>
    clients({ operations, target: { nodes: 'n1' }, ...more });

  it('with each value of $oneOf, and each node for each $node', () => {
    const args = { amount: { $oneOf: [1, { $oneOf: [2, 5] }] } };
    const amounts = ['ask {"amount":1}', 'ask {"amount":2}', 'ask {"amount":5}'];
    expectSameRequests(atFirstNode([{ request: 'ask', args }]), withArguments, amounts);
    const pairs = ['["n1","n1"]', '["n1","n2"]', '["n2","n1"]', '["n2","n2"]'].map((pair) => `ask {"pair":${pair}}`);
    const fields = { nodes: 2, ...atFirstNode([{ request: 'ask', args: { pair: ['$node', '$node'] } }]) };
    expectSameRequests(fields, withArguments, pairs);
  });

  it('with $client and with variables within a string', () => {
    const then = [{ request: 'tell', args: { path: '/orders/$order.id' } }];
    const operations = [{ request: 'ask', args: { key: '$key', path: '/$client/$key' }, keep: 'order', then }];
    expectSameRequests(atFirstNode(operations), withArguments, [
      'ask {"key":"x","path":"/c1/x"}',
      'ask {"key":"x","path":"/c2/x"}',
      'tell {"path":"/orders/n1-x"}',
    ]);
  });

  it('with $seen for each key', () => {
    const then = ['a', 'b'].map((key) => ({ request: 'tell', args: { key, value: '$seen' } }));
    const fields = atFirstNode([{ request: 'ask', args: { key: 'a', value: 7 }, then, times: 1 }], { count: 1 });
    const requests = ['ask {"key":"a","value":7}', 'tell {"key":"a","value":7}', 'tell {"key":"b","value":null}'];
    expectSameRequests(fields, withArguments, requests, { requests: 3, clients: 1 });
  });

  it('from a session, with each choice, target and reply', () => {
    function* session(client) {
      const target = client.id === 'c1' ? ['n1', 'n2'] : 'n3';
      const asked = yield* client.request('ask', { key: client.key }, { target });
      if (asked.outcome !== 'ok' || client.random.chance('quit', 0.5)) return;
      yield* client.request('tell', { id: asked.value.id }, { target: 'n1' });
    }
    const described: Describe = (node, { client, name, args }) => `${client} ${node} ${name} ${args}`;
    expectSameRequests(clients({ operations: [], session }), described, [
      'c1 n1 ask {"key":"x"}',
      'c1 n1 tell {"id":"n1-x"}',
      'c1 n1 tell {"id":"n2-x"}',
      'c1 n2 ask {"key":"x"}',
      'c2 n1 tell {"id":"n3-x"}',
      'c2 n3 ask {"key":"x"}',
    ]);
  });

  it('if only some clients may choose an operation', () => {
    const operations = [
      { request: 'ask', by: ['c1'] },
      { request: 'tell', by: ['c4'] },
    ];
    const byClient: Describe = (_, { client, name }) => `${name} by ${client}`;
    expectSameRequests(atFirstNode(operations, { count: 4 }), byClient, ['ask by c1', 'tell by c4']);
  });

  it('from a script beside operations', () => {
    const script = [{ at: '50ms', client: 'c1', request: 'tell' }];
    expectSameRequests({ script, ...atFirstNode([{ request: 'ask' }]) }, (_, { name }) => name, ['ask', 'tell']);
  });

  it("from the start of a script, where one client's entries wait for each other", () => {
    const entry = (client: string, key: string) => ({ at: 0, client, request: 'ask', args: { key } });
    const script = [entry('c1', 'a'), entry('c1', 'b'), entry('c1', 'third'), entry('c2', 'c'), entry('c3', 'third')];
    const keys = receivedInSearch({ script, ...atFirstNode([], { count: 3 }) }, (_, { args }) => JSON.parse(args).key);
    expect(keys).toEqual(['a', 'b', 'c']);
  });
});

it('a smaller model keeps the nodes that requests name', () => {
  const nodesWith = (peer: string): number =>
    buildModel(probeScenario({ nodes: 6, ...clients({ operations: [{ request: 'ask', args: { peer } }] }) }, () => {}))
      .limits.nodes;
  expect(['n2', 'n5'].map(nodesWith)).toEqual([3, 5]);
});
