import { describe, expect, it } from 'vitest';
import { ms, Simulation, type Fault } from '../../../engine/index.js';
import { details, eventsOf, marks, probe, quiet, runQuiet, told } from '../probe.js';

/** Increments a durable and a volatile counter every 10 ms, and records a mark on each start. */
const counter = probe({
  durable: () => ({ kept: 0 }),
  volatile: () => ({ lost: 0 }),
  onStart(node, { reason, damage }) {
    node.mark('start', { reason, damage, kept: node.durable['kept'], lost: node.volatile['lost'] });
    node.setTimer('tick', ms(10));
  },
  onTimer: {
    tick(node) {
      node.durable['kept']++;
      node.volatile['lost']++;
      node.setTimer('tick', ms(10));
    },
  },
});

/** n1 broadcasts a numbered item every millisecond, and each receiver records a mark for it. */
const sender = probe({
  volatile: () => ({ n: 0 }),
  onStart: (node) => (node.id === 'n1' ? node.setTimer('next', ms(1)) : undefined),
  onTimer: {
    next(node) {
      node.broadcast({ type: 'Item', n: ++node.volatile['n'] });
      if (node.volatile['n'] < 50) node.setTimer('next', ms(1));
    },
  },
  onMessage: { Item: (node, { n }) => node.mark('got', n) },
});

const upTo = (n: number): number[] => Array.from({ length: n }, (_, i) => i + 1);

describe('a start', () => {
  it('brings all nodes up before any of them acts', () => {
    const protocol = probe({
      onStart: (node) => node.broadcast({ type: 'Hello' }),
      onMessage: { Hello: (node, _, from) => node.mark('got', from) },
      invariants: [
        {
          name: 'all are up',
          says: '',
          memory: () => null,
          afterStep: (_: unknown, __: unknown, world: { nodes: { up: boolean }[] }) =>
            world.nodes.filter(({ up }) => up).length === 4 ? null : 'not all',
        },
      ],
    });
    const result = runQuiet({ protocol, nodes: 4, network: { latency: { constant: 0 } } });
    expect(result.violations).toEqual([]);
    expect(result.marks.get('got')).toBe(12);
    expect(eventsOf(result).slice(0, 4).map(told)).toEqual(
      ['n1', 'n2', 'n3', 'n4'].map((name) => `0 ${name} start first`),
    );
  });

  it('precedes faults and scripted operations at time 0', () => {
    const faults: Fault[] = [{ do: 'crash', target: 'n1', at: 0, for: ms(35) }];
    const result = runQuiet({ protocol: counter, nodes: 1, faults, until: ms(100), survivable: false });
    expect(details(result, 'start').map(({ reason }) => reason)).toEqual(['first', 'restart']);
    const part: Fault[] = [{ do: 'partition', shape: { isolate: 'n3' }, at: 0 }];
    const parted = runQuiet({ protocol: counter, nodes: 3, faults: part, survivable: true });
    expect(eventsOf(parted, 'fault').map(({ name }) => name)).toEqual(['begin']);
  });
});

