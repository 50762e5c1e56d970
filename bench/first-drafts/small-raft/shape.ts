import type { Node, NodeId, RequestRef } from 'splitbrain';
import type { bugs } from './bugs.js';

export interface Entry {
  index: number;
  term: number;
  /** Null in the entry with which a leader begins its term. */
  command: { key: string; value: number } | null;
}

export interface Snapshot {
  index: number;
  term: number;
  data: Record<string, number>;
}

/** The leader's record of one follower. */
export interface Follower {
  match: number;
  next: number;
  /** The number of entries that have been sent but not acknowledged. */
  inflight: number;
  sendingSnapshot: boolean;
  waitedTicks: number;
  /** The latest round of heartbeats that the follower has answered. */
  round: number;
  heardAtTick: number;
}

export interface Candidacy {
  term: number;
  lastIndex: number;
  lastTerm: number;
}

export interface SmallRaft {
  durable: { term: number; votedFor: NodeId | null; log: Entry[]; snapshot: Snapshot };
  volatile: {
    role: 'leader' | 'candidate' | 'pre-candidate' | 'follower';
    leader: NodeId | null;
    votes: Set<NodeId>;
    commit: number;
    data: Record<string, number>;
    followers: Record<string, Follower>;
    /** The uncommitted writes of this leader, by log index. */
    writes: Map<number, RequestRef<SmallRaft, 'write'>>;
    reads: { ref: RequestRef<SmallRaft, 'read'>; key: string; round: number }[];
    round: number;
    ticks: number;
    transfer: { to: NodeId; deadlineTick: number } | null;
  };
  messages: {
    PreVote: Candidacy;
    PreVoteReply: { term: number; askedTerm: number; granted: boolean };
    Vote: Candidacy;
    VoteReply: { term: number; granted: boolean };
    Outdated: { term: number };
    TimeoutNow: { term: number };
    Heartbeat: { term: number; round: number; commit: number };
    HeartbeatReply: { term: number; round: number };
    Append: { term: number; prevIndex: number; prevTerm: number | null; entries: Entry[]; commit: number };
    Snapshot: { term: number; snapshot: Snapshot };
    Appended: { term: number; index: number };
    Rejected: { term: number; prevIndex: number; hint: number };
  };
  timers: { election: void; tick: void };
  requests: {
    read: { args: { key: string }; result: number | null };
    write: { args: { key: string; value: number }; result: null };
    transfer: { args: { to: string }; result: null };
  };
  bugs: keyof typeof bugs;
}

export type Server = Node<SmallRaft>;
