import type { FinalRead } from '../../engine/clients/final-reads-config.js';
import type { History, HistoryEvent, Value } from '../../engine/history.js';
import type { Micros } from '../../engine/time.js';
import type { NotChecked } from '../../engine/trace/record.js';
import { BudgetMeter, DEFAULT_BUDGET, type Budget, type Exhausted, type Spent } from '../budget.js';
import type { Operation } from '../history/operation.js';
import type { Signature } from '../history/signature.js';
import { HistoryError } from '../history/well-formed.js';
import { noWriteApplied } from '../verdict/vacuity.js';
import { isValueRecord } from '../values.js';

/** A test in the style of Jepsen and Maelstrom: a set of client operations and the anomalies that must not occur. */
export interface Workload<Options extends object = object> {
  readonly name: string;
  /** Alternative names for the workload. */
  readonly also?: readonly string[];
  /** A one-line description for listings. */
  readonly summary: string;
  /**
   * The requests that the workload reads in a run, with their arguments and replies.
   *
   * @internal
   */
  readonly signature?: Signature;
  /** The operations that can read everything, best first. */
  readonly reads?: readonly string[];
  /**
   * If no single operation reads everything: the requests that do so together, in order.
   *
   * @internal
   */
  readonly finalRequests?: readonly FinalRead[];
  /**
   * True if a lost reply can leave the verdict open, as that of a dequeue does.
   *
   * @internal
   */
  readonly needsLostReplies?: boolean;
  /**
   * True if an operation continues from the earlier ones of its process.
   *
   * @internal
   */
  readonly followsClients?: boolean;
  /** If reads may be stale: the anomaly that shows that the final reads were still stale. */
  readonly divergence?: string;
  /**
   * True if updates and reads go to opposite ends of an asynchronous system. Only final reads can then show a loss, and
   * the calls to one part cannot be checked alone.
   */
  readonly isEndToEnd?: boolean;
  /** The anomalies that the workload detects, keyed by their published names, each with a description. */
  readonly anomalies: Readonly<Record<string, string>>;
  /**
   * Checks a history.
   *
   * @throws HistoryError if the history is not well-formed or has none of this workload's operations.
   */
  readonly judge: (history: History, options?: Options & WorkloadOptions) => WorkloadResult;
  /** Returns true if the invocation is specific to this workload. Used to detect a history's workload automatically. */
  readonly knows?: (event: HistoryEvent) => boolean;
  /**
   * Parses one parameter, such as `100` or `overdraft` in `bank:100,overdraft`. Returns undefined if it is not
   * supported.
   */
  readonly parameter?: (text: string) => Options | undefined;
}

/** The options that every workload accepts. */
export interface WorkloadOptions {
  /** Limits for the whole check. Omitted limits come from `DEFAULT_BUDGET`. */
  readonly budget?: Partial<Budget>;
  /** Polled every few thousand steps. Return true to cancel the check. */
  readonly shouldStop?: () => boolean;
  /**
   * For `set-full`, `pn-counter` and `pipeline`: the time by which all replicas must have converged. Every read that
   * begins at or after this time is a final read, and earlier reads may be stale. By default, only the latest reads are
   * final, and in `pipeline` none is.
   */
  readonly settledAtUs?: Micros;
}

/** One anomaly found in a workload. */
export interface WorkloadFinding {
  /** The name of the anomaly, a key of `Workload.anomalies`. */
  readonly anomaly: string;
  /** A one-sentence description with the values involved. */
  readonly says: string;
  /** The operations involved, by the `index` of their invocation. */
  readonly operations: readonly number[];
}

/** The result of checking a workload. */
export interface WorkloadResult extends Spent {
  readonly workload: string;
  readonly verdict: 'ok' | 'violation' | 'undecided';
  /** The number of operations that belong to the workload. Other operations are ignored. */
  readonly operations: number;
  /** The violations found, limited to the first few of each anomaly. */
  readonly findings: readonly WorkloadFinding[];
  /** The number of occurrences of each anomaly. */
  readonly counts: Readonly<Record<string, number>>;
  /** Observations that are not violations, such as `3 recovered: never acknowledged, but read`. */
  readonly notes: readonly string[];
  /** The limits of the check that this history came near. */
  readonly notChecked?: readonly NotChecked[];
  /** The notes that the report of a run shows beside the number of operations. */
  readonly measured?: readonly string[];
  /** For `set-full` without keys: the time that each element took to appear in all later reads, in ascending order. */
  readonly stableLatenciesUs?: readonly Micros[];
  /** The reason for an `undecided` verdict. */
  readonly open?: string;
  /**
   * Set if the verdict is `undecided` because the history contains nothing to check, for example because there were no
   * reads.
   */
  readonly comparedNothing?: true;
  /** The resource that ran out, if that is why the verdict is `undecided`. */
  readonly exhausted?: Exhausted;
}

/** The reason why a check with `settledAtUs` had no final read to examine. */
export const NO_SETTLED_READ = 'no read succeeded after the replicas had had time to converge';

