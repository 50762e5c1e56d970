import type { AnyRequest, Micros, Node, Session } from '../../engine/index.js';
import type { HashRing } from '../parts/hash-ring.js';
import type { KeyValueDatum } from '../parts/key-value.js';
import type { Asked, TransactionStep } from '../parts/transaction-steps.js';
import type { PlacementOptions } from './placement.js';

/** The arguments of `split`: move the keys of `shard` from the key `at` upwards, or else half of them, to `to`. */
export type SplitArguments = { readonly shard: string; readonly to: string; readonly at?: string };

/** One entry of the shard map, which lists all splits in order. The length of the map is its epoch. */
export type Split = SplitArguments & { readonly requestId: string };

/** A transaction's lock on one key. `owner` and `primaryVersion` together identify one attempt to commit. */
export type Lock = {
  readonly owner: string;
  /** The transaction's first key, whose lock decides the outcome. */
  readonly primary: string;
  /** The version of the primary's record in which its lock first appeared. */
  readonly primaryVersion: number;
  /** The value that the key gets if the transaction commits. */
  readonly value: KeyValueDatum;
  /** The commit record, in the primary's lock only: each other key, and a version in which that key was locked. */
  readonly committed: readonly { readonly key: string; readonly version: number }[] | null;
};

export type CommitAttempt = Pick<Lock, 'owner' | 'primaryVersion'>;

/** The value that a shard stores for one key if `versioned` is on. Every change is a compare-and-set. */
export type KeyRecord = {
  /** Grows with every change and across moves, so a delayed compare-and-set can never match a later record. */
  readonly version: number;
  readonly value: KeyValueDatum;
  /** The latest update by each recent client, oldest first. It moves with the key, unlike a store's own sessions. */
  readonly sessions: readonly { readonly client: string; readonly sequence: number; readonly result: KeyValueDatum }[];
  readonly lock: Lock | null;
  /** Set in a tombstone: a shard map in which the key has moved on. A tombstone never changes again. */
  readonly movedBy: readonly Split[] | null;
};

/** A request that needs several calls. It has at most one call or pause outstanding. */
export interface Task {
  readonly request: AnyRequest;
  /** The request's session, or one that is made from its reference. */
  readonly session: Session;
  readonly deadline: Micros;
  /** The last known value under each storage key that the task has accessed. */
  readonly seen: Map<string, KeyValueDatum>;
  /** The version that the task last tried to replace with the request's effect, or null if it has not tried yet. */
  proposedAt: number | null;
  /** The reason why the latest unsuccessful call failed. The task reports it if it runs out of time. */
  failure: string | null;
  isAnswered: boolean;
}

/** The context of a call. `written` is the new value of a compare-and-set, and null for a read. */
export type Call =
  | { readonly for: 'forward'; readonly ref: string }
  | { readonly for: 'task'; readonly ref: string; readonly storageKey: string; readonly written: KeyValueDatum }
  | { readonly for: 'refresh' };

/** The options of a shard router. */
export interface ShardRouterOptions extends PlacementOptions {
  /** The time after which the router gives up on a request, in milliseconds. Default 1000. */
  timeoutMs: number;
  /** If true, shards store versioned records, which enables the requests `split` and `txn`. Default false. */
  versioned: boolean;
  /**
   * With `versioned`, the timeout of one call in milliseconds, after which the router reads the record again.
   * Default 200.
   */
  attemptTimeoutMs: number;
  /** With `versioned`, the interval at which a router reads the shard map, in milliseconds. Default 1000. */
  refreshMs: number;
  /**
   * With `versioned`, the time after which a router aborts a transaction whose lock it has met, in milliseconds.
   * Default 400.
   */
  lockTimeoutMs: number;
  /** With `versioned`, the number of clients that one record remembers. Default 64. */
  sessionsMax: number;
  /**
   * With `versioned`, the number of requests in progress at one router. Further requests fail with `overloaded`.
   * Default 1000.
   */
  tasksMax: number;
}

/** The shape of a shard router. It has no durable state: the shards store the map, the records and the locks. */
export interface ShardRouter {
  options: ShardRouterOptions;
  volatile: {
    ring: HashRing;
    map: readonly Split[];
    tasks: Map<string, Task>;
    /** By primary key: the last transaction that blocked a task, and the time at which it first did. */
    locksMet: Map<string, CommitAttempt & { readonly since: Micros }>;
  };
  timers: { refresh: void; resume: string };
  requests: {
    split: { args: SplitArguments; result: null };
    txn: { args: readonly Asked[]; result: readonly TransactionStep[] };
  };
  ports: { shards: Call };
  bugs: 'copies-without-fence' | 'rolls-back-committed';
}

export type Router = Node<ShardRouter>;
