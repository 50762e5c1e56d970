import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { ms, type Fault, type SimulationConfig } from '../../../engine/index.js';
import { details, eventsOf, marks, probe, runQuiet } from '../probe.js';

/**
 * Every node sends numbered items to every other node, and records a mark for each delivery, reset and reconnection.
 */
const chatter = probe({
  transport: 'connection',
  volatile: () => ({ sent: 0 }),
  onStart: (node) => node.setTimer('next', 1_000),
  onTimer: {
    next(node) {
      node.broadcast({ type: 'Item', n: ++node.volatile['sent'] });
      node.setTimer('next', 1_000);
    },
  },
  onMessage: { Item: (node, message, from) => node.mark('got', { from, n: message.n }) },
  onConnection: { reset: (node, peer) => node.mark('reset', peer), open: (node, peer) => node.mark('open', peer) },
});

function chat(config: Partial<SimulationConfig> = {}) {
  return runQuiet({ protocol: chatter, nodes: 2, until: ms(100), ...config });
}

/** Returns the items that n2 received from n1, with `|` for each reset and each restart of n2. */
function received(result: ReturnType<typeof chat>, at = 'n2', from = 'n1'): (number | '|')[] {
  return eventsOf(result, 'mark', 'start')
    .filter(({ node }) => node === at)
    .flatMap(({ kind, name, body, why }): (number | '|')[] => {
      if (kind === 'start') return why === 'first' ? [] : ['|'];
      if (name === 'reset' && body === from) return ['|'];
      const item = body as { from: string; n: number };
      return name === 'got' && item.from === from ? [item.n] : [];
    });
}