describe('a crash', () => {
  it('loses volatile state, keeps durable state, and gives onStart the reason', () => {
    const faults: Fault[] = [{ do: 'crash', target: 'n1', at: ms(35), for: ms(20) }];
    const result = runQuiet({ protocol: counter, nodes: 2, faults, until: ms(100) });
    expect(marks(result, 'start').filter(({ node }) => node === 'n1')).toEqual([
      { node: 'n1', time: 0, detail: { reason: 'first', damage: [], kept: 0, lost: 0 } },
      { node: 'n1', time: ms(55), detail: { reason: 'restart', damage: [], kept: 3, lost: 0 } },
    ]);
    expect(eventsOf(result, 'timer').some(({ node, time }) => node === 'n1' && time > ms(35) && time < ms(65))).toBe(
      false,
    );
  });

  it('leaves no volatile state in the view of the node', () => {
    const simulation = new Simulation(
      quiet({ protocol: counter, nodes: 2, faults: [{ do: 'crash', target: 'n1', at: ms(35) }], until: ms(50) }),
    );
    simulation.run();
    expect(simulation.node('n1')).toMatchObject({ up: false, durable: { kept: 3 }, volatile: {} });
    expect(simulation.node('n1')!.volatile).toEqual({});
    expect(simulation.node('n2')!.volatile).toEqual({ lost: 5 });
  });

  it('loses the inbox and any messages that arrive while the node is down', () => {
    const faults: Fault[] = [
      { do: 'pause', target: 'n2', at: 10_500, for: ms(15) },
      { do: 'crash', target: 'n2', at: 20_500, for: ms(10) },
    ];
    const result = runQuiet({ protocol: sender, nodes: 2, faults });
    expect(details(result, 'got')).toEqual([...upTo(9), ...upTo(50).slice(29)]);
    const drops = eventsOf(result, 'drop');
    expect(drops.length).toBe(20);
    expect(drops.filter(({ time }) => time === 20_500).length).toBe(10);
    expect(drops.every(({ why }) => why === 'receiver is down')).toBe(true);
  });

  it('of a node that is already down does nothing and schedules no restart', () => {
    const faults: Fault[] = [
      { do: 'crash', target: 'n1', at: ms(5) },
      { do: 'crash', target: 'n1', at: ms(10), for: ms(10) },
    ];
    expect(details(runQuiet({ protocol: counter, nodes: 1, faults }), 'start').length).toBe(1);
  });

  it('does not restart a node that has since restarted and crashed again', () => {
    const faults: Fault[] = [
      { do: 'crash', target: 'n1', at: ms(5), for: ms(50) },
      { do: 'restart', target: 'n1', at: ms(10) },
      { do: 'crash', target: 'n1', at: ms(20) },
    ];
    expect(marks(runQuiet({ protocol: counter, nodes: 1, faults }), 'start').map(({ time }) => time)).toEqual([
      0,
      ms(10),
    ]);
  });
});

describe('a pause', () => {
  it('preserves order and loses nothing', () => {
    const faults: Fault[] = [{ do: 'pause', target: 'n2', at: 10_500, for: ms(20) }];
    const result = runQuiet({ protocol: sender, nodes: 2, faults });
    expect(details(result, 'got')).toEqual(upTo(50));
    const late = marks(result, 'got').filter(({ time }) => time === 30_500);
    expect(late.length).toBe(20);
    expect(eventsOf(result, 'pause', 'resume').map(told)).toEqual(['10500 n2 pause', '30500 n2 resume']);
  });

  it('keeps messages that arrived before a partition', () => {
    const faults: Fault[] = [
      { do: 'pause', target: 'n2', at: 10_500, for: ms(20) },
      { do: 'partition', shape: { isolate: 'n2' }, at: 20_500, for: ms(50) },
    ];
    expect(details(runQuiet({ protocol: sender, nodes: 2, faults }), 'got')).toEqual(upTo(19));
  });

  it('defers timers until it ends', () => {
    const faults: Fault[] = [
      { do: 'pause', target: 'n1', at: ms(5) },
      { do: 'resume', target: 'n1', at: ms(42) },
    ];
    const result = runQuiet({ protocol: counter, nodes: 1, faults, until: ms(60) });
    expect(eventsOf(result, 'timer').map(({ time }) => time)).toEqual([ms(42), ms(52)]);
  });

  it('is not ended by a shorter overlapping pause', () => {
    const faults: Fault[] = [
      { do: 'pause', target: 'n2', at: ms(5), for: ms(50) },
      { do: 'pause', target: 'n2', at: ms(10), for: ms(10) },
    ];
    const result = runQuiet({ protocol: sender, nodes: 2, faults });
    expect(eventsOf(result, 'resume').map(({ time }) => time)).toEqual([ms(55)]);
  });

  it('defers disk and connection events, and messages that were waiting for a sync', () => {
    const protocol = probe({
      transport: 'connection',
      durable: () => ({ n: 0 }),
      onStart: (node) => node.setTimer('go', ms(10)),
      onTimer: {
        go(node) {
          node.durable['n']++;
          node.broadcast({ type: 'Item', n: 1 });
          node.mark('went');
        },
      },
      onMessage: { Item: (node) => node.mark('got') },
      onConnection: { reset: (node) => node.mark('reset') },
    });
    const faults: Fault[] = [
      { do: 'pause', target: 'n1', at: ms(11), for: ms(50) },
      { do: 'crash', target: 'n3', at: ms(30) },
    ];
    const result = runQuiet({ protocol, faults, disk: { syncLatency: { constant: ms(5) } } });
    const sent = eventsOf(result, 'send')
      .filter(({ node }) => node === 'n1')
      .map(({ time }) => time);
    expect(sent).toEqual([ms(61), ms(61)]);
    expect(marks(result, 'reset').map(({ node, time }) => [node, time])).toEqual([
      ['n2', ms(31)],
      ['n1', ms(61)],
    ]);
    expect(
      eventsOf(result, 'sync')
        .filter(({ node }) => node === 'n1')
        .map(({ time }) => time),
    ).toEqual([ms(15)]);
  });

  it('ends cleanly if the node halts while draining its inbox', () => {
    const protocol = probe({
      volatile: () => ({ n: 0 }),
      onStart: (node) => (node.id === 'n1' ? node.setTimer('next', 100) : undefined),
      onTimer: {
        next(node) {
          node.broadcast({ type: 'Item', n: ++node.volatile['n'] });
          if (node.volatile['n'] < 200) node.setTimer('next', 100);
        },
      },
      onMessage: {
        Item(node, { n }) {
          node.mark('got', n);
          if (n === 60) node.halt('enough');
        },
      },
    });
    const faults: Fault[] = [{ do: 'pause', target: 'n2', at: 4_050, for: ms(5) }];
    const result = runQuiet({ protocol, faults, nodes: 2 });
    expect(details(result, 'got')).toEqual(upTo(60));
    // Every message is either delivered or dropped.
    const fates = eventsOf(result, 'deliver', 'drop').map(({ msg }) => msg!);
    expect([...fates].sort((a, b) => a - b)).toEqual(upTo(200));
    expect(eventsOf(result, 'halt').map(told)).toEqual(['9050 n2 halt enough']);
  });
});

