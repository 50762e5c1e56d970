import type { Node, Request, Signed } from '../../engine/index.js';
import type { KeyValueCommand, KeyValueMachine, KeyValueRequests } from '../parts/key-value.js';

/** A request with its client's signature. The session's sequence number is the paper's timestamp t. */
export type PbftRequest = NonNullable<Request<{ requests: KeyValueRequests }, keyof KeyValueRequests>['signed']>;

export function commandOf({ value: { name, args } }: PbftRequest): KeyValueCommand {
  return { ...args, op: name } as KeyValueCommand;
}

/** A signed statement about a sequence number. `phase` keeps one kind from passing for another. A checkpoint has view 0. */
export type PbftVote = Signed<{
  readonly phase: 'pre-prepare' | 'prepare' | 'commit' | 'checkpoint';
  readonly view: number;
  readonly sequence: number;
  readonly digest: string;
}>;

/** A pre-prepare and its request. The null request fills a gap after a view change. */
export interface PbftProposal {
  readonly vote: PbftVote;
  readonly request: PbftRequest | null;
}

/** A proposal with 2f matching prepares, or with 2f + 1 matching commits. */
export interface PbftCertificate extends PbftProposal {
  readonly votes: readonly PbftVote[];
}

/** A stable checkpoint, proved by 2f + 1 matching votes. The initial state, at 0, needs none. */
export interface PbftCheckpoint {
  readonly sequence: number;
  readonly votes: readonly PbftVote[];
}

/** A VIEW-CHANGE. `stable` is the paper's n and C, and `prepared` is its P. */
export type PbftViewChange = Signed<{
  readonly view: number;
  readonly stable: PbftCheckpoint;
  readonly prepared: readonly PbftCertificate[];
}>;

/** A NEW-VIEW. `viewChanges` is the paper's V, and `proposals` is its O. */
export type PbftNewView = Signed<{
  readonly view: number;
  readonly viewChanges: readonly PbftViewChange[];
  readonly proposals: readonly PbftProposal[];
}>;

/** The messages that a replica has logged for one sequence number. */
export interface PbftSlot {
  /** The pre-prepare that the replica has accepted in its current view. */
  proposal: PbftProposal | null;
  /** Each replica's latest vote. */
  prepare: Map<string, PbftVote>;
  commit: Map<string, PbftVote>;
  checkpoint: Map<string, PbftVote>;
  /** The certificate of the latest view in which the number prepared here. */
  prepared: PbftCertificate | null;
  committed: PbftCertificate | null;
}

/** Practical Byzantine Fault Tolerance: a key-value store on 3f + 1 replicas, of which f may be Byzantine. */
export interface Pbft {
  options: {
    /** The number of requests between checkpoints. The log has room for twice as many. Default 10. */
    checkpointEvery: number;
    /** The time that a backup waits for a request to execute. Each view change in a row doubles it. Default 200. */
    viewTimeoutMs: number;
    /** The limit of that doubling. Default 800. */
    viewTimeoutMsMax: number;
    /** The interval at which a replica that executes nothing asks for the messages that it has missed. Default 50. */
    statusMs: number;
  };
  durable: {
    view: number;
    /** True from the replica's VIEW-CHANGE until it accepts the NEW-VIEW. */
    isChanging: boolean;
    /** The slots between the water marks. */
    log: Map<number, PbftSlot>;
    lastExecuted: number;
    machine: KeyValueMachine;
    stable: PbftCheckpoint;
    /** The state at the stable checkpoint and at later ones. */
    snapshots: Map<number, KeyValueMachine>;
    /** Each replica's latest VIEW-CHANGE, until that view has begun. */
    viewChanges: Map<string, PbftViewChange>;
    newView: PbftNewView | null;
  };
  volatile: {
    /** Each client's latest request, until it executes. */
    waiting: Map<string, PbftRequest>;
    /** The pre-prepares that have overtaken the NEW-VIEW, by sequence number. */
    early: Map<number, PbftProposal>;
    isTimerRunning: boolean;
    /** The number of view changes since a request last executed. */
    failedViews: number;
  };
  messages: {
    Forward: { request: PbftRequest };
    PrePrepare: PbftProposal;
    Prepare: { vote: PbftVote };
    Commit: { vote: PbftVote };
    Checkpoint: { vote: PbftVote };
    ViewChange: { signed: PbftViewChange };
    NewView: { signed: PbftNewView };
    Status: { view: number; isChanging: boolean; lastExecuted: number; stable: number };
    CatchUp: { stable: PbftCheckpoint; snapshot: KeyValueMachine | null; committed: PbftCertificate[] };
  };
  /** The payload of `status` is `lastExecuted` at the time when it was set. */
  timers: { view: void; status: number };
  requests: KeyValueRequests;
  bugs: 'accepts-second-pre-prepare' | 'votes-ignore-digest' | 'view-change-omits-prepared';
}

export type Replica = Node<Pbft>;

export const PAPER = 'Castro, Liskov: Practical Byzantine Fault Tolerance (OSDI 1999)';
