import { raft } from '../../../protocols/raft/protocol.js';
import type { ScenarioDefinition } from '../../schema/scenario.js';
import { damagedDisks } from '../damaged-disks.js';
import { mixedWorkload, mostlyQuick, sometimesVeryLate } from '../key-value-workload.js';
import { marksOnce, succeedAfterFaults, succeedAtAll } from '../liveness-properties.js';
import { shortElections } from '../short-elections.js';
import { administer, linearizableWithAdministration, readersOfOneKey, transfers } from './workload.js';

/** Faults that follow changes of membership may last until the clients stop, so a success at any time counts. */
const servesAndReconfigures = [
  ...succeedAtAll('1s', 'read', 'write'),
  marksOnce('membership changes', 'appended-configuration', '3s'),
];

export const stormy: ScenarioDefinition = {
  protocol: raft,
  name: 'raft/stormy',
  summary:
    'Servers restart all the time, leaders crash or are cut off, messages are late, doubled or lost: no answer is ' +
    'wrong.',
  teaches:
    'Whatever the network and the machines do, a term has only one leader, and there is one log. Fuzz it with --bug: ' +
    'of all scenarios this one finds the most planted bugs, and the correct protocol passes it.',
  nodes: 5,
  // One entry in each message gives faults more chances to interrupt.
  options: { entriesPerAppendMax: 1 },
  until: '11s',
  network: { latency: mostlyQuick, loss: 0.05, duplicate: 0.05 },
  clients: { ...mixedWorkload, stop: '10500ms' },
  faults: [
    { do: 'crash', whom: { random: 1 }, at: '300ms', for: '4ms', times: 60, every: '110ms' },
    { do: 'crash', whom: 'leader', at: '700ms', for: '300ms', times: 8, every: '900ms' },
    { do: 'partition', shape: { isolate: 'leader' }, at: '1200ms', for: '400ms', times: 8, every: '900ms' },
    // Crashes servers that have just voted.
    { do: 'crash', whom: 'subject', when: { mark: 'vote-granted', from: '1s' }, for: '2ms', times: 12 },
  ],
  check: linearizableWithAdministration,
  // A campaign's network may lose a fifth of all messages until the end.
  progress: '2500ms',
  properties: [...shortElections('raft', 'usual'), ...succeedAfterFaults('3s', 'read', 'write')],
  swarm: { late: true, requests: transfers, powerCutsAfter: ['became-leader', 'truncated-log'] },
};

export const stormyDisks: ScenarioDefinition = {
  ...damagedDisks,
  protocol: raft,
  name: 'raft/stormy-disks',
  teaches:
    'A torn entry at the end of a log was never acknowledged, and is dropped. Any other damage may have hit an ' +
    'acknowledged entry or a vote. Such a server stays down, and a majority with undamaged disks goes on.',
  until: '14s',
  clients: { ...damagedDisks.clients, stop: '13500ms' },
  // With two disks of five damaged, all other servers must agree, and a campaign's network may lose a fifth of their
  // messages.
  progress: '5s',
  check: linearizableWithAdministration,
  properties: succeedAfterFaults('5500ms', 'read', 'write'),
  swarm: {
    ...damagedDisks.swarm,
    late: true,
    requests: transfers,
    powerCutsAfter: ['installed-snapshot', 'truncated-log', 'compacted-log'],
  },
  options: { entriesPerAppendMax: 4, pipelineMax: 2, snapshotAfter: 30, preVote: true, checkQuorum: true },
};

