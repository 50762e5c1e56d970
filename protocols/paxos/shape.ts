import type { Micros, Node, NodeId, PicturedNode, RequestRef } from '../../engine/index.js';
import type { Ballot } from '../parts/ballot.js';
import type { KeyValueDatum } from '../parts/key-value.js';

/** A value to be chosen: any JSON value except null, which stands for "no value yet". */
export type Value = NonNullable<KeyValueDatum>;

/** A value that an acceptor has accepted, with its ballot. */
export interface Vote {
  readonly bal: Ballot;
  readonly val: Value;
}

/** The options of single-decree Paxos. `protocol.ts` has their defaults. */
export interface PaxosOptions {
  /** The time from the start of a ballot until the proposer starts the next one. */
  timeoutMs: number;
  /**
   * The strategy against duelling proposers. `none`: every proposer retries after `timeoutMs`. `back-off`: proposers
   * retry after a randomized, exponentially growing delay. `distinguished`: only the reachable node with the lowest
   * name proposes.
   */
  cure: 'none' | 'back-off' | 'distinguished';
  /**
   * The heartbeat interval for `cure: distinguished`. A node that is silent for three intervals is presumed to be down.
   */
  heartbeatMs: number;
  /**
   * Where acceptors send their votes: to all learners, or only to the proposer, which then notifies the others (section
   * 2.3).
   */
  learners: 'all' | 'distinguished';
  /** The names of the acceptors; empty means all nodes. The other nodes only propose and learn. */
  acceptors?: readonly string[];
}

/**
 * The acceptor's persistent state. It is stored in a single durable field, so that a vote and the promise that it
 * implies are written atomically.
 */
export interface AcceptorState {
  /** The highest ballot that the acceptor has responded to. It rejects all lower ballots. */
  maxBal: Ballot | null;
  /** The highest ballot in which the acceptor has voted. `maxVal` is the value of that vote. */
  maxVBal: Ballot | null;
  maxVal: Value | null;
}

interface PaxosDurable {
  /** The highest ballot number that this node has used. */
  lastTried: number;
  acceptor: AcceptorState;
  /** The chosen value, once this node has learned it. */
  outcome: Value | null;
  /** Present if the node is not among the option `acceptors`. Pictures need it, because a trace has no options. */
  isProposerOnly?: true;
}

/** A response to Phase 1a. */
export interface Promise1b {
  from: NodeId;
  maxVBal: Ballot | null;
  maxVal: Value | null;
}

export interface PaxosVolatile {
  /**
   * The first value that a client submitted to this node. The node proposes it unless a promise reports an earlier
   * vote.
   */
  proposal: Value | null;
  /** The node's current ballot. `phase` is `abandoned` once the node learns of a higher ballot. */
  ballot: Ballot | null;
  phase: 'idle' | 'phase 1' | 'phase 2' | 'abandoned';
  promises: Promise1b[];
  /** The highest ballot number seen in a Nack. */
  highestSeen: number;
  /** The number of ballots begun since the node started. */
  attempts: number;
  /** Learner state: the latest vote received from each acceptor. */
  votes: Map<NodeId, Vote>;
  waiting: RequestRef<Paxos, 'propose'>[];
  /** The number of promises sent since the node started. */
  promised: number;
  /**
   * The time of the last heartbeat from each peer, on this node's monotonic clock. Used only with `cure:
   * distinguished`.
   */
  heardAt: Map<NodeId, Micros>;
}

/** The names of the planted bugs in single-decree Paxos. */
export type PaxosBug =
  | 'adopts-last-promise'
  | 'forgets-promise'
  | 'keeps-own-value'
  | 'accepts-below-promise'
  | 'counts-promises-not-promisers'
  | 'reuses-ballot';

/** The types of the options, state and events of single-decree Paxos. */
export interface Paxos {
  options: PaxosOptions;
  durable: PaxosDurable;
  volatile: PaxosVolatile;
  messages: {
    /** Prepare. */
    Phase1a: { bal: Ballot };
    /** Promise, with the acceptor's highest-numbered vote so far. */
    Phase1b: { bal: Ballot; maxVBal: Ballot | null; maxVal: Value | null };
    /** Accept. */
    Phase2a: { bal: Ballot; val: Value };
    /** Accepted. */
    Phase2b: { bal: Ballot; val: Value };
    /** Rejects `bal`, because the acceptor has promised the higher ballot `maxBal`. */
    Nack: { bal: Ballot; maxBal: Ballot };
    Learned: { val: Value };
    /**
     * Used only with `cure: distinguished`. `Forward` passes a value to the distinguished proposer, and `Alive` is the
     * heartbeat.
     */
    Forward: { val: Value };
    Alive: object;
  };
  timers: { retry: void; alive: void };
  requests: {
    /** Proposes a value. The result is the chosen value, which may be a different one. With `ballot`, the
     * node begins a new ballot with that number, which must be higher than its earlier ones. */
    propose: { args: { value: Value; ballot?: number }; result: Value };
  };
  bugs: PaxosBug;
}

export type PaxosNode = Node<Paxos>;

type Member = Pick<PaxosNode, 'members' | 'options'>;

export function acceptorsOf({ members, options: { acceptors = [] } }: Member): readonly NodeId[] {
  return acceptors.length === 0 ? members : members.filter((id) => acceptors.includes(id));
}

export function majority(node: Member): number {
  return Math.floor(acceptorsOf(node).length / 2) + 1;
}

/** Selects the acceptors among the nodes of a picture. */
export function acceptorsIn(nodes: readonly PicturedNode<Paxos>[]): readonly PicturedNode<Paxos>[] {
  return nodes.filter(({ durable }) => durable.isProposerOnly !== true);
}
