import type { Operation } from '../history/operation.js';

/**
 * Returns a predicate that recognizes failures which reveal something about the state. It matches an error that starts
 * with one of `names`, such as `mismatch` or `[:precondition-failed "expected 1, had 0"]`. It also matches an error
 * that starts with the Maelstrom error `code`, such as `[22 "expected 1, had 0"]`.
 */
export function failedWith(names: readonly string[], code?: number): (operation: Operation) => boolean {
  const named = `\\[?[:"]*(?:${names.join('|')})\\b`;
  const coded = code === undefined ? '' : `|\\[${code}\\b|${code}$`;
  const says = new RegExp(`^(?:${named}${coded})`);
  return ({ outcome, error }) => outcome === 'failed' && error !== undefined && says.test(error);
}
