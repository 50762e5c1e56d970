// A search from any prefix of a failing run finds a failure, if its bounds cover the rest of that run.

import { expect, it } from 'vitest';
import type { Repro } from '../../../../analysis/diagnosis/index.js';
import { optionsOf } from '../../../../analysis/diagnosis/repro/run-repro.js';
import { defineProtocol, invariant } from '../../../../engine/index.js';
import { defineScenario, openRun, runScenario, type Scenario } from '../../../../harness/index.js';
import { confirm, startingRepro } from '../../../../analysis/search/explore/confirm/confirm.js';
import { buildModel } from '../../../../analysis/search/explore/model/build-model.js';
import { sampled } from '../../../optional.js';
import { searchToEnd } from './search-to-end.js';

const SEEDS = 4 * Number(process.env['SOAK'] ?? 1);
const REQUESTS_MAX = 2;
const NODES = 2;

/** A store on n1, to which n2 forwards. Each flaw is in one kind of request. */
function storeWith(transport: string) {
  const complain = (node, isWrong: boolean) => void (node.volatile.isWrong ||= isWrong && node.options.isBroken);
  const serve = (node, { ref, name, args, session }) => {
    const { values, served } = node.volatile;
    if (name === 'write') values[args.key] = args.value;
    if (name === 'open') return { token: `${ref.split('#')[0]} ${args.key}` };
    if (name === 'close') complain(node, args.token?.endsWith(args.key) === true);
    if (name === 'check') complain(node, args.seen !== null);
    if (name === 'add') {
      const id = `${session.client} ${session.sequence}`;
      served[id] = (served[id] ?? 0) + 1;
      complain(node, served[id] === 3);
    }
    return name === 'read' ? (values[args.key] ?? null) : null;
  };
  const onRequest = (node, request) => {
    if (node.id === 'n1') node.reply(request.ref, serve(node, request));
    else if (request.name === 'read' && node.options.isBroken) node.reply(request.ref, null);
    else node.send('n1', { type: 'Forward', request: { ...request } });
  };
  return defineProtocol({
    name: 'store',
    transport,
    options: { isBroken: true },
    volatile: () => ({ values: {}, served: {}, isWrong: false }),
    onRequest: Object.fromEntries(['read', 'write', 'open', 'close', 'check', 'add'].map((name) => [name, onRequest])),
    onMessage: {
      Forward: (node, { request }, from) =>
        node.send(from, { type: 'Answer', ref: request.ref, result: serve(node, request) }),
      Answer: (node, { ref, result }) => node.reply(ref, result),
    },
    invariants: [
      invariant({
        name: 'right',
        says: '',
        memory: () => null,
        afterStep: (_, { volatile }) => (volatile.isWrong ? 'wrong' : null),
      }),
    ],
  } as never);
}

const CHECK = { check: { consistency: 'linearizable', model: 'kv' } };
const WRITE = { client: 'c1', request: 'write', args: { key: 'x', value: 1 } };
const READ = { client: 'c1', request: 'read', args: { key: 'x' } };
const generating = (operations: object[], more: object = {}) => ({
  clients: { count: 1, think: '5ms', target: 'random', operations, ...more },
});

function* opensAndCloses(client) {
  const opened = yield* client.request('open', { key: client.key, id: client.unique() }, { target: client.nodes });
  yield* client.sleep(client.random.integer('pause', 0, 9_000));
  if (opened.outcome === 'ok') yield* client.request('close', { key: client.key, token: opened.value.token });
}

/** Each workload, and the interventions of its run. */
const CASES: Record<string, { interventions?: object[] } & Record<string, unknown>> = {
  'a script whose entries are queued': {
    ...CHECK,
    script: [WRITE, WRITE, READ].map((entry) => ({ ...entry, at: 0, target: 'n2' })),
  },
  'a queued script that the policy routes': {
    ...CHECK,
    ...generating([]),
    script: [WRITE, READ, READ, READ, READ, READ].map((entry) => ({ ...entry, at: 0 })),
  },
  'a script beside operations': {
    ...CHECK,
    ...generating([{ request: 'read' }], { target: { nodes: 'n2' } }),
    script: [{ ...WRITE, at: '12ms' }],
  },
  'manual requests': {
    ...CHECK,
    ...generating([{ request: 'read' }], { stop: 0 }),
    interventions: [WRITE, READ].map((entry, i) => ({
      ...entry,
      do: 'request',
      target: 'n2',
      afterTime: 1 + i * 50_000,
    })),
  },
  'operations on several keys': {
    ...CHECK,
    ...generating([{ request: 'read' }, { request: 'write' }], { keys: 3, count: 2 }),
  },
  'a saved result': generating(
    [
      {
        request: 'open',
        args: { key: '$key' },
        keep: 'opened',
        then: [{ request: 'close', args: { key: '$key', token: '$opened.token' } }],
      },
    ],
    { keys: 5 },
  ),
  'a session': generating([], { session: opensAndCloses, keys: 5 }),
  'a script of a session': {
    ...generating([], { session: opensAndCloses, stop: 0 }),
    script: ['open', 'close'].map((request) => ({ at: 0, client: 'c1', request, session: {} })),
  },
  'a value that was seen': generating([
    { request: 'write', times: 1 },
    { request: 'check', args: { key: '$key', seen: '$seen' } },
  ]),
  'retries after late replies': {
    ...generating([{ request: 'add' }], { retry: true, attemptTimeout: '6ms', target: { nodes: 'n1' } }),
    network: { latency: { uniform: ['1ms', '12ms'] } },
  },
};

