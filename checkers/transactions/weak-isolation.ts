import type { History } from '../../engine/history.js';
import type { Budget, Exhausted, Spent } from '../budget.js';
import type { Anomaly } from './anomaly.js';
import type { WeakLevel } from './levels.js';
import { breaks, transactions } from './transactions.js';
import type { TransactionKind } from './transaction.js';

/** @deprecated Use `TransactionsResult`. */
export interface WeakIsolationResult extends Spent {
  readonly verdict: 'ok' | 'violation' | 'undecided';
  readonly consistency: WeakLevel;
  readonly kind: TransactionKind;
  readonly transactions: number;
  readonly anomalies: readonly Anomaly[];
  readonly exhausted?: Exhausted;
}

/** @deprecated Use `TransactionOptions`. */
export interface WeakIsolationOptions {
  readonly kind?: TransactionKind | 'auto';
  readonly budget?: Partial<Budget>;
  /** Polled every few thousand steps. Return true to cancel the check. */
  readonly shouldStop?: () => boolean;
}

/** @deprecated Use `transactions(history, { consistency: level })`. */
export function weakIsolation(
  history: History,
  level: WeakLevel,
  options: WeakIsolationOptions = {},
): WeakIsolationResult {
  const result = transactions(history, { ...options, consistency: level });
  const { verdict, kind, transactions: count, steps, memoryBytes, exhausted } = result;
  return {
    verdict,
    consistency: level,
    kind,
    transactions: count,
    anomalies: result.anomalies.filter((anomaly) => breaks(anomaly, level)),
    steps,
    memoryBytes,
    ...(exhausted !== undefined && { exhausted }),
  };
}
