import { raft } from '../../../protocols/raft/protocol.js';
import type { ScenarioDefinition } from '../../schema/scenario.js';
import { dataCentre, linearizableStore, mixedWorkload } from '../key-value-workload.js';
import { oneCourse, read, standingAfter, write } from '../store-course.js';
import { fourteenWrites, lateSnapshot, leadingByTurns } from './leading-by-turns.js';
import { administer, busyWriters, linearizableWithAdministration } from './workload.js';

export const logCompaction: ScenarioDefinition = {
  protocol: raft,
  name: 'raft/log-compaction',
  summary: 'Snapshots replace old entries; a follower that was away for two seconds has to be sent a whole snapshot.',
  teaches:
    'A log must not grow for ever, so a snapshot of the state replaces the entries that led to it. A follower that ' +
    'needs a discarded entry gets the snapshot instead (InstallSnapshot).',
  nodes: 3,
  options: { snapshotAfter: 30 },
  until: '8s',
  network: dataCentre,
  clients: { ...mixedWorkload, think: { exponential: { mean: '20ms' } }, stop: '7500ms' },
  faults: [
    { do: 'crash', whom: { random: 1, of: { not: 'leader' } }, at: '1s', for: '2s' },
    { do: 'partition', shape: { isolate: { random: 1, of: { not: 'leader' } } }, at: '4s', for: '2s' },
  ],
  check: linearizableStore,
  progress: '1500ms',
  swarm: {},
};

/** From then on n1 can send this server no entries and no heartbeats. */
function entriesAreLost(to: string, at: string): NonNullable<ScenarioDefinition['faults']>[number] {
  return { do: 'link', from: 'n1', to, types: ['AppendEntries'], rule: { loss: 1 }, at };
}

export const snapshotBehindLog: ScenarioDefinition = {
  ...oneCourse,
  protocol: raft,
  name: 'raft/snapshot-behind-log',
  summary: 'A follower confirms entries 2 and 3, and then gets a snapshot that ends with entry 2.',
  teaches:
    'The answers of n3 are late, so n1 believes that n3 lacks both entries, and has discarded the first one. n3 must keep what follows the ' +
    'snapshot in its log (Figure 13, step 6): entry 3 is committed with its late answer. Otherwise it would be lost with n1, as n2 never ' +
    'got it.',
  nodes: 3,
  options: { checkQuorum: false, snapshotAfter: 1, pipelineMax: 2 },
  nodeOptions: standingAfter(3, { n1: 150, n2: 400, n3: 600 }),
  network: { latency: '5ms' },
  until: '3s',
  script: [
    write('500ms', 'c1', 'n1', 1),
    write('503ms', 'c2', 'n1', 2),
    // Reminds n1 that n3 has not answered.
    write('590ms', 'c3', 'n1', 3),
    read('2s', 'c4', 'n3'),
  ],
  faults: [
    { do: 'link', from: 'n3', to: 'n1', types: ['AppendEntriesReply'], rule: { latency: '150ms' }, at: '500ms' },
    entriesAreLost('n2', '507ms'),
    entriesAreLost('n3', '510ms'),
    { do: 'crash', whom: 'n1', at: '700ms' },
  ],
};

const clientNames = (from: number, count: number): string[] => Array.from({ length: count }, (_, i) => `c${from + i}`);

/** n1, the old leader, has an entry of its own at the last index of the snapshot. */
export const bugConflictingSnapshot: ScenarioDefinition = {
  ...oneCourse,
  protocol: raft,
  name: 'raft/bug-conflicting-snapshot',
  summary: 'An old leader comes back with entries that no other server has, and needs a snapshot that ends among them.',
  teaches:
    'If a follower has another entry at the snapshot’s last index, it must discard its log (Figure 13, step 7). With ' +
    '--bug keeps-conflicting-entry it keeps that entry, and refuses all entries after the snapshot for ever.',
  nodes: 3,
  options: { snapshotAfter: 5, checkQuorum: false },
  nodeOptions: standingAfter(3, { n1: 150, n2: 300 }),
  until: '4s',
  // Writes only: a follower that refuses all entries still confirms reads.
  clients: { ...mixedWorkload, operations: [{ request: 'write' }], start: '1500ms', stop: '3500ms' },
  script: [
    ...clientNames(11, 20).map((client, i) => write('320ms', client, 'n1', 100 + i)),
    ...clientNames(31, 10).map((client, i) => write('800ms', client, 'n2', 200 + i)),
  ],
  faults: [
    { do: 'partition', name: 'alone', shape: { isolate: 'n1' }, at: '300ms' },
    { do: 'heal', name: 'alone', at: '1200ms' },
    { do: 'crash', whom: 'n3', at: '1200ms' },
  ],
  progress: '1500ms',
};

