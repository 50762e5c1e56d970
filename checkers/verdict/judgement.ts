import type { Value } from '../../engine/history.js';
import type { ConsistencyResult } from '../consistency/consistency.js';
import type { LinearizabilityResult } from '../linearizability/verdict.js';
import type { Picture } from '../report/evidence-data.js';
import type { FormatOptions } from '../report/format-verdict.js';
import type { TransactionsResult } from '../transactions/transactions.js';
import type { WorkloadResult } from '../workloads/workload.js';

/** The verdict of any checker on a history. `kind` names the checker, and with it the type of `result`. */
export type Judgement =
  | Judged<'linearizability', LinearizabilityResult>
  | Judged<'levels', ConsistencyResult>
  | Judged<'transactions', TransactionsResult>
  | Judged<'workload', WorkloadResult>;

/** One verdict, and every way to tell it: as text, as JSON, as a picture, and as findings of a run. */
export interface Judged<Kind extends string, Result> {
  readonly kind: Kind;
  readonly result: Result;
  readonly verdict: 'ok' | 'violation' | 'undecided';
  /** One text for each level that was judged: `linearizable (kv, 40 operations)`. */
  readonly judged: readonly string[];
  /** Each thing that is broken; empty unless the verdict is `violation`. */
  readonly breaches: readonly Breach[];
  /** Why the verdict is `undecided`; null where it is not. */
  readonly open: string | null;
  /** The verdict is `undecided` because the check had no input or compared nothing; `open` has the reason. */
  readonly isUnanswered?: true;
  /** The proof of a verdict `ok`: an order of operations for each key, or one of commits. Empty if the checker found none. */
  readonly orders: () => readonly FoundOrder[];
  readonly text: (options?: FormatOptions) => string;
  readonly report: () => JudgementReport;
  readonly picture: () => Picture;
}

/** An order in which operations can have taken effect, one after the other. */
export interface FoundOrder {
  /** The key whose operations are ordered; empty for an order of all operations. */
  readonly of: string;
  /** By the `index` of their invocations; twice where an operation spans two moments. */
  readonly operations: readonly number[];
}

/** One broken promise, told in a sentence. */
export interface Breach {
  /** The level that does not hold. */
  readonly property: string;
  readonly message: string;
  /** The `index` of the event at which it shows; undefined where no evidence was looked for. */
  readonly at: number | undefined;
  readonly evidence: {
    readonly key?: Value;
    /** By the `index` of their invocations. */
    readonly operations: readonly number[];
    readonly explanation?: string;
  };
}

/** A verdict as `splitbrain check --json` prints it. */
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
  /** Each kind of verdict adds fields of its own. */
  readonly [more: string]: unknown;
}

/** A key, a level or an anomaly with its own verdict. */
export interface ReportedPart {
  readonly verdict: 'ok' | 'violation' | 'undecided';
  readonly operations: number;
  readonly [more: string]: unknown;
}
