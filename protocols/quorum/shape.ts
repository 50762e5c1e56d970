import type { Micros, Node, NodeId, RequestRef } from '../../engine/index.js';
import type { CausalContext, Dot } from '../parts/causal-context.js';
import type { HashRing } from '../parts/hash-ring.js';
import type { KeyValueRequests, KeyValueDatum } from '../parts/key-value.js';
import type { NodeHash } from '../parts/merkle-tree.js';

/**
 * One value of a key with its causal metadata. The coordinator of the write sets all fields. A version and a list of
 * versions are never modified, so a node can store those that it receives without copying them.
 */
export interface Version {
  /** Null for a tombstone, which records a delete. */
  readonly value: KeyValueDatum;
  /** Identifies the write by its coordinator and that coordinator's counter for the key. */
  readonly dot: Dot;
  /** The versions that the writer had seen, which this version replaces. Null for a blind write. */
  readonly context: CausalContext | null;
  /** The time of the write, on the coordinator's wall clock. */
  readonly timestamp: Micros;
  /** The version number or the vector clock as a given state has written it. */
  readonly label?: string;
}

/** A replica's versions of one key: a single version, or several concurrent siblings. */
export type Versions = readonly Version[];

export type Level = 'ONE' | 'QUORUM' | 'ALL';

/** The options of the quorum store. */
export interface QuorumOptions {
  /**
   * The number of replicas per key. `r` and `w` are the read and write quorums for requests without a consistency
   * level.
   */
  n: number;
  r: number;
  w: number;
  /**
   * The rule that decides when one version replaces another.
   * - `timestamps`: last writer wins, by the coordinators' wall clocks.
   * - `vectors`: version vectors, as in Dynamo.
   * - `dotted`: dotted version vectors, which replace exactly the versions that the writer had seen.
   */
  versions: 'timestamps' | 'vectors' | 'dotted';
  /** Whether to use a sloppy quorum, in which replies from fallback nodes count towards R and W. */
  sloppy: boolean;
  /** Whether writes for an unreachable replica are stored as hints and delivered later. */
  hintedHandoff: boolean;
  /** Whether a read updates the replicas that returned stale versions. */
  readRepair: boolean;
  /** The interval between a node's anti-entropy rounds in milliseconds, or 0 to disable them. */
  antiEntropyMs: number;
  /** The interval between attempts to deliver hints and transfer keys after a ring change, in milliseconds. */
  handoffMs: number;
  /**
   * A replica or fallback node that does not reply within this many milliseconds is suspected to be down, and the next
   * fallback node may be used.
   */
  replicaTimeoutMs: number;
  /**
   * How long a replica is suspected to be down after a timeout, in milliseconds. Any message from the replica clears
   * the suspicion.
   */
  suspectMs: number;
  /** The coordinator's timeout for a whole request, in milliseconds. */
  requestTimeoutMs: number;
  /** How long a tombstone is kept, in milliseconds. Its timestamp is compared with the replica's wall clock. */
  graceMs: number;
  /** The number of tokens that each node has on the ring. */
  virtualNodes: number;
  /** The initial members of the ring. If empty, all nodes are members. */
  ring: readonly string[];
  /** The maximum number of keys in one handoff message. */
  batchMax: number;
  /**
   * The time in milliseconds by which all faults have ended. If the run lasts at least this long, the replicas must
   * have converged when it ends. Use 0 to disable the check.
   */
  settledAfterMs: number;
}

/** The members of the ring. */
export interface Membership {
  /** Starts at 1 and is incremented by each change. */
  readonly number: number;
  readonly members: readonly NodeId[];
  /** The number of times that each node has joined or left. Nodes without changes are omitted. */
  readonly changes: Readonly<Record<string, number>>;
}

interface QuorumDurable {
  store: Map<string, Versions>;
  /** The hints stored for other nodes, by recipient and then by key. */
  hints: Map<NodeId, Map<string, Versions>>;
  /** The number of writes per key that this node has coordinated as `actor`. */
  counters: Map<string, number>;
  /**
   * The actor name that this node uses in dots. A node that loses its disk also loses its counters, so it takes a new
   * name to keep dots unique.
   */
  actor: string | null;
  membership: Membership | null;
}

interface OperationBase {
  key: string;
  /** The number of replies required for success. */
  needed: number;
  /** The key's replicas. */
  owners: NodeId[];
  answered: boolean;
  /** The fallback nodes that have timed out, if any. The operation does not ask them again. */
  silentStandIns?: NodeId[];
}

export interface WriteOperation extends OperationBase {
  kind: 'write' | 'put';
  ref: RequestRef<Quorum, 'write' | 'put'>;
  version: Version;
  /** The nodes whose acknowledgements count towards W. */
  acknowledged: NodeId[];
  /** The replicas that have acknowledged, excluding fallback nodes. */
  stored: NodeId[];
  /** The fallback node for each unreachable replica. */
  standIns: Map<NodeId, NodeId>;
}