export const stormyMembership: ScenarioDefinition = {
  protocol: raft,
  name: 'raft/stormy-membership',
  summary:
    'The storm of raft/stormy, while servers and learners are added and removed all the time, and leadership is handed on.',
  teaches:
    'A change of membership may meet any fault at any moment: the leader that began it crashes, its entry is ' +
    'overwritten, or a new leader finds C_old,new in its log. There is still only one leader in a term, and one log.',
  nodes: 7,
  standby: ['n7'],
  options: {
    voters: ['n1', 'n2', 'n3', 'n4', 'n5'],
    preVote: true,
    checkQuorum: true,
    entriesPerAppendMax: 4,
    pipelineMax: 3,
    snapshotAfter: 30,
  },
  until: '18s',
  network: { latency: mostlyQuick, loss: 0.05, duplicate: 0.05 },
  clients: {
    ...mixedWorkload,
    operations: [
      { request: 'read', weight: 50 },
      { request: 'write', weight: 40 },
      { request: 'cas', weight: 10 },
      { request: 'addServer', weight: 5, args: { server: '$node' } },
      { request: 'addLearner', weight: 3, args: { server: '$node' } },
      { request: 'removeServer', weight: 3, args: { server: '$node' } },
      { request: 'changeMembers', weight: 2, args: { voters: ['$node', '$node', '$node', '$node'] } },
      { request: 'transferLeadership', weight: 1, args: { to: '$node' } },
    ],
    stop: '17500ms',
  },
  faults: [
    { do: 'start', whom: 'n7', at: '2s' },
    { do: 'crash', whom: { random: 1 }, at: '300ms', for: '4ms', times: 60, every: '110ms' },
    { do: 'crash', whom: 'leader', at: '700ms', for: '300ms', times: 8, every: '900ms' },
    { do: 'partition', shape: { isolate: 'leader' }, at: '1200ms', for: '400ms', times: 8, every: '900ms' },
    // Cut off, or crash, servers that have just appended a configuration.
    {
      do: 'partition',
      shape: { halves: true },
      when: { mark: 'appended-configuration', from: '1s' },
      for: '250ms',
      times: 12,
    },
    { do: 'crash', whom: 'subject', when: { mark: 'appended-configuration', from: '2s' }, for: '200ms', times: 6 },
  ],
  check: linearizableWithAdministration,
  // The cluster may shrink to two servers, which then need every message of an election.
  progress: '4s',
  properties: servesAndReconfigures,
  swarm: {
    late: true,
    requests: [
      { request: 'addServer', args: { server: '$node' } },
      { request: 'removeServer', args: { server: '$node' } },
      { request: 'changeMembers', args: { voters: ['$node', '$node', '$node'] } },
      ...transfers,
    ],
    powerCutsAfter: ['appended-configuration', 'installed-snapshot', 'truncated-log'],
  },
};

export const stormySnapshots: ScenarioDefinition = {
  protocol: raft,
  name: 'raft/stormy-snapshots',
  summary:
    'A snapshot is taken after every third entry, the voters change all the time, and the power fails in the middle ' +
    'of it.',
  teaches:
    'If a step writes both the snapshot and the log, a crash may keep only one of them. Whichever that is, the server ' +
    'must start again with a log that follows its snapshot.',
  nodes: 5,
  options: { snapshotAfter: 3, entriesPerAppendMax: 4, pipelineMax: 2, preVote: true, checkQuorum: true },
  until: '16s',
  network: { latency: mostlyQuick, loss: 0.03, duplicate: 0.03 },
  disk: { syncLatency: { uniform: ['0ms', '10ms'] }, torn: 0.7 },
  clients: { ...mixedWorkload, stop: '15500ms' },
  script: Array.from({ length: 30 }, (_, i) =>
    administer(`${700 + i * 300}ms`, 'changeMembers', {
      voters: i % 2 === 0 ? ['n1', 'n2', 'n3'] : ['n1', 'n2', 'n3', 'n4', 'n5'],
    }),
  ),
  faults: [
    // An old leader comes back with entries of its own, and is sent a snapshot that replaces them.
    { do: 'partition', shape: { isolate: 'leader' }, at: '500ms', for: '300ms', times: 12, every: '800ms' },
    { do: 'crash', whom: 'subject', when: { mark: 'truncated-log' }, after: '1ms', for: '10ms', times: 8 },
    { do: 'crash', whom: 'subject', when: { mark: 'appended-configuration' }, for: '10ms', times: 30 },
  ],
  check: linearizableWithAdministration,
  progress: '4s',
  properties: servesAndReconfigures,
  swarm: { late: true, requests: transfers, powerCutsAfter: ['installed-snapshot', 'compacted-log'] },
};

