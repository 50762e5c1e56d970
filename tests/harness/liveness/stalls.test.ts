import { describe, expect, it } from 'vitest';
import { expectNoFailure } from '../../../host/api/testing.js';
import { defineProtocol } from '../../../engine/index.js';
import { defineScenario, readYamlScenario, runScenario } from '../../../harness/index.js';
import { findStalls } from '../../../harness/liveness/stalls.js';

/** Always serves `ping`. After a restart it serves one `put` in `putsPerReply`, or none if that is 0. */
const fragile = defineProtocol({
  name: 'fragile',
  faultModel: { families: ['crash'], permanent: false },
  options: { putsPerReply: 0 },
  durable: () => ({ starts: 0 }),
  volatile: () => ({ puts: 0 }),
  onStart: (node) => void node.durable.starts++,
  onRequest: {
    ping: (node, { ref }) => node.reply(ref, null),
    put(node, { ref }) {
      if (node.durable.starts === 1 || ++node.volatile.puts % node.options.putsPerReply === 0) node.reply(ref, null);
      else node.fail(ref, 'read-only');
    },
    never: (node, { ref }) => node.fail(ref, 'unsupported'),
  },
});

const bare = (requests, more = {}) =>
  defineScenario({
    protocol: fragile,
    name: 'x',
    summary: 'x',
    nodes: 1,
    until: '8s',
    clients: { count: 3, think: '20ms', operations: requests.map((request) => ({ request, args: {} })) },
    faults: [{ do: 'crash', target: 'n1', at: '2s', for: '100ms' }],
    ...more,
  });
const run = (scenario) => runScenario(scenario, { seed: '1' });

describe('a kind of request', () => {
  it.each([
    ['stops', ['ping', 'put'], {}, /^put was not served after .*\(read-only\)$/, 'violation'],
    ['never succeeds', ['ping', 'never'], { faults: [] }, /^never was not served during the run/, 'ok'],
    ['stays collapsed', ['ping', 'put'], { options: { putsPerReply: 3 } }, /only 3\d % .* against 100 %/, 'ok'],
  ])('is reported if it %s', (_, requests, more, message, expected) => {
    const { verdict, stalls } = run(bare(requests, more));
    expect([verdict, stalls]).toEqual([expected, [{ request: requests[1], message: expect.stringMatching(message) }]]);
  });

  it('is not reported if it recovers', () => {
    expect(run(bare(['ping', 'put'], { options: { putsPerReply: 1 } })).stalls).toEqual([]);
  });

  it('makes the run undecided if it is the only one, and never succeeds', () => {
    expect(run(bare(['never']))).toMatchObject({
      verdict: 'undecided',
      undecided: expect.stringMatching(/unsupported/),
    });
  });

  it('fails a test', async () => {
    await expect(expectNoFailure(bare(['ping', 'put']), { seeds: 1 })).rejects.toThrow(
      /progress\/stuck\s+put was not served/,
    );
  });

  it('counts as answered without the name of a node, as for a client program', () => {
    const scenario = bare(['ping']);
    const { result } = run(scenario);
    const history = result.history.map(({ node: _, ...event }) => event);
    expect(findStalls(scenario, { ...result, history }, result.quietSince)).toEqual([]);
  });
});

describe('a part', () => {
  const system = (text) => readYamlScenario(`name: x\nsummary: x\nuntil: 8s\n${text}`, 'x.yaml');
  const queue = (options) =>
    system(`parts:
  broker:
    protocol: pub-sub
    uses: { subscribers: once }
    options: { queues: [{ name: jobs, to: once, request: write, prefetch: 1, backoffPer: queue }] }
  once: { protocol: idempotency, uses: { backend: db }, options: ${options} }
  db: { protocol: lsm-tree }
clients: { count: 2, rate: 10, operations: [{ request: publish, args: { key: job, value: $unique } }] }
faults: [{ do: crash, target: db, at: 1s, for: 500ms }]`);

  it('is reported if it stalls behind a queue', () => {
    expect(run(queue('{ timeoutMs: 200 }')).stalls[0]).toMatchObject({ part: 'once', request: 'write' });
    expect(run(queue('{ timeoutMs: 200, takeoverMs: 200 }')).stalls).toEqual([]);
  });

  it('is reported before the callers that stall with it', () => {
    const proxy = defineProtocol({
      name: 'proxy',
      ports: { next: { summary: 'a service', forwards: true } },
      onAnyRequest: (node, request) => node.forward('next', request, request.ref),
      onResult: { next: (node, result, ref) => node.relay(ref, result) },
    });
    const parts = { front: { protocol: proxy, uses: { next: 'back' } }, back: { protocol: fragile } };
    const faults = [{ do: 'crash', target: 'back', at: '2s', for: '100ms' }];
    const { stalls } = run(bare(['ping', 'put'], { protocol: undefined, nodes: undefined, parts, faults }));
    expect(stalls.map(({ part }) => part)).toEqual(['back', 'front']);
  });

  it('is reported in a short run, although its caller does not wait for it', () => {
    const auditor = defineProtocol({
      name: 'auditor',
      ports: { next: { summary: 'a log' } },
      onRequest: { ping: (node, { ref }) => (node.reply(ref, null), void node.call('next', 'put', {}, null)) },
      onResult: { next() {} },
    });
    const stalled = (putsPerReply) => {
      const back = { protocol: fragile, options: { putsPerReply } };
      const parts = { front: { protocol: auditor, uses: { next: 'back' } }, back };
      const faults = [{ do: 'crash', target: 'back', at: '500ms', for: '100ms' }];
      const { stalls } = run(bare(['ping'], { protocol: undefined, nodes: undefined, until: '2s', parts, faults }));
      return stalls.map(({ part }) => part);
    };
    expect([stalled(0), stalled(1)]).toEqual([['back'], []]);
  });

  it('is reported if it accepts work and passes none on', () => {
    const hoarder = defineProtocol({
      name: 'hoarder',
      ports: { next: { summary: 'a service' } },
      volatile: () => ({ waiting: 0 }),
      queueLength: ({ volatile }) => volatile.waiting,
      onRequest: { put: (node, { ref }) => void (node.volatile.waiting++, node.reply(ref, null)) },
      onResult: { next() {} },
    });
    const parts = { front: { protocol: hoarder, uses: { next: 'back' } }, back: { protocol: fragile } };
    const { stalls } = run(bare(['put'], { protocol: undefined, nodes: undefined, parts, faults: [] }));
    expect(stalls).toEqual([{ part: 'front', message: expect.stringContaining('has made no call') }]);
  });

  it.each(['db', 'app'])('cannot use %s for a request that ABD refuses', (store) => {
    const text = `parts:
  ids: { protocol: unique-ids, uses: { store: ${store} } }
  app: { protocol: app-server, uses: { backend: db } }
  db: { protocol: abd, nodes: 3 }`;
    expect(() => system(text)).toThrow(/x.yaml:5:.*needs the request cas, but db \(abd\) always refuses it/);
  });
});
