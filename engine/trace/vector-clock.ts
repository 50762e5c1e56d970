import type { TraceEvent } from './record.js';

/**
 * A vector clock for one event. For each node or client, it counts how many of that endpoint's events are in the
 * event's causal past, including the event itself. Entries with a count of zero are omitted.
 */
export type VectorClock = Readonly<Record<string, number>>;

/**
 * Lazily yields each event of a trace with its vector clock (Mattern 1989; Fidge 1988). An event increments its own
 * endpoint's counter, and a delivery also merges the clock of the corresponding send.
 * @param events the events in trace order. Events without an endpoint, such as faults, are skipped.
 * @example
 * ```ts
 * import { defineProtocol, happenedBefore, ms, Simulation, vectorClocks } from 'splitbrain';
 *
 * const protocol = defineProtocol({ name: 'idle' });
 * const { trace } = new Simulation({ protocol, nodes: 2, seed: '1', until: ms(1), trace: 'events' }).run();
 * const clocks = [...vectorClocks(trace!.events())].map(([, clock]) => clock);
 * clocks; // => [{ n1: 1 }, { n2: 1 }]
 * happenedBefore(clocks[0]!, clocks[1]!); // => false
 * ```
 */
export function* vectorClocks(events: Iterable<TraceEvent>): Generator<readonly [TraceEvent, VectorClock]> {
  const clocks = new Map<string, VectorClock>();
  const sent = new Map<number, VectorClock>();
  for (const event of events) {
    const { node, kind, msg } = event;
    if (node === null) continue;
    const known = clocks.get(node) ?? {};
    const heard = kind === 'deliver' && msg !== undefined ? sent.get(msg) : undefined;
    const clock = { ...(heard === undefined ? known : merged(known, heard)), [node]: (known[node] ?? 0) + 1 };
    clocks.set(node, clock);
    // A duplicate carries the same clock as the original message.
    if (kind === 'send' && msg !== undefined) sent.set(msg, clock);
    yield [event, clock];
  }
}

function merged(a: VectorClock, b: VectorClock): VectorClock {
  const clock: Record<string, number> = { ...a };
  for (const [node, count] of Object.entries(b)) clock[node] = Math.max(clock[node] ?? 0, count);
  return clock;
}

/** True if the event with clock `a` happened before the event with clock `b`. */
export function happenedBefore(a: VectorClock, b: VectorClock): boolean {
  const nodes = new Set([...Object.keys(a), ...Object.keys(b)]);
  let less = false;
  for (const node of nodes) {
    const left = a[node] ?? 0;
    const right = b[node] ?? 0;
    if (left > right) return false;
    if (left < right) less = true;
  }
  return less;
}
