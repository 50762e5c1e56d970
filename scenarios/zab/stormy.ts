import type { ScenarioInput } from '../../harness/schema/schema.js';
import { leaderStorm } from '../shared/fault-plans.js';
import { linearizableStore, mixedWorkload, mostlyQuick, sometimesVeryLate } from '../shared/key-value-workload.js';
import { succeedAfterFaults, succeedAtAll } from '../shared/liveness-properties.js';
import { shortElections } from '../shared/short-elections.js';

const storm = {
  ...leaderStorm,
  network: { latency: mostlyQuick, loss: 0.05, retransmit: '20ms' },
  disk: { syncLatency: { uniform: ['0ms', '10ms'] }, torn: 0.5 },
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

export const stormy: ScenarioInput = {
  ...storm,
  name: 'zab/stormy',
  summary:
    'Nodes restart constantly, leaders crash or are partitioned, messages are delayed or retransmitted, and disk ' +
    'writes are torn.',
  teaches:
    'Safety does not depend on timing: whatever faults occur, all nodes deliver the same sequence. Fuzz this ' +
    'scenario with --bug to see how quickly a planted bug is found.',
  options: { snapshotAfter: 20 },
};

export const zookeeperStormy: ScenarioInput = {
  ...storm,
  name: 'zab/zookeeper/stormy',
  summary: 'The random faults of zab/stormy, with followers synchronized as in ZooKeeper, using DIFF, TRUNC and SNAP.',
  teaches:
    'Sending missing transactions and truncating extra ones is equivalent to sending whole histories, provided that ' +
    'the elected leader already has the most recent history.',
  options: { snapshotAfter: 20, synchronization: 'zookeeper' },
};

export const stormySmall: ScenarioInput = {
  ...stormy,
  nodes: 4,
  name: 'zab/stormy-small',
  summary:
    'The faults of zab/stormy on three or four nodes. The seed picks the options, including one of two ' +
    'synchronization methods.',
  teaches:
    'With a snapshot after every transaction, a follower that misses even one must be sent the whole state. This ' +
    'scenario is meant for fuzzing; without swarm testing it behaves like zab/stormy.',
  options: {},
  // Two followers must join, which takes all of three nodes.
  swarm: { ...stormy.swarm, nodesMin: 3, options: true, permanent: false },
};

export const stormySync: ScenarioInput = {
  name: 'zab/stormy-sync',
  summary:
    'Nodes sync before each read, while followers restart or are partitioned and some messages are delayed by over a ' +
    'second.',
  teaches:
    'A sync guarantees a fresh read as long as no leader is deposed without knowing it, even while followers restart ' +
    'or are partitioned. Fuzz this scenario with --bug answers-earlier-life.',
  nodes: 5,
  // The limits are long enough that no node ever times out on a leader or follower.
  options: { reads: 'sync', snapshotAfter: 20, syncLimit: 400, initLimit: 400 },
  until: '10s',
  // With very long delays, a reply can reach a follower after the follower has restarted and sent a new request.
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
    { do: 'crash', target: { random: 1, of: 'follower' }, at: '500ms', for: '60ms', times: 12, every: '700ms' },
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
  // Delayed messages block these connections so often that, with a few seeds, no request succeeds even though the
  // protocol is correct. The time limit is therefore longer than the run, so that a run without a successful read or
  // write is reported as undecided rather than as a violation.
  properties: succeedAtAll('20s', 'read', 'write'),
  swarm: { families: ['link'], late: true },
};

export const stormyLocal: ScenarioInput = {
  ...storm,
  name: 'zab/stormy-local',
  summary:
    'The faults of zab/stormy with local reads and each client pinned to one server. Reads may be stale but never ' +
    'go back in time.',
  teaches:
    'ZooKeeper guarantees sequential consistency: all servers go through the same states in the same order, so a ' +
    'client that stays with one server sees the writes in that order. This holds across restarts, because a server ' +
    'replies only after catching up with a leader. With --set clients.target=random, clients switch servers and the ' +
    'guarantee no longer holds.',
  options: { reads: 'local', snapshotAfter: 20 },
  // Followers do not forward writes, so a client's writes fail until its own server becomes leader.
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
