import type { ScenarioInput } from '../../harness/schema/schema.js';
import { dataCentre, linearizableStore, mixedWorkload, mostlyQuick } from '../shared/key-value-workload.js';
import { fixedSchedule, read, write } from '../shared/scripted-workload.js';
import { takingOverAfter, threeAndTwoWitnesses, twoAndAWitness } from './configurations.js';
import { NO_ADDED_FAULTS } from '../shared/no-added-faults.js';

export const semiSynchronous: ScenarioInput = {
  name: 'primary-backup/semi-synchronous',
  summary:
    'In a three-node cluster, one backup must acknowledge each write. Primaries crash, and messages are delayed, ' +
    'duplicated or lost.',
  teaches:
    'Every acknowledged write is on two of the three nodes. A new primary needs two votes, and nodes vote only for ' +
    'candidates that are at least as up to date as they are. With these quorum sizes, no acknowledged write is lost; ' +
    'Raft uses the same argument.',
  nodes: 3,
  options: { mode: 'semi-synchronous', acknowledgements: 1 },
  until: '6s',
  network: { latency: mostlyQuick, loss: 0.02, duplicate: 0.02 },
  clients: { ...mixedWorkload, stop: '5500ms' },
  faults: [
    { do: 'crash', target: { role: 'primary' }, at: '700ms', for: '300ms', times: 4, every: '1100ms' },
    { do: 'crash', target: { random: 1 }, at: '400ms', for: '5ms', times: 12, every: '310ms' },
  ],
  check: linearizableStore,
  progress: '2s',
  swarm: { late: true, powerCutsAfter: ['took-over'] },
};

export const lostAcknowledgedWrites: ScenarioInput = {
  ...threeAndTwoWitnesses,
  name: 'primary-backup/lost-acknowledged-writes',
  summary: 'Asynchronous replication lags by 100 ms. The primary crashes, and its last acknowledged writes are lost.',
  teaches:
    'Witnesses and epochs ensure a single primary, but cannot recover writes that were acknowledged before they were ' +
    'replicated. Redis with Sentinel loses writes in this way. primary-backup/lost-writes measures how many writes ' +
    'are lost.',
  options: { ...threeAndTwoWitnesses.options, mode: 'asynchronous', copyDelayMs: 100 },
  until: '4s',
  network: dataCentre,
  clients: { ...mixedWorkload, count: 8, keys: 20, think: { exponential: { mean: '15ms' } }, stop: '3500ms' },
  faults: [{ do: 'crash', target: 'n1', at: '1s', for: '1s' }],
  check: linearizableStore,
  expects: { violation: 'linearizable' },
};

export const staleReplicas: ScenarioInput = {
  name: 'primary-backup/stale-replicas',
  summary: 'Every replica serves reads from its own copy, which lags 20 ms behind the primary. There are no faults.',
  teaches:
    'Read replicas take load off the primary but return stale values, so a client may not see its own write. ' +
    'primary-backup/staleness measures how stale the reads are.',
  nodes: 3,
  options: { mode: 'asynchronous', copyDelayMs: 20, readMode: 'replica' },
  until: '3s',
  network: dataCentre,
  clients: { ...mixedWorkload, keys: 1, target: 'random', think: { exponential: { mean: '10ms' } } },
  check: linearizableStore,
  expects: { violation: 'linearizable' },
  swarm: NO_ADDED_FAULTS,
};

export const bugEarlyAnswer: ScenarioInput = {
  ...twoAndAWitness,
  name: 'primary-backup/bug-early-answer',
  summary: 'A client writes to the primary just after a partition has cut the primary off from the other nodes.',
  teaches:
    'A write must be replicated before it is acknowledged. With --bug acknowledges-before-copies, the client gets an ' +
    'acknowledgement, and the backup then takes over without the write.',
  nodeOptions: takingOverAfter(twoAndAWitness.nodes, { n2: 200 }),
  network: fixedSchedule.network,
  check: fixedSchedule.check,
  until: '1500ms',
  script: [write('100ms', 'c1', 'n1', 1), write('220ms', 'c1', 'n1', 2)],
  faults: [{ do: 'partition', shape: { isolate: 'n1' }, at: '200ms', for: '800ms' }],
};

/** The ninth update writes y. It takes 30 ms to reach n2, and the tenth update overtakes it. */
export const bugOvertakenCopy: ScenarioInput = {
  name: 'primary-backup/bug-overtaken-copy',
  summary: 'One update is delayed on its way to a backup, and the next update overtakes it.',
  teaches:
    'Sequence numbers let backups apply updates in the primary’s order. With --bug applies-out-of-order, n2 skips an ' +
    'update and diverges from the primary.',
  nodes: 3,
  network: fixedSchedule.network,
  check: fixedSchedule.check,
  until: '1s',
  script: [
    ...[1, 2, 3, 4, 5, 6, 7, 8].map((value) => write(`${40 * value}ms`, 'c1', 'n1', value)),
    { at: '500ms', client: 'c1', request: 'write', args: { key: 'y', value: 9 }, target: 'n1' },
    write('510ms', 'c2', 'n1', 10),
  ],
  faults: [{ do: 'link', from: 'n1', to: 'n2', types: ['Copy'], rule: { latency: '30ms' }, at: '495ms', for: '12ms' }],
};

export const bugStaleRead: ScenarioInput = {
  ...twoAndAWitness,
  name: 'primary-backup/bug-stale-read',
  summary: 'A client reads from a partitioned primary, which does not know that it has been replaced.',
  teaches:
    'Before answering a read, the primary must hear from the same nodes as for a write, since any new primary is one ' +
    'of them. With --bug reads-local, n1 skips this and returns a value that was overwritten before the read began.',
  nodeOptions: takingOverAfter(twoAndAWitness.nodes, { n2: 200 }),
  network: fixedSchedule.network,
  check: fixedSchedule.check,
  until: '1500ms',
  script: [write('100ms', 'c1', 'n1', 1), write('620ms', 'c1', 'n2', 2), read('700ms', 'c2', 'n1')],
  faults: [{ do: 'partition', shape: { isolate: 'n1' }, at: '250ms', for: '600ms' }],
};

export const bugLateConfirmation: ScenarioInput = {
  name: 'primary-backup/bug-late-confirmation',
  summary:
    'The backup’s confirmation of a read is delayed for a second. Meanwhile the primary crashes, is replaced, and ' +
    'restarts.',
  teaches:
    'A reply must identify both its request and the requester’s incarnation. With ' +
    '--bug counts-rounds-of-earlier-lives, n1 mistakes the old confirmation for a new one, and answers a read before ' +
    'learning that n2 is now the primary.',
  nodes: 2,
  options: { failover: 'manual', fencing: 'epochs' },
  network: fixedSchedule.network,
  check: fixedSchedule.check,
  until: '3500ms',
  script: [
    write('100ms', 'c1', 'n1', 1),
    read('900ms', 'c2', 'n1'),
    write('1500ms', 'c1', 'n2', 2),
    read('2050ms', 'c3', 'n1'),
  ],
  faults: [
    { do: 'link', from: 'n2', to: 'n1', types: ['Acknowledge'], rule: { hold: true }, at: '890ms', for: '1210ms' },
    { do: 'link', from: 'n2', to: 'n1', types: ['Refuse', 'Heartbeat'], rule: { hold: true }, at: '1200ms', for: '1s' },
    { do: 'crash', target: 'n1', at: '1s', for: '1s' },
    { do: 'upgrade', target: 'n2', options: { primary: 'n2' }, at: '1300ms' },
  ],
};
