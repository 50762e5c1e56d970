import type { ScenarioInput } from '../../harness/schema/schema.js';
import { linearizableStore, mixedWorkload } from '../shared/key-value-workload.js';
import { read, standingAfter, write } from '../shared/scripted-workload.js';
import { fourteenWrites, lateSnapshot, leadingByTurns } from './leading-by-turns.js';
import {
  administer,
  busyWriters,
  linearizableWithAdministration,
  storeInDataCentre,
  threeScriptedServers,
} from './workload.js';

export const logCompaction: ScenarioInput = {
  ...storeInDataCentre,
  name: 'raft/log-compaction',
  summary: 'Snapshots replace old entries, so a follower that was down for two seconds must be sent a full snapshot.',
  teaches:
    'A log cannot grow forever, so a snapshot of the state replaces the entries that produced it. A follower that ' +
    'needs a compacted entry is sent the snapshot instead (InstallSnapshot).',
  nodes: 3,
  options: { snapshotAfter: 30 },
  until: '8s',
  clients: { ...mixedWorkload, think: { exponential: { mean: '20ms' } }, stop: '7500ms' },
  faults: [
    { do: 'crash', target: { random: 1, of: { not: 'leader' } }, at: '1s', for: '2s' },
    { do: 'partition', shape: { isolate: { random: 1, of: { not: 'leader' } } }, at: '4s', for: '2s' },
  ],
  progress: '1500ms',
  swarm: {},
};

/** Drops all AppendEntries, including heartbeats, from n1 to this server from time `at` onwards. */
function entriesAreLost(to: string, at: string): NonNullable<ScenarioInput['faults']>[number] {
  return { do: 'link', from: 'n1', to, types: ['AppendEntries'], rule: { loss: 1 }, at };
}

export const snapshotBehindLog: ScenarioInput = {
  ...threeScriptedServers,
  name: 'raft/snapshot-behind-log',
  summary: 'A follower acknowledges entries 2 and 3, and then receives a snapshot that ends at entry 2.',
  teaches:
    'n3’s replies are delayed, so n1 believes that n3 lacks both entries, and it has already compacted entry 2. n3 ' +
    'must keep the entries after the snapshot (Figure 13, step 6), because its delayed reply commits entry 3. n2 ' +
    'never received entry 3, so if n3 dropped it, the entry would be lost when n1 crashes.',
  options: { checkQuorum: false, snapshotAfter: 1, pipelineMax: 2 },
  nodeOptions: standingAfter(3, { n1: 150, n2: 400, n3: 600 }),
  network: { latency: '5ms' },
  until: '3s',
  script: [
    write('500ms', 'c1', 'n1', 1),
    write('503ms', 'c2', 'n1', 2),
    // This write makes n1 notice that n3 has not replied.
    write('590ms', 'c3', 'n1', 3),
    read('2s', 'c4', 'n3'),
  ],
  faults: [
    { do: 'link', from: 'n3', to: 'n1', types: ['AppendEntriesReply'], rule: { latency: '150ms' }, at: '500ms' },
    entriesAreLost('n2', '507ms'),
    entriesAreLost('n3', '510ms'),
    { do: 'crash', target: 'n1', at: '700ms' },
  ],
};

const clientNames = (from: number, count: number): string[] => Array.from({ length: count }, (_, i) => `c${from + i}`);

/** n1, the old leader, has a conflicting entry at the snapshot's last index. */
export const bugConflictingSnapshot: ScenarioInput = {
  ...threeScriptedServers,
  name: 'raft/bug-conflicting-snapshot',
  summary:
    'An old leader rejoins with uncommitted entries and is sent a snapshot that covers only some of their indexes.',
  teaches:
    'If a follower has a conflicting entry at the snapshot’s last index, it must discard its log (Figure 13, step ' +
    '7). With --bug keeps-conflicting-entry, it keeps that entry and rejects every entry after the snapshot forever.',
  options: { snapshotAfter: 5, checkQuorum: false },
  nodeOptions: standingAfter(3, { n1: 150, n2: 300 }),
  until: '4s',
  // Use only writes, because a follower that rejects all entries can still confirm reads.
  clients: { ...mixedWorkload, operations: [{ request: 'write' }], start: '1500ms', stop: '3500ms' },
  script: [
    ...clientNames(11, 20).map((client, i) => write('320ms', client, 'n1', 100 + i)),
    ...clientNames(31, 10).map((client, i) => write('800ms', client, 'n2', 200 + i)),
  ],
  faults: [
    { do: 'partition', name: 'alone', shape: { isolate: 'n1' }, at: '300ms' },
    { do: 'heal', name: 'alone', at: '1200ms' },
    { do: 'crash', target: 'n3', at: '1200ms' },
  ],
  progress: '1500ms',
};

