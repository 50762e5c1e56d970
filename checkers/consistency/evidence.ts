import type { ShownOperation } from '../linearizability/verdict.js';
import type { BudgetMeter } from '../budget.js';
import type { Operation } from '../history/operation.js';
import type { Broken, Finding, PatternName, Unjudged } from './finding.js';
import type { ConsistencyLevel } from './levels.js';
import type { ClientHistory } from './client-history.js';
import { CounterHistory } from './counters/counter-history.js';
import { minimisePart } from './minimise.js';

/**
 * Evidence that a consistency level is violated. It is plain data, and identifies operations by the `index` of their
 * invocation.
 */
export interface LevelEvidence {
  /** The kind of violation. The causal patterns are named as in Bouajjani et al. (POPL 2017, Table 1). */
  readonly pattern: PatternName;
  /** A description of the violation. */
  readonly says: string;
  /** A sub-history that violates the level on its own. */
  readonly operations: readonly ShownOperation[];
  /** A cycle of ordering constraints, each with its explanation. Empty if the pattern is not a cycle. */
  readonly steps: readonly {
    readonly from: number;
    readonly to: number;
    readonly type: string;
    readonly says: string;
  }[];
  /** True if the sub-history is minimal: removing any operation makes the violation disappear. */
  readonly minimal: boolean;
}

// Evidence for these levels is not minimized. They depend on which operations happened in a time interval, so
// removing operations could create a false violation. Evidence for counters is not minimized either, because removing
// an update changes the sums.
const TIME_BASED_LEVELS: readonly ConsistencyLevel[] = [
  'eventual',
  'strong-eventual',
  'regular',
  'bounded-staleness',
  'safe',
];

/** Minimizes the evidence for a violated level. */
export function evidenceOf(
  { finding, history }: Broken,
  level: ConsistencyLevel,
  meter: BudgetMeter,
  check: (part: ClientHistory) => Finding | Unjudged | undefined,
): LevelEvidence {
  if (TIME_BASED_LEVELS.includes(level) || history instanceof CounterHistory) {
    return shown(
      history,
      finding,
      [...new Set(finding.involved)].sort((a, b) => a - b),
      false,
    );
  }
  let minimal = true;
  const small = minimisePart({ part: history, finding }, (part) => {
    const found = meter.out ?? check(part);
    if (typeof found !== 'string') return found;
    minimal = false;
    return undefined;
  });
  return shown(small.part, small.finding, [...small.part.operations.keys()], minimal);
}

function shown(history: ClientHistory, finding: Finding, members: readonly number[], minimal: boolean): LevelEvidence {
  const id = (i: number): number => history.operations[i]!.id;
  return {
    pattern: finding.pattern,
    says: finding.says,
    operations: members.map((i) => shownOperation(history.operations[i] as Operation, history.text(i))),
    steps: finding.steps.map(({ from, to, type, says }) => ({ from: id(from), to: id(to), type, says })),
    minimal,
  };
}

export function shownOperation(operation: Operation, text: string): ShownOperation {
  const { id, process, node, f, input, output, outcome, call, invokedAt, returnedAt } = operation;
  return {
    id,
    process,
    ...(node !== undefined && { node }),
    text,
    f,
    input,
    ...(output !== undefined && { output }),
    outcome,
    call,
    return: operation.return === Infinity ? null : operation.return,
    invokedAt,
    returnedAt: returnedAt ?? null,
  };
}
