import type { ElectionStatus } from '../parts/election-properties.js';
import type { Numbering } from '../parts/identities.js';
import type { Rounds } from '../parts/rounds.js';
import type { TopologyName } from '../parts/topology.js';

/** The options of FloodMax. */
export interface FloodMaxOptions extends Numbering {
  /** The shape of the network (`parts/topology.ts`). Default `grid`. */
  topology: TopologyName;
  /** With `topology: random`, the number of edges that are added to a random spanning tree. Default 4. */
  extraEdges: number;
  /** With `topology: random`, the seed of the random graph. Default 1. */
  graph: number;
  /**
   * The diameter that the nodes assume, or null for the true diameter. An upper bound works but costs extra rounds.
   * Default null.
   */
  diameter: number | null;
  /**
   * `basic`: every node sends in every round. `optimised`: a node sends only if it learned a larger UID in the previous
   * round. Default `basic`.
   */
  variant: 'basic' | 'optimised';
  /**
   * The length of a round on each node's clock, in milliseconds. It must exceed the maximum latency plus the maximum
   * clock skew. Default 20.
   */
  roundMs: number;
}

/** The types of the options, state and events of FloodMax. */
export interface FloodMax {
  options: FloodMaxOptions;
  durable: { identity: number | null };
  volatile: {
    status: ElectionStatus;
    leader: number | null;
    maxUid: number;
    /** True if `maxUid` increased in the last round. */
    newInfo: boolean;
    /** The neighbours' indexes in `members`. */
    neighbours: readonly number[];
    diameter: number;
    /** The number of completed rounds. */
    roundsDone: number;
    rounds: Rounds<number>;
  };
  messages: { Max: { round: number; uid: number } };
  timers: { round: void };
  bugs: 'one-round-short' | 'sends-own-only' | 'speaks-once';
}
