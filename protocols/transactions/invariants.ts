import { invariant, type Invariant } from '../../engine/index.js';
import { deadlockThrough } from './lock-table.js';
import type { Concurrency, Transactions } from './shape.js';

const noInput = (): { hasInput: boolean } => ({ hasInput: false });

/** Disables an invariant unless `concurrency` is `locking`, the only method that takes locks and writes in place. */
const unlessLocking = onlyWith('locking');

function onlyWith(needed: Concurrency): (options: { readonly concurrency: Concurrency }) => string | null {
  return ({ concurrency }) => (concurrency === needed ? null : `options.concurrency is "${concurrency}"`);
}

const noConflictingLocks: Invariant<Transactions> = invariant({
  name: 'no conflicting locks',
  says: 'While a transaction holds an exclusive lock on a key, no other transaction holds any lock on it.',
  source: 'Gray et al. 1976',
  memory: noInput,
  disabled: unlessLocking,
  vacuous: ({ hasInput }) => (hasInput ? null : 'no exclusive lock was granted'),
  afterStep(memory, node) {
    for (const [key, { holders }] of node.volatile.locks) {
      const exclusive = holders.find(({ mode }) => mode === 'X');
      if (exclusive === undefined) continue;
      memory.hasInput = true;
      const other = holders.find(({ id }) => id !== exclusive.id);
      if (other !== undefined)
        return `T${exclusive.id} holds an exclusive lock on ${key}, but T${other.id} also holds a lock on it`;
    }
    return null;
  },
});

const noDeadlockLasts: Invariant<Transactions> = invariant({
  name: 'no deadlock lasts',
  says: 'The waits-for graph has no cycle at the end of any step.',
  source: 'Gray and Reuter 1993',
  memory: noInput,
  disabled: unlessLocking,
  vacuous: ({ hasInput }) => (hasInput ? null : 'no transaction waited for a lock'),
  afterStep(memory, node) {
    const { running, locks } = node.volatile;
    // Within one queue, transactions wait only for those ahead of them, so every cycle includes a lock holder.
    for (const { holders, queue } of locks.values()) {
      memory.hasInput ||= queue.length > 0;
      for (const { id } of holders) {
        const cycle = deadlockThrough(locks, running, id);
        if (cycle === null) continue;
        const names = cycle.sort((a, b) => a - b).map((one) => `T${one}`);
        return `unresolved deadlock: ${names.join(', ')} are waiting for each other`;
      }
    }
    return null;
  },
});

const undoIsComplete: Invariant<Transactions> = invariant({
  name: 'undo is complete',
  says: 'All uncommitted data belongs to a running transaction.',
  source: 'Gray and Reuter 1993: atomicity',
  memory: noInput,
  disabled: unlessLocking,
  vacuous: ({ hasInput }) => (hasInput ? null : 'no transaction wrote anything'),
  afterStep(memory, node) {
    for (const [key, versions] of node.volatile.versions) {
      memory.hasInput ||= versions.some(({ at }) => at === null);
      const left = versions.find(({ at, by }) => at === null && !node.volatile.running.has(by));
      if (left !== undefined) return `${key} still holds a write from T${left.by}, which ended without committing`;
    }
    return null;
  },
});

const snapshotsStay: Invariant<Transactions> = invariant({
  name: 'snapshots stay',
  says: 'Every version in a running transaction’s snapshot is still available.',
  source: 'Berenson et al. 1995, section 4.2',
  memory: noInput,
  disabled: onlyWith('snapshot'),
  vacuous: ({ hasInput }) => (hasInput ? null : 'no transaction ran while the store held data'),
  afterStep(memory, node) {
    for (const { id, start } of node.volatile.running.values()) {
      for (const [key, versions] of node.volatile.versions) {
        memory.hasInput = true;
        const oldest = versions[0]!.at!;
        if (oldest > start)
          return `T${id} reads the snapshot at commit ${start}, but the oldest remaining version of ${key} is from commit ${oldest}`;
      }
    }
    return null;
  },
});

export const invariants: readonly Invariant<Transactions>[] = [
  noConflictingLocks,
  undoIsComplete,
  noDeadlockLasts,
  snapshotsStay,
];