describe('a slow node', () => {
  it('handles one event at a time, in order', () => {
    const faults: Fault[] = [{ do: 'slow', target: 'n2', at: 0, processing: { constant: ms(3) }, for: ms(60) }];
    const got = marks(runQuiet({ protocol: sender, nodes: 2, faults }), 'got');
    expect(got.map(({ detail }) => detail)).toEqual(upTo(50));
    const gaps = got.map(({ time }, i) => time - (got[i - 1]?.time ?? time)).slice(1);
    // The node catches up immediately when the fault ends.
    expect(gaps.filter((gap) => gap === ms(3)).length).toBe(20);
    expect(got.at(-1)!.time).toBe(ms(62));
  });

  it('delays its own timers too', () => {
    const faults: Fault[] = [{ do: 'slow', target: 'n1', at: 0, processing: { constant: ms(25) } }];
    const timers = eventsOf(runQuiet({ protocol: counter, nodes: 1, faults, until: ms(120) }), 'timer').map(
      ({ time }) => time,
    );
    expect(timers).toEqual([ms(10), ms(35), ms(60), ms(85), ms(110)]);
  });
});

describe('members', () => {
  const membership = probe({
    durable: () => ({ starts: 0 }),
    onStart(node, { reason }) {
      node.durable['starts']++;
      node.mark('start', { reason, members: node.members, peers: node.peers, starts: node.durable['starts'] });
    },
  });

  it('on standby are started by a start fault and know the other members', () => {
    const faults: Fault[] = [{ do: 'start', target: 'n3', at: ms(5) }];
    const starts = marks(runQuiet({ protocol: membership, standby: ['n3'], faults }), 'start');
    expect(starts.map(({ node, time, detail }) => [node, time, detail.reason, detail.members, detail.peers])).toEqual([
      ['n1', 0, 'first', ['n1', 'n2'], ['n2']],
      ['n2', 0, 'first', ['n1', 'n2'], ['n1']],
      ['n3', ms(5), 'first', ['n1', 'n2', 'n3'], ['n1', 'n2']],
    ]);
  });

  it('are recognized by isNode before they start and after they stop', () => {
    const asks = probe({
      onStart: (node) => node.setTimer('ask', ms(10)),
      onTimer: {
        ask: (node) =>
          node.mark(
            'are nodes',
            ['n1', 'n2', 'n3', 'n4', 'c1'].filter((id) => node.isNode(id)),
          ),
      },
    });
    const faults: Fault[] = [{ do: 'stop', target: 'n2', at: ms(5) }];
    expect(details(runQuiet({ protocol: asks, standby: ['n3'], faults }), 'are nodes')).toEqual([['n1', 'n2', 'n3']]);
  });

  it('that are stopped stay down, even if a restart was scheduled', () => {
    const faults: Fault[] = [
      { do: 'crash', target: 'n1', at: ms(5), for: ms(20) },
      { do: 'stop', target: 'n1', at: ms(10) },
      { do: 'restart', target: 'n1', at: ms(40) },
    ];
    const result = runQuiet({ protocol: membership, nodes: 1, faults });
    expect(details(result, 'start').length).toBe(1);
  });

  it('that are started after a stop keep their disk', () => {
    const faults: Fault[] = [
      { do: 'stop', target: 'n1', at: ms(5) },
      { do: 'start', target: 'n1', at: ms(10) },
    ];
    const result = runQuiet({ protocol: membership, nodes: 1, faults });
    expect(details(result, 'start').map(({ reason, starts }) => [reason, starts])).toEqual([
      ['first', 1],
      ['restart', 2],
    ]);
    expect(eventsOf(result, 'halt').map(told)).toEqual([`${ms(5)} n1 halt stopped`]);
  });
});

