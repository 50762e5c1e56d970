import {
  certificateFault,
  commitOrderFault,
  CONSISTENCY_LEVELS,
  DEFAULT_BUDGET,
  evidenceData,
  HistoryError,
  isolationLevels,
  modelNamed,
  models,
  workloadNamed,
  workloadOf,
  workloads,
  type Budget,
  type EvidenceData,
  type IsolationLevel,
  type Judgement,
  type ReadHistory,
  type StalenessBound,
  type TransactionKind,
  type TransactionOptions,
  type Workload,
} from '../checkers/index.js';
import { locateProblems } from '../checkers/formats/read-history.js';
import { judgeOperations, judgeTransactions, judgeWorkload } from '../checkers/judgement/judge.js';
import { countsTime } from '../checkers/transactions/levels.js';
import type { Micros, Value } from '../engine/index.js';
import { InternalError, UsageError } from '../engine/errors.js';
import { nearest } from './nearest.js';
import { judgeTransactionsWithout, judgeWithout, type JudgedWith } from './history-beginnings.js';

/** What a history is to be judged by, as it was asked for. */
export interface Asked {
  readonly model: string | undefined;
  readonly consistency: string | undefined;
  readonly staleness?: StalenessBound | undefined;
  readonly settleUs?: Micros | undefined;
  /** What objects hold at first; undefined: their reads tell. */
  readonly initial?: Value | undefined;
  readonly nil?: 'absent' | 'unknown' | undefined;
  readonly budget?: Partial<Budget>;
  readonly everyKey?: boolean;
  readonly shouldStop: () => boolean;
}

/** `model` is the one that operations were judged with; transactions have the `initial` values of their registers instead. */
export type Judged =
  | JudgedWith
  | { readonly judgement: Judgement; readonly model: undefined; readonly initial?: TransactionOptions['initial'] };

const KINDS: readonly TransactionKind[] = ['list-append', 'rw-register'];
const ALL = 'all';
const STRONGEST_WITHOUT_TIMES = 'strong-session-serializable';

/**
 * Judges a history as what it is: of a workload where the model is one or none but that has such
 * operations, of transactions where its operations are called `txn` or the
 * model is a kind of transactions, else of the model's operations.
 *
 * @throws UsageError for unknown levels, a missing model, and problems of the history, at the lines where they stand.
 */
export function judgeHistory(read: ReadHistory, shown: string, asked: Asked): Judged {
  const ofTransactions =
    asked.model === undefined
      ? read.history.some(({ f }) => f === 'txn')
      : KINDS.includes(asked.model as TransactionKind);
  const workload = asked.model === undefined ? workloadOf(read.history) : workloadNamed(asked.model);
  if (workload !== undefined) return located(read, shown, () => judgeAsWorkload(read, workload, asked));
  return located(read, shown, () => (ofTransactions ? judgeAsTransactions(read, asked) : judgeObjects(read, asked)));
}

/** The strongest level that a history with or without times can be judged by. */
export function usualIsolationLevel(hasTimes: boolean): IsolationLevel {
  return hasTimes ? 'strict-serializable' : STRONGEST_WITHOUT_TIMES;
}

/** What a picture of the verdict shows. */
export function evidenceOf({ judgement, model }: Judged, history: ReadHistory['history']): EvidenceData {
  return evidenceData({ history, judgement, model });
}

/** @throws UnknownModelError, WorkloadParameterError */
export function knownModel(name: string): void {
  if (KINDS.includes(name as TransactionKind) || workloadNamed(name) !== undefined) return;
  modelNamed(name, [...KINDS, ...workloads.map((workload) => workload.name)]);
}

function judgeAsWorkload({ history }: ReadHistory, workload: Workload, asked: Asked): Judged {
  refuseUnused(asked, `${workload.name} is a workload`);
  if (asked.consistency !== undefined) {
    const hint = `leave --consistency out: ${workload.name} defines the properties itself`;
    throw new UsageError('consistency', `${workload.name} is a workload, and has no levels`, hint);
  }
  const judgement = judgeWorkload(history, workload, { budget: asked.budget ?? {}, shouldStop: asked.shouldStop });
  return { judgement, model: undefined };
}

