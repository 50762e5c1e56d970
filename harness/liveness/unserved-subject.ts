import type { HistoryEvent, Micros, RunResult } from '../../engine/index.js';
import type { LaggingReplica } from '../../engine/nodes/replica-positions.js';
import type { Stall } from './stalls.js';

/** A subject that a run has not shown to be served. It follows the run's continuation, and then gives its answer. */
export interface UnservedSubject {
  /** Equal for the same subject in other runs, whatever the names of its key or its node. */
  readonly cause: string;
  /** The kind of request and the key that probes must ask for, if any. */
  readonly request?: string | undefined;
  readonly key?: string | undefined;
  /** True if the subject must first get time without any requests. */
  readonly needsIdleTime?: boolean;
  /** Receives the end of each operation. */
  see?(outcome: HistoryEvent): void;
  /** Returns true while going on could change the answer. */
  poll(moment: Moment): boolean;
  /** True once the subject is stuck unless it is served after all. */
  seemsStuck(moment: Moment): boolean;
  /** @param withoutFaults makes the same run without its faults; undefined if that is impossible or pointless */
  conclude(moment: Moment, withoutFaults: () => RunResult | undefined): SubjectResult;
}

/** The state of a continuation at one poll. */
export interface Moment {
  readonly now: Micros;
  /** The time at which the continuation began. */
  readonly start: Micros;
  /** The time at which the probes began; Infinity until then. */
  readonly probingSince: Micros;
  /** A subject is stuck only after this long: many times the limit, and longer than the system's longest timer. */
  readonly horizon: Micros;
  readonly lagging: readonly LaggingReplica[];
}

/**
 * The answer for a subject that was not served in time:
 * - `late`: it was served after the limit, with the same faults in place.
 * - `stuck`: it was never served, although clients kept asking.
 * - `by design`: it was never served, but the scenario does not claim that it would be.
 * - `excused`: a request is exempt, or depends on a scripted request that a fault took away.
 * - `blocking`: a request also waits for ever without faults.
 * - `idle`: a replica stayed behind only while nothing was added to the log.
 * - `not checked`: nobody asked often enough, or the continuation ended too soon.
 */
export type Answer = 'late' | 'stuck' | 'by design' | 'excused' | 'blocking' | 'idle' | 'not checked';

/** A kind of request, or a kind with one key, that a continuation has never served. */
export interface StuckAttempts {
  readonly request: string;
  readonly key: string | undefined;
  /** Its outcomes in the continuation. */
  readonly failures: readonly HistoryEvent[];
}

export interface SubjectResult {
  readonly answer: Answer;
  readonly cause: string;
  /** The subject, and what the run itself has shown. */
  readonly stall: Stall;
  /** The result of the continuation, as a clause. Null if no probe asked for the subject. */
  readonly sequel: string | null;
  /** True if the result deserves a warning. */
  readonly isReported: boolean;
  /** True if the subject is not checked because the continuation ended too soon. */
  readonly isCutShort?: boolean;
  /** The evidence with which `excuseRequests` compares its control runs. */
  readonly stuck?: StuckAttempts;
  /** The line with which the scenario would exempt the request. */
  readonly exemptionLine?: string;
}