export interface ReadOperation extends OperationBase {
  kind: 'read' | 'get';
  ref: RequestRef<Quorum, 'read' | 'get'>;
  replies: Map<NodeId, Versions>;
  standIns: Map<NodeId, NodeId>;
}

export type QuorumOperation = WriteOperation | ReadOperation;

/** The coordinator's view of an operation when it starts. Like `Answered`, it is used only by invariants. */
export interface Begun {
  readonly ref: string;
  readonly key: string;
  readonly needed: number;
  /** The version that a write creates, or null for a read. */
  readonly version: Version | null;
  /** The context that the client supplied. */
  readonly context: CausalContext | null;
}

export interface Answered {
  readonly ref: string;
  readonly key: string;
  readonly needed: number;
  /** The version that was written, or the versions that were read. */
  readonly versions: Versions;
}

export interface QuorumVolatile {
  ring: HashRing;
  operations: Map<string, QuorumOperation>;
  /** The time until which each unresponsive node is skipped, on this node's monotonic clock. */
  suspects: Map<NodeId, Micros>;
  begun: Begun | null;
  answered: Answered | null;
  /** The keys that were changed in the most recent step that changed the store. */
  touched: string[];
}

/**
 * Versions that have been copied to their new location after a ring change. They came from the store if `hintFor` is
 * null, and otherwise from the hints for the node `hintFor`.
 */
export interface Copied {
  readonly key: string;
  readonly hintFor: NodeId | null;
  readonly dots: readonly Dot[];
}

/** The names of the planted bugs in the quorum store. */
export type QuorumBug =
  | 'repairs-blindly'
  | 'drops-siblings'
  | 'forgets-hint-at-once'
  | 'deletes-before-copy-is-synced'
  | 'ignores-ring-of-handoff'
  | 'keeps-counter'
  | 'values-beat-tombstones'
  | 'counts-acknowledgements-not-replicas'
  | 'forgets-context'
  | 'hashes-keys-only'
  | 'answers-with-first-reply';

/**
 * The common key-value requests with an optional consistency level, plus Dynamo's `get` and `put` with causal contexts.
 */
interface QuorumRequests extends Omit<KeyValueRequests, 'read' | 'write'> {
  read: { args: { key: string; consistency?: Level }; result: KeyValueDatum };
  /** A blind write. A null value deletes the key. Available only with `versions: timestamps`. */
  write: { args: { key: string; value: KeyValueDatum; consistency?: Level }; result: null };
  /** Returns all siblings ordered by dot, and the context to pass to a `put` that should replace them. */
  get: { args: { key: string; consistency?: Level }; result: { values: KeyValueDatum[]; context: CausalContext } };
  /**
   * Replaces exactly the versions in the context. A null value deletes the key. The returned context includes the new
   * version.
   */
  put: {
    args: { key: string; value: KeyValueDatum; context?: CausalContext | null; consistency?: Level };
    result: { context: CausalContext };
  };
  /** Administrative requests that change the ring. Both are idempotent. */
  join: { args: { node: string }; result: null };
  leave: { args: { node: string }; result: null };
}

/** The shape of the quorum store: its options, state, messages, timers and requests. */
export interface Quorum {
  options: QuorumOptions;
  durable: QuorumDurable;
  volatile: QuorumVolatile;
  messages: {
    /** Asks the receiver to store a version, as a hint if `hintFor` is set. */
    Replicate: { ref: string; key: string; version: Version; hintFor: NodeId | null };
    Replicated: { ref: string };
    Fetch: { ref: string; key: string };
    Fetched: { ref: string; key: string; versions: Versions };
    /** Read repair: the result of a read, sent to a stale replica. */
    Repair: { key: string; versions: Versions };
    /** Hinted versions that belong to the receiver according to `ring`. */
    Handoff: { ring: string; entries: Entry[] };
    HandedOff: { ring: string; entries: { key: string; dots: Dot[] }[] };
    /** A node's message to itself, delivered once the copies made for a ring change are on disk. */
    Copied: { copied: Copied[] };
    /** The hashes of some nodes on one level of the Merkle tree over the keys that both sides replicate. */
    Compare: { ring: string; level: number; nodes: NodeHash[] };
    /** All versions of the keys in these Merkle tree leaves. */
    Exchange: { ring: string; leaves: number[]; entries: Entry[]; reply: boolean };
    Members: { membership: Membership };
  };
  timers: { replicas: { ref: string }; request: { ref: string }; handoff: void; antiEntropy: void };
  requests: QuorumRequests;
  bugs: QuorumBug;
}

export interface Entry {
  readonly key: string;
  readonly versions: Versions;
}

export type QuorumNode = Node<Quorum>;
