import type { Value } from '../../engine/history.js';
import type { ConsistencyResult } from '../consistency/consistency.js';
import type { LinearizabilityResult } from '../linearizability/verdict.js';
import type { Picture } from '../report/evidence-data.js';
import type { FormatOptions } from '../report/format-verdict.js';
import type { TransactionsResult } from '../transactions/transactions.js';
import type { WorkloadResult } from '../workloads/workload.js';

/** The result of any checker, in a uniform shape. `kind` identifies the checker and the type of `result`. */
export type Judgement =
  | Judged<'linearizability', LinearizabilityResult>
  | Judged<'levels', ConsistencyResult>
  | Judged<'transactions', TransactionsResult>
  | Judged<'workload', WorkloadResult>;

/** A check result, with methods that render it as text, as JSON and as a diagram. */
export interface Judged<Kind extends string, Result> {
  readonly kind: Kind;
  readonly result: Result;
  readonly verdict: 'ok' | 'violation' | 'undecided';
  /** A description of each level that was checked, such as `linearizable (kv, 40 operations)`. */
  readonly judged: readonly string[];
  /** The violations found. Empty unless the verdict is `violation`. */
  readonly breaches: readonly Breach[];
  /** The reason for an `undecided` verdict, or null for any other verdict. */
  readonly open: string | null;
  /**
   * Set if the verdict is `undecided` because the history was empty or would have passed vacuously. `open` gives the
   * reason.
   */
  readonly isUnanswered?: true;
  /**
   * Returns the proof of an `ok` verdict: an order of operations per key, or a commit order. The list is empty if the
   * checker does not produce a proof.
   */
  readonly orders: () => readonly FoundOrder[];
  /** Formats the result for a terminal. */
  readonly text: (options?: FormatOptions) => string;
  /** Returns the result in the form that `splitbrain check --json` prints. */
  readonly report: () => JudgementReport;
  /** Returns the title and findings for a timeline diagram. */
  readonly picture: () => Picture;
}

/** A sequential order in which the operations could have taken effect. */
export interface FoundOrder {
  /** The key whose operations are ordered, or an empty string for an order of all operations. */
  readonly of: string;
  /**
   * The operations, identified by the `index` of their invocation. An operation that takes effect in two steps appears
   * twice.
   */
  readonly operations: readonly number[];
}

/** One violation, described in a sentence. */
export interface Breach {
  /** The violated level or the name of the anomaly. */
  readonly property: string;
  readonly message: string;
  /** The `index` of the event at which the violation appears. Undefined if no evidence was requested. */
  readonly at: number | undefined;
  readonly evidence: {
    readonly key?: Value;
    /** The operations involved, identified by the `index` of their invocation. */
    readonly operations: readonly number[];
    /** If `operations` has only the one that fits nowhere: the other operations of the counterexample. */
    readonly others?: readonly number[];
    readonly explanation?: string;
  };
}

/** A check result in the form that `splitbrain check --json` prints. */
export interface JudgementReport {
  readonly verdict: 'ok' | 'violation' | 'undecided';
  readonly model: string;
  readonly consistency: string;
  readonly operations: number;
  readonly violations: readonly ReportedPart[];
  readonly keys: readonly ReportedPart[];
  readonly steps: number;
  readonly memoryBytes: number;
  readonly exhausted: string | null;
  /** Each kind of check adds its own fields. */
  readonly [more: string]: unknown;
}

/** The verdict for one key, level or anomaly. */
interface ReportedPart {
  readonly verdict: 'ok' | 'violation' | 'undecided';
  readonly operations: number;
  readonly [more: string]: unknown;
}
