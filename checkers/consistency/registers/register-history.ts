import { HistoryError, type HistoryProblem } from '../../history/well-formed.js';
import type { Operation } from '../../history/operation.js';
import { isPure, type AnyModel } from '../../models/model.js';
import { ValueMap } from '../../value-map.js';
import { sameValue } from '../../values.js';
import { ClientHistory } from '../client-history.js';

/**
 * Sentinel values for `RegisterHistory.from`: the read returned the initial value, or a value that was never written.
 */
export const INITIAL = -1;
export const THIN_AIR = -2;

/**
 * A history of reads and writes. If every value is written to a key at most once, each read identifies the write it
 * saw; otherwise see `RepeatedValues`.
 *
 * Incomplete reads, and indeterminate writes whose value was never read, are dropped because they cannot affect the
 * verdict. An indeterminate write whose value was read is treated as having taken effect.
 */
export class RegisterHistory extends ClientHistory {
  /** For each read, the index of the write it saw, or INITIAL or THIN_AIR. */
  readonly from: Int32Array;
  readonly firstSource: Int32Array;
  readonly sources: Int32Array;
  readonly weight: number;
  /** True if some value was written twice, or if the initial value was written. */
  readonly repeats: boolean;

  /**
   * @param saw maps each ambiguous read to the write that it is assumed to have seen, or to undefined if it is assumed
   *   to have seen the initial value.
   */
  constructor(
    model: AnyModel,
    operations: readonly Operation[],
    leftOut: readonly Operation[],
    private readonly saw?: ReadonlyMap<Operation, Operation | undefined>,
  ) {
    super(model, operations, leftOut, (operation) => !isPure(model, operation));
    const n = (this.weight = operations.length);
    this.from = new Int32Array(n).fill(THIN_AIR);
    this.firstSource = new Int32Array(n + 1);
    this.sources = new Int32Array(n);
    const writers = this.keys.map(() => new ValueMap<number>());
    let repeats = false;
    for (const [i, operation] of operations.entries()) {
      if (this.writes[i] === 0) continue;
      const ofKey = writers[this.key[i] as number] as ValueMap<number>;
      const written = model.rule(operation.f)?.writes?.(operation);
      // If several writes have the same value, prefer an indeterminate write, because it may have been the last to take
      // effect.
      const before = ofKey.get(written);
      repeats ||= before !== undefined || sameValue(written, model.init(operation.key));
      if (before === undefined || operations[before]?.outcome === 'ok') ofKey.set(written, i);
    }
    this.repeats = repeats;
    const numbers = new Map(saw === undefined ? [] : operations.map((operation, i) => [operation, i]));
    let count = 0;
    for (const [i, operation] of operations.entries()) {
      this.firstSource[i] = count;
      if (this.writes[i] === 1) continue;
      const seen = model.rule(operation.f)?.reads?.(operation);
      const writer =
        saw?.has(operation) === true
          ? numbers.get(saw.get(operation) as Operation)
          : (writers[this.key[i] as number] as ValueMap<number>).get(seen);
      this.from[i] = writer ?? (sameValue(seen, model.init(operation.key)) ? INITIAL : THIN_AIR);
      if (writer !== undefined) this.sources[count++] = writer;
    }
    this.firstSource[n] = count;
  }

  /**
   * Returns a sub-history that contains only the given operations. A read is also dropped if the write that it saw is
   * not among them.
   */
  part(keep: readonly number[]): RegisterHistory {
    const kept = new Set(keep);
    const chosen = keep.filter((i) => {
      const from = this.from[i] as number;
      return this.writes[i] === 1 || from < 0 || kept.has(from);
    });
    return new RegisterHistory(
      this.model,
      chosen.sort((a, b) => a - b).map((i) => this.operations[i] as Operation),
      this.leftOut,
      this.saw,
    );
  }
}

/**
 * Builds a history of reads and writes.
 *
 * @param operations the result of `operationsOf`.
 * @throws HistoryError if an operation is neither a plain read nor a plain write.
 */
export function registerHistory(model: AnyModel, operations: readonly Operation[]): RegisterHistory {
  const problems: HistoryProblem[] = [];
  /** The values read from each key. */
  const read = new ValueMap<ValueMap<true>>();
  const candidates: Operation[] = [];
  const leftOut: Operation[] = [];
  const problem = (operation: Operation, message: string, expected: string, hint: string): void => {
    problems.push({ code: 'bad-input', at: operation.call, index: operation.id, message, expected, hint });
  };
  for (const operation of operations) {
    const rule = model.rule(operation.f);
    const reads = rule?.reads?.(operation);
    const pure = isPure(model, operation);
    const written = pure ? undefined : rule?.writes?.(operation);
    if (operation.outcome === 'failed') {
      if (written !== undefined) leftOut.push(operation);
      continue;
    }
    if (rule?.silent?.(operation) === true) continue;
    if (pure ? operation.outcome === 'ok' && reads === undefined : written === undefined || reads !== undefined) {
      const hint = 'Only linearizable and sequential can be checked with operations other than read and write.';
      problem(operation, `${operation.f} is neither a read nor a write`, 'read and write', hint);
    } else if (pure) {
      if (operation.outcome !== 'ok') continue;
      let ofKey = read.get(operation.key);
      if (ofKey === undefined) read.set(operation.key, (ofKey = new ValueMap()));
      ofKey.set(reads, true);
      candidates.push(operation);
    } else candidates.push(operation);
  }
  if (problems.length > 0) throw new HistoryError(problems);
  const counted = candidates.filter((operation) => {
    if (operation.outcome === 'ok') return true;
    const written = model.rule(operation.f)?.writes?.(operation);
    if (read.get(operation.key)?.get(written) === true) return true;
    leftOut.push(operation);
    return false;
  });
  return new RegisterHistory(model, counted, leftOut);
}
