import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { ms, Simulation, type RequestOutcome } from '../../../engine/index.js';
import { pubSub, type PubSub } from '../../../protocols/pub-sub/protocol.js';
import type { Broker, Confirmation, MessageRef } from '../../../protocols/pub-sub/shape.js';
import { publish, series } from '../../../scenarios/pub-sub/workload.js';
import { priorities } from '../../../scenarios/pub-sub/experiments/priorities.js';
import { readYamlScenario, simulationConfig, withSettings, type Scenario } from '../../../harness/index.js';
import {
  assertFailsWithoutGuarantee,
  inPart,
  overridesNode,
  replacesHandlers,
} from '../../laws/fails-without-guarantee.js';
import { named } from '../../scenarios/catalogue-runs.js';
import { yamlText } from '../../harness/yaml-text.js';

type Options = Partial<PubSub['options']>;

interface Mark {
  readonly name: string;
  readonly timeMs: number;
  readonly queue?: string;
  readonly key: string;
  readonly value: number;
}

const server = (options: object = {}) => ({
  protocol: 'app-server',
  options: { serviceMs: 100, serviceTimes: 'constant', ...options },
});

function system(options: object, fields: object = {}, others: object = { app: server() }): Scenario {
  const parts = { broker: { protocol: 'pub-sub', options, uses: { subscribers: Object.keys(others) } }, ...others };
  const scenario = {
    name: 'test/pub-sub',
    summary: 'A test.',
    parts,
    network: { latency: '1ms' },
    clocks: true,
    until: '3s',
    ...fields,
  };
  return readYamlScenario(yamlText(scenario), 'test.yaml');
}

function run(scenario: Scenario) {
  const marks: Mark[] = [];
  const simulation = new Simulation({
    ...simulationConfig(scenario, { seed: '1' }),
    observer: ({ kind, name, time, body }) => {
      if (kind === 'mark') marks.push({ ...(body as object), name, timeMs: time / ms(1) } as Mark);
    },
  });
  const { history, violations } = simulation.run();
  expect(violations).toEqual([]);
  const marked = (name: string, queue?: string): Mark[] =>
    marks.filter((mark) => mark.name === name && (queue === undefined || mark.queue === queue));
  return {
    marked,
    values: (name: string, queue?: string) => marked(name, queue).map(({ value }) => value),
    outcomes: history.filter(({ type }) => type !== 'invoke').map(({ type, error }) => error ?? type),
    /** Returns a value from the state machine of a Raft node. */
    stored: (node: string, key: string) =>
      (simulation.world.node(node)!.volatile as { machine: { data: Map<string, unknown> } }).machine.data.get(key),
  };
}

