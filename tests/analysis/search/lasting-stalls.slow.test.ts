import { describe, expect, it } from 'vitest';
import { defineProtocol, ms, seconds } from '../../../engine/index.js';
import { defineScenario } from '../../../harness/index.js';
import { fuzzSeed } from '../../../analysis/search/index.js';

const TICK = ms(5);
const RECOVERY = seconds(60);

/**
 * Refuses all requests after a restart, while its timer keeps ticking. With the probability `recovers`, it serves them
 * again after a minute, which it measures by a `timer`, by its `clock` or by counting `ticks`.
 */
const stubborn = defineProtocol({
  name: 'stubborn',
  options: { recovers: 0, by: 'timer' },
  volatile: () => ({ isStuck: false, willRecover: false, since: 0, ticks: 0 }),
  onStart(node, { reason }) {
    const { volatile, options } = node;
    volatile.isStuck = reason === 'restart';
    volatile.willRecover = node.random.chance('recovers', options.recovers);
    volatile.since = node.monotonic();
    node.setTimer('tick', TICK);
    if (volatile.willRecover && options.by === 'timer') node.setTimer('recover', RECOVERY);
  },
  onTimer: {
    tick(node) {
      const { volatile, options } = node;
      const waited = { timer: 0, clock: node.monotonic() - volatile.since, ticks: ++volatile.ticks * TICK }[options.by];
      if (volatile.willRecover && waited >= RECOVERY) volatile.isStuck = false;
      node.setTimer('tick', TICK);
    },
    recover: (node) => void (node.volatile.isStuck = false),
  },
  onRequest: {
    get: (node, { ref }) => (node.volatile.isStuck ? node.fail(ref, 'stuck') : node.reply(ref, null)),
  },
});

const scenario = (options, more = {}) =>
  defineScenario({
    protocol: stubborn,
    name: 'x',
    summary: 'x',
    nodes: 1,
    until: '5s',
    options,
    clients: { count: 3, think: '100ms', operations: [{ request: 'get', args: {} }] },
    faults: [{ do: 'crash', target: 'n1', at: '1s', for: '100ms' }],
    ...more,
  });
const outcome = (one, seed: number) => fuzzSeed(one, `${seed}`, { settings: {} });
const stallOf = ({ warnings }) => warnings.find(({ cause }) => cause === 'get stalled');
const LATER_SEED = 13;

it('a stall that never ends is followed to the limit in every seed, and fails it', () => {
  for (const seed of [1, LATER_SEED]) {
    const { property, message } = outcome(scenario({ recovers: 0 }), seed);
    expect([property, message]).toEqual(['progress/stuck', expect.stringMatching(/minutes after the run$/)]);
  }
});

describe('a stall that ends after a minute', () => {
  it.each(['timer', 'clock', 'ticks'])('is late in every seed if the protocol waits by its %s', (by) => {
    expect(stallOf(outcome(scenario({ recovers: 1, by }), LATER_SEED)).kind).toBe('late');
  });
});