export const stormyLateMessages: ScenarioDefinition = {
  protocol: raft,
  name: 'raft/stormy-late-messages',
  summary:
    'One message in twenty is 0.3 to 1.5 s late, and every leader is soon cut off, while clients read and write one key.',
  teaches:
    'With three servers, a replaced leader is often elected again before its last heartbeats have arrived. Then an ' +
    'answer to one of them could be taken for an answer to the present leadership, without any crash or lost message.',
  nodes: 3,
  until: '14s',
  network: { latency: sometimesVeryLate },
  clients: { ...readersOfOneKey, stop: '13500ms' },
  faults: [{ do: 'partition', shape: { isolate: 'leader' }, at: '500ms', for: '400ms', times: 12, every: '900ms' }],
  check: linearizableWithAdministration,
  progress: '2500ms',
  properties: succeedAfterFaults('3s', 'read', 'write'),
  swarm: { late: true, requests: transfers, powerCutsAfter: ['became-leader'] },
};

export const stormyReads: ScenarioDefinition = {
  protocol: raft,
  name: 'raft/stormy-reads',
  summary:
    'Some messages are very late, and leaders come and go while clients read one key from any server. At the end one ' +
    'server is gone.',
  teaches:
    'An answer may arrive when the leader that asked has been replaced and then elected again, so it must say what it ' +
    'answers. A read needs answers from a majority to the present leadership (ReadIndex). At the end two servers are ' +
    'left, and need each other for a majority.',
  nodes: 3,
  options: { snapshotAfter: 10, entriesPerAppendMax: 8 },
  until: '16s',
  network: {
    latency: sometimesVeryLate,
    duplicate: 0.02,
    // A snapshot is large and takes long, so it may arrive in a later term.
    links: [{ types: ['InstallSnapshot'], latency: { uniform: ['100ms', '900ms'] } }],
  },
  clients: { ...readersOfOneKey, stop: '15500ms' },
  faults: [
    { do: 'partition', shape: { isolate: 'leader' }, at: '500ms', for: '400ms', times: 10, every: '900ms' },
    { do: 'partition', shape: { isolate: { random: 1 } }, at: '800ms', for: '250ms', times: 10, every: '850ms' },
    { do: 'crash', whom: { random: 1, of: { not: 'leader' } }, at: '11200ms' },
  ],
  check: linearizableWithAdministration,
  progress: '4s',
  properties: succeedAfterFaults('4500ms', 'read', 'write'),
  swarm: { late: true, requests: transfers, powerCutsAfter: ['became-leader', 'installed-snapshot'] },
};

export const stormyLease: ScenarioDefinition = {
  protocol: raft,
  name: 'raft/stormy-lease',
  summary:
    'The storm of raft/stormy for reads by lease: clocks run up to a fifth wrong, and leaders are cut off, frozen or ' +
    'replaced.',
  teaches:
    'A lease needs clocks whose rates are nearly right, and nothing else. Here each clock runs at 80 to 120 % of true ' +
    'time, which `leaseDriftMax` allows for. An old leader may go on answering reads, but never after a new one has ' +
    'been elected.',
  nodes: 3,
  options: { readMode: 'lease', leaseDriftMax: 0.21, entriesPerAppendMax: 4, snapshotAfter: 30 },
  until: '12s',
  network: { latency: sometimesVeryLate, duplicate: 0.02 },
  clocks: { driftPpmMax: 200_000 },
  clients: { ...readersOfOneKey, stop: '11500ms' },
  faults: [
    { do: 'partition', shape: { isolate: 'leader' }, at: '700ms', for: '500ms', times: 6, every: '1300ms' },
    { do: 'pause', whom: 'leader', at: '1400ms', for: '250ms', times: 5, every: '1300ms' },
    { do: 'crash', whom: { random: 1 }, at: '300ms', for: '4ms', times: 30, every: '230ms' },
  ],
  check: linearizableWithAdministration,
  progress: '3s',
  properties: succeedAfterFaults('3500ms', 'read', 'write'),
  swarm: { late: true, requests: transfers, powerCutsAfter: ['became-leader', 'lease-read-served'] },
};

const servers = ['n1', 'n2', 'n3', 'n4', 'n5'];
const threeKeys = ['x', 'y', 'z'];

