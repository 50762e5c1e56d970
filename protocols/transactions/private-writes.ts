import { keysOf, writesOf, type Running, type TransactionStep } from './shape.js';
import { asOf, newest, withOwnWrites, type Store } from './versions.js';

/*
 * Snapshot isolation and optimistic concurrency control. A transaction buffers its writes, and aborts at commit time if
 * it conflicts with another transaction.
 */

/**
 * With the planted bugs `snapshot-per-statement` and `starts-at-last-read`, moves the transaction's start point forward
 * at each statement. Normally the start point is fixed.
 */
export function startOfStatement(node: Store, running: Running): void {
  const moves = node.bug('snapshot-per-statement') || node.bug('starts-at-last-read');
  if (moves) running.start = node.volatile.commits;
}

/**
 * Berenson et al. 1995, section 4.2: reads never wait, and see the state that was committed when the transaction began.
 */
export function stepSnapshot(node: Store, running: Running, step: TransactionStep): TransactionStep {
  const [f, key] = step;
  return f === 'r' ? [f, key, withOwnWrites(running, key, asOf(node, key, running.start).value)] : step;
}

/** The read phase of Kung and Robinson 1981: reads see the latest committed state and are validated at commit time. */
export function stepOptimistic(node: Store, running: Running, step: TransactionStep): TransactionStep {
  const [f, key] = step;
  return f === 'r' ? [f, key, withOwnWrites(running, key, newest(node, key).value)] : step;
}

/** Returns the reason why a transaction must abort, or null if it may commit. */
export function whyNotCommit(node: Store, running: Running): string | null {
  switch (node.options.concurrency) {
    case 'locking':
      return null;
    case 'snapshot':
      return refusedByFirstCommitter(node, running);
    case 'optimistic':
      return refusedByValidation(node, running);
  }
}

/**
 * First-committer-wins: abort if another transaction has committed a write to the same key since this transaction's
 * snapshot.
 */
function refusedByFirstCommitter(node: Store, running: Running): string | null {
  if (node.bug('forgets-first-committer')) return null;
  const lost = keysOf(writesOf(running)).find((key) => newest(node, key).at! > running.start);
  return lost === undefined ? null : `first committer wins: ${lost} was written meanwhile`;
}

/**
 * Serial (backward) validation from Kung and Robinson 1981: this transaction aborts if a key in its read set was
 * written by a transaction that committed after this one began. The validation and write phases run in one step, so
 * they never overlap between transactions.
 */
function refusedByValidation(node: Store, running: Running): string | null {
  const steps = node.bug('validates-without-read-set') ? writesOf(running) : running.done.filter(([f]) => f === 'r');
  const relevant = new Set(keysOf(steps));
  for (const { commit, keys } of node.volatile.validated) {
    const overwritten = commit > running.start ? keys.find((key) => relevant.has(key)) : undefined;
    if (overwritten !== undefined) return `validation failed: ${overwritten} was written meanwhile`;
  }
  return null;
}
