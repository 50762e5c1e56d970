import type { Node, NodeId, RequestRef } from 'splitbrain';

export type Offsets = Record<string, number>;

/** A request that waits for the coordinator. */
export interface Job {
  ref: RequestRef<ConsumerGroup>;
  call: string;
  key: string;
  /** The offset to commit, or null for a read. */
  value: number | null;
}

export interface ConsumerGroup {
  durable: {
    /** The coordinator's committed offsets, and the latest generation of its group. */
    offsets: Offsets;
    generation: number;
    /** The number of a worker's starts. */
    boots: number;
  };
  volatile: {
    /** The coordinator's members, each with the number of checks since its last heartbeat. */
    members: Record<string, number>;
    owners: Record<string, NodeId>;
    isRebalancing: boolean;
    /** The calls that the coordinator has applied. */
    applied: Set<string>;
    /** A worker's part in the group. */
    state: 'joining' | 'member' | 'idle';
    joined: number;
    assignment: Record<string, NodeId>;
    cache: Offsets;
    jobs: Job[];
    calls: number;
  };
  messages: {
    Join: { joined: number };
    Assign: { generation: number; owners: Record<string, NodeId>; offsets: Offsets };
    Heartbeat: { generation: number };
    Commit: { generation: number; call: string; key: string; value: number | null };
    Committed: { call: string };
    Fenced: { generation: number };
  };
  timers: { check: undefined; rebalance: undefined; retention: undefined; beat: undefined; giveUp: string };
  requests: {
    read: { args: { key: string }; result: number | null };
    write: { args: { key: string; value: number }; result: null };
  };
  bugs: string;
}

export type Self = Node<ConsumerGroup>;

export const COORDINATOR = 'gc' as NodeId;
export const PARTITIONS = ['x', 'y'];