describe('exchanges', () => {
  const receives = (exchange: Options['exchange'], bindings: string[], key: string): number =>
    run(system({ exchange, queues: [{ name: 'q', to: 'app', bindings }] }, { script: [publish(0, key, 1)] })).values(
      'acknowledged',
    ).length;

  it.each([
    ['topic', '*.stock.#', 'usd.stock', 1],
    ['topic', '*.stock.#', 'eur.stock.db', 1],
    ['topic', '*.stock.#', 'stock.nasdaq', 0],
    ['topic', 'a.*.c', 'a.b.x.c', 0],
    ['topic', 'a.#.b', 'a.b', 1],
    ['topic', '#', '', 1],
    ['topic', '*', '', 0],
    ['topic', 'a*', 'ab', 0],
    ['direct', 'a.b', 'a.b', 1],
    ['direct', 'a.#', 'a.b', 0],
    ['fanout', 'a', 'b', 1],
  ] as const)('%s: the binding "%s" and the key "%s" give %i copies', (exchange, binding, key, copies) => {
    expect(receives(exchange, [binding], key)).toBe(copies);
  });

  it('a queue gets one copy even if several of its bindings match', () => {
    expect(receives('topic', ['a.*', '*.b'], 'a.b')).toBe(1);
  });

  it('topic matching agrees with the regular expressions of Correct Routing', async () => {
    const keys = (...words: string[]) =>
      fc.array(fc.constantFrom(...words), { maxLength: 4 }).map((all) => all.join('.'));
    const patterns = await fc.sample(keys('a', 'b+', '', '*', '#'), { seed: 1, numRuns: 60 });
    const script = (await fc.sample(keys('a', 'b+', 'bb', ''), { seed: 1, numRuns: 60 })).map((key, i) =>
      publish(5 * i, key, i),
    );
    const queues = patterns.map((pattern, i) => ({ name: `q${i}`, bindings: [pattern] }));
    expect(run(system({ queues }, { script })).values('published')).toHaveLength(60);
  });

  it('pub-sub/topics routes each event to its subscribers', () => {
    const { values, stored } = run(named('pub-sub/topics'));
    expect(['orders', 'emails'].map((queue) => values('acknowledged', queue))).toEqual([
      [1, 3, 4],
      [1, 2, 3],
    ]);
    expect(stored('audit-1', 'user.eu.created')).toEqual([5]);
  });

  it('by default, each copy of a subscriber has a queue, which a direct exchange binds by name', () => {
    const { marked } = run(
      system({ exchange: 'direct' }, { script: [publish(0, 'app2', 1)] }, { app: { ...server(), copies: 2 } }),
    );
    expect(marked('acknowledged').map(({ queue }) => queue)).toEqual(['app2']);
  });

  it('an unroutable message is discarded, or fails if it is mandatory', () => {
    const script = [publish(0, 'x', 1), { ...publish(10, 'x', 2), args: { key: 'x', value: 2, mandatory: true } }];
    expect(run(system({ exchange: 'direct' }, { script })).outcomes).toEqual(['ok', 'no queue is bound to "x"']);
  });

  it('a negative priority fails', () => {
    expect(run(system({}, { script: [publish(0, 'x', 1, -1)] })).outcomes).toEqual([
      'priority must be an integer of at least 0, got -1',
    ]);
  });

  it('a publisher’s retry is enqueued once, even after a restart', () => {
    const clients = {
      count: 1,
      retry: true,
      operationsMax: 1,
      think: 0,
      operations: [{ request: 'publish', args: { key: 'x', value: 1 } }],
    };
    const faults = [
      { do: 'link', from: 'broker', to: 'clients', rule: { loss: 1 }, at: 0, for: '500ms' },
      { do: 'crash', target: 'broker', at: '300ms', for: '10ms' },
    ];
    const { outcomes, values } = run(system({}, { clients, faults }));
    expect([outcomes, values('acknowledged')]).toEqual([['ok'], [1]]);
  });
});

describe('a slow subscriber', () => {
  const slow = (settings: Record<string, string>) => run(withSettings(named('pub-sub/slow-subscriber'), settings));

  it('has a queue that grows at 40 − 10 messages per second, while the other keeps up', () => {
    const { marked } = slow({ 'parts.broker.options.lengthMax': '1000' });
    const countAt = (marks: Mark[], atMs: number) => marks.filter(({ timeMs }) => timeMs <= atMs).length;
    const lengthAt = (queue: string, atMs: number) =>
      countAt(marked('published'), atMs) - countAt(marked('acknowledged', queue), atMs);
    expect([420, 920, 1_420, 1_920].map((atMs) => lengthAt('slow', atMs))).toEqual([13, 28, 43, 58]);
    expect([420, 920, 1_420, 1_920].map((atMs) => lengthAt('fast', atMs))).toEqual([0, 0, 0, 0]);
  });

  it.each([
    ['drop-head', 'dropped', 12],
    ['reject-publish', 'rejected', 40],
  ])('with %s, loses three messages in four once its queue is full', (overflow, mark, firstLost) => {
    const { marked, outcomes } = slow({ 'parts.broker.options.overflow': overflow });
    const lost = marked(mark, 'slow');
    expect(lost[0]!.value).toBe(firstLost);
    expect(lost.filter(({ timeMs }) => timeMs >= 1_000 && timeMs < 2_000)).toHaveLength(30);
    expect(new Set(outcomes)).toEqual(new Set(['ok']));
    // Two network hops to the subscriber's reply, one from the publisher, and 5 ms of work.
    const delays = marked('acknowledged', 'fast').map(({ timeMs, value }) => Math.round(timeMs - 25 * (value - 1)));
    expect(delays).toEqual(Array(80).fill(8));
  });

  it('is named in the confirmation, and the request fails if no queue has room', () => {
    const replies: Confirmation[] = [];
    const listens = overridesNode<PubSub>((node) => ({
      reply(ref, result) {
        replies.push(result);
        node.reply(ref, result);
      },
    }));
    const queues = [
      { name: 'a', lengthMax: 1 },
      { name: 'b', lengthMax: 2 },
    ];
    const scenario = system({ queues, overflow: 'reject-publish' }, { script: series(3, 'x', 0, 10) });
    const { outcomes } = run({ ...scenario, protocol: inPart('broker', listens)(scenario.protocol) });
    expect([replies[1], outcomes[2]]).toEqual([{ queues: ['b'], rejectedBy: ['a'] }, 'queue full: a, b']);
  });
});

