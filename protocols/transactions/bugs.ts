import type { PlantedBug } from '../../engine/index.js';
import type { Transactions } from './shape.js';

/** Each planted bug changes one line of the protocol. */
export const bugs: { readonly [K in Transactions['bugs']]: PlantedBug } = {
  'releases-read-locks-early': {
    summary: 'SERIALIZABLE releases each read lock right after its read, as READ COMMITTED does.',
    property: 'strict-serializable',
    source: 'Eswaran, Gray, Lorie and Traiger 1976: two-phase locking',
    scenario: 'transactions/two-phase-locking',
  },
  'releases-write-locks-early': {
    summary: 'Write locks are released right after the write, so another transaction can overwrite uncommitted data.',
    property: 'read-uncommitted',
    source: 'Berenson et al. 1995: P0, dirty write; write locks are long-duration at every level',
    scenario: 'transactions/read-uncommitted',
  },
  'upgrades-beside-readers': {
    summary: 'A shared lock is upgraded to an exclusive lock while other transactions still hold shared locks.',
    property: 'no conflicting locks',
    source: 'Gray and Reuter 1993: lock conversion',
    scenario: 'transactions/two-phase-locking',
  },
  'keeps-writes-of-victims': {
    summary: 'A deadlock victim releases its locks, but its writes are not rolled back.',
    property: 'undo is complete',
    source: 'Gray and Reuter 1993: an aborted transaction leaves no trace',
    scenario: 'transactions/deadlocks',
  },
  'sees-direct-deadlocks-only': {
    summary: 'Deadlock detection finds only cycles of two transactions, so a cycle of three waits forever.',
    property: 'no deadlock lasts',
    source: 'Gray and Reuter 1993: cycles in the waits-for graph may be of any length',
    scenario: 'transactions/deadlocks',
  },
  'snapshot-per-statement': {
    summary: 'Each statement takes a new snapshot instead of using the snapshot from the start of the transaction.',
    property: 'strong-snapshot-isolation',
    source: 'Berenson et al. 1995, section 4.2: the snapshot is taken when the transaction begins',
    scenario: 'transactions/snapshot',
  },
  'forgets-first-committer': {
    summary:
      'A commit does not check whether another transaction has written the same item since the snapshot, so updates ' +
      'are lost.',
    property: 'strong-snapshot-isolation',
    source: 'Berenson et al. 1995, section 4.2: first-committer-wins prevents lost updates',
    scenario: 'transactions/snapshot',
  },
  'vacuums-too-early': {
    summary: 'Each commit discards old versions, including those that a running transaction may still read.',
    property: 'snapshots stay',
    source: 'Reed 1978: a version is kept for as long as a transaction may ask for it',
    scenario: 'transactions/snapshot',
  },
  'validates-without-read-set': {
    summary: 'Validation checks a transaction’s write set instead of its read set.',
    property: 'strict-serializable',
    source: 'Kung and Robinson 1981: the read set is validated against other transactions’ write sets',
    scenario: 'transactions/optimistic',
  },
  'starts-at-last-read': {
    summary:
      'Validation considers only commits since the last statement, so it misses items overwritten after an earlier ' +
      'read.',
    property: 'strict-serializable',
    source: 'Kung and Robinson 1981: the start number is taken at the beginning of the read phase',
    scenario: 'transactions/optimistic',
  },
  'replies-before-logging': {
    summary: 'A commit is acknowledged before it is written to the log, so a crash in between loses it.',
    property: 'strict-serializable',
    source: 'Gray and Reuter 1993: the log is forced before a commit is acknowledged',
    scenario: 'transactions/crash',
  },
};
