import type { RecordedViolation } from '../../../engine/index.js';
import type { Attempt } from '../../../harness/search-entry.js';

/** A violation in any run of a seed. */
export interface LedgerEntry extends Attempt {
  readonly violation: RecordedViolation;
  /** Makes the same run again. */
  readonly recurs: () => boolean;
  /**
   * The meaning of a violation that recurs, in a seed that otherwise passes. It is a mere warning only if the run had a
   * fault that the scenario excludes.
   */
  readonly ifRecurring: 'failure' | 'question' | 'warning' | 'cleared';
}

/** The part of a seed's ledger that strategies see. */
export interface ViolationLog {
  record(...entries: readonly LedgerEntry[]): void;
  /** Makes runs that other seeds will share, and returns their entries, for those seeds to record too. */
  entriesOf<Value>(makeRuns: () => Value): { readonly value: Value; readonly entries: readonly LedgerEntry[] };
}