describe('priorities', () => {
  const script = [0, 0, 5, 9, 5].map((priority, i) => publish(5 * i, 'x', i + 1, priority));

  it.each([
    [9, [1, 4, 3, 5, 2]],
    [5, [1, 3, 4, 5, 2]],
    [0, [1, 2, 3, 4, 5]],
  ])('with priorityMax: %i, the order is %j', (priorityMax, order) => {
    expect(run(system({ prefetch: 1, priorityMax }, { script })).values('acknowledged')).toEqual(order);
  });

  it('an upgrade that enables priorities reorders the stored messages', () => {
    const faults = [{ do: 'upgrade', target: 'broker', at: '50ms', options: { priorityMax: 9 } }];
    const { values } = run(system({ prefetch: 1, priorityMax: 0 }, { script, faults }));
    expect(values('acknowledged')).toEqual([4, 3, 5, 1, 2]);
  });

  it('a full queue dead-letters the oldest message of the lowest priority that is not in flight', () => {
    const queues = [
      { name: 'q', to: 'app', prefetch: 1, lengthMax: 3, deadLetterTo: 'dead' },
      { name: 'dead', lengthMax: 1, overflow: 'reject-publish' },
    ];
    const { values } = run(system({ queues }, { script }));
    expect(['acknowledged', 'dead-lettered', 'dropped'].map((mark) => values(mark))).toEqual([[1, 4, 5], [2], [3]]);
  });

  it.each([
    ['pub-sub/rate-limited-provider', {}, true],
    ['pub-sub/rate-limited-provider', { 'parts.broker.options.priorityMax': '0' }, false],
    ['pub-sub/large-prefetch', {}, false],
    ['pub-sub/large-prefetch', { 'parts.broker.options.prefetch': '1' }, true],
  ])('in %s with %j, the password overtakes the campaign: %s', (name, settings, overtakes) => {
    const keys = run(withSettings(named(name), settings))
      .marked('acknowledged')
      .map(({ key }) => key);
    expect(keys).toHaveLength(31);
    if (overtakes) expect(keys.indexOf('otp')).toBeLessThan(7);
    else expect(keys.indexOf('otp')).toBe(30);
  });

  it('pub-sub/priorities: the waits follow their formulas', () => {
    const { comparisons } = priorities.run({
      seed: '1',
      settings: { trials: 1, campaign: 40 },
      progress: () => undefined,
    });
    expect(comparisons).toHaveLength(9);
    expect(comparisons.filter(({ holds }) => !holds)).toEqual([]);
  });
});

describe('retries', () => {
  const failing = { app: server({ serviceMs: 0, errorFraction: 1 }) };

  it('the backoff doubles up to its maximum, and the message is dropped after its last attempt', () => {
    const { marked } = run(
      system({ jitter: 'none', backoffMsMax: 300, attemptsMax: 5 }, { script: [publish(0, 'x', 1)] }, failing),
    );
    const times = [...marked('requeued'), ...marked('dropped')].map(({ timeMs }) => Math.round(timeMs));
    // Each attempt adds a round trip of 2 ms.
    expect(times.slice(1).map((time, i) => time - times[i]! - 2)).toEqual([100, 200, 300, 300]);
  });

  it.each([
    ['message', [1, 2, 1, 2]],
    ['queue', [1, 1, 2, 2]],
  ])('with backoffPer: %s, messages fail in the order %j', (backoffPer, order) => {
    const options = { backoffPer, prefetch: 1, jitter: 'none', attemptsMax: 3 };
    expect(run(system(options, { script: series(2, 'x', 0, 10) }, failing)).values('requeued')).toEqual(order);
  });

  it('pub-sub/dead-letters archives each message after three attempts', () => {
    const { values, stored } = run(named('pub-sub/dead-letters'));
    expect(values('requeued')).toHaveLength(6 * 2);
    expect(new Set(stored('archive-1', 'jobs') as number[])).toEqual(new Set([1, 2, 3, 4, 5, 6]));
  });

  it('pub-sub/webhooks appends each payment once, although it is delivered several times', () => {
    const { marked, stored } = run(named('pub-sub/webhooks'));
    expect(marked('response-replayed').length).toBeGreaterThan(5);
    expect(stored('ledger-1', 'payments')).toEqual([1, 2, 3, 4, 5]);
  });

  it('a store executes each message once, despite loss, reordering and crashes of the broker', () => {
    const fields = {
      script: series(30, 'x', 500, 20).map((entry, i) => ({ ...entry, client: `c${i + 1}` })),
      disk: { syncLatency: '2ms', torn: 0.5 },
      faults: [
        { do: 'link', from: 'broker', to: 'db', bothWays: true, rule: { loss: 0.4 }, at: 0, for: '2s' },
        { do: 'crash', target: 'broker', at: '1110ms', for: '5ms', times: 5, every: '70ms' },
      ],
      until: '4s',
    };
    const { stored } = run(system({ request: 'append', timeoutMs: 50 }, fields, { db: { protocol: 'raft' } }));
    const list = stored('db-1', 'x') as number[];
    const inOrder = Array.from({ length: 30 }, (_, i) => i + 1);
    expect(list).not.toEqual(inOrder);
    expect(list.toSorted((a, b) => a - b)).toEqual(inOrder);
  });
});

