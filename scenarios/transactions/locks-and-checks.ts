import type { ScenarioInput } from '../../harness/schema/schema.js';
import { append, clientsOf, mixed, skewed } from './workload.js';

export const twoPhaseLocking: ScenarioInput = {
  name: 'transactions/two-phase-locking',
  summary:
    'Six clients run transactions on three lists and hold all locks until commit, so the result matches a serial ' +
    'execution.',
  teaches:
    'Strict two-phase locking is strictly serializable, but transactions have to wait, and some are aborted to ' +
    'break deadlocks. With --bug releases-read-locks-early, an item can be overwritten before its reader has ' +
    'finished.',
  nodes: 1,
  until: '6s',
  clients: clientsOf(mixed, { stop: '5s' }),
  check: { isolation: 'strict-serializable' },
  progress: '2s',
};

export const deadlocks: ScenarioInput = {
  name: 'transactions/deadlocks',
  summary: 'Three kinds of transaction take three locks in a cyclic order, which causes frequent deadlocks.',
  teaches:
    'When a transaction has to wait, the store looks for a cycle in the waits-for graph and aborts the youngest ' +
    'transaction in it. With --bug sees-direct-deadlocks-only, a cycle of three waits forever. With ' +
    '--bug keeps-writes-of-victims, the victim’s writes are not rolled back.',
  nodes: 1,
  until: '6s',
  clients: clientsOf(
    [
      [append('x'), append('y')],
      [append('y'), append('z')],
      [append('z'), append('x')],
    ],
    { stop: '5s' },
  ),
  check: { isolation: 'strict-serializable', requireInput: false },
  progress: '2s',
};

export const optimistic: ScenarioInput = {
  name: 'transactions/optimistic',
  summary:
    'Transactions take no locks and never wait. Each is validated against the transactions that committed while it ' +
    'was running.',
  teaches:
    'Backward validation requires that no item read by a transaction has been overwritten since it started. Under ' +
    'high contention, many transactions abort. --bug validates-without-read-set allows write skew, and ' +
    '--bug starts-at-last-read misses an overwritten earlier read.',
  nodes: 1,
  options: { concurrency: 'optimistic' },
  until: '6s',
  clients: clientsOf([...mixed, ...skewed], { stop: '5s' }),
  check: { isolation: 'strict-serializable' },
  progress: '2s',
};

export const crash: ScenarioInput = {
  name: 'transactions/crash',
  summary: 'The store crashes repeatedly under load, and recovers all committed transactions each time.',
  teaches:
    'A commit is synced to disk before it is acknowledged, and a transaction that was running during the crash ' +
    'leaves no trace. With --bug replies-before-logging, commits are acknowledged too early, and later reads miss ' +
    'acknowledged writes.',
  nodes: 1,
  options: { checkpointEvery: 20 },
  disk: { syncLatency: { uniform: ['1ms', '5ms'] }, loseUnsynced: true, torn: 0.3 },
  until: '10s',
  clients: clientsOf(mixed, { stop: '9s', timeout: '500ms' }),
  faults: [{ do: 'crash', target: 'n1', at: '700ms', for: '100ms', times: 9, every: '900ms' }],
  check: { isolation: 'strict-serializable' },
  progress: '1s',
};
