import type { ScenarioInput } from '../../harness/schema/schema.js';
import { append, clientsOf, mixed, phantoms, read, skewed, write } from './workload.js';
import { NO_ADDED_FAULTS } from '../shared/no-added-faults.js';

/** Reads take no locks, and one transaction in five rolls back. */
const uncommitted = {
  nodes: 1,
  options: { level: 'read-uncommitted', rollbackChance: 0.2 },
  until: '6s',
  clients: clientsOf(mixed, { stop: '5s' }),
} as const;

const committed = { nodes: 1, options: { level: 'read-committed', rollbackChance: 0.2 }, until: '6s' } as const;

const snapshots = { nodes: 1, options: { concurrency: 'snapshot' }, until: '6s' } as const;

export const scenarios: readonly ScenarioInput[] = [
  {
    ...uncommitted,
    name: 'transactions/read-uncommitted',
    summary:
      'Reads take no locks, but write locks are held until a transaction ends, so writes of different transactions ' +
      'never interleave.',
    teaches:
      'Even the weakest level forbids dirty writes (P0). With --bug releases-write-locks-early, two transactions ' +
      'append to two lists in opposite orders, so neither can be rolled back cleanly.',
    check: { isolation: 'read-uncommitted' },
  },
  {
    ...uncommitted,
    name: 'transactions/dirty-read',
    summary:
      'A READ UNCOMMITTED store fails the READ COMMITTED check, because a transaction reads a write that is later ' +
      'rolled back.',
    teaches:
      'In a dirty read (P1), a transaction sees a value that is never committed. Preventing it requires read locks, ' +
      'even if only short ones.',
    check: { isolation: 'read-committed' },
    expects: { violation: 'read-committed' },
    swarm: NO_ADDED_FAULTS,
  },
  {
    ...committed,
    name: 'transactions/read-committed',
    summary: 'A read holds a lock only while it executes, so it waits for writers and sees only committed data.',
    teaches: 'Short read locks prevent only dirty reads; see transactions/fuzzy-read and transactions/lost-update.',
    clients: clientsOf(mixed, { stop: '5s' }),
    check: { isolation: 'strong-read-committed' },
  },
  {
    ...committed,
    name: 'transactions/fuzzy-read',
    summary: 'A transaction reads the same list twice, and another one appends to it in between.',
    teaches:
      'This is a non-repeatable or fuzzy read (P2). A short read lock is released too early to prevent it, so long ' +
      'read locks are needed.',
    clients: clientsOf([[read('x'), read('x')], [append('x')]], { stop: '5s' }),
    check: { isolation: 'repeatable-read' },
    expects: { violation: 'repeatable-read' },
    swarm: NO_ADDED_FAULTS,
  },
  {
    ...committed,
    name: 'transactions/lost-update',
    summary: 'Two transactions read the same value and each writes a new one, so the second overwrites the first.',
    teaches:
      'This is a lost update (P4), which READ COMMITTED allows. Snapshot isolation prevents it with ' +
      'first-committer-wins. At SERIALIZABLE, the two transactions would deadlock and one would abort.',
    clients: clientsOf([[read('x'), write('x')]], { stop: '5s' }),
    check: { isolation: 'snapshot-isolation' },
    expects: { violation: 'snapshot-isolation' },
    swarm: NO_ADDED_FAULTS,
  },
  {
    name: 'transactions/repeatable-read',
    summary:
      'Read locks on items are held until the transaction ends, and every item exists from the start of the run.',
    teaches:
      'If transactions read only existing items, item locks are enough to prevent dependency cycles. ' +
      'transactions/phantom shows what happens with items that do not exist yet.',
    nodes: 1,
    options: { level: 'repeatable-read', filled: ['x', 'y', 'z'] },
    until: '6s',
    clients: clientsOf(mixed, { stop: '5s' }),
    check: { isolation: 'strong-repeatable-read' },
  },
  {
    name: 'transactions/phantom',
    summary:
      'Two transactions each see that two items are absent, and each creates one of them. At REPEATABLE READ both ' +
      'commit.',
    teaches:
      'This is a phantom (P3). An item that does not exist cannot be locked. Testing for its existence is a ' +
      'predicate read, and only SERIALIZABLE holds predicate locks until the end. With --set ' +
      'options.level=serializable, the two transactions deadlock and one aborts.',
    nodes: 1,
    options: { level: 'repeatable-read', thinkMs: 100 },
    until: '1s',
    script: phantoms,
    check: { isolation: 'serializable' },
    expects: { violation: 'serializable' },
    swarm: NO_ADDED_FAULTS,
  },
  {
    ...snapshots,
    name: 'transactions/snapshot',
    summary:
      'Each transaction reads from a snapshot taken when it starts. If two transactions write the same item, the ' +
      'first committer wins.',
    teaches:
      'No transaction waits, and no update is lost. With --bug forgets-first-committer, updates are lost. With --bug ' +
      'snapshot-per-statement, a transaction sees two different states. With --bug vacuums-too-early, it needs a ' +
      'version that has already been discarded.',
    clients: clientsOf(mixed, { stop: '5s' }),
    check: { isolation: 'strong-snapshot-isolation' },
    progress: '2s',
  },
  {
    ...snapshots,
    name: 'transactions/write-skew',
    summary:
      'Two transactions read both lists, and each appends to a different list. Under snapshot isolation both commit.',
    teaches:
      'This is write skew (A5B). The transactions write different items, so neither aborts, but no serial order ' +
      'explains the result. Compare --set options.concurrency=optimistic, which validates reads.',
    clients: clientsOf(skewed, { stop: '5s' }),
    check: { isolation: 'serializable' },
    expects: { violation: 'serializable' },
    swarm: NO_ADDED_FAULTS,
  },
];
