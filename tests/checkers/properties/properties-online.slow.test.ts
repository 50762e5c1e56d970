import { describe, expect, test } from 'vitest';
import {
  broadcastProperties,
  onlineBroadcast,
  type BroadcastEvent,
  type BroadcastProperty,
} from '../../../checkers/index.js';
import { keptByDefinition, NODES, randomBroadcasts } from './broadcast-oracle.js';

const UNIFORM: readonly BroadcastProperty[] = [
  'uniform integrity',
  'uniform total order',
  'uniform FIFO order',
  'uniform causal order',
];

describe.each(UNIFORM)('%s', (property) => {
  test('is violated at the same event as the offline check and the definition', () => {
    const tally = { ok: 0, violation: 0 };
    for (let seed = 0; seed < 3_000; seed++) {
      const trace = randomBroadcasts(seed, seed % 2 === 0 ? 0 : 0.95);
      const online = onlineBroadcast(property, NODES)!;
      const found = trace.findIndex((event) => online.feed(event) !== undefined);
      const parts = trace.map((_, at) => trace.slice(0, at + 1));
      const whole = parts.findIndex(
        (part) => broadcastProperties(part, NODES, { properties: [property] })[0]!.verdict === 'violation',
      );
      const defined = parts.findIndex((part) => !keptByDefinition(part, property));
      expect([seed, found, whole]).toEqual([seed, defined, defined]);
      // A violation of these properties is permanent.
      if (found !== -1) expect(keptByDefinition(trace, property)).toBe(false);
      tally[found === -1 ? 'ok' : 'violation']++;
    }
    expect(Math.min(tally.ok, tally.violation)).toBeGreaterThan(150);
  });
});

test('non-uniform properties are not checked online, because a later crash can cancel a violation', () => {
  const twice: BroadcastEvent[] = [
    { type: 'broadcast', node: 'a', message: 'm' },
    { type: 'deliver', node: 'b', message: 'm' },
    { type: 'deliver', node: 'b', message: 'm' },
  ];
  const verdict = (trace: readonly BroadcastEvent[]): string =>
    broadcastProperties(trace, NODES, { properties: ['integrity'] })[0]!.verdict;
  expect([verdict(twice), verdict([...twice, { type: 'crash', node: 'b' }])]).toEqual(['violation', 'ok']);
  for (const property of ['integrity', 'total order', 'FIFO order', 'causal order', 'uniform agreement'] as const)
    expect(onlineBroadcast(property, NODES)).toBeUndefined();
});
