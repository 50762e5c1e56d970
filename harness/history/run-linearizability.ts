import type { AnyModel, Budget, Judgement } from '../../checkers/index.js';
import { orderBeforeDeadlines, orderOfEvents } from '../../checkers/linearizability/proposed-order.js';
import { hasSpans } from '../../checkers/models/steps.js';
import { checkSingleOperations } from '../../checkers/verdict/check.js';
import { ofLinearizability } from '../../checkers/verdict/of-linearizability.js';
import type { History } from '../../engine/index.js';
import { asExecuted, asServed, type ServedHistory } from './as-served.js';
import type { JudgeOptions } from './history-check.js';

const MB = 1024 * 1024;

/**
 * The budget for a user's model, which has no monitor and slow steps. The default would let one seed take many minutes.
 * The limit on memory also bounds the time for states that grow. A search for evidence gets `EVIDENCE_FACTOR` times more.
 */
const OWN_BUDGET = { steps: 100_000, stepsPerEvent: 50, memoryBytes: 16 * MB, memoryBytesPerEvent: 2_000 };
const EVIDENCE_FACTOR = 30;

/** Checks a run's history for linearizability. The nodes' side of it is tried first, but can only pass the run. */
export function checkLinearizability(history: History, model: AnyModel, options: JudgeOptions): Judgement {
  const { evidence, stepsMax, served } = options;
  // A model with a monitor needs no search, and an operation with two steps must not lose only one of them.
  const isSearched = model.monitors === undefined && !hasSpans(model);
  const order = served && isSearched ? orderAsExecuted(served(asExecuted), model) : undefined;
  const passed = served && order === undefined ? passAsServed(served(asServed), model) : undefined;
  if (passed !== undefined) return passed;
  const factor = evidence ? EVIDENCE_FACTOR : 1;
  const budget: Partial<Budget> = model.definedBy === undefined ? {} : ownBudget(history, factor);
  const steps = Math.min(stepsMax ?? Infinity, budget.steps ?? Infinity);
  return checkSingleOperations(history, model, 'linearizable', {
    evidence,
    order,
    budget: steps === Infinity ? budget : { ...budget, steps },
  });
}

function orderAsExecuted({ history, indices }: ServedHistory, model: AnyModel): number[] | undefined {
  const direct = model.definedBy === undefined ? undefined : orderOfEvents(history, model);
  return (direct ?? orderBeforeDeadlines(history, model, ownBudget(history, 1)))?.map((id) => indices[id]!);
}

function passAsServed({ history, indices }: ServedHistory, model: AnyModel): Judgement | undefined {
  const budget = ownBudget(history, 1);
  const judgement = checkSingleOperations(history, model, 'linearizable', { evidence: false, budget });
  if (judgement.verdict !== 'ok' || judgement.kind !== 'linearizability') return undefined;
  const keys = judgement.result.keys.map((key) => ({
    ...key,
    linearisation: key.linearisation!.map((id) => indices[id]!),
  }));
  return ofLinearizability({ ...judgement.result, keys });
}

function ownBudget({ length }: History, factor: number): Budget {
  return {
    steps: factor * (OWN_BUDGET.steps + OWN_BUDGET.stepsPerEvent * length),
    memoryBytes: factor * OWN_BUDGET.memoryBytes + OWN_BUDGET.memoryBytesPerEvent * length,
  };
}
