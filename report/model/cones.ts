import type { TraceEvent } from '../../engine/index.js';
import type { Messages } from './messages.js';

/** What may have led to an event, and what it may have led to: happened-before in both directions (Lamport 1978). */
export interface Cones {
  /** Positions of events. */
  readonly past: ReadonlySet<number>;
  readonly future: ReadonlySet<number>;
}

/** @param from @param to only events between these positions are looked at */
export function conesOf(
  events: readonly TraceEvent[],
  messages: Messages,
  at: number,
  from: number,
  to: number,
): Cones {
  const past = new Set([at]);
  const future = new Set([at]);
  const place = events[at]?.node ?? null;
  // Backwards: each place counts from its last event that led here.
  const reached = new Set(place === null ? [] : [place]);
  for (let here = at - 1; here >= from; here -= 1) {
    const { node } = events[here]!;
    const leg = messages.begunBy.get(here);
    const arrives = leg?.outcome === 'delivered' && past.has(leg.endedAt);
    if (node === null || !(reached.has(node) || arrives)) continue;
    reached.add(node);
    past.add(here);
  }
  const touched = new Set(place === null ? [] : [place]);
  for (let here = at + 1; here <= to; here += 1) {
    const { node } = events[here]!;
    const leg = messages.endedBy.get(here);
    const arrived = leg?.outcome === 'delivered' && future.has(leg.sentAt);
    if (node === null || !(touched.has(node) || arrived)) continue;
    touched.add(node);
    future.add(here);
  }
  return { past, future };
}
