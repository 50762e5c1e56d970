import type { Value } from '../../../engine/history.js';
import type { Operation } from '../../history/operation.js';
import { partitionPoint } from '../../partition-point.js';
import { ValueMap } from '../../value-map.js';
import { sameValue } from '../../values.js';
import { RegisterHistory } from './register-history.js';

/** The writes of one value, in invocation order. */
interface Writers {
  readonly writes: number[];
  /** Entry i is the write that completed last among `writes[0]` to `writes[i]`. */
  readonly returnedLast: number[];
}

/**
 * Handles histories in which a value is written more than once, or in which a client writes the initial value. A read
 * of such a value is ambiguous, because it does not identify the write it saw. A level is violated if the unambiguous
 * reads alone violate it. The level holds if the reads can be matched to writes in a way that satisfies it.
 */
export class RepeatedValues {
  private readonly byKey: readonly ValueMap<Writers>[];

  constructor(private readonly whole: RegisterHistory) {
    this.byKey = whole.keys.map(() => new ValueMap<Writers>());
    for (let i = 0; i < whole.size; i++) {
      if (whole.writes[i] === 0) continue;
      const ofKey = this.byKey[whole.key[i] as number] as ValueMap<Writers>;
      let writers = ofKey.get(this.valueOf(i));
      if (writers === undefined) ofKey.set(this.valueOf(i), (writers = { writes: [], returnedLast: [] }));
      const last = writers.returnedLast.at(-1);
      const isLast = last === undefined || this.operation(i).return >= this.operation(last).return;
      writers.writes.push(i);
      writers.returnedLast.push(isLast ? i : last);
    }
  }

  private operation(i: number): Operation {
    return this.whole.operations[i] as Operation;
  }

  private valueOf(i: number): Value | undefined {
    const { model, writes } = this.whole;
    const rule = model.rule(this.operation(i).f);
    return writes[i] === 1 ? rule?.writes?.(this.operation(i)) : rule?.reads?.(this.operation(i));
  }

  private writersOf(i: number): Writers {
    return (this.byKey[this.whole.key[i] as number] as ValueMap<Writers>).get(this.valueOf(i)) ?? NO_WRITERS;
  }

  private wasThere(i: number): boolean {
    return sameValue(this.valueOf(i), this.whole.model.init(this.operation(i).key));
  }

  private isRepeated(i: number): boolean {
    return this.writersOf(i).writes.length + (this.wasThere(i) ? 1 : 0) > 1;
  }

  private isUnanswered(i: number): boolean {
    return this.whole.writes[i] === 1 && this.operation(i).outcome !== 'ok';
  }

  /**
   * True if some indeterminate write has a repeated value. A read of that value may have seen a different write, so the
   * indeterminate write could still take effect after the read.
   */
  get mayComeLate(): boolean {
    return this.whole.operations.some((_, i) => this.isUnanswered(i) && this.isRepeated(i));
  }

  /**
   * Returns the unambiguous part of the history. It leaves out all reads of a repeated value, and all indeterminate
   * writes of one.
   */
  certain(): RegisterHistory {
    const { writes } = this.whole;
    return this.only((i) => !this.isRepeated(i) || (writes[i] === 1 && !this.isUnanswered(i)));
  }

  /**
   * Matches each ambiguous read to a write that it may have seen. The candidates are the writes of the same value that
   * were invoked before the read returned. `latest` selects either the candidate that was invoked last (`call`) or the
   * one that completed last (`return`). For levels that check each read separately against real time, `return` is
   * always the most favourable choice.
   */
  chosen(latest: 'call' | 'return'): RegisterHistory {
    const { whole } = this;
    const saw = new Map<Operation, Operation | undefined>();
    for (let i = 0; i < whole.size; i++) {
      if (whole.writes[i] === 1 || !this.isRepeated(i)) continue;
      const { writes, returnedLast } = this.writersOf(i);
      const called = this.calledBefore(writes, this.operation(i).return);
      // If no write of this value had been invoked yet, the read saw either the initial value or a future write.
      const source = called > 0 ? (latest === 'call' ? writes : returnedLast)[called - 1] : writes[0];
      const isInitial = called === 0 && this.wasThere(i);
      saw.set(this.operation(i), isInitial ? undefined : this.operation(source as number));
    }
    const seen = new Set(saw.values());
    return this.only((i) => !this.isUnanswered(i) || !this.isRepeated(i) || seen.has(this.operation(i)), saw);
  }

  /** Counts the writes invoked before the given history position. */
  private calledBefore(writes: readonly number[], place: number): number {
    return partitionPoint(writes, (write) => this.operation(write).call < place);
  }

  private only(isIn: (i: number) => boolean, saw?: ReadonlyMap<Operation, Operation | undefined>): RegisterHistory {
    const { model, operations, writes, leftOut } = this.whole;
    const kept = operations.filter((_, i) => isIn(i));
    const out = operations.filter((_, i) => writes[i] === 1 && !isIn(i));
    return new RegisterHistory(model, kept, [...leftOut, ...out], saw);
  }
}

const NO_WRITERS: Writers = { writes: [], returnedLast: [] };