function judgeAsTransactions({ history, hasTimes }: ReadHistory, asked: Asked): Judged {
  refuseUnused({ ...asked, initial: undefined }, 'the operations are transactions, which take null for nothing');
  const level = asked.consistency ?? usualIsolationLevel(hasTimes);
  const known = [...Object.keys(isolationLevels), ALL];
  checkLevel(level, known, 'isolation level', CONSISTENCY_LEVELS, 'of single operations');
  if (!hasTimes && level !== ALL && countsTime(level as IsolationLevel))
    throw new UsageError(
      'consistency',
      `${level} needs the order in real time, and this history has the order of each session only`,
      `the strongest level for it is ${STRONGEST_WITHOUT_TIMES}`,
    );
  const judge = (initial: TransactionOptions['initial']): Judgement =>
    judgeTransactions(history, {
      kind: (asked.model as TransactionKind | undefined) ?? 'auto',
      consistency: level as IsolationLevel | typeof ALL,
      hasTimes,
      initial,
      budget: asked.budget ?? {},
      shouldStop: asked.shouldStop,
    });
  return { ...judgeTransactionsWithout(history, asked.initial, judge), model: undefined };
}

function judgeObjects({ history }: ReadHistory, asked: Asked): Judged {
  if (asked.model === undefined) {
    const names = [...models, ...workloads].map(({ name }) => name).join(', ');
    throw new UsageError('model', 'the model of the operations is missing', `--model one of: ${names}`);
  }
  const level = asked.consistency ?? 'linearizable';
  checkLevel(level, [...CONSISTENCY_LEVELS, ALL], 'consistency level', Object.keys(isolationLevels), 'of transactions');
  const { staleness, settleUs, budget = {}, everyKey = false, shouldStop } = asked;
  const options = {
    everyKey,
    shouldStop,
    ...(staleness && { staleness }),
    ...(settleUs !== undefined && { settleUs }),
  };
  // Judged again from another initial value, it has the steps that are left.
  let steps = budget.steps ?? DEFAULT_BUDGET.steps;
  return judgeWithout(history, modelNamed(asked.model), asked, (model) => {
    const judgement = judgeOperations(history, model, level, { ...options, budget: { ...budget, steps } });
    if (judgement.kind === 'linearizability') steps = Math.max(0, steps - judgement.result.steps);
    return judgement;
  });
}

/**
 * Has a verdict confirmed from its certificate: any on linearizability, and of transactions that a level holds.
 *
 * @returns whether it was; nothing undecided can be.
 */
export function certify(judged: Judged, { history }: ReadHistory): boolean {
  const fault = certified(judged, history);
  if (typeof fault === 'boolean') return fault;
  throw new InternalError(`the verdict ${judged.judgement.verdict} was not confirmed: ${fault}`);
}

/** @returns whether there is a certificate, or what is wrong with it. */
function certified(judged: Judged, history: ReadHistory['history']): boolean | string {
  const { judgement, model } = judged;
  if (judgement.verdict === 'undecided') return false;
  if (judgement.kind === 'linearizability' && model !== undefined)
    return certificateFault(history, model, judgement.result) ?? true;
  if (judgement.kind !== 'transactions' || judgement.verdict === 'violation') return false;
  const { levels, consistency, kind } = judgement.result;
  const initial = 'initial' in judged ? judged.initial : undefined;
  const asked = levels.filter(({ level }) => consistency === ALL || level === consistency);
  for (const { level, certificate } of asked) {
    const fault =
      certificate === undefined
        ? 'no order of commits'
        : commitOrderFault(history, level, certificate, { kind, initial });
    if (fault !== undefined) return `${level}: ${fault}`;
  }
  return true;
}

/** What would be given for nothing. */
function refuseUnused({ initial, nil }: Asked, why: string): void {
  const option = initial !== undefined ? 'initial' : nil !== undefined ? 'nil' : undefined;
  if (option === undefined) return;
  throw new UsageError(
    option,
    `--${option} has no meaning here: ${why}`,
    'Models of registers, keys and counters take it.',
  );
}

function checkLevel(
  given: string,
  known: readonly string[],
  what: string,
  others: readonly string[],
  ofWhat: string,
): void {
  if (known.includes(given)) return;
  const hint = others.includes(given) ? `${given} is a level ${ofWhat}` : nearest(given, known);
  throw new UsageError('consistency', `there is no ${what} ${JSON.stringify(given)}`, hint);
}

/** Problems of the history as a whole, such as an answer to nothing, at the lines where they stand. */
function located<T>(read: ReadHistory, file: string, judge: () => T): T {
  try {
    return judge();
  } catch (error) {
    if (!(error instanceof HistoryError)) throw error;
    throw new UsageError('history', locateProblems(error.problems, read, file).join('\n'), error.hint);
  }
}
