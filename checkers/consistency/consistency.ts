import type { History } from '../../engine/history.js';
import { operationsOf, type Operation } from '../history/operation.js';
import { HistoryError } from '../history/well-formed.js';
import { BudgetMeter, DEFAULT_BUDGET, type Spent } from '../budget.js';
import type { LinearizabilityResult } from '../linearizability/verdict.js';
import { assertKnownOperations, counts, type AnyModel } from '../models/model.js';
import { CollectionHistory, collectionHistory } from './collections/collection-history.js';
import type { ConsistencyOptions } from './consistency-options.js';
import { measureConvergence, type Convergence } from './registers/convergence.js';
import { counterHistory } from './counters/counter-history.js';
import { evidenceOf, type LevelEvidence } from './evidence.js';
import {
  consistencyLattice,
  CONSISTENCY_LEVELS,
  consistencyNamed,
  impliesConsistency,
  LEVEL_NAMES,
  type ConsistencyLevel,
} from './levels.js';
import type { Unjudged } from './finding.js';
import { LevelChecker } from './level-checker.js';
import type { LevelOutcome } from './level-outcome.js';
import { registerHistory, RegisterHistory } from './registers/register-history.js';
import { RepeatedValues } from './registers/repeated-values.js';
import { measureElementStaleness } from './collections/stale-elements.js';
import type { LongestOrder } from './sequential/sequential-search.js';
import { measureStaleness, type Staleness } from './registers/staleness.js';
import { historyForMachine } from '../models/history-for.js';
import { withFewestStates } from '../models/ignoring-order.js';
import { withRealOperations } from '../models/own-steps.js';

/** The verdict for one consistency level. */
export interface LevelVerdict {
  readonly level: ConsistencyLevel;
  readonly verdict: 'ok' | 'violation' | 'undecided';
  /**
   * Set if this verdict follows from the verdict for another level: either a weaker level that is violated, or a
   * stronger level that holds.
   */
  readonly follows?: ConsistencyLevel;
  /** For a `violation`, a small sub-history that demonstrates it. Absent if the verdict follows from another level. */
  readonly evidence?: LevelEvidence;
  /** The reason for an `undecided` verdict. */
  readonly unjudged?: Unjudged;
  /**
   * The longest valid order that the search found, if it ended as `undecided`. For `linearizable`, see
   * `ConsistencyResult.linearizability` instead.
   */
  readonly longest?: LongestOrder;
  /**
   * The resources used to check this level, including the search for evidence. Absent if the verdict was inferred from
   * another level without a check, or if the level could not be checked.
   */
  readonly spent?: Spent;
}

/**
 * The result of `consistency`. `steps` is the total over all levels, and `memoryBytes` is the peak of any one level.
 */
export interface ConsistencyResult extends Spent {
  /** `violation` if any requested level is violated, otherwise `undecided` if any is undecided. */
  readonly verdict: 'ok' | 'violation' | 'undecided';
  readonly model: string;
  /** The number of operations checked, excluding those that definitely failed. */
  readonly operations: number;
  /** The verdict for each requested level. */
  readonly levels: readonly LevelVerdict[];
  /** The strongest of the requested levels that hold. A level is left out if a stronger requested level also holds. */
  readonly strongest: readonly ConsistencyLevel[];
  /**
   * The measured staleness of the reads. Null if the history does not consist of reads and updates of registers, sets
   * or lists, or is too large for the step budget.
   */
  readonly staleness: Staleness | null;
  /**
   * The measured convergence time. Null if the history does not consist of register reads and writes, or is too large
   * for the step budget.
   */
  readonly convergence: Convergence | null;
  /** The full result for `linearizable`, if that level had to be checked. */
  readonly linearizability?: LinearizabilityResult;
}

/**
 * Checks which consistency levels a history satisfies. The levels are defined in
 * `docs/reference/checkers-consistency.md`. Those below `sequential` are checked in polynomial time.
 * Both `violation` and `ok` are exact. If a value is written to a key more than once, a read does not identify the
 * write it saw, and some levels may be `undecided`.
 *
 * @throws HistoryError if the history is malformed, does not match the model, or has operations other than reads and
 *   writes when a requested level needs those.
 * @throws UnknownConsistencyError if a level name is unknown.
 * @example
 * ```ts
 * import { consistency, kv, readHistory } from 'splitbrain/checkers';
 *
 * // Process 2 misses a write that process 1 has already completed.
 * const { history } = readHistory(`
 * {:process 1 :type :invoke :f :write :key :x :value 1}
 * {:process 1 :type :ok :f :write :key :x :value 1}
 * {:process 2 :type :invoke :f :read :key :x :value nil}
 * {:process 2 :type :ok :f :read :key :x :value nil}
 * `);
 * consistency(history, kv, { levels: ['sequential'] }).verdict; // => "ok"
 * consistency(history, kv, { levels: ['linearizable'] }).verdict; // => "violation"
 * ```
 */
export function consistency(history: History, model: AnyModel, options: ConsistencyOptions = {}): ConsistencyResult {
  const viewed = historyForMachine(model, history);
  model.audit?.(viewed);
  const checkWith = (watched: AnyModel, limits: ConsistencyOptions): ConsistencyResult =>
    checkLevels(viewed, watched, limits);
  return withRealOperations(model, (watched) => withFewestStates(watched, viewed.length, options, checkWith));
}

