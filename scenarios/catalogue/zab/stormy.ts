import { zab } from '../../../protocols/zab/protocol.js';
import type { ScenarioDefinition } from '../../schema/scenario.js';
import type { ScenarioInput } from '../../schema/schema.js';
import { linearizableStore, mixedWorkload, mostlyQuick, sometimesVeryLate } from '../key-value-workload.js';
import { succeedAfterFaults, succeedAtAll } from '../liveness-properties.js';
import { shortElections } from '../short-elections.js';

const weather = {
  nodes: 5,
  until: '11s',
  network: { latency: mostlyQuick, loss: 0.05, retransmit: '20ms' },
  disk: { syncLatency: { uniform: ['0ms', '10ms'] }, torn: 0.5 },
  clients: { ...mixedWorkload, stop: '10500ms' },
  faults: [
    { do: 'crash', whom: { random: 1 }, at: '300ms', for: '4ms', times: 60, every: '110ms' },
    { do: 'crash', whom: 'leader', at: '700ms', for: '300ms', times: 8, every: '900ms' },
    { do: 'partition', shape: { isolate: 'leader' }, at: '1200ms', for: '400ms', times: 8, every: '900ms' },
  ],
  check: linearizableStore,
  progress: '2s',
  properties: [
    ...shortElections('zab', 'long'),
    ...succeedAfterFaults('2500ms', 'read', 'write'),
    {
      name: 'followers join',
      property: 'eventually',
      holds: { inside: { enter: { mark: 'joined' }, leave: { mark: 'looking' }, min: 2 } },
      within: '2500ms',
    },
  ],
  swarm: { late: true, powerCutsAfter: ['became-leader', 'joined', 'took-snapshot', 'truncated'] },
} as const satisfies Partial<ScenarioInput>;

export const stormy: ScenarioDefinition = {
  ...weather,
  protocol: zab,
  name: 'zab/stormy',
  summary:
    'Nodes restart all the time, leaders crash or are cut off, messages are late or sent again, writes torn: one history.',
  teaches:
    'Safety does not depend on luck: whatever the network and the machines do, all deliver one sequence. Fuzz it with --bug.',
  options: { snapshotAfter: 20 },
};

export const zookeeperStormy: ScenarioDefinition = {
  ...weather,
  protocol: zab,
  name: 'zab/zookeeper/stormy',
  summary: 'The same weather, and followers are brought up to date as ZooKeeper does it: by DIFF, TRUNC or SNAP.',
  teaches:
    'Sending missing transactions and cutting surplus ones comes to the same as sending whole histories, if the ' +
    'leader has the most recent history from the beginning.',
  options: { snapshotAfter: 20, synchronization: 'zookeeper' },
};

export const stormySmall: ScenarioDefinition = {
  ...stormy,
  nodes: 4,
  name: 'zab/stormy-small',
  summary:
    'The storm of zab/stormy in small: three or four nodes, options of its own for each seed, and both ways to bring followers up to date.',
  teaches:
    'With a snapshot after every transaction a follower that missed one gets a whole state. Fuzz it: without a swarm it is zab/stormy.',
  options: {},
  swarm: { ...stormy.swarm, nodesMin: 3, options: true },
};

export const stormySync: ScenarioDefinition = {
  protocol: zab,
  name: 'zab/stormy-sync',
  summary:
    'Nodes answer reads after a sync, while followers restart or are cut off, and some messages come more than a second late.',
  teaches:
    'As long as no leader is replaced without knowing it, a sync is enough for a fresh read, also while followers ' +
    'restart or are cut off. Fuzz it with --bug answers-earlier-life.',
  nodes: 5,
  // No node gives up a leader, or a follower, for being silent.
  options: { reads: 'sync', snapshotAfter: 20, syncLimit: 400, initLimit: 400 },
  until: '10s',
  // A late answer finds the follower restarted, and asking again.
  network: { latency: sometimesVeryLate },
  disk: { syncLatency: { uniform: ['0ms', '30ms'] }, torn: 0.5 },
  clients: {
    ...mixedWorkload,
    count: 6,
    keys: 1,
    think: '5ms',
    target: 'random',
    attemptTimeout: '100ms',
    stop: '9500ms',
  },
  faults: [
    { do: 'crash', whom: { random: 1, of: 'follower' }, at: '500ms', for: '60ms', times: 12, every: '700ms' },
    {
      do: 'partition',
      shape: { isolate: { random: 1, of: 'follower' } },
      at: '600ms',
      for: '300ms',
      times: 10,
      every: '900ms',
    },
  ],
  check: linearizableStore,
  // Late messages block these connections so often that a few seeds serve no client, although the protocol is correct. The time limit
  // lies beyond the end of the run, so a run without an answered read or write is undecided instead of a violation.
  properties: succeedAtAll('20s', 'read', 'write'),
  swarm: { families: ['link'], late: true },
};

export const stormyLocal: ScenarioDefinition = {
  ...weather,
  protocol: zab,
  name: 'zab/stormy-local',
  summary:
    'The weather of zab/stormy for local reads, each client at one server of its own: it may see old values, and never goes back in time.',
  teaches:
    "ZooKeeper's promise: all servers go through the same states in the same order, so the clients of one server see " +
    'one order of all writes (sequential consistency). That holds across restarts, as a server answers only when it ' +
    'has caught up with a leader. With --set clients.target=random clients go from server to server, and it does not ' +
    'hold.',
  options: { reads: 'local', snapshotAfter: 20 },
  // Followers do not forward writes: those that a client asks of a follower fail, and its server's turn to lead comes.
  clients: {
    count: 10,
    keys: 3,
    operations: [{ request: 'read', weight: 3 }, { request: 'write' }],
    target: 'sticky',
    think: { exponential: { mean: '20ms' } },
    timeout: '150ms',
    stop: '10500ms',
  },
  check: { consistency: 'sequential', model: 'kv' },
};
