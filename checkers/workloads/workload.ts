import type { History, HistoryEvent, Value } from '../../engine/history.js';
import { Allowance, DEFAULT_BUDGET, type Budget, type Exhausted, type Spent } from '../budget.js';
import type { Operation } from '../history/operation.js';
import { HistoryError } from '../history/well-formed.js';
import { noWriteApplied } from '../verdict/vacuity.js';
import { isRecord } from '../values.js';

/** A test as Jepsen and Maelstrom run it: clients do certain operations, and certain things must never be seen. */
export interface Workload<Options extends object = object> {
  readonly name: string;
  /** Other names of the same. */
  readonly also?: readonly string[];
  /** One sentence for lists. */
  readonly summary: string;
  /** What is looked for, by its published name, each with what it means. */
  readonly anomalies: Readonly<Record<string, string>>;
  /** @throws HistoryError when the history is not well-formed, or its operations are others. */
  readonly judge: (history: History, options?: Options & WorkloadOptions) => WorkloadResult;
  /** Is this invocation one that only this workload has? Then the history need not be called by its name. */
  readonly knows?: (event: HistoryEvent) => boolean;
  /** What each text behind the name sets, in `bank:100,overdraft`; undefined for others. */
  readonly parameter?: (text: string) => Options | undefined;
}

export interface WorkloadOptions {
  readonly budget?: Partial<Budget>;
  /** Asked every few thousand steps. */
  readonly shouldStop?: () => boolean;
}

/** One thing that was found. */
export interface WorkloadFinding {
  readonly anomaly: string;
  /** In a sentence, with values. */
  readonly says: string;
  /** By the `index` of their invocations. */
  readonly operations: readonly number[];
}

export interface WorkloadResult extends Spent {
  readonly workload: string;
  readonly verdict: 'ok' | 'violation' | 'undecided';
  /** Operations of the workload; others are passed over. */
  readonly operations: number;
  /** What breaks the workload's promise; of each anomaly the first few. */
  readonly findings: readonly WorkloadFinding[];
  /** How often each anomaly was found. */
  readonly counts: Readonly<Record<string, number>>;
  /** What else there is to know, and breaks nothing: `3 recovered: never acknowledged, but read`. */
  readonly notes: readonly string[];
  /** Why the verdict is undecided. */
  readonly open?: string;
  /** The verdict is undecided because the history has nothing that the workload could compare. */
  readonly comparedNothing?: true;
  readonly exhausted?: Exhausted;
}

const SHOWN_OF_EACH = 4;

/** Gathers what one workload finds, within its budget. */
export class WorkloadFindings {
  readonly notes: string[] = [];
  /** Why nothing can be said, unless something is broken. */
  open: string | undefined;
  private readonly findings: WorkloadFinding[] = [];
  private readonly counts = new Map<string, number>();
  private readonly allowance: Allowance;
  private exhausted: Exhausted | undefined;
  private isVacuous = false;

  constructor({ budget, shouldStop }: WorkloadOptions) {
    this.allowance = new Allowance({ ...DEFAULT_BUDGET, ...budget }, shouldStop);
  }

  /** @param says is only asked for what is shown. */
  add(anomaly: string, operations: readonly number[], says: () => string): void {
    const count = (this.counts.get(anomaly) ?? 0) + 1;
    this.counts.set(anomaly, count);
    if (count <= SHOWN_OF_EACH) this.findings.push({ anomaly, says: says(), operations });
  }

  /** Records that the history has nothing to compare, which makes the verdict undecided unless something is broken. */
  comparedNothing(reason: string): void {
    this.open = reason;
    this.isVacuous = this.exhausted === undefined;
  }

  /** Records that nothing was compared if there are writes, none of them was acknowledged, and no read has observed one. */
  requireWrite(writes: readonly Pick<Operation, 'outcome'>[], isObserved: boolean): void {
    if (writes.length === 0 || isObserved || writes.some(({ outcome }) => outcome === 'ok')) return;
    this.comparedNothing(noWriteApplied(writes));
  }

  /** Counts what is about to be looked at and kept. @returns false where there is no room for it: then no more is looked at. */
  take(steps: number, bytes = 0): boolean {
    this.exhausted ??= this.allowance.take(steps, bytes);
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
      ...this.allowance.spent,
      ...(undecided && open !== undefined && { open }),
      ...(undecided && this.isVacuous && { comparedNothing: true }),
      ...(undecided && exhausted !== undefined && { exhausted }),
    };
  }
}

/**
 * The operations of these names; others, such as those that set a test up, are passed over.
 *
 * @throws HistoryError where there are only others.
 */
export function operationsNamed(all: readonly Operation[], names: readonly string[], workload: string): Operation[] {
  const found = all.filter(({ f }) => names.includes(f));
  const first = all[0];
  if (found.length > 0 || first === undefined) return found;
  throw badOperation(first, `${first.f} is no operation of ${workload}`, names.join(', '));
}

/** Where the last of these ended for its client. One without an answer was given up some time after its call, which is what is known. */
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
      hint: 'docs/reference/checkers-workloads.md shows each workload.',
    },
  ]);
}

/** The entries of a map, of JSON or EDN; the places and items of a list; undefined for anything else. */
export function entriesOf(value: Value | undefined): readonly (readonly [Value, Value])[] | undefined {
  if (Array.isArray(value)) return (value as readonly Value[]).map((item, i) => [i, item]);
  if (!isRecord(value) || value['#set'] !== undefined) return undefined;
  // An EDN map with keys that are no texts (`readJepsen`).
  const pairs = value['#map'];
  if (pairs === undefined) return Object.entries(value);
  const sound = Array.isArray(pairs) && pairs.every((pair) => Array.isArray(pair) && pair.length === 2);
  return sound ? (pairs as unknown as readonly (readonly [Value, Value])[]) : undefined;
}

/** The items of a list or of a set; undefined for anything else. */
export function itemsOf(value: Value | undefined): readonly Value[] | undefined {
  if (value === null) return [];
  if (Array.isArray(value)) return value as readonly Value[];
  const items = isRecord(value) ? value['#set'] : undefined;
  return Array.isArray(items) ? (items as readonly Value[]) : undefined;
}
