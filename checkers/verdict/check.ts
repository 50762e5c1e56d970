import type { History } from '../../engine/history.js';
import { consistency } from '../consistency/consistency.js';
import type { ConsistencyOptions } from '../consistency/consistency-options.js';
import { consistencyNamed } from '../consistency/levels.js';
import { withGroupsInSteps } from '../history/group-key.js';
import { linearizable, type CheckOptions } from '../linearizability/linearizable.js';
import type { AnyModel } from '../models/model.js';
import { MERGED_LISTS, mergedListsAsRegisters } from '../transactions/merged-lists.js';
import {
  breaks,
  transactions,
  type TransactionOptions,
  type TransactionsResult,
} from '../transactions/transactions.js';
import { eachGroup } from '../workloads/each-key.js';
import type { Workload, WorkloadOptions } from '../workloads/workload.js';
import type { Judgement } from './judgement.js';
import { ofLevels } from './of-levels.js';
import { ofLinearizability } from './of-linearizability.js';
import { ofTransactions } from './of-transactions.js';
import { ofWorkload } from './of-workload.js';
import { nothingCompared } from './undecided.js';
import { whyOperationsVacuous, whyTransactionsVacuous } from './vacuity.js';

/** The options for checking a history of operations, apart from the level. */
export type OperationsOptions = Omit<ConsistencyOptions, 'levels'> & Pick<CheckOptions, 'everyKey' | 'order'>;

/**
 * Checks a history of operations against one consistency level, or `all`. The verdict is `undecided` if the history
 * would pass vacuously, because no read succeeded, no write took effect, or the level constrains none of its
 * operations.
 *
 * @throws HistoryError if the history is malformed or does not match the model.
 * @throws UnknownConsistencyError if the level is unknown.
 */
export function checkSingleOperations(
  history: History,
  model: AnyModel,
  level: string,
  options: OperationsOptions = {},
): Judgement {
  const judgement = checkLevel(history, model, level, options);
  return unlessVacuous(judgement, level, () => whyOperationsVacuous(history, model, level));
}

/**
 * Changes an `ok` verdict to `undecided` if the history passed only because it tested nothing. When all levels were
 * requested, an `undecided` result is rewritten too, because it may still report that some levels hold.
 */
function unlessVacuous(judgement: Judgement, level: string | undefined, why: () => string | null): Judgement {
  const claimsToHold = judgement.verdict === 'ok' || (judgement.verdict === 'undecided' && level === 'all');
  const reason = claimsToHold ? why() : null;
  return reason === null ? judgement : nothingCompared(judgement, reason);
}

function checkLevel(history: History, model: AnyModel, level: string, options: OperationsOptions): Judgement {
  if (level === 'linearizable') return ofLinearizability(linearizable(history, model, { evidence: true, ...options }));
  const levels = level === 'all' ? {} : { levels: [consistencyNamed(level)] };
  return ofLevels(consistency(history, model, { ...options, ...levels }), level);
}

/**
 * Checks a history of transactions against one isolation level, or `all`.
 *
 * @throws HistoryError if the history is malformed.
 * @throws UnknownLevelError if the level is unknown.
 */
export function checkTransactions(whole: History, options: TransactionOptions): Judgement {
  const history = withGroupsInSteps(whole);
  const judgement = ofTransactions(withMergedLists(history, options));
  return unlessVacuous(judgement, options.consistency, () => whyTransactionsVacuous(history, options));
}

/** Like `transactions`, except that lists may diverge under causal consistency. */
function withMergedLists(history: History, options: TransactionOptions): TransactionsResult {
  const result = transactions(history, options);
  const { consistency: level, counts, kind } = result;
  const diverges = level === 'causal' && 'incompatible-order' in counts && !('duplicate-append' in counts);
  const registers = diverges ? mergedListsAsRegisters(history) : null;
  if (registers === null) return result;
  const merged = transactions(registers, { ...options, kind: 'rw-register', initial: null, linearizableKeys: false });
  // The translation is valid only for this level.
  const anomalies = merged.anomalies.filter((one) => breaks(one, 'causal'));
  return {
    ...merged,
    kind,
    anomalies,
    phenomena: result.phenomena,
    assumptions: [MERGED_LISTS],
    ...(merged.verdict === 'violation'
      ? { strongest: result.strongest, not: result.not, notAlso: result.notAlso }
      : { strongest: ['causal'], not: [], notAlso: [] }),
    levels: merged.levels.filter((one) => one.level === 'causal'),
    counts: Object.fromEntries(anomalies.map(({ name }) => [name, merged.counts[name]])),
  };
}

/**
 * Checks the history of a workload, such as `bank`.
 *
 * @throws HistoryError if the history is malformed or belongs to another workload.
 */
export function checkWorkload(history: History, workload: Workload, options?: WorkloadOptions): Judgement {
  return ofWorkload(eachGroup(workload).judge(history, options));
}