export const stormyLocal: ScenarioDefinition = {
  protocol: raft,
  name: 'raft/stormy-local',
  summary:
    'The storm of raft/stormy for local reads: each server answers with what it has. In the end all have the same.',
  teaches:
    'A server that answers from its own state may be behind, and after a restart further behind than before. So a ' +
    'client may see an older value after a newer one. After the last write, all servers end up with the same value of ' +
    'each key.',
  nodes: servers.length,
  options: { readMode: 'local', entriesPerAppendMax: 4, snapshotAfter: 30 },
  until: '15s',
  network: { latency: mostlyQuick, loss: 0.05, duplicate: 0.05 },
  clients: { ...mixedWorkload, operations: [{ request: 'read' }, { request: 'write' }], target: 'random', stop: '9s' },
  // The last writes of each key follow after the storm. Then a client reads each key from each server.
  script: threeKeys.flatMap((key, i) => [
    ...[9_500, 9_800, 10_100, 10_400].map((at, j) => ({
      at: `${at}ms`,
      client: `c${11 + 4 * i + j}`,
      request: 'write',
      args: { key, value: 1_000 + 4 * i + j },
    })),
    ...servers.map((target, j) => ({
      at: `${14_000 + 10 * i}ms`,
      client: `c${31 + servers.length * i + j}`,
      request: 'read',
      args: { key },
      target,
    })),
  ]),
  faults: [
    { do: 'crash', whom: { random: 1 }, at: '300ms', for: '4ms', times: 60, every: '110ms' },
    { do: 'crash', whom: 'leader', at: '700ms', for: '300ms', times: 8, every: '900ms' },
    { do: 'partition', shape: { isolate: 'leader' }, at: '1200ms', for: '400ms', times: 8, every: '900ms' },
  ],
  properties: [
    { name: 'reads are answered', property: 'eventually', holds: { event: 'ok', name: 'read' }, within: '6500ms' },
    ...succeedAtAll('3s', 'write'),
  ],
  check: { ...linearizableWithAdministration, consistency: 'eventual', settle: '2500ms' },
  swarm: { late: true, requests: transfers, powerCutsAfter: ['became-leader', 'installed-snapshot', 'truncated-log'] },
};

/** Three or four servers, as each seed has it. */
const few = {
  ...stormy,
  nodes: 4,
} as const satisfies ScenarioDefinition;

export const stormySmall: ScenarioDefinition = {
  ...few,
  name: 'raft/stormy-small',
  summary:
    'Three or four servers, a snapshot after every entry or two, disks that tear their last write, and elections that often split the vote.',
  teaches:
    'Most mistakes show soonest where little is enough: of three servers two votes make a leader, and with a snapshot after every entry ' +
    'each fault meets one.',
  options: { entriesPerAppendMax: 1, snapshotAfter: 2 },
  disk: { syncLatency: { uniform: ['0ms', '2ms'] }, torn: 0.7 },
  faults: [
    { do: 'crash', whom: { random: 1 }, at: '300ms', for: '4ms', times: 60, every: '110ms' },
    { do: 'partition', shape: { isolate: 'leader' }, at: '500ms', for: '300ms', times: 12, every: '800ms' },
    // Servers whose vote has just left, and others that have dropped entries.
    { do: 'crash', whom: 'subject', when: { mark: 'vote-granted', from: '1s' }, after: '2ms', for: '2ms', times: 20 },
    { do: 'crash', whom: 'subject', when: { mark: 'truncated-log' }, after: '1ms', for: '10ms', times: 8 },
  ],
  // The faults end 1.4 s before the run does, which is too little time to demand a success after them.
  properties: [...shortElections('raft', 'long'), ...succeedAtAll('1300ms', 'read', 'write')],
  swarm: {
    ...stormy.swarm,
    nodesMin: 3,
    // The narrower the range of time-outs, the more candidates split the vote (Raft, figure 16).
    options: { snapshotAfter: [1, 2, 5], electionTimeoutMsMax: [175] },
    powerCutsAfter: ['became-leader', 'installed-snapshot', 'compacted-log'],
  },
};

export const stormyOptions: ScenarioDefinition = {
  ...few,
  name: 'raft/stormy-options',
  summary:
    'The storm of raft/stormy for three or four servers, with other options for each seed: pre-vote, leases, batches, pipelines, snapshots.',
  teaches:
    'Each option is a change of the algorithm that is right by itself. Here they meet one another. Fuzz it: without a swarm, all options ' +
    'have their defaults.',
  options: {},
  properties: [...shortElections('raft', 'long'), ...succeedAfterFaults('3s', 'read', 'write')],
  swarm: { ...stormy.swarm, nodesMin: 3, options: true },
};