describe('a connection', () => {
  it('preserves order regardless of latency', () => {
    const shuffled = { latency: { uniform: [0, ms(20)] as const } };
    const got = received(chat({ network: shuffled }));
    expect(got.length).toBeGreaterThan(70);
    expect(got).toEqual(got.map((_, i) => i + 1));
    const datagrams = received(chat({ network: { ...shuffled, transport: 'datagram' } }));
    expect(datagrams).not.toEqual([...datagrams].sort((a, b) => Number(a) - Number(b)));
  });

  it('retransmits lost and corrupted messages, and never duplicates', () => {
    const result = chat({ network: { loss: 0.3, corrupt: 0.2, duplicate: 0.5, retransmit: ms(2) }, until: ms(400) });
    const got = received(result);
    expect(got.length).toBeGreaterThan(300);
    expect(got).toEqual(got.map((_, i) => i + 1));
    expect(eventsOf(result, 'drop', 'duplicate')).toEqual([]);
    const delayed = marks(result, 'got').filter(
      ({ node, time, detail }) => node === 'n2' && time > detail.n * 1_000 + 1_000,
    );
    expect(delayed.length).toBeGreaterThan(100);
  });

  it('delivers undetected corruption', () => {
    const result = chat({ network: { corrupt: 0.3, corruptionNoticed: false } });
    const got = received(result);
    expect(got).not.toEqual(got.map((_, i) => i + 1));
  });

  it('that exceeds its retransmission limit resets, notifies both ends and reopens', () => {
    const result = chat({ network: { loss: 0.9, retransmit: 100 }, until: ms(400) });
    const got = received(result);
    expect(got).toContain('|');
    for (const node of ['n1', 'n2']) {
      const resets = marks(result, 'reset').filter((mark) => mark.node === node).length;
      const opens = marks(result, 'open').filter((mark) => mark.node === node).length;
      expect(resets).toBeGreaterThan(2);
      expect(Math.abs(resets - opens)).toBeLessThanOrEqual(1);
    }
    expectPrefixes(got);
  });

  it('loses in-flight messages in a partition, and notifies both ends of the reset and the reconnection', () => {
    const result = chat({
      network: { latency: { constant: ms(5) }, notice: ms(2) },
      faults: [{ do: 'partition', shape: { isolate: 'n1' }, at: 20_500, for: ms(30) }],
    });
    expect(marks(result, 'reset')).toEqual([
      { node: 'n1', time: 22_500, detail: 'n2' },
      { node: 'n2', time: 22_500, detail: 'n1' },
    ]);
    expect(marks(result, 'open').map(({ node, time }) => [node, time])).toEqual([
      ['n1', 52_500],
      ['n2', 52_500],
    ]);
    const got = received(result);
    const broken = got.indexOf('|');
    expect(got.slice(0, broken)).toEqual(Array.from({ length: 15 }, (_, i) => i + 1));
    // No in-flight message arrives later, even though the link has healed by then.
    expect(got[broken + 1]).toBe(53);
    const [lost] = eventsOf(result, 'drop').filter(({ place }) => place === 'delivery');
    expect(lost!.why).toBe('partition');
  });

  it('loses an in-flight message on a reset, even if the link has healed by the time it would arrive', () => {
    const result = chat({
      network: { latency: { constant: ms(10) } },
      faults: [{ do: 'partition', shape: { isolate: 'n1' }, at: 20_500, for: ms(2) }],
    });
    const drops = eventsOf(result, 'drop').filter(({ place, node }) => place === 'delivery' && node === 'n2');
    expect(drops.length).toBe(10);
    expect(drops.every(({ why, time }) => (time < 22_500 ? why === 'partition' : why === 'connection reset'))).toBe(
      true,
    );
    expect(drops.some(({ why }) => why === 'connection reset')).toBe(true);
  });

  it('to a crashed node is reset at the other end, and reopens after the restart', () => {
    const result = chat({ faults: [{ do: 'crash', target: 'n2', at: 20_500, for: ms(20) }] });
    expect(marks(result, 'reset')).toEqual([{ node: 'n1', time: 21_500, detail: 'n2' }]);
    expect(marks(result, 'open').map(({ node, time }) => [node, time])).toEqual([
      ['n1', 41_500],
      ['n2', 41_500],
    ]);
    const refused = eventsOf(result, 'drop').filter(({ why }) => why === 'not connected');
    expect(refused.length).toBe(21);
  });

  it('is not reported as reset to a node that crashed and restarted immediately', () => {
    const result = chat({ faults: [{ do: 'restart', target: 'n2', at: 20_500 }] });
    expect(marks(result, 'reset').map(({ node }) => node)).toEqual(['n1']);
    expect(marks(result, 'open').map(({ node }) => node)).toEqual(['n1', 'n2']);
  });

  it('first used during a partition is refused and reported as reset', () => {
    const result = chat({ faults: [{ do: 'partition', shape: { isolate: 'n1' }, at: 0, for: ms(10) }] });
    expect(marks(result, 'reset').map(({ node }) => node)).toEqual(['n1', 'n2']);
    expect(marks(result, 'open').map(({ node }) => node)).toEqual(['n1', 'n2']);
    expect(received(result)[0]).toBe('|');
    expect(received(result)[1]).toBe(11);
  });

  it('delivers the messages sent in onStart to all nodes', () => {
    const eager = probe({
      transport: 'connection',
      onStart: (node) => node.broadcast({ type: 'Hello' }),
      onMessage: { Hello: (node, _, from) => node.mark('got', from) },
      onConnection: { reset: (node) => node.mark('reset') },
    });
    const result = runQuiet({ protocol: eager, nodes: 5 });
    expect(result.marks.get('got')).toBe(20);
    expect(result.marks.get('reset')).toBeUndefined();
  });

  it('queues messages behind a held message, and loses them on a reset', () => {
    const mixed = probe({
      transport: 'connection',
      onStart: (node) => (node.id === 'n1' ? node.setTimer('go', 1_000) : undefined),
      onTimer: {
        go(node) {
          for (const type of ['A', 'B', 'A', 'B']) node.broadcast({ type });
        },
      },
      onMessage: { A: (node) => node.mark('got', 'A'), B: (node) => node.mark('got', 'B') },
    });
    const hold: Fault = { do: 'link', types: ['A'], rule: { hold: true }, at: 0, for: ms(20) };
    const held = runQuiet({ protocol: mixed, nodes: 2, faults: [hold] });
    expect(marks(held, 'got').map(({ time, detail }) => [time, detail])).toEqual(
      ['A', 'B', 'A', 'B'].map((t) => [21_000, t]),
    );
    const reset: Fault = { do: 'partition', shape: { isolate: 'n1' }, at: ms(5), for: ms(5) };
    const lost = runQuiet({ protocol: mixed, nodes: 2, faults: [hold, reset] });
    expect(details(lost, 'got')).toEqual([]);
    expect(eventsOf(lost, 'drop').map(({ why }) => why)).toEqual(new Array(4).fill('connection reset'));
  });

  it('that reopens does not wait for messages held on the previous connection', () => {
    const hold: Fault = { do: 'link', types: ['Item'], rule: { hold: true }, at: 20_500, for: ms(60) };
    const reset: Fault = { do: 'partition', shape: { isolate: 'n1' }, at: ms(30), for: ms(5) };
    const two = probe({
      transport: 'connection',
      volatile: () => ({ sent: 0 }),
      onStart: (node) => node.setTimer('next', 1_000),
      onTimer: {
        next(node) {
          const n = ++node.volatile['sent'];
          node.broadcast({ type: n < 30 ? 'Item' : 'Other', n });
          node.setTimer('next', 1_000);
        },
      },
      onMessage: {
        Item: (node, message, from) => node.mark('got', { from, n: message.n }),
        Other: (node, message, from) => node.mark('got', { from, n: message.n }),
      },
      onConnection: { reset: (node, peer) => node.mark('reset', peer) },
    });
    const network = { latency: { constant: 1_000 } };
    const result = runQuiet({ protocol: two, nodes: 2, until: ms(100), network, faults: [hold, reset] });
    const later = marks(result, 'got').filter(({ node, detail }) => node === 'n2' && detail.n >= 30);
    expect(later[0]).toMatchObject({ time: 37_000, detail: { n: 36 } });
    expect(received(result).slice(-2)).toEqual([98, 99]);
    expectPrefixes(received(result));
  });

  it('that reopens delivers no messages from a slow node until that node has handled the reset', () => {
    const faults: Fault[] = [
      { do: 'slow', target: 'n1', processing: { constant: ms(7) }, at: ms(5), for: ms(80) },
      { do: 'partition', shape: { from: 'n2', to: 'n1' }, at: ms(30), for: ms(2) },
    ];
    const events = eventsOf(chat({ faults }), 'send', 'deliver', 'mark').filter(
      ({ peer, node }) => (peer ?? node) === 'n1' || node === 'n1',
    );
    const heard = events.findIndex(({ node, kind, name }) => node === 'n1' && kind === 'mark' && name === 'reset');
    const lastBefore = events.slice(0, heard).findLast(({ node, kind }) => node === 'n1' && kind === 'send')!;
    // The slow node sent a message after the new connection had opened.
    expect(lastBefore.time).toBeGreaterThan(ms(34));
    const late = events.filter(({ kind, node, time }) => kind === 'deliver' && node === 'n2' && time > ms(34));
    const sent = new Map(
      events.flatMap((event, at) => (event.kind === 'send' && event.node === 'n1' ? [[event.msg, at]] : [])),
    );
    expect(late.length).toBeGreaterThan(3);
    expect(late.filter(({ msg }) => sent.get(msg)! < heard)).toEqual([]);
  });

  describe('with messages that wait for a disk', () => {
    const saver = probe({
      transport: 'connection',
      durable: () => ({ sent: 0 }),
      onStart: (node) => (node.id === 'n1' ? node.setTimer('next', 1_000) : undefined),
      onTimer: {
        next(node) {
          node.broadcast({ type: 'Item', n: ++node.durable['sent'] });
          node.setTimer('next', 1_000);
        },
      },
      onMessage: { Item: (node, { n }, from) => node.mark('got', { from, n }) },
      onConnection: { reset: (node, peer) => node.mark('reset', peer) },
    });
    const isolate = { do: 'partition', shape: { isolate: 'n2' } } as const;

    // Syncs end at 21 ms, 41 ms and so on, and item n is sent at n ms. A connection reopens 1 ms after the fault ends.
    it.each<[string, Fault, number]>([
      ['a partition', { ...isolate, at: 25_500, for: ms(5) }, 32],
      ['a restart of the receiver', { do: 'restart', target: 'n2', at: 25_500 }, 27],
      ['a refused first connection', { ...isolate, at: 0, for: 30_500 }, 32],
    ])('delivers only those that were sent after it reopened from %s', (_, fault, first) => {
      const result = chat({ protocol: saver, disk: { syncLatency: { constant: ms(20) } }, faults: [fault] });
      const got = received(result);
      expect(got.slice(got.indexOf('|') + 1).slice(0, 2)).toEqual([first, first + 1]);
      expect(eventsOf(result, 'drop').filter(({ why }) => why === 'connection reset')).toHaveLength(first - 2);
    });

    it('delivers them all over datagram links', () => {
      const disk = { syncLatency: { constant: ms(20) } };
      const faults = [{ ...isolate, at: 25_500, for: ms(5) }];
      const got = received(chat({ protocol: saver, disk, faults, network: { transport: 'datagram' } }));
      expect(got.slice(0, 40)).toEqual(Array.from({ length: 40 }, (_, i) => i + 1));
    });
  });

  it('always delivers a prefix, then a reset, then a prefix of the later messages', async () => {
    const time = fc.nat(80).map((t) => t * 997);
    const fault: fc.Arbitrary<Fault> = fc.oneof(
      fc.record({ do: fc.constant('partition' as const), shape: fc.constant({ isolate: 'n1' }), at: time, for: time }),
      fc.record({ do: fc.constant('crash' as const), target: fc.constantFrom('n1', 'n2'), at: time, for: time }),
      fc.record({ do: fc.constant('pause' as const), target: fc.constantFrom('n1', 'n2'), at: time, for: time }),
      fc.record({ do: fc.constant('restart' as const), target: fc.constantFrom('n1', 'n2'), at: time }),
      fc.record({ do: fc.constant('link' as const), rule: fc.constant({ hold: true }), at: time, for: time }),
    );
    await fc.assert(
      fc.property(fc.array(fault, { maxLength: 5 }), fc.string(), (faults, seed) => {
        const network = { latency: { uniform: [0, ms(8)] as const }, loss: 0.3, retransmit: 500 };
        const result = chat({ faults, seed, network, nodes: 3 });
        for (const at of ['n2', 'n3'])
          expectPrefixes(
            received(result, at, 'n1'),
            faults.some((f) => 'target' in f && f.target === 'n1'),
          );
      }),
      { seed: 1, numRuns: 40 },
    );
  });

  /** Asserts that there are no gaps between resets. A sender that restarts counts from 1 again. */
  function expectPrefixes(got: readonly (number | '|')[], restarts = false): void {
    got.forEach((n, i) => {
      const before = got[i - 1];
      if (n === '|' || before === '|' || before === undefined) return;
      if (restarts && n < before) return;
      if (n !== before + 1) throw new Error(`${before} is followed by ${n}: ${got.join(' ')}`);
    });
  }
});
