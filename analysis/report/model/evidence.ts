import { isRecord } from '../../../base/objects.js';
import type { TraceFooter } from '../../../engine/index.js';
import type { OutcomeComparison } from '../../../harness/check/outcome-comparison.js';

/** The fields of `Violation.evidence` that reports and the visualizer use. A checker may add others. */
export interface PageEvidence {
  /** The operations that cannot be ordered, each identified by the `index` of its invocation in the history. */
  readonly operations?: readonly number[];
  /** The further operations of the counterexample. */
  readonly others?: readonly number[];
  /** The key that the violation is about. */
  readonly key?: unknown;
  /** A short explanation of why the operations cannot be ordered. */
  readonly explanation?: string;
  readonly comparison?: OutcomeComparison;
}

export function readEvidence(evidence: unknown): PageEvidence {
  if (!isRecord(evidence)) return {};
  const { operations, others, key, explanation, comparison } = evidence;
  return {
    ...(Array.isArray(operations) && { operations: numbersIn(operations) }),
    ...(Array.isArray(others) && { others: numbersIn(others) }),
    ...(key === undefined ? {} : { key }),
    ...(typeof explanation === 'string' ? { explanation } : {}),
    ...(isComparison(comparison) && { comparison }),
  };
}

function numbersIn(items: readonly unknown[]): number[] {
  return items.filter((item) => typeof item === 'number');
}

function isComparison(value: unknown): value is OutcomeComparison {
  const areLines = (...lists: unknown[]): boolean =>
    lists.every((list) => Array.isArray(list) && list.every((line) => typeof line === 'string'));
  const isOrder = (one: unknown): boolean => isRecord(one) && areLines([one['order']], one['actual'], one['serial']);
  if (!isRecord(value)) return false;
  const { requests, orders, notes } = value;
  return areLines(requests, notes) && Array.isArray(orders) && orders.every(isOrder);
}

export function comparisonIn({ violations }: Pick<TraceFooter, 'violations'>): OutcomeComparison | undefined {
  return readEvidence(violations[0]?.evidence).comparison;
}

/** Returns the invocation indices of all operations that a violation's evidence names. */
export function markedOperations(footer: TraceFooter): ReadonlySet<number> {
  return new Set(footer.violations.flatMap((violation) => readEvidence(violation.evidence).operations ?? []));
}

/** Returns the marked operations, and the others that are needed to prove them inconsistent. */
export function counterexampleOperations(footer: TraceFooter): ReadonlySet<number> {
  const others = footer.violations.flatMap((violation) => readEvidence(violation.evidence).others ?? []);
  return new Set([...markedOperations(footer), ...others]);
}
