import type { Operation } from './operation.js';

/**
 * Merges the linearizations of independent objects into a single linearization, which is possible because
 * linearizability is a local property (Herlihy and Wing, 1990). Each operation is placed at the earliest point that the
 * order of its own object allows.
 */
export function merged(orders: readonly (readonly Operation[])[]): readonly Operation[] {
  if (orders.length === 1) return orders[0] as readonly Operation[];
  const placed = orders.flatMap((order) => {
    let moment = -1;
    return order.map((operation) => ({ operation, moment: (moment = Math.max(moment, operation.call)) }));
  });
  return placed.sort((a, b) => a.moment - b.moment).map(({ operation }) => operation);
}
