import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { ms } from '../../../engine/index.js';
import { marks, probe, runQuiet } from '../probe.js';

/** n1 sends a message of about 1,000 bytes to n2 every 10 ms, until it has sent `count`. */
const protocol = probe({
  options: { count: 60 },
  volatile: () => ({ sent: 0 }),
  onStart: (node) => void (node.id === 'n1' && node.setTimer('send', ms(10))),
  onTimer: {
    send(node) {
      node.send('n2', { type: 'Data', sent: node.wall(), padding: 'x'.repeat(1000) });
      if (++node.volatile.sent < node.options.count) node.setTimer('send', ms(10));
    },
  },
  onMessage: { Data: (node, { sent }) => node.mark('got', sent) },
  onRequest: {
    put(node, { ref, args }) {
      node.mark('asked', args.id);
      node.reply(ref, null);
    },
  },
});

const arrivalsIn = (config) => marks(runQuiet({ protocol, nodes: 2, until: ms(60_000), ...config }), 'got');
const BYTES = runQuiet({ protocol, nodes: 2, options: { count: 1 } }).statistics.bytes;

/** Follows the link in steps of 1 ms, and returns the time at which the last byte of each message leaves. */
function departures(base: number, faults): number[] {
  const times: number[] = [];
  let carried = 0;
  for (let now = 0; times.length < 60; now += ms(1)) {
    const active = faults.filter((fault) => fault.at <= now && now < fault.at + fault.for);
    const { bandwidth } = Object.assign({ bandwidth: base }, ...active.map(({ rule }) => rule));
    const offered = Math.min(60, Math.floor(now / ms(10))) * BYTES;
    carried = bandwidth === 0 ? offered : Math.min(offered, carried + bandwidth / 1000);
    while ((times.length + 1) * BYTES <= carried + 1e-6) times.push(now);
  }
  return times;
}

const bandwidths = fc.constantFrom(0, 5_000, 40_000, 100_000, 1_000_000);
const limits = fc.record({
  do: fc.constant('link'),
  rule: fc.record({ bandwidth: bandwidths }),
  at: fc.integer({ min: 0, max: 60 }).map((tens) => ms(10 * tens + 5)),
  for: fc.integer({ min: 1, max: 60 }).map((tens) => ms(10 * tens)),
});

describe.each(['datagram', 'connection'])('with the transport %s', (transport) => {
  it('a link carries its present bandwidth, under any three limits', async () => {
    const plans = fc.array(limits, { maxLength: 3 }).map((faults) => faults.toSorted((a, b) => a.at - b.at));
    const carriesIt = (bandwidth, faults): void => {
      const arrivals = arrivalsIn({ network: { transport, bandwidth }, faults });
      expect(arrivals.map(({ detail }) => detail / ms(10))).toEqual(Array.from({ length: 60 }, (_, i) => i + 1));
      // The reference rounds down to a whole step, and the latency is one more.
      const delays = departures(bandwidth, faults).map((time, i) => arrivals[i].time - time);
      expect(delays.filter((delay) => delay < ms(0.5) || delay > ms(2.5))).toEqual([]);
    };
    await fc.assert(fc.property(bandwidths, plans, carriesIt), { seed: 1, numRuns: 150 });
  });

  it('held messages use the bandwidth when they are released, and not before', () => {
    const faults = [{ do: 'link', rule: { hold: true }, at: 0, for: ms(500) }];
    const arrivals = arrivalsIn({ options: { count: 3 }, network: { transport, bandwidth: 10 * BYTES }, faults });
    expect(arrivals.map(({ time }) => time / 1000)).toEqual([601, 701, 801]);
  });
});

it('a limit of 300 ms does not delay a connection after its end', () => {
  const faults = [{ do: 'link', rule: { bandwidth: BYTES }, at: ms(105), for: ms(300) }];
  expect(arrivalsIn({ network: { transport: 'connection' }, faults }).at(-1).time).toBe(ms(601));
});

it('a new connection does not wait for the bytes of the old one', () => {
  const faults = [{ do: 'reset', at: ms(305) }];
  const arrivals = arrivalsIn({ network: { transport: 'connection', bandwidth: 10 * BYTES }, faults });
  expect(arrivals.find(({ time }) => time > ms(305))).toMatchObject({ detail: ms(310), time: ms(411) });
});

it('held datagrams are duplicated like all others', () => {
  const faults = [{ do: 'link', rule: { hold: true }, at: 0, for: ms(500) }];
  expect(arrivalsIn({ options: { count: 3 }, network: { duplicate: 1 }, faults })).toHaveLength(6);
});

it('a request weighs as much as its arguments', () => {
  const script = [{ at: 0, client: 'c1', request: 'put', args: { id: 1, value: 'x'.repeat(50_000) } }];
  const [asked] = marks(runQuiet({ protocol, nodes: 2, network: { bandwidth: 100_000 }, script }), 'asked');
  expect(asked.time / 1e6).toBeCloseTo(0.5, 2);
});