function checkLevels(history: History, model: AnyModel, options: ConsistencyOptions): ConsistencyResult {
  const levels = [...new Set((options.levels ?? CONSISTENCY_LEVELS).map(consistencyNamed))];
  const operations = operationsOf(history);
  assertKnownOperations(model, operations);
  const clients =
    collectionHistory(model, operations) ??
    counterHistory(model, operations) ??
    readsAndWrites(model, operations, options.levels);
  const budget = { ...DEFAULT_BUDGET, ...options.budget };
  const judge = new LevelChecker(history, model, operations, clients, budget, options);
  const verdicts = new Map<ConsistencyLevel, LevelVerdict>();
  // Start with the weakest level. If a level is violated, so is every stronger level, and the same minimal evidence
  // applies.
  for (const level of LEVEL_NAMES.toReversed()) {
    if (!levels.includes(level)) continue;
    const below = [...verdicts.values()].find(
      (weaker) => weaker.verdict === 'violation' && impliesConsistency(level, weaker.level),
    );
    verdicts.set(
      level,
      below === undefined ? checkLevel(level) : { level, verdict: 'violation', follows: below.follows ?? below.level },
    );
  }
  const settled = levels.map((level) => resolveByStrongerLevel(verdicts.get(level) as LevelVerdict, verdicts));
  const holding = settled.filter(({ verdict }) => verdict === 'ok').map(({ level }) => level);
  const measurable = clients !== undefined && clients.weight <= budget.steps ? clients : undefined;
  return {
    verdict: settled.some(({ verdict }) => verdict === 'violation')
      ? 'violation'
      : settled.some(({ verdict }) => verdict === 'undecided')
        ? 'undecided'
        : 'ok',
    model: model.name,
    operations: operations.filter((operation) => counts(model, operation)).length,
    levels: settled,
    strongest: consistencyLattice.strongestOf(holding),
    staleness:
      measurable instanceof CollectionHistory
        ? measureElementStaleness(measurable)
        : measurable instanceof RegisterHistory
          ? measureStaleness(measurable.repeats ? new RepeatedValues(measurable).chosen('return') : measurable)
          : null,
    convergence: measurable instanceof RegisterHistory ? measureConvergence(measurable) : null,
    steps: settled.reduce((sum, { spent }) => sum + (spent?.steps ?? 0), 0),
    memoryBytes: settled.reduce((most, { spent }) => Math.max(most, spent?.memoryBytes ?? 0), 0),
    ...(judge.linearizability !== undefined && { linearizability: judge.linearizability }),
  };

  function checkLevel(level: ConsistencyLevel): LevelVerdict {
    const meter = new BudgetMeter(budget, options.shouldStop);
    const verdict = verdictOf(level, judge.judge(level, meter), meter);
    if (verdict.unjudged === 'operations') return verdict;
    const { steps, memoryBytes } = (level === 'linearizable' ? judge.linearizability : undefined) ?? meter.spent;
    return { ...verdict, spent: { steps, memoryBytes } };
  }

  function verdictOf(level: ConsistencyLevel, outcome: LevelOutcome, meter: BudgetMeter): LevelVerdict {
    if (outcome === 'ok') return { level, verdict: 'ok' };
    if ('unjudged' in outcome) return { level, verdict: 'undecided', ...outcome };
    if (options.evidence === false) return { level, verdict: 'violation' };
    const evidence =
      'explain' in outcome
        ? outcome.explain()
        : evidenceOf(outcome, level, meter, (part) => judge.again(level, part, meter));
    return { level, verdict: 'violation', ...(evidence !== undefined && { evidence }) };
  }
}

const ANY_OPERATIONS: readonly ConsistencyLevel[] = ['strict-linearizable', 'linearizable', 'sequential'];

/**
 * Converts the history to register reads and writes. If the history contains other kinds of operation, returns
 * undefined, or throws a `HistoryError` if the caller explicitly requested a level that only supports reads and writes.
 */
function readsAndWrites(
  model: AnyModel,
  operations: readonly Operation[],
  named: readonly ConsistencyLevel[] | undefined,
): RegisterHistory | undefined {
  try {
    return registerHistory(model, operations);
  } catch (error) {
    const needed = named?.some((level) => !ANY_OPERATIONS.includes(level)) ?? false;
    if (needed || !(error instanceof HistoryError)) throw error;
    return undefined;
  }
}

/** Resolves an undecided level to `ok` if a stronger level holds. */
function resolveByStrongerLevel(verdict: LevelVerdict, all: ReadonlyMap<ConsistencyLevel, LevelVerdict>): LevelVerdict {
  if (verdict.verdict !== 'undecided') return verdict;
  const above = [...all.values()].find(
    ({ level, verdict: v }) => v === 'ok' && impliesConsistency(level, verdict.level),
  );
  if (above === undefined) return verdict;
  const { level, spent } = verdict;
  return { level, verdict: 'ok', follows: above.level, ...(spent !== undefined && { spent }) };
}
