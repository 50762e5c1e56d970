import type { NodeSelector } from '../selectors/node-selector.js';
import type { HistoryEvent } from '../history.js';
import type { Plain } from '../protocol/shape.js';
import type { Micros } from '../time.js';

/** The error of a final read for which the nodes or the client program have no function. */
export const NOT_IMPLEMENTED = 'not implemented';

/** A request of the final phase. If its `args` contain `$key`, it is sent once for each key that was written. */
export interface FinalRead {
  readonly request: string;
  readonly args?: Plain;
  /** Repeats the request until it returns null or fails with `empty`, as is needed to drain a queue. */
  readonly untilEmpty?: boolean;
  /** Sends the request once with each of the arguments that clients have given it in this run, in place of `args`. */
  readonly asSent?: boolean;
}

/** The requests with which clients read everything at the end of a run. */
export interface FinalReads {
  readonly operations: readonly FinalRead[];
  /** The nodes to read from, as in the workload's `target`. */
  readonly target:
    | 'leader'
    | 'random'
    | 'sticky'
    | 'pinned'
    | 'nearest'
    | 'failover'
    | { readonly nodes: NodeSelector };
}

/** An operation of the workload that has ended, with its arguments and result as the node saw them. */
export interface EndedOperation {
  readonly request: string;
  readonly args: Plain;
  readonly type: 'ok' | 'fail' | 'info';
  readonly result: Plain;
  /** The node that was asked last. */
  readonly node: string;
}

/** The last phase of a run, which begins at `until`: the workload stops, the faults end, and clients read everything. */
export interface FinalPhaseConfig extends FinalReads {
  /** The pause before each call of the invariants' `afterRecovery`. These calls precede the reads, which are optional. */
  readonly recoveryPauses?: readonly Micros[];
  /** The pause before each round of reads. The first begins when the last fault and the last operation have ended. */
  readonly pauses: readonly Micros[];
  /** False for a user's own check. The read of a built-in one has `key: $key` even if the workload has no keys. */
  readonly isBuiltInCheck: boolean;
  /** True if every client must read. Otherwise, it is enough that each node is read. */
  readonly needsEveryClient: boolean;
  /** The part whose calls show whether its replicas agree. Default: the clients' history does. */
  readonly convergingPart?: string | undefined;
  /** True if no further round is needed after the one that began at `since`. */
  hasConverged(history: readonly HistoryEvent[], since: Micros): boolean;
  /** True if a request may change its keys, so that they must be read. */
  isUpdate(request: string): boolean;
  /** Called after each client operation. If it returns true, the phase begins at once and the run ends as `stopped`. */
  beginsEarly?(): boolean;
}

/** The state of a run at the end of its workload, and the outcome of the final reads that followed. */
export interface FinalPhaseResult {
  /** The time at which the workload ended. */
  readonly from: Micros;
  /** `RunResult.quietSince` at that time. */
  readonly quietSince: Micros;
  /** `RunResult.hasMajority` at that time. */
  readonly hasMajority: boolean;
  /** False if the run ended before the reads did. */
  readonly isOver: boolean;
  /** The time at which the last round of reads began, or null if none has. */
  readonly readsFrom: Micros | null;
  /** The number of distinct reads that the last round needed. */
  readonly reads: number;
  /** The number of those reads that at least one node answered. */
  readonly answered: number;
  /** The last of those reads that failed, or null if none did. */
  readonly failure: { readonly request: string; readonly error: string } | null;
}