export const bugNewerSnapshot: ScenarioInput = {
  ...threeScriptedServers,
  name: 'raft/bug-newer-snapshot',
  summary:
    'A partitioned follower needs entries that the others have compacted. The leader crashes as the follower ' +
    'reconnects.',
  teaches:
    'A follower must accept a snapshot that extends beyond the end of its log, because the entries in between have ' +
    'been compacted. With --bug refuses-newer-snapshot, the follower never catches up, which goes unnoticed until ' +
    'the next leader needs it for a majority.',
  options: { snapshotAfter: 5, checkQuorum: false },
  nodeOptions: standingAfter(3, { n1: 150, n2: 300 }),
  until: '4s',
  clients: { ...mixedWorkload, stop: '3500ms' },
  faults: [
    { do: 'partition', shape: { isolate: 'n3' }, at: '400ms', for: '1200ms' },
    { do: 'crash', target: 'n1', at: '1500ms' },
  ],
  progress: '1500ms',
};

export const bugLateSnapshot: ScenarioInput = {
  ...leadingByTurns,
  name: 'raft/bug-late-snapshot',
  summary:
    'In term 3, n3 rejects a delayed snapshot from term 1. The sender is leader again and later needs n3 to form a ' +
    'majority.',
  teaches:
    'A follower that rejects a snapshot does not have the entries that the snapshot covers. With --bug ' +
    'credits-refused-snapshot, n1 believes that n3 has them and ignores later rejections as stale. n3 never ' +
    'catches up, so after n2 crashes, n1 and n3 cannot commit anything.',
  options: { snapshotAfter: 10, checkQuorum: false },
  until: '6s',
  clients: { count: 4, operations: [{ request: 'write' }], start: '3100ms', stop: '5500ms' },
  script: fourteenWrites,
  faults: [
    ...lateSnapshot,
    // Delay the first heartbeats of term 3 so that the messages from term 1 arrive first.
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
    { do: 'crash', target: 'n2', at: '3s' },
  ],
  progress: '1500ms',
};

export const bugTornSnapshot: ScenarioInput = {
  name: 'raft/bug-torn-snapshot',
  summary: 'Old leaders rejoin with uncommitted entries, install a snapshot, and then lose power.',
  teaches:
    'Installing a snapshot may also truncate the log, and a crash may persist only one of the two changes. On ' +
    'restart, a server therefore checks that its log matches the snapshot’s last entry, and drops the log if it does ' +
    'not. With --bug trusts-log-behind-snapshot, entries that were never committed end up after the snapshot.',
  nodes: 5,
  options: { snapshotAfter: 3 },
  until: '25s',
  network: { latency: { uniform: ['1ms', '5ms'] } },
  disk: { syncLatency: { uniform: ['1ms', '5ms'] }, torn: 1 },
  clients: { ...busyWriters, count: 12, think: '100ms', timeout: '300ms', stop: '24500ms' },
  faults: [
    { do: 'partition', shape: { isolate: 'leader' }, at: '500ms', for: '300ms', times: 43, every: '550ms' },
    { do: 'crash', target: 'subject', when: { mark: 'truncated-log' }, for: '10ms', times: 100 },
  ],
  check: linearizableStore,
};

export const bugTornCompaction: ScenarioInput = {
  name: 'raft/bug-torn-compaction',
  summary: 'The voters change repeatedly, and the leader loses power just after appending each configuration.',
  teaches:
    'A leader that commits a configuration appends the next one in the same step, and may also take a snapshot in ' +
    'that step. With --bug cuts-log-with-snapshot, it compacts the log in that step too. A crash can then persist ' +
    'the compacted log and lose the snapshot, and the server cannot restart.',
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
  faults: [{ do: 'crash', target: 'subject', when: { mark: 'appended-configuration' }, for: '10ms', times: 100 }],
  check: linearizableWithAdministration,
  progress: '1s',
};
