import type { Micros, NodeId } from '../../engine/index.js';
import type { KeyValueDatum, KeyValueRequests } from '../parts/key-value.js';

/** The identity of a write. `timestamp` is a reading of the wall clock of `origin`, the node that accepted it. */
export type Version = { readonly timestamp: Micros; readonly origin: NodeId };

export type Entry = Version & { readonly value: KeyValueDatum };

export const STYLES = ['push', 'pull', 'push-pull'] as const;

/** The shape of a key-value store that is replicated by gossip. */
export interface Gossip {
  options: {
    /** Whether a node pushes its entries, pulls its partner's newer ones, or does both. Default `push-pull`. */
    style: (typeof STYLES)[number];
    /** The time between a node's rounds, in milliseconds. Default 100. */
    roundMs: number;
    /** The number of partners per round, drawn independently. Default 1. */
    fanout: number;
    /** If true, each node starts its rounds at a random time. Otherwise all start together. Default true. */
    staggered: boolean;
    /**
     * The time at which the scenario's last fault ends, in milliseconds. If null, `Convergence` is not checked.
     * Default null.
     */
    repairedAfterMs: number | null;
  };
  durable: { entries: Map<string, Entry> };
  messages: {
    Push: { entries: Map<string, Entry> };
    /** Asks for the entries that are newer than the sender's. */
    Pull: { versions: Map<string, Version> };
  };
  timers: { round: void };
  requests: Pick<KeyValueRequests, 'read' | 'write'>;
  bugs: 'compares-highest-version';
}

/** A total order on versions. Without the comparison of origins, two writes with one timestamp would never converge. */
export function isNewer(a: Version, b: Version | undefined): boolean {
  return b === undefined || a.timestamp > b.timestamp || (a.timestamp === b.timestamp && a.origin > b.origin);
}
