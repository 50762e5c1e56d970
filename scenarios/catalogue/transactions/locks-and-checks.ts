import { transactions } from '../../../protocols/transactions/protocol.js';
import type { ScenarioDefinition } from '../../schema/scenario.js';
import { append, clientsOf, mixed, skewed } from './workload.js';

export const twoPhaseLocking: ScenarioDefinition = {
  protocol: transactions,
  name: 'transactions/two-phase-locking',
  summary: 'Six clients, three lists, and every lock is held to the end: as if one transaction ran after the other.',
  teaches:
    'Strict two-phase locking is serializable, also in real time. The price shows in the marks: transactions wait, ' +
    'and some are victims of deadlocks. With --bug releases-read-locks-early an item is overwritten before its reader ' +
    'has ended.',
  nodes: 1,
  until: '6s',
  clients: clientsOf(mixed, { stop: '5s' }),
  check: { isolation: 'strict-serializable' },
  progress: '2s',
};

export const deadlocks: ScenarioDefinition = {
  protocol: transactions,
  name: 'transactions/deadlocks',
  summary: 'Three kinds of transactions take three locks in a circle: again and again all wait for each other.',
  teaches:
    'When a transaction has to wait, the store looks for a cycle in the waits-for graph; the youngest transaction of ' +
    'the cycle is undone and its client told. With --bug sees-direct-deadlocks-only three wait for ever; with --bug ' +
    'keeps-writes-of-victims what was undone is still there.',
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

export const optimistic: ScenarioDefinition = {
  protocol: transactions,
  name: 'transactions/optimistic',
  summary: 'No transaction waits and none locks; at its end, each is checked against those that committed meanwhile.',
  teaches:
    'Backward validation: no item that a transaction has read may have been overwritten since its start. With much ' +
    'contention, many are refused. With --bug validates-without-read-set write skew gets through, with --bug ' +
    'starts-at-last-read an overwritten early read.',
  nodes: 1,
  options: { concurrency: 'optimistic' },
  until: '6s',
  clients: clientsOf([...mixed, ...skewed], { stop: '5s' }),
  check: { isolation: 'strict-serializable' },
  progress: '2s',
};

export const crash: ScenarioDefinition = {
  protocol: transactions,
  name: 'transactions/crash',
  summary:
    'The store crashes again and again in the middle of its work, and comes back with all committed transactions.',
  teaches:
    'A commit is on the disk before its client is told; a transaction that was running at the crash leaves no trace. ' +
    'With --bug replies-before-logging clients are told too early, and later reads miss acknowledged writes.',
  nodes: 1,
  options: { checkpointEvery: 20 },
  disk: { syncLatency: { uniform: ['1ms', '5ms'] }, loseUnsynced: true, torn: 0.3 },
  until: '10s',
  clients: clientsOf(mixed, { stop: '9s', timeout: '500ms' }),
  faults: [{ do: 'crash', whom: 'n1', at: '700ms', for: '100ms', times: 9, every: '900ms' }],
  check: { isolation: 'strict-serializable' },
  progress: '1s',
};
