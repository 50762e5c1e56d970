import type { Node, NodeId, RequestRef } from '../../engine/index.js';
import type { Decision } from '../parts/atomic-commitment.js';

export type { Decision } from '../parts/atomic-commitment.js';

/** A transaction is identified by the request that began it. */
export type Transaction = RequestRef<TwoPhaseCommit, 'begin' | 'beginNamed'>;

/**
 * A transaction's latest record in the distributed transaction (DT) log. `start` means that the coordinator is
 * collecting votes; `yes` means that this participant has voted Yes and is uncertain.
 */
export interface LogRecord {
  state: 'start' | 'yes' | Decision;
  coordinator: NodeId;
}

/** The types of the options, state and events of two-phase commit. */
export interface TwoPhaseCommit {
  options: {
    /**
     * The outcome that a coordinator reports for a transaction it has no record of. It determines which log writes and
     * acknowledgements can be skipped.
     */
    presume: 'nothing' | Decision;
    /** If true, uncertain participants query each other as well as the coordinator (cooperative termination). */
    cooperative: boolean;
    /** The probability that a participant votes Yes, if the request does not list the No voters. */
    yesProbability: number;
    /** The timeout for votes, decisions and acknowledgements. */
    timeoutMs: number;
    /**
     * The time after which the scenario injects no more failures, or null if unknown. It is used only to check property
     * AC5, that every node eventually decides.
     */
    repairedAfterMs: number | null;
  };
  durable: {
    /** Records that have been forced to disk. */
    log: Map<Transaction, LogRecord>;
  };
  volatile: {
    /**
     * Newer records that have not been forced to disk. The simulation assumes the worst case for these lazy writes: a
     * crash always loses them.
     */
    unforced: Map<Transaction, LogRecord>;
    /** On the coordinator: the nodes whose vote or, after the decision, acknowledgement is outstanding. */
    awaited: Map<Transaction, NodeId[]>;
    /**
     * On an uncertain participant: the number of decision requests sent. The node counts as blocked once it has had to
     * ask twice.
     */
    asked: Map<Transaction, number>;
    /**
     * On a participant that queried its peers and has since learned the decision: the peers that may not have received
     * the query yet.
     */
    unflushed: Map<Transaction, NodeId[]>;
    /**
     * True if this node has ever restarted. The invariants need to know this because property AC4 applies only to runs
     * without failures.
     */
    restarted: boolean;
    /** The transactions that clients have named, by key. Absent until the node hears of one. */
    named?: Map<string, Transaction>;
  };
  messages: {
    /** `no` lists the nodes that must vote No, or is null if votes are random. */
    VoteReq: { txn: Transaction; no: NodeId[] | null; key?: string };
    Yes: { txn: Transaction };
    No: { txn: Transaction };
    Commit: { txn: Transaction };
    Abort: { txn: Transaction };
    Ack: { txn: Transaction };
    DecisionReq: { txn: Transaction; coordinator: NodeId };
    /**
     * All nodes have acknowledged the decision, so no node will ask for it again. Used only with cooperative
     * termination.
     */
    Forget: { txn: Transaction };
    /** Confirms that earlier queries on this connection have arrived. Used only with cooperative termination. */
    Flush: { txn: Transaction };
    Flushed: { txn: Transaction };
  };
  timers: { timeout: { txn: Transaction } };
  requests: {
    /**
     * Begins a transaction, coordinated by the receiving node. `no` lists the nodes that vote No; without it, votes are
     * random.
     */
    begin: { args: { no?: NodeId[] }; result: Decision };
    /** Like `begin`, and names the transaction for `outcome`. No other transaction may have this key. */
    beginNamed: { args: { key: string; no?: NodeId[] }; result: Decision };
    /** Returns a key that no other request gets. */
    newKey: { args: object; result: string };
    /** Returns the outcome, as known to this node, of the transaction with this ID or this key. */
    outcome: { args: { txn?: Transaction; key?: string }; result: Decision | 'undecided' | 'unknown' };
  };
  bugs:
    | 'forgets-decision'
    | 'presumes-abort-after-yes'
    | 'forgets-before-acknowledged'
    | 'acknowledges-with-question-open';
}

/** A node, which is the coordinator of some transactions and a participant in the others. */
export type CommitNode = Node<TwoPhaseCommit>;
