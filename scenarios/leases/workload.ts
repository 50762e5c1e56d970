import type { ScenarioInput } from '../../harness/schema/schema.js';

export const CLUSTER = ['lock', 'storage', 'a', 'b'];

/** Clients that continuously send increments to the nodes that compete for the lock. */
export const adding = {
  count: 5,
  operations: [{ request: 'add', args: {} }],
  target: { nodes: ['a', 'b'] },
  timeout: '3s',
} as const satisfies ScenarioInput['clients'];

/** Sends one increment to `a`, and one to `b` at time `later`. */
export function aThenB(later: string): NonNullable<ScenarioInput['script']> {
  return [
    { at: '10ms', client: 'c1', request: 'add', args: {}, target: 'a' },
    { at: later, client: 'c2', request: 'add', args: {}, target: 'b' },
  ];
}

/**
 * Sends `count` increments to one node, one every 25 ms, from dedicated clients. The load is high enough to keep the
 * node busy.
 */
export function busy(target: 'a' | 'b', fromMs: number, count: number): NonNullable<ScenarioInput['script']> {
  const first = target === 'a' ? 1 : 11;
  return Array.from({ length: count }, (_, i) => ({
    at: `${fromMs + 25 * i}ms`,
    client: `c${first + (i % 10)}`,
    request: 'add',
    args: {},
    target,
  }));
}

/** A fault trigger for the moment between a holder's lease check and its write. */
export const whenChecked = { mark: 'checked-lease' } as const;
