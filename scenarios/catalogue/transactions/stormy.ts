import { transactions } from '../../../protocols/transactions/protocol.js';
import type { ScenarioDefinition } from '../../schema/scenario.js';
import type { ScenarioInput } from '../../schema/schema.js';
import { marksOnce } from '../liveness-properties.js';
import { clientsOf, mixed, skewed } from './workload.js';

/** Crashes, a disk that loses what was not synced, and a network that loses, cuts and delays what clients say and hear. */
const storm = {
  protocol: transactions,
  nodes: 1,
  disk: { syncLatency: { uniform: ['100us', '5ms'] }, loseUnsynced: true, torn: 0.3 },
  until: '12s',
  clients: clientsOf([...mixed, ...skewed], { stop: '11s', timeout: '700ms' }),
  faults: [
    { do: 'crash', whom: 'n1', at: '900ms', for: '80ms', times: 7, every: '1100ms' },
    { do: 'link', rule: { loss: 0.2 }, at: '2s', for: '1s', times: 2, every: '3s' },
    { do: 'pause', whom: 'n1', at: '3s', for: '300ms', times: 2, every: '2500ms' },
  ],
  progress: '2s',
  // Read-only transactions satisfy `progress`. A checkpoint shows that `checkpointEvery` updates have committed.
  properties: [marksOnce('updates reach a checkpoint', 'checkpoint', '4s')],
  swarm: { families: ['crash', 'pause', 'partition', 'link', 'clock'], late: true, powerCutsAfter: ['checkpoint'] },
} as const satisfies Partial<ScenarioInput> & { protocol: typeof transactions };

export const stormy: ScenarioDefinition = {
  ...storm,
  name: 'transactions/stormy',
  summary: 'Two-phase locking in a storm: crashes, lost requests and answers, a store that is frozen.',
  teaches:
    'Every transaction that a client was told of stays, in one order that keeps real time; one without an answer may ' +
    'or may not have happened.',
  options: { checkpointEvery: 20, rollbackChance: 0.05 },
  check: { isolation: 'strict-serializable' },
};

export const stormySnapshot: ScenarioDefinition = {
  ...storm,
  name: 'transactions/stormy-snapshot',
  summary: 'Snapshot isolation in the same storm.',
  teaches:
    'A restarted store has one version of each key, and no snapshot from before its crash is asked for any more.',
  options: { concurrency: 'snapshot', checkpointEvery: 20, rollbackChance: 0.05 },
  check: { isolation: 'strong-snapshot-isolation' },
};

export const stormyOptimistic: ScenarioDefinition = {
  ...storm,
  name: 'transactions/stormy-optimistic',
  summary: 'Optimistic concurrency control in the same storm.',
  teaches:
    'A crash removes the transactions that were to be validated, and also all transactions that they would have been ' +
    'validated against.',
  options: { concurrency: 'optimistic', checkpointEvery: 20, rollbackChance: 0.05 },
  check: { isolation: 'strict-serializable' },
};

export const stormyRepeatableRead: ScenarioDefinition = {
  ...storm,
  name: 'transactions/stormy-repeatable-read',
  summary: 'Locks on items, held to the end, in the same storm; every item was there from the start.',
  teaches:
    'A crash releases all locks, and with them goes everything that they protected: no circle of dependencies goes through a restart.',
  options: { level: 'repeatable-read', filled: ['x', 'y', 'z'], checkpointEvery: 20, rollbackChance: 0.05 },
  check: { isolation: 'strong-repeatable-read' },
};

export const stormyReadCommitted: ScenarioDefinition = {
  ...storm,
  name: 'transactions/stormy-read-committed',
  summary:
    'Read locks for the moment of the read, in the same storm: no read sees what a crash or a rollback takes back.',
  teaches: 'A transaction that was running in a crash never was, for its readers too: they waited for its write locks.',
  options: { level: 'read-committed', checkpointEvery: 20, rollbackChance: 0.2 },
  check: { isolation: 'strong-read-committed' },
};

export const stormyReadUncommitted: ScenarioDefinition = {
  ...storm,
  name: 'transactions/stormy-read-uncommitted',
  summary:
    'Reads without locks in the same storm: they may see writes that are taken back later, but writes never mix.',
  teaches:
    'Whatever readers see, a restarted store has the writes of each committed transaction whole, in one order with all others.',
  options: { level: 'read-uncommitted', checkpointEvery: 20, rollbackChance: 0.2 },
  check: { isolation: 'strong-read-uncommitted' },
};