const SHOWN_OF_EACH = 4;

/** Collects the anomalies of one workload check and tracks its budget. */
export class WorkloadFindings {
  readonly notes: string[] = [];
  readonly notChecked: NotChecked[] = [];
  /** The reason for an undecided verdict. It is ignored if there is a violation. */
  open: string | undefined;
  private readonly findings: WorkloadFinding[] = [];
  private readonly counts = new Map<string, number>();
  private readonly meter: BudgetMeter;
  private exhausted: Exhausted | undefined;
  private isVacuous = false;

  constructor({ budget, shouldStop }: WorkloadOptions) {
    this.meter = new BudgetMeter({ ...DEFAULT_BUDGET, ...budget }, shouldStop);
  }

  /**
   * Records one occurrence of an anomaly.
   *
   * @param says builds the description. It is called only if the finding is kept as an example.
   */
  add(anomaly: string, operations: readonly number[], says: () => string): void {
    const count = (this.counts.get(anomaly) ?? 0) + 1;
    this.counts.set(anomaly, count);
    if (count <= SHOWN_OF_EACH) this.findings.push({ anomaly, says: says(), operations });
  }

  /**
   * Records that the history contains nothing for this workload to check. The verdict is then `undecided`, unless a
   * violation was found.
   */
  comparedNothing(reason: string): void {
    this.open = reason;
    this.isVacuous = this.exhausted === undefined;
  }

  /** Marks the check as vacuous if writes were attempted, but none was acknowledged or observed by a read. */
  requireWrite(writes: readonly Pick<Operation, 'outcome'>[], isObserved: boolean): void {
    if (writes.length === 0 || isObserved || writes.some(({ outcome }) => outcome === 'ok')) return;
    this.comparedNothing(noWriteApplied(writes));
  }

  /** Charges the budget for upcoming work. Returns false if the budget has run out, now or in an earlier call. */
  take(steps: number, bytes = 0): boolean {
    this.exhausted ??= this.meter.take(steps, bytes);
    return this.exhausted === undefined;
  }

  result(workload: string, operations: number): WorkloadResult {
    const { findings, notes, exhausted, open } = this;
    const broken = findings.length > 0;
    const undecided = !broken && (exhausted !== undefined || open !== undefined);
    return {
      workload,
      verdict: broken ? 'violation' : undecided ? 'undecided' : 'ok',
      operations,
      findings,
      counts: Object.fromEntries(this.counts),
      notes,
      ...(this.notChecked.length > 0 && { notChecked: this.notChecked }),
      ...this.meter.spent,
      ...(undecided && open !== undefined && { open }),
      ...(undecided && this.isVacuous && { comparedNothing: true }),
      ...(undecided && exhausted !== undefined && { exhausted }),
    };
  }
}

/**
 * Returns the operations with the given names, ignoring others such as setup operations.
 *
 * @throws HistoryError if the history has operations but none with these names.
 */
export function operationsNamed(all: readonly Operation[], names: readonly string[], workload: string): Operation[] {
  const found = all.filter(({ f }) => names.includes(f));
  const first = all[0];
  if (found.length > 0 || first === undefined) return found;
  throw badOperation(first, `${first.f} is not an operation of the ${workload} workload`, names.join(', '));
}

/**
 * Returns the history position at which the last of these operations ended. An indeterminate operation has no known
 * end, so the position of its invocation is used instead.
 */
export function endOf(operations: readonly Operation[]): number {
  return operations.reduce((last, { call, return: at }) => Math.max(last, at === Infinity ? call : at), -1);
}

export function badOperation({ call, id }: Operation, message: string, expected: string): HistoryError {
  return new HistoryError([
    {
      code: 'bad-input',
      at: call,
      index: id,
      message,
      expected,
      hint: 'docs/reference/checkers-workloads.md describes each workload.',
    },
  ]);
}

/** Returns the entries of a JSON or EDN map, or the indices and items of a list. Returns undefined for other values. */
export function entriesOf(value: Value | undefined): readonly (readonly [Value, Value])[] | undefined {
  if (Array.isArray(value)) return (value as readonly Value[]).map((item, i) => [i, item]);
  if (!isValueRecord(value) || value['#set'] !== undefined) return undefined;
  // An EDN map with non-string keys, as encoded by `readJepsen`.
  const pairs = value['#map'];
  if (pairs === undefined) return Object.entries(value);
  const sound = Array.isArray(pairs) && pairs.every((pair) => Array.isArray(pair) && pair.length === 2);
  return sound ? (pairs as unknown as readonly (readonly [Value, Value])[]) : undefined;
}

/** Returns the items of a list or a set, treating null as empty. Returns undefined for other values. */
export function itemsOf(value: Value | undefined): readonly Value[] | undefined {
  if (value === null) return [];
  if (Array.isArray(value)) return value as readonly Value[];
  const items = isValueRecord(value) ? value['#set'] : undefined;
  return Array.isArray(items) ? (items as readonly Value[]) : undefined;
}
