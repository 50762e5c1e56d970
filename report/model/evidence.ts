import type { TraceFooter } from '../../engine/index.js';
import { isObject } from './json-object.js';

/** The fields of `Violation.evidence` that the visualizer uses. A checker may add others. */
export interface PageEvidence {
  /** The operations that cannot be ordered, each identified by the `index` of its invocation in the history. */
  readonly operations?: readonly number[];
  /** The key that the violation is about. */
  readonly key?: unknown;
  /** A short explanation of why the operations cannot be ordered. */
  readonly explanation?: string;
}

export function readEvidence(evidence: unknown): PageEvidence {
  if (!isObject(evidence)) return {};
  const { operations, key, explanation } = evidence;
  return {
    ...(Array.isArray(operations)
      ? { operations: operations.filter((item): item is number => typeof item === 'number') }
      : {}),
    ...(key === undefined ? {} : { key }),
    ...(typeof explanation === 'string' ? { explanation } : {}),
  };
}

/** Returns the invocation indices of all operations that a violation's evidence names. */
export function markedOperations(footer: TraceFooter): ReadonlySet<number> {
  return new Set(footer.violations.flatMap((violation) => readEvidence(violation.evidence).operations ?? []));
}