function pausedAt(scenario: Scenario, repro: Repro, event: number) {
  const { simulation } = openRun(scenario, optionsOf(repro));
  simulation.goTo({ event });
  return simulation;
}

/** Returns the events of a failing run after which at most `REQUESTS_MAX` requests begin, with that number. */
function prefixesOf(scenario: Scenario, repro: Repro): { event: number; requests: number }[] {
  const { verdict, result } = runScenario(scenario, { ...optionsOf(repro), online: true });
  if (verdict !== 'violation') return [];
  const invocations = (history): number => history.filter(({ type }) => type === 'invoke').length;
  const { simulation } = openRun(scenario, optionsOf(repro));
  const prefixes = [];
  while (simulation.step() && simulation.events < result.events) {
    const requests = invocations(result.history) - invocations(simulation.history);
    const hasStarted = simulation.world.nodes.length === NODES;
    if (hasStarted && requests <= REQUESTS_MAX) prefixes.push({ event: simulation.events, requests });
  }
  return prefixes;
}

const cases = ['datagram', 'connection'].flatMap((transport) =>
  Object.keys(CASES).map((name) => ({ name, transport })),
);

it.each(sampled(cases, { every: 4, from: 1 }))('$name, over a $transport', ({ name, transport }) => {
  const { interventions, ...fields } = CASES[name]!;
  const definition = {
    protocol: storeWith(transport),
    name: 'store',
    summary: 'A test.',
    nodes: NODES,
    until: '400ms',
    ...fields,
  };
  const broken = defineScenario(definition as never);
  const correct = defineScenario({ ...definition, options: { isBroken: false } } as never);
  let searched = 0;
  for (let seed = 1; seed <= SEEDS; seed++) {
    const repro = {
      ...startingRepro(broken, {}, undefined),
      seed: String(seed),
      ...(interventions && { interventions }),
    } as Repro;
    for (const { event, requests } of prefixesOf(broken, repro)) {
      const where = `seed ${seed}, event ${event}`;
      const bounds = { requests, attempts: 3, faults: 0 };
      const model = buildModel(broken, { bounds, from: pausedAt(broken, repro, event) });
      const { counterexample } = searchToEnd(model, {});
      expect(counterexample, where).toBeDefined();
      const found = { counterexample: counterexample!, bounds: model.limits, repro, at: event };
      expect(confirm(broken, found), where).not.toHaveProperty('unconfirmed');
      if (searched++ % 5 > 0) continue;
      const twin = buildModel(correct, { bounds: { ...bounds, attempts: 1 }, from: pausedAt(correct, repro, event) });
      expect(searchToEnd(twin, {}).verdict, `the correct store at ${where}`).toBe('ok');
    }
  }
  expect(searched).toBeGreaterThan(SEEDS);
});

it('proves nothing from a state in which a client has several open requests', () => {
  const obstaclesWith = (load: object): readonly string[] => {
    const clients = { count: 1, operations: [{ request: 'read' }], ...load };
    const fields = { name: 'store', summary: 'A test.', nodes: NODES, until: '400ms', clients };
    const scenario = defineScenario({ protocol: storeWith('datagram'), ...fields } as never);
    const from = pausedAt(scenario, startingRepro(scenario, {}, undefined), 20);
    return buildModel(scenario, { from }).coverage().obstacles;
  };
  expect(obstaclesWith({ rate: 10_000 })).toEqual([expect.stringContaining('c1 has several open requests')]);
  expect(obstaclesWith({ think: '1ms' })).toEqual([]);
});
