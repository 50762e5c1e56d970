import { describe, expect, it } from 'vitest';
import { defineProtocol, invariant, ms, Simulation } from '../../../engine/index.js';
import { layOut } from '../../../engine/layout/lay-out.js';
import { systemProtocol } from '../../../engine/layout/system-protocol.js';

/** Calls its backend as the request's arguments say, and keeps the results. */
const caller = defineProtocol({
  name: 'caller',
  ports: { next: { summary: 'the backend', many: true } },
  durable: () => ({ results: [] }),
  onRequest: {
    go(node, { ref, args: { request = 'echo', args = 7, ...options } }) {
      node.durable.calls = 1;
      node.call('next', request, args, ref, options);
    },
    send: (node, { args }) => node.send(args, { type: 'Hello' }),
  },
  onResult: {
    next(node, result, ref) {
      node.durable.results.push({ ...result });
      node.relay(ref, result);
    },
  },
});

const neverThirteen = invariant({
  name: 'Never 13',
  says: 'No node has seen 13.',
  memory: () => null,
  afterStep: (_, node, world) => (node.volatile.seen === 13 ? `13 among ${world.nodes.map(({ id }) => id)}` : null),
});

/** The last member is the leader. */
const backend = defineProtocol({
  name: 'backend',
  options: { offset: 0 },
  volatile: () => ({ seen: 0 }),
  onRequest: {
    echo(node, { ref, args }) {
      if (node.id !== node.members.at(-1)) return node.redirect(ref, node.members.at(-1));
      node.volatile.seen = args;
      node.reply(ref, node.bug('negates') ? -args : args + node.options.offset);
    },
    refuse: (node, { ref }) => node.fail(ref, 'no'),
    ignore() {},
    bounce: (node, { ref }) => node.redirect(ref, null),
  },
  role: ({ id, members }) => ({ name: id === members.at(-1) ? 'leader' : 'follower' }),
  invariants: [neverThirteen],
  bugs: { negates: { summary: 'Negates the answer.', property: 'Never 13' } },
});

const ONE = { front: { protocol: caller, uses: { next: 'db' } }, db: { protocol: backend, nodes: 3 } };
const TWO = {
  front: { protocol: caller, uses: { next: ['a', 'b'] } },
  a: { protocol: backend },
  b: { protocol: backend, copies: 2 },
};

/** Sends one `go` request every 100 ms. Every message takes 1 ms. */
function run(parts, calls, more = {}) {
  const protocol = systemProtocol('test', layOut(parts));
  const simulation = new Simulation({
    protocol,
    nodes: protocol.system.nodes,
    seed: '1',
    until: ms(2000),
    network: { latency: { constant: ms(1) } },
    script: calls.map((args, i) => ({ at: ms(100 * (i + 1)), client: `c${i + 1}`, request: 'go', args })),
    trace: 'events',
    ...more,
  });
  const result = simulation.run();
  return { ...result, results: simulation.node('front-1').durable.results };
}

const endings = ({ history }) => history.filter(({ type }) => type !== 'invoke').map(({ type }) => type);

describe('a call', () => {
  it('has its own arguments in each attempt, in a run without a trace', () => {
    const lengths = [];
    const modifying = defineProtocol({
      name: 'modifying',
      onRequest: {
        echo(node, { ref, args }) {
          lengths.push(args.push('seen'));
          if (lengths.length === 1) node.redirect(ref, node.id);
          else node.reply(ref, null);
        },
      },
    });
    run({ ...ONE, db: { protocol: modifying } }, [{ args: [] }], { trace: 'off' });
    expect(lengths).toEqual([1, 1]);
  });

  it('has one of three outcomes, which a proxy passes on to its client', () => {
    const ran = run(ONE, [{}, { request: 'refuse' }, { request: 'ignore', timeout: ms(50) }]);
    expect(ran.results).toMatchObject([
      { outcome: 'ok', value: 7, node: 'db-3' },
      { outcome: 'failed', reason: 'no' },
      { outcome: 'unknown', reason: 'timed out' },
    ]);
    expect(endings(ran)).toEqual(['ok', 'fail', 'info']);
  });

  it('follows a redirect, and then goes straight to the leader', () => {
    const { trace } = run(ONE, [{ to: 'db-1' }, {}, {}]);
    const asked = [...trace.events(['send'])].filter(({ name }) => name === 'request:echo').map(({ peer }) => peer);
    expect(asked).toEqual(['db-1', 'db-3', 'db-3', 'db-3']);
  });

  it('has failed if it times out between two redirects', () => {
    const { results } = run(ONE, [{ request: 'bounce', timeout: ms(3) }]);
    expect(results).toMatchObject([{ outcome: 'failed', reason: 'no node took it' }]);
  });

  it('ignores a reply that arrives after the timeout', () => {
    expect(run(ONE, [{ to: 'db-3', timeout: 1500 }]).results).toMatchObject([{ outcome: 'unknown' }]);
  });

  it('gives no result to a later incarnation of the caller', () => {
    const { results, parts } = run(ONE, [{ to: 'db-3' }], {
      faults: [{ do: 'restart', target: 'front', at: 101_500 }],
    });
    expect(results).toEqual([]);
    expect(parts[1].histories().get('db').at(-1)).toMatchObject({ type: 'info', error: 'the caller crashed' });
  });

  it('does not time out while the caller is paused', () => {
    const faults = [{ do: 'pause', target: 'front', at: ms(110), for: ms(500) }];
    const { trace } = run(ONE, [{ request: 'ignore', timeout: ms(50) }], { faults });
    expect([...trace.events(['timer'])]).toMatchObject([{ name: 'timeout:next', time: ms(610) }]);
  });

  it("waits for the caller's disk", () => {
    const { trace } = run(ONE, [{ to: 'db-3' }], { disk: { syncLatency: { constant: ms(20) } } });
    expect([...trace.events(['send'])].find(({ name }) => name === 'request:echo').time).toBe(ms(121));
  });

  it('is never duplicated by the network', () => {
    const { trace } = run(ONE, [{}], { network: { duplicate: 1 } });
    expect([...trace.events(['duplicate'])]).toEqual([]);
  });

  it.each([
    [{}, 'without "to" (expected one of a, b1, b2, or one of their nodes)'],
    [{ to: 'front-1' }, 'at "front-1"'],
    [{ to: 'a', request: 'nope' }, 'at a, which handles only echo, refuse, ignore, bounce'],
    [{ to: 'a', timeout: -1 }, 'with a timeout of -1 µs'],
  ])('is a violation with %j', (call, message) => {
    const [violation] = run(TWO, [call]).violations;
    expect(violation).toMatchObject({ property: 'known-backends', part: 'front' });
    expect(violation.message).toContain(message);
  });
});