export const bugNewerSnapshot: ScenarioDefinition = {
  ...oneCourse,
  protocol: raft,
  name: 'raft/bug-newer-snapshot',
  summary:
    'A follower was away, and the others have discarded the entries that it needs. When it is back, the leader ' +
    'crashes.',
  teaches:
    'A snapshot that ends after a follower’s log is just what this follower needs, as the entries in between have ' +
    'been discarded. With --bug refuses-newer-snapshot it never catches up. That is noticed only when the next leader ' +
    'needs it for a majority.',
  nodes: 3,
  options: { snapshotAfter: 5, checkQuorum: false },
  nodeOptions: standingAfter(3, { n1: 150, n2: 300 }),
  until: '4s',
  clients: { ...mixedWorkload, stop: '3500ms' },
  faults: [
    { do: 'partition', shape: { isolate: 'n3' }, at: '400ms', for: '1200ms' },
    { do: 'crash', whom: 'n1', at: '1500ms' },
  ],
  progress: '1500ms',
};

export const bugLateSnapshot: ScenarioDefinition = {
  ...leadingByTurns,
  name: 'raft/bug-late-snapshot',
  summary: 'A snapshot of term 1 reaches n3 in term 3, which refuses it. Its sender leads again, and later needs n3.',
  teaches:
    'A follower that refuses a snapshot does not have its entries. With --bug credits-refused-snapshot, n1 believes ' +
    'that n3 has them, and takes later refusals for outdated ones. So n3 never catches up, and when n2 is gone, n1 ' +
    'and n3 cannot commit anything.',
  options: { snapshotAfter: 10, checkQuorum: false },
  until: '6s',
  clients: { count: 4, operations: [{ request: 'write' }], start: '3100ms', stop: '5500ms' },
  script: fourteenWrites,
  faults: [
    ...lateSnapshot,
    // The first heartbeats of term 3 are slower than what is still on its way from term 1.
    {
      do: 'link',
      from: 'n1',
      to: 'n3',
      types: ['AppendEntries'],
      rule: { latency: '250ms' },
      at: '1440ms',
      for: '100ms',
    },
    // Only n1 and n3 are left.
    { do: 'crash', whom: 'n2', at: '3s' },
  ],
  progress: '1500ms',
};

export const bugTornSnapshot: ScenarioDefinition = {
  protocol: raft,
  name: 'raft/bug-torn-snapshot',
  summary:
    'Old leaders come back with entries that no other server has, install a snapshot, and then their power fails.',
  teaches:
    'Installing a snapshot may truncate the log, and a crash may keep only one of these two changes. So a server that ' +
    'restarts checks whether its log has the snapshot’s last entry, and drops the log if not. With --bug ' +
    'trusts-log-behind-snapshot, entries that were never committed follow the snapshot.',
  nodes: 5,
  options: { snapshotAfter: 3 },
  until: '25s',
  network: { latency: { uniform: ['1ms', '5ms'] } },
  disk: { syncLatency: { uniform: ['1ms', '5ms'] }, torn: 1 },
  clients: { ...busyWriters, count: 12, think: '100ms', timeout: '300ms', stop: '24500ms' },
  faults: [
    { do: 'partition', shape: { isolate: 'leader' }, at: '500ms', for: '300ms', times: 43, every: '550ms' },
    { do: 'crash', whom: 'subject', when: { mark: 'truncated-log' }, for: '10ms', times: 100 },
  ],
  check: linearizableStore,
};

export const bugTornCompaction: ScenarioDefinition = {
  protocol: raft,
  name: 'raft/bug-torn-compaction',
  summary:
    'The voters change again and again, and the leader’s power fails just after it has appended a configuration.',
  teaches:
    'A leader that commits a configuration appends the next one in the same step, in which it may also take a ' +
    'snapshot. With --bug cuts-log-with-snapshot, it discards the covered entries in that step, too. Then a crash may ' +
    'keep the shorter log and lose the snapshot, and the server cannot start again.',
  nodes: 3,
  options: { snapshotAfter: 1 },
  until: '34s',
  network: { latency: { uniform: ['1ms', '5ms'] } },
  disk: { syncLatency: { uniform: ['1ms', '5ms'] }, torn: 1 },
  clients: { ...busyWriters, stop: '33500ms' },
  script: Array.from({ length: 115 }, (_, i) =>
    administer(`${1000 + i * 200}ms`, 'changeMembers', {
      voters: i % 2 === 0 ? ['n1', 'n2'] : ['n1', 'n2', 'n3'],
    }),
  ),
  faults: [{ do: 'crash', whom: 'subject', when: { mark: 'appended-configuration' }, for: '10ms', times: 100 }],
  check: linearizableWithAdministration,
  progress: '1s',
};
