/** A pattern of deliveries and timers, whose handlers do almost nothing. */
export interface EventPattern {
  readonly name: 'ping-pong' | 'heartbeat-5' | 'heartbeat-100';
  readonly nodes: number;
  /** Returns the number of rounds: deliveries for ping-pong, or beats per node for the heartbeats. */
  roundsFor(events: number): number;
}

export const LATENCY_US_MIN = 1_000;
export const LATENCY_US_MAX = 10_000;
export const BEAT_US = 100_000;

/** Adds a message to a node's sum, modulo 2^32. */
export function absorb(sum: number, counter: number, from: number): number {
  return (sum + counter + from) >>> 0;
}

function heartbeat(name: EventPattern['name'], nodes: number): EventPattern {
  // In each round, every node has one timer event and nodes − 1 deliveries.
  return { name, nodes, roundsFor: (events) => Math.max(1, Math.round(events / (nodes * nodes))) };
}

export const EVENT_PATTERNS: readonly EventPattern[] = [
  { name: 'ping-pong', nodes: 2, roundsFor: (events) => events },
  heartbeat('heartbeat-5', 5),
  heartbeat('heartbeat-100', 100),
];
