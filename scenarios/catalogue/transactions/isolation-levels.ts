import { transactions } from '../../../protocols/transactions/protocol.js';
import type { ScenarioDefinition } from '../../schema/scenario.js';
import { append, clientsOf, mixed, phantoms, read, skewed, write } from './workload.js';

/** Reads take no locks, and one transaction in five is rolled back in the end. */
const uncommitted = {
  nodes: 1,
  options: { level: 'read-uncommitted', rollbackChance: 0.2 },
  until: '6s',
  clients: clientsOf(mixed, { stop: '5s' }),
} as const;

export const readUncommitted: ScenarioDefinition = {
  ...uncommitted,
  protocol: transactions,
  name: 'transactions/read-uncommitted',
  summary: 'Reads take no locks at all; writes hold theirs to the end. Writes of two transactions never mix.',
  teaches:
    'The weakest level still forbids dirty writes (P0). With --bug releases-write-locks-early two transactions write two lists in ' +
    'opposite orders, which no undo could ever take apart.',
  check: { isolation: 'read-uncommitted' },
};

export const dirtyRead: ScenarioDefinition = {
  ...uncommitted,
  protocol: transactions,
  name: 'transactions/dirty-read',
  summary: 'The same store, judged by the next stronger level: a transaction reads what is rolled back later.',
  teaches:
    'Dirty read (P1): the value that was read never existed for any other transaction. It takes read locks, however ' +
    'short, to prevent it.',
  check: { isolation: 'read-committed' },
  expects: { violation: 'read-committed' },
};

const committed = { nodes: 1, options: { level: 'read-committed', rollbackChance: 0.2 }, until: '6s' } as const;

export const readCommitted: ScenarioDefinition = {
  ...committed,
  protocol: transactions,
  name: 'transactions/read-committed',
  summary: 'A read takes a lock for as long as it reads: it waits for writers, and sees only committed data.',
  teaches:
    'Short read locks prevent dirty reads, and nothing else: see transactions/fuzzy-read and transactions/lost-update.',
  clients: clientsOf(mixed, { stop: '5s' }),
  check: { isolation: 'strong-read-committed' },
};

export const fuzzyRead: ScenarioDefinition = {
  ...committed,
  protocol: transactions,
  name: 'transactions/fuzzy-read',
  summary: 'A transaction reads the same list twice, and another one appends to it in between.',
  teaches: 'Non-repeatable or fuzzy read (P2): a read lock that is gone protects nothing. Long read locks do.',
  clients: clientsOf([[read('x'), read('x')], [append('x')]], { stop: '5s' }),
  check: { isolation: 'repeatable-read' },
  expects: { violation: 'repeatable-read' },
};

export const lostUpdate: ScenarioDefinition = {
  ...committed,
  protocol: transactions,
  name: 'transactions/lost-update',
  summary: 'Two transactions read the same value, and each writes a new one: the second does not know of the first.',
  teaches:
    'Lost update (P4). READ COMMITTED allows it; snapshot isolation does not, as the first committer wins, ' +
    'nor does SERIALIZABLE, where the two would wait for each other and one would be the victim.',
  clients: clientsOf([[read('x'), write('x')]], { stop: '5s' }),
  check: { isolation: 'snapshot-isolation' },
  expects: { violation: 'snapshot-isolation' },
};

export const repeatableRead: ScenarioDefinition = {
  protocol: transactions,
  name: 'transactions/repeatable-read',
  summary: 'Read locks on items are held to the end, and every item was there from the start.',
  teaches:
    'As long as transactions read only existing items, locks on items are enough: no cycle of dependencies goes ' +
    'through what was read. See transactions/phantom for the rest.',
  nodes: 1,
  options: { level: 'repeatable-read', filled: ['x', 'y', 'z'] },
  until: '6s',
  clients: clientsOf(mixed, { stop: '5s' }),
  check: { isolation: 'strong-repeatable-read' },
};

export const phantom: ScenarioDefinition = {
  protocol: transactions,
  name: 'transactions/phantom',
  summary:
    'Two transactions find that neither item exists, and each makes one of them: at REPEATABLE READ both commit.',
  teaches:
    'Phantom (P3). An item that does not exist cannot be locked. Whether it exists is a predicate, and predicate ' +
    'locks are held to the end at SERIALIZABLE only: with --set options.level=serializable one of the two is the ' +
    'victim of a deadlock.',
  nodes: 1,
  options: { level: 'repeatable-read', thinkMs: 100 },
  until: '1s',
  script: phantoms,
  check: { isolation: 'serializable' },
  expects: { violation: 'serializable' },
};

const snapshots = { nodes: 1, options: { concurrency: 'snapshot' }, until: '6s' } as const;

export const snapshot: ScenarioDefinition = {
  ...snapshots,
  protocol: transactions,
  name: 'transactions/snapshot',
  summary:
    'Each transaction reads the data that was committed when it began, and of two that write the same item the first ' +
    'wins.',
  teaches:
    'No transaction waits, and no update is lost. With --bug forgets-first-committer some are; with --bug ' +
    'snapshot-per-statement one transaction sees two states; with --bug vacuums-too-early it asks for a version that ' +
    'is gone.',
  clients: clientsOf(mixed, { stop: '5s' }),
  check: { isolation: 'strong-snapshot-isolation' },
  progress: '2s',
};

export const writeSkew: ScenarioDefinition = {
  ...snapshots,
  protocol: transactions,
  name: 'transactions/write-skew',
  summary: 'Two transactions read both lists, and each appends to another one: under snapshot isolation both commit.',
  teaches:
    'Write skew (A5B): the two write different items, so that neither is refused, and yet no order explains both. ' +
    'Compare --set options.concurrency=optimistic, which checks what was read.',
  clients: clientsOf(skewed, { stop: '5s' }),
  check: { isolation: 'serializable' },
  expects: { violation: 'serializable' },
};
