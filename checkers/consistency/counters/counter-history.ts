import type { Operation } from '../../history/operation.js';
import type { AnyModel } from '../../models/model.js';
import { ClientHistory } from '../client-history.js';

/** The operations on one counter. */
export interface Counted {
  readonly initial: number;
  /**
   * The amount that every update adds, or undefined if the amounts differ. When they are all equal, the value that a
   * read returns shows how many updates it saw.
   */
  readonly unit: number | undefined;
  readonly updates: readonly number[];
  readonly reads: readonly number[];
}

/** A history of counters. A read reveals the sum of the updates it saw, but not which updates they were. */
export class CounterHistory extends ClientHistory {
  readonly firstSource: Int32Array;
  readonly sources = new Int32Array(0);
  readonly weight: number;
  readonly counters: readonly Counted[];

  constructor(
    model: AnyModel,
    operations: readonly Operation[],
    leftOut: readonly Operation[],
    /** For each operation, the amount added or the value read. */
    readonly amount: readonly number[],
    isUpdate: readonly boolean[],
  ) {
    super(model, operations, leftOut, (_, i) => isUpdate[i] === true);
    this.firstSource = new Int32Array(this.size + 1);
    this.weight = this.size;
    const byKey: number[][] = this.keys.map(() => []);
    for (const i of operations.keys()) (byKey[this.key[i] as number] as number[]).push(i);
    this.counters = byKey.map((ofKey) => {
      const updates = ofKey.filter((i) => this.writes[i] === 1);
      const first = updates[0] === undefined ? 1 : (amount[updates[0]] as number);
      return {
        initial: model.init(operations[ofKey[0] as number]?.key) as number,
        unit: updates.every((i) => amount[i] === first) ? first : undefined,
        updates,
        reads: ofKey.filter((i) => this.writes[i] === 0),
      };
    });
  }

  /** Returns the whole history, because removing an update would invalidate the sums. */
  part(): this {
    return this;
  }

  /**
   * Returns the number of updates that a read saw, assuming that they all add the same amount. The result is fractional
   * if the read is impossible, such as a read of 5 when every update adds 2.
   */
  seen(read: number): number {
    const { initial, unit } = this.counters[this.key[read] as number] as Counted;
    return ((this.amount[read] as number) - initial) / (unit ?? 1);
  }
}

/**
 * Builds a history of counter operations, dropping updates that add zero. Returns undefined if there are operations of
 * any other kind.
 */
export function counterHistory(model: AnyModel, operations: readonly Operation[]): CounterHistory | undefined {
  const counted: Operation[] = [];
  const leftOut: Operation[] = [];
  const amounts: number[] = [];
  const isUpdate: boolean[] = [];
  for (const operation of operations) {
    const rule = model.rule(operation.f);
    if (rule?.pure === true && (operation.outcome !== 'ok' || rule.silent?.(operation) === true)) continue;
    const does = model.gathers?.(operation);
    if (does === undefined || !('sum' in does || 'amount' in does)) return undefined;
    if (operation.outcome === 'failed') leftOut.push(operation);
    else if ('sum' in does || does.amount !== 0) {
      counted.push(operation);
      amounts.push('sum' in does ? does.sum : does.amount);
      isUpdate.push('amount' in does);
    }
  }
  return new CounterHistory(model, counted, leftOut, amounts, isUpdate);
}
