import type { ElectionStatus } from '../parts/election-properties.js';
import type { Numbering } from '../parts/identities.js';
import type { Rounds } from '../parts/rounds.js';
import type { TopologyName } from '../parts/topology.js';

/** The types of the options, state and events of FloodMax. */
export interface FloodMax {
  options: Numbering & {
    topology: TopologyName;
    /**
     * The number of extra edges that are added to a spanning tree to form a random topology. The `graph` option is the
     * random seed for that topology.
     */
    extraEdges: number;
    graph: number;
    /**
     * The diameter that the nodes assume, or null for the true diameter. An upper bound works but costs extra rounds.
     */
    diameter: number | null;
    /**
     * `basic`: every node sends in every round. `optimised`: a node sends only if it learned a larger UID in the
     * previous round.
     */
    variant: 'basic' | 'optimised';
    /** The length of a round on each node's clock. It must exceed the maximum latency plus the maximum clock skew. */
    roundMs: number;
  };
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
