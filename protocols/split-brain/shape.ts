import type { Micros, NodeId, RequestRef } from '../../engine/index.js';
import type { FencedStorage } from '../parts/fenced-storage.js';

type Adding = RequestRef<SplitBrain, 'add'>;

/** The shape of the split-brain protocol. The last node is the shared storage, and all other nodes form the cluster. */
export interface SplitBrain {
  options: {
    /** Whether a leader needs votes from a majority, and steps down when it can no longer reach a majority. */
    quorum: boolean;
    /** Whether the storage rejects requests from epochs lower than the highest it has seen. */
    fencing: boolean;
    /** The leader's heartbeat interval, in milliseconds. */
    heartbeatMs: number;
    /** The minimum election timeout in milliseconds. Each timeout is drawn between this value and twice this value. */
    electionMs: number;
    /** With a quorum, a leader steps down after this many milliseconds without replies from a majority. */
    stepDownMs: number;
  };
  durable: {
    epoch: number;
    /**
     * The node's last vote and the epoch in which it was cast. They are stored in one field because a torn write could
     * otherwise save a new vote without the matching `epoch`, and the node might then vote in the old epoch again.
     */
    vote: { readonly epoch: number; readonly node: NodeId } | null;
    /** The state of the storage node. */
    storage: FencedStorage<number>;
  };
  volatile: {
    role: 'follower' | 'candidate' | 'leader';
    /** The node that this node considers the leader. */
    leader: NodeId | null;
    votes: NodeId[];
    /** The send time of the last heartbeat that each node has acknowledged, on the leader's clock. */
    answered: Map<NodeId, Micros>;
    /** The leader's in-memory copy of the stored counter, from which all its writes are computed. */
    image: number | null;
  };
  messages: {
    /** The leader's heartbeat. The reply echoes `sentAt`, which is the leader's clock reading. */
    Heartbeat: { epoch: number; sentAt: Micros };
    HeartbeatOk: { epoch: number; sentAt: Micros };
    RequestVote: { epoch: number };
    Vote: { epoch: number; granted: boolean };
    /** A new leader's request to read the stored value. */
    Mount: { epoch: number };
    Mounted: { epoch: number; value: number };
    Write: { epoch: number; value: number; ref: Adding };
    Written: { value: number; ref: Adding };
    /** Rejects a request. `epoch` is the highest epoch that the storage has seen. */
    Fenced: { epoch: number; ref: Adding | null };
  };
  timers: { heartbeat: void; election: void };
  requests: {
    /** Increments the counter in the storage and returns the new count. */
    add: { args: object; result: number };
  };
  bugs: 'half-is-enough' | 'votes-twice' | 'mounts-without-fencing';
}