describe('an upgrade', () => {
  const old = probe({
    name: 'one',
    options: { every: 10 },
    durable: () => ({ n: 0 }),
    onStart(node, { reason }) {
      node.mark('start', { reason, version: 1, options: { ...node.options } });
      node.setTimer('tick', ms(10));
    },
    onTimer: { tick: (node) => node.broadcast({ type: 'Old' }) },
    onMessage: { Old: (node, _, from) => node.mark('old', from) },
  });
  const next = probe({
    name: 'two',
    options: { every: 10, depth: 3 },
    durable: () => ({ n: 0 }),
    onStart(node, { reason }) {
      node.mark('start', { reason, version: 2, options: { ...node.options } });
      node.setTimer('tick', ms(10));
    },
    onTimer: { tick: (node) => node.broadcast({ type: 'New' }) },
    onMessage: { New: (node, _, from) => node.mark('new', from) },
  });

  it('restarts the node with new options', () => {
    const faults: Fault[] = [{ do: 'upgrade', target: 'n1', options: { every: 20 }, at: ms(5) }];
    const result = runQuiet({ protocol: old, nodes: 2, faults });
    expect(details(result, 'start').map(({ reason, options }) => [reason, options.every])).toEqual([
      ['first', 10],
      ['first', 10],
      ['upgrade', 20],
    ]);
  });

  it('restarts the node with a new version, whose new options take their defaults', () => {
    const faults: Fault[] = [{ do: 'upgrade', target: 'n1', version: 'two', options: { every: 20 }, at: ms(5) }];
    const result = runQuiet({ protocol: old, versions: { two: next }, nodes: 2, faults });
    expect(details(result, 'start').at(-1)).toEqual({
      reason: 'upgrade',
      version: 2,
      options: { every: 20, depth: 3 },
    });
    // Neither version handles the other's messages.
    const drops = eventsOf(result, 'drop').map(({ node, name, why, place }) => [node, name, why, place]);
    expect(drops).toEqual([
      ['n1', 'Old', 'unknown type', 'delivery'],
      ['n2', 'New', 'unknown type', 'delivery'],
    ]);
    expect(result.violations).toEqual([]);
  });

  it('of a node that is down takes effect when it restarts', () => {
    const faults: Fault[] = [
      { do: 'crash', target: 'n1', at: ms(2), for: ms(10) },
      { do: 'upgrade', target: 'n1', version: 'two', at: ms(5) },
    ];
    const result = runQuiet({ protocol: old, versions: { two: next }, nodes: 1, faults });
    expect(details(result, 'start').map(({ reason, version }) => [reason, version])).toEqual([
      ['first', 1],
      ['restart', 2],
    ]);
  });
});
