import { primaryBackup } from '../../../protocols/primary-backup/protocol.js';
import type { ScenarioDefinition } from '../../schema/scenario.js';
import { dataCentre, linearizableStore, mixedWorkload, mostlyQuick } from '../key-value-workload.js';
import { oneCourse, read, write } from '../store-course.js';
import { takingOverAfter, threeAndTwoWitnesses, twoAndAWitness } from './configurations.js';

export const semiSynchronous: ScenarioDefinition = {
  protocol: primaryBackup,
  name: 'primary-backup/semi-synchronous',
  summary: 'Three nodes, one backup must have a write; primaries crash, and messages are late, doubled or lost.',
  teaches:
    'Two of three have each acknowledged write, and two of three must vote, each only for a node that has at least ' +
    'what it has itself. With these numbers semi-synchronous copies lose nothing; Raft and its kin do the same.',
  nodes: 3,
  options: { mode: 'semi-synchronous', acknowledgements: 1 },
  until: '6s',
  network: { latency: mostlyQuick, loss: 0.02, duplicate: 0.02 },
  clients: { ...mixedWorkload, stop: '5500ms' },
  faults: [
    { do: 'crash', whom: { role: 'primary' }, at: '700ms', for: '300ms', times: 4, every: '1100ms' },
    { do: 'crash', whom: { random: 1 }, at: '400ms', for: '5ms', times: 12, every: '310ms' },
  ],
  check: linearizableStore,
  progress: '2s',
  swarm: { late: true, powerCutsAfter: ['took-over'] },
};

export const lostAcknowledgedWrites: ScenarioDefinition = {
  ...threeAndTwoWitnesses,
  protocol: primaryBackup,
  name: 'primary-backup/lost-acknowledged-writes',
  summary:
    'Copies are asynchronous, a tenth of a second behind. The primary crashes, and its last acknowledged writes are ' +
    'gone.',
  teaches:
    'Witnesses, epochs, and a single primary at any time do not bring back writes that were answered before they were ' +
    'copied. This is how Redis with Sentinel loses writes. primary-backup/lost-writes counts them.',
  options: { ...threeAndTwoWitnesses.options, mode: 'asynchronous', copyDelayMs: 100 },
  until: '4s',
  network: dataCentre,
  clients: { ...mixedWorkload, count: 8, keys: 20, think: { exponential: { mean: '15ms' } }, stop: '3500ms' },
  faults: [{ do: 'crash', whom: 'n1', at: '1s', for: '1s' }],
  check: linearizableStore,
  expects: { violation: 'linearizable' },
};

export const staleReplicas: ScenarioDefinition = {
  protocol: primaryBackup,
  name: 'primary-backup/stale-replicas',
  summary: 'Every replica answers reads from its own copy, 20 ms behind the primary. Nothing fails.',
  teaches:
    'Read replicas take load from the primary, and answer with old values. A client that has just written may not ' +
    'find its write. primary-backup/staleness measures how old answers are.',
  nodes: 3,
  options: { mode: 'asynchronous', copyDelayMs: 20, readMode: 'replica' },
  until: '3s',
  network: dataCentre,
  clients: { ...mixedWorkload, keys: 1, target: 'random', think: { exponential: { mean: '10ms' } } },
  check: linearizableStore,
  expects: { violation: 'linearizable' },
};

export const bugEarlyAnswer: ScenarioDefinition = {
  ...twoAndAWitness,
  protocol: primaryBackup,
  name: 'primary-backup/bug-early-answer',
  summary: 'The primary is cut off, and a client writes through it just then.',
  teaches:
    'The answer must come after the copy. With --bug acknowledges-before-copies the client is told that all is well, and the backup, which ' +
    'takes over, has never heard of it.',
  nodeOptions: takingOverAfter(twoAndAWitness.nodes, { n2: 200 }),
  network: oneCourse.network,
  check: oneCourse.check,
  until: '1500ms',
  script: [write('100ms', 'c1', 'n1', 1), write('220ms', 'c1', 'n1', 2)],
  faults: [{ do: 'partition', shape: { isolate: 'n1' }, at: '200ms', for: '800ms' }],
};

/** The ninth update is that of y; it takes 30 ms to n2, and the tenth overtakes it. */
export const bugOvertakenCopy: ScenarioDefinition = {
  protocol: primaryBackup,
  name: 'primary-backup/bug-overtaken-copy',
  summary: 'One copy takes long on its way to a backup, and the next one overtakes it.',
  teaches:
    'Updates have numbers so that backups apply them in the order of the primary. With --bug applies-out-of-order n2 ' +
    'skips one, and its state differs from then on.',
  nodes: 3,
  network: oneCourse.network,
  check: oneCourse.check,
  until: '1s',
  script: [
    ...[1, 2, 3, 4, 5, 6, 7, 8].map((value) => write(`${40 * value}ms`, 'c1', 'n1', value)),
    { at: '500ms', client: 'c1', request: 'write', args: { key: 'y', value: 9 }, target: 'n1' },
    write('510ms', 'c2', 'n1', 10),
  ],
  faults: [{ do: 'link', from: 'n1', to: 'n2', types: ['Copy'], rule: { latency: '30ms' }, at: '495ms', for: '12ms' }],
};

export const bugStaleRead: ScenarioDefinition = {
  ...twoAndAWitness,
  protocol: primaryBackup,
  name: 'primary-backup/bug-stale-read',
  summary: 'A primary that was cut off, and does not know that there is a new one, is asked for a value.',
  teaches:
    'All nodes that must hold writes must confirm reads, because a node that has taken over is among them. With --bug ' +
    'reads-local n1 answers with a value that was overwritten before the question was asked.',
  nodeOptions: takingOverAfter(twoAndAWitness.nodes, { n2: 200 }),
  network: oneCourse.network,
  check: oneCourse.check,
  until: '1500ms',
  script: [write('100ms', 'c1', 'n1', 1), write('620ms', 'c1', 'n2', 2), read('700ms', 'c2', 'n1')],
  faults: [{ do: 'partition', shape: { isolate: 'n1' }, at: '250ms', for: '600ms' }],
};

export const bugLateConfirmation: ScenarioDefinition = {
  protocol: primaryBackup,
  name: 'primary-backup/bug-late-confirmation',
  summary:
    'The backup confirms a read, and its answer takes a second. Meanwhile the primary crashes, is replaced, and comes back.',
  teaches:
    'An answer must say which question it answers, and of which life of the one that asked. With --bug counts-rounds-of-earlier-lives ' +
    'n1 takes the old answer for that to a new read, and does not learn in time that n2 has been primary since.',
  nodes: 2,
  options: { failover: 'manual', fencing: 'epochs' },
  network: oneCourse.network,
  check: oneCourse.check,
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
    { do: 'crash', whom: 'n1', at: '1s', for: '1s' },
    { do: 'upgrade', whom: 'n2', options: { primary: 'n2' }, at: '1300ms' },
  ],
};
