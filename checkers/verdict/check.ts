import type { History } from '../../engine/history.js';
import { consistency } from '../consistency/consistency.js';
import type { ConsistencyOptions } from '../consistency/consistency-options.js';
import { consistencyNamed } from '../consistency/levels.js';
import { linearizable, type CheckOptions } from '../linearizability/linearizable.js';
import { counts, type AnyModel } from '../models/model.js';
import { transactions, type TransactionOptions } from '../transactions/transactions.js';
import type { Workload, WorkloadOptions } from '../workloads/workload.js';
import type { Judgement } from './judgement.js';
import { ofLevels } from './of-levels.js';
import { ofLinearizability } from './of-linearizability.js';
import { ofTransactions } from './of-transactions.js';
import { ofWorkload } from './of-workload.js';
import { nothingCompared } from './undecided.js';
import { whyOperationsVacuous, whyTransactionsVacuous, whyUnanswered } from './vacuity.js';

/** How operations on objects are to be judged, besides the level. */
export type OperationsOptions = Omit<ConsistencyOptions, 'levels'> & Pick<CheckOptions, 'everyKey'> & Strictness;

interface Strictness {
  /**
   * A history without any answer is always `undecided`. With this option, as in `splitbrain check` and in scenarios, so is one whose answers test nothing:
   * no read succeeded, no write took effect, or the level constrains none of its operations.
   */
  readonly requireComparison?: boolean;
}

/**
 * Judges a history of operations on objects by a level of consistency, or by `all`.
 *
 * @throws HistoryError, UnknownConsistencyError
 * @example
 * judgeOperations(history, kv, 'linearizable').verdict;      // 'ok', 'violation' or 'undecided'
 * judgeOperations(history, kv, 'all').text();                // and as a person reads it
 */
export function judgeOperations(
  history: History,
  model: AnyModel,
  level: string,
  options: OperationsOptions = {},
): Judgement {
  const judgement = judgeLevel(history, model, level, options);
  return unlessVacuous(judgement, level, () =>
    options.requireComparison === true
      ? whyOperationsVacuous(history, model, level)
      : whyUnanswered(history, (operation) => counts(model, operation)),
  );
}

/** A check that compared nothing is `undecided`. With `all`, some levels may be reported as holding although the verdict is not `ok`. */
function unlessVacuous(judgement: Judgement, level: string | undefined, why: () => string | null): Judgement {
  const claimsToHold = judgement.verdict === 'ok' || (judgement.verdict === 'undecided' && level === 'all');
  const reason = claimsToHold ? why() : null;
  return reason === null ? judgement : nothingCompared(judgement, reason);
}

function judgeLevel(history: History, model: AnyModel, level: string, options: OperationsOptions): Judgement {
  if (level === 'linearizable') return ofLinearizability(linearizable(history, model, { evidence: true, ...options }));
  const levels = level === 'all' ? {} : { levels: [consistencyNamed(level)] };
  return ofLevels(consistency(history, model, { ...options, ...levels }), level);
}

/**
 * Judges a history of transactions by a level of isolation, or by `all`.
 *
 * @throws HistoryError, UnknownLevelError
 */
export function judgeTransactions(history: History, options: TransactionOptions & Strictness): Judgement {
  const judgement = ofTransactions(transactions(history, options));
  return unlessVacuous(judgement, options.consistency, () =>
    options.requireComparison === true
      ? whyTransactionsVacuous(history, options)
      : whyUnanswered(history, ({ outcome }) => outcome === 'ok'),
  );
}

/**
 * Judges a history of a workload, such as `bank`.
 *
 * @throws HistoryError
 */
export function judgeWorkload(history: History, workload: Workload, options?: WorkloadOptions): Judgement {
  return ofWorkload(workload.judge(history, options));
}