describe('a part', () => {
  const toAll = [{ to: 'a' }, { to: 'b1' }, { to: 'b2' }];
  const values = (more) => run(TWO, toAll, more).results.map(({ value }) => value);

  it('has its own options', () => {
    expect(values({ options: { 'b/offset': 10 }, nodeOptions: { 'b2-1': { offset: 20 } } })).toEqual([7, 17, 27]);
  });

  it('has its own planted bugs', () => {
    expect(values({ bug: 'a/negates' })).toEqual([-7, 7, 7]);
    expect(values({ bug: 'negates' })).toEqual([-7, -7, -7]);
  });

  it('keeps its invariants, which see only one copy', () => {
    const { violations } = run(TWO, [{ to: 'b2', args: 13 }]);
    expect(violations).toMatchObject([{ property: 'b/Never 13', part: 'b', message: '13 among b2-1' }]);
  });

  it.each([
    ['b', ['b1-1', 'b2-1']],
    ['b2/leader', ['b2-1']],
    ['leader', ['a-1', 'b1-1', 'b2-1']],
  ])('is selected by %s', (target, crashed) => {
    const { trace } = run(TWO, [], { faults: [{ do: 'crash', target, at: 1 }] });
    expect([...trace.events(['crash'])].map(({ node }) => node)).toEqual(crashed);
  });

  it('cannot send a message to another part', () => {
    const { violations } = run(ONE, [], { script: [{ at: 1, client: 'c1', request: 'send', args: 'db-1' }] });
    expect(violations).toMatchObject([{ property: 'known-receivers' }]);
  });

  it('is blamed if its queueLength throws', () => {
    const queueLength = ({ volatile }) => volatile.queue.length;
    const { violations } = run({ ...ONE, db: { protocol: { ...backend, queueLength } } }, []);
    expect(violations[0].message).toContain("backend's queueLength of db-1 threw TypeError");
  });

  it('has its own transport', () => {
    const protocol = systemProtocol(
      'test',
      layOut({
        ...ONE,
        db: {
          protocol: { ...backend, transport: 'connection', onStart: (node) => node.broadcast({ type: 'Hi' }) },
          nodes: 2,
        },
      }),
    );
    const script = [{ at: 1, client: 'c1', request: 'go', args: { to: 'db-2' } }];
    const simulation = new Simulation({ protocol, nodes: protocol.system.nodes, seed: '1', until: ms(100), script });
    simulation.run();
    expect(simulation.link('db-1', 'db-2').connected).toBe(true);
    expect(simulation.link('front-1', 'db-2').connected).toBe(null);
  });

  it('receives the scripted requests that name it, or that only it handles', () => {
    const script = [
      { at: 1, client: 'c1', request: 'echo', args: 1 },
      { at: 2, client: 'c2', request: 'echo', args: 2, target: 'b2' },
    ];
    const { history, operations } = run(TWO, [], { script });
    expect(history.filter(({ type }) => type === 'ok').map(({ node }) => node)).toEqual(['a-1', 'b2-1']);
    expect(operations.map(({ target }) => target)).toEqual(['a', 'b2']);
  });
});
