import type { NodeId, RequestRef } from '../../engine/index.js';
import type { Decision } from '../parts/atomic-commitment.js';

/** A transaction is identified by the request that began it. */
export type Transaction = RequestRef<ThreePhaseCommit, 'begin'>;

/**
 * A node's state for one transaction. In the terms of Bernstein et al., a node in state `yes` (or a coordinator in
 * state `start`) is uncertain, and a node in state `pre-commit` is committable.
 */
export type State = 'start' | 'yes' | 'pre-commit' | Decision;

export interface LogRecord {
  state: State;
  /** The node that collects acknowledgements of the decision and announces when it may be forgotten. */
  decider: NodeId | null;
}

/** The state of a transaction that this node has not decided yet. */
export interface Live {
  /** This node's current coordinator. */
  coordinator: NodeId;
  /** The UP set: the nodes believed to be operational. */
  up: NodeId[];
  /**
   * The event that the node is waiting for. In `votes`, `acks` and `states`, a coordinator is collecting those
   * responses. In `follow`, a participant awaits the coordinator's next message. In `recover`, a restarted node awaits
   * a decision from any node.
   */
  phase: 'votes' | 'acks' | 'states' | 'follow' | 'recover';
  /** The nodes that have not responded yet. */
  awaited: NodeId[];
  /** The states reported by other nodes. */
  states: Map<NodeId, State>;
}

/** The types of the options, state and events of three-phase commit. */
export interface ThreePhaseCommit {
  options: {
    /** The probability that a participant votes Yes, if the request does not list the No voters. */
    yesProbability: number;
    /**
     * The failure-detector timeout. A participant is presumed to have failed if it is silent for this long, and a
     * coordinator if it is silent for twice as long. The protocol is safe only if the timeout exceeds twice the maximum
     * latency.
     */
    timeoutMs: number;
    /**
     * The time after which the scenario injects no more failures, or null if unknown. It is used only to check property
     * AC5, that every node eventually decides.
     */
    repairedAfterMs: number | null;
  };
  durable: { log: Map<Transaction, LogRecord> };
  volatile: {
    live: Map<Transaction, Live>;
    /** On the node that made the decision: the nodes that have not acknowledged it yet. */
    unacknowledged: Map<Transaction, NodeId[]>;
    restarted: boolean;
  };
  messages: {
    VoteReq: { txn: Transaction; no: NodeId[] | null };
    Yes: { txn: Transaction };
    No: { txn: Transaction };
    PreCommit: { txn: Transaction };
    Ack: { txn: Transaction };
    Commit: { txn: Transaction };
    Abort: { txn: Transaction };
    /** Tells the recipient that it is the new coordinator. */
    UrElected: { txn: Transaction };
    StateReq: { txn: Transaction };
    State: { txn: Transaction; state: State };
    /** Sent by a recovered node that does not know the decision. */
    DecisionReq: { txn: Transaction };
    /** The response to DecisionReq from a node that is also recovering and does not know the decision. */
    Recovering: { txn: Transaction; state: State };
    /** Acknowledges the decision. Used only for garbage collection. */
    Done: { txn: Transaction };
    /** All nodes have decided, so the record can be deleted. */
    Forget: { txn: Transaction };
  };
  timers: { timeout: { txn: Transaction }; forget: { txn: Transaction } };
  requests: {
    /**
     * Begins a transaction, coordinated by the receiving node. `no` lists the nodes that vote No; without it, votes are
     * random.
     */
    begin: { args: { no?: NodeId[] }; result: Decision };
  };
  bugs: 'skips-pre-commit' | 'commits-over-uncertain' | 'aborts-on-recovery';
}