it('a message queue can subscribe, and a structured value gives the same run in both execution modes', () => {
  const script = [1, 2].map((n) => ({ ...publish(100 * n, 'x', n), args: { key: 'x', value: { tags: [n] } } }));
  const scenario = system(
    { request: 'send' },
    { script, disk: { syncLatency: '1ms' }, until: '500ms' },
    { mq: { protocol: 'message-queue', nodes: 2 } },
  );
  const config = simulationConfig(scenario, { seed: '1' });
  const { violations, marks, digest } = new Simulation({ ...config, executionMode: 'recorded' }).run();
  expect([violations, marks.get('effect'), digest]).toEqual([[], 2, new Simulation(config).run().digest]);
});

it.each([
  [{ queues: ['q'] }, 'queues.0: expected a queue such as'],
  [{ queues: [{ name: 'q', binding: 'a' }] }, 'queues.0: unknown field "binding"'],
  [{ queues: [{ name: 'q', prefetch: 0 }] }, 'queues.0: prefetch must be an integer of at least 1, got 0'],
  [{ queues: [{ name: 'q', to: 'ap' }] }, 'queue q: unknown subscriber "ap" (expected one of app)'],
  [{ request: 'write' }, 'queue app: app does not handle "write"; set request to one of work, health'],
  [{ queues: [{ name: 'q' }, { name: 'q' }] }, 'queue q: another queue has the same name'],
  [{ queues: [{ name: 'q', deadLetterTo: 'd' }] }, 'deadLetterTo names the unknown queue "d"'],
  [
    {
      queues: [
        { name: 'a', deadLetterTo: 'b' },
        { name: 'b', deadLetterTo: 'a' },
      ],
    },
    'the cycle a → b → a',
  ],
])('the options %j are rejected', (options, message) => {
  expect(() => system(options)).toThrow(message);
});

describe('pub-sub/stormy fails', () => {
  const onOutcome = (handler: (node: Broker, result: RequestOutcome, ref: MessageRef) => void) =>
    replacesHandlers({ onResult: { subscribers: handler as never } });
  const settle = (node: Broker, result: RequestOutcome, ref: MessageRef): void =>
    pubSub.onResult!.subscribers(node, { ...result, node: 'app-1' }, ref);
  const messages = (node: Broker, queue: string) => node.durable.store.queues.get(queue)!.messages;

  const acknowledgesTimeouts = onOutcome((node, _, ref) => settle(node, { outcome: 'ok', value: null }, ref));
  const losesDeadLetters = onOutcome((node, result, ref) => {
    settle(node, result, ref);
    if (ref.queue === 'orders') messages(node, 'dead').pop();
  });
  const deliversInReverse = onOutcome((node, result, ref) => {
    messages(node, ref.queue).reverse();
    settle(node, result, ref);
  });

  it.each([
    ['a timeout counts as an acknowledgement', acknowledgesTimeouts, 'every confirmed message reaches the relay'],
    ['dead letters vanish', losesDeadLetters, 'broker/No Silent Loss'],
    ['a queue delivers in reverse', deliversInReverse, 'broker/Priority Order'],
  ])('if %s', (_, sabotage, property) => {
    const seeds = ['1', '2', '3', '4', '5', '6', '7', '8'];
    expect(assertFailsWithoutGuarantee('pub-sub/stormy', inPart('broker', sabotage), seeds)).toBe(property);
  });
});
