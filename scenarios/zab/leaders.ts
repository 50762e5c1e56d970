import type { ScenarioInput } from '../../harness/schema/schema.js';
import { dataCentre, deliveryOrder, linearizableStore, mixedWorkload } from '../shared/key-value-workload.js';
import { happens, servedWithin } from '../shared/liveness-properties.js';
import { dataCentreConnections, fixedSchedule, read, write } from './workload.js';
import { NO_ADDED_FAULTS } from '../shared/no-added-faults.js';

export const happyPath: ScenarioInput = {
  name: 'zab/happy-path',
  summary: 'No faults: one node is elected, synchronizes its followers, and broadcasts transactions.',
  teaches:
    'An epoch has three phases. Discovery finds a new epoch number and the most recent history, synchronization ' +
    'copies that history to a quorum, and broadcast appends to it. Each write then costs a PROPOSE, an ACK and a ' +
    'COMMIT.',
  nodes: 5,
  until: '5s',
  network: dataCentre,
  clients: mixedWorkload,
  check: linearizableStore,
  progress: '1s',
};

export const leaderCrash: ScenarioInput = {
  name: 'zab/leader-crash',
  summary:
    'The leader crashes three times, for a second each, and the others elect the node with the most recent history.',
  teaches:
    'Followers detect the crash immediately, because their connection is reset. A proposal from the old leader is ' +
    'committed if a quorum has it, and may be dropped otherwise. No acknowledged write is lost.',
  nodes: 5,
  until: '9s',
  network: dataCentreConnections,
  clients: { ...mixedWorkload, stop: '8500ms' },
  faults: [{ do: 'crash', target: 'leader', at: '1s', for: '1s', times: 3, every: '1300ms' }],
  check: linearizableStore,
  properties: [{ property: 'one leader a term', leads: { mark: 'became-leader' }, term: 'epoch' }],
  progress: '3500ms',
  swarm: {},
};

export const lateFollowers: ScenarioInput = {
  name: 'zab/late-followers',
  summary:
    'Followers are down briefly or for two seconds, and leaders are partitioned with writes that no other node has.',
  teaches:
    'ZooKeeper has three ways to synchronize a follower. DIFF sends the missing transactions. SNAP sends the whole ' +
    'state, if the leader has compacted the history that the follower needs, or if the follower has an uncommitted ' +
    'transaction and the new epoch has already committed others. Otherwise, TRUNC removes the uncommitted ' +
    'transaction; see zab/bug-kept-uncommitted.',
  nodes: 5,
  options: { synchronization: 'zookeeper', snapshotAfter: 30 },
  until: '8s',
  network: dataCentreConnections,
  clients: { ...mixedWorkload, think: { exponential: { mean: '20ms' } }, stop: '7500ms' },
  faults: [
    { do: 'crash', target: { random: 1, of: { not: 'leader' } }, at: '500ms', for: '50ms', times: 3, every: '300ms' },
    { do: 'crash', target: { random: 1, of: { not: 'leader' } }, at: '1500ms', for: '2s' },
    { do: 'partition', shape: { isolate: 'leader' }, at: '2s', for: '300ms', times: 10, every: '400ms' },
  ],
  check: linearizableStore,
  progress: '1500ms',
  swarm: {},
};

export const twoLeaders: ScenarioInput = {
  name: 'zab/two-leaders',
  summary:
    'The leader is partitioned with one follower and keeps proposing, while the other three establish a new leader.',
  teaches:
    'Two established leaders can safely coexist. The old leader’s proposals reach only two of five nodes, so they ' +
    'never commit, and nodes that have promised a higher epoch ignore them. When the old leader rejoins, its ' +
    'uncommitted transactions are discarded.',
  nodes: 5,
  // A leader checks its quorum only every 500 ms, so the old leader takes that long to notice the partition.
  options: { tickMs: 500, marksDeliveries: true },
  until: '4s',
  network: dataCentre,
  clients: { ...mixedWorkload, target: 'random', stop: '3500ms' },
  faults: [{ do: 'partition', shape: { isolate: ['n1', 'n5'] }, at: '1100ms', for: '700ms' }],
  check: linearizableStore,
  properties: [
    deliveryOrder.total,
    deliveryOrder.primary,
    { property: 'one leader a term', leads: { mark: 'became-leader' }, term: 'epoch' },
  ],
  progress: '1500ms',
};

export const overloaded: ScenarioInput = {
  ...fixedSchedule,
  name: 'zab/overloaded',
  summary: 'The leader allows only one outstanding proposal, and a second write arrives before the first is committed.',
  teaches:
    'Once `outstandingMax` proposals are pending, the leader rejects further requests instead of queueing them, so ' +
    'its memory use stays bounded.',
  nodes: 3,
  options: { outstandingMax: 1 },
  disk: { syncLatency: '30ms' },
  until: '800ms',
  script: [write('300ms', 'c1', 'n3', 1), write('310ms', 'c2', 'n3', 2), read('400ms', 'c3', 'n3')],
  properties: [...servedWithin('100ms', 'c1', 'c3'), happens('c2 is refused', { event: 'fail', node: 'c2' }, '400ms')],
  swarm: NO_ADDED_FAULTS,
};

export const minority: ScenarioInput = {
  name: 'zab/minority',
  summary: 'Three of five nodes crash permanently, and the remaining two can never elect a leader.',
  teaches:
    'Every consensus protocol has this limit: a minority must not make decisions alone, because the majority may ' +
    'still be running and making different ones. Consistency comes at the cost of availability.',
  nodes: 5,
  until: '5s',
  network: dataCentre,
  clients: mixedWorkload,
  faults: [{ do: 'crash', target: ['n1', 'n2', 'n3'], at: 0 }],
  check: linearizableStore,
  progress: '3s',
  expects: { violation: 'progress' },
};
