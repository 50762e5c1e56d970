import type { Operation } from '../history/operation.js';

/**
 * Returns a predicate for failures that reveal something about the state. It matches the start of the error, as in
 * `mismatch` or `[:precondition-failed "expected 1, had 0"]`, or a Maelstrom error code, as in `[22 "expected 1, had
 * 0"]`.
 */
export function failedWith(names: readonly string[], code?: number): (operation: Operation) => boolean {
  const named = `\\[?[:"]*(?:${names.join('|')})\\b`;
  const coded = code === undefined ? '' : `|\\[${code}\\b|${code}$`;
  const says = new RegExp(`^(?:${named}${coded})`);
  return ({ outcome, error }) => outcome === 'failed' && error !== undefined && says.test(error);
}
