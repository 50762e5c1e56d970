import { zab } from '../../../protocols/zab/protocol.js';
import type { ScenarioDefinition } from '../../schema/scenario.js';
import { dataCentre, deliveryOrder, linearizableStore, mixedWorkload } from '../key-value-workload.js';
import { happens, servedWithin } from '../liveness-properties.js';
import { dataCentreConnections, oneCourse, read, write } from './course.js';

export const happyPath: ScenarioDefinition = {
  protocol: zab,
  name: 'zab/happy-path',
  summary: 'Nothing goes wrong: the node with the best vote leads, brings all up to date, and broadcasts.',
  teaches:
    'An epoch begins in three phases: discovery finds a new epoch number and the most recent history, synchronization ' +
    'gives that history to a quorum, broadcast goes on from there. A write then costs PROPOSE, ACK and COMMIT.',
  nodes: 5,
  until: '5s',
  network: dataCentre,
  clients: mixedWorkload,
  check: linearizableStore,
  progress: '1s',
};

export const leaderCrash: ScenarioDefinition = {
  protocol: zab,
  name: 'zab/leader-crash',
  summary:
    'The leader crashes three times, each time for a second; the others elect the one with the most recent history.',
  teaches:
    'Followers notice at once, as their connection is reset. A proposal of the old leader is committed if a quorum ' +
    'has it, and may be dropped otherwise; no acknowledged write is lost.',
  nodes: 5,
  until: '9s',
  network: dataCentreConnections,
  clients: { ...mixedWorkload, stop: '8500ms' },
  faults: [{ do: 'crash', whom: 'leader', at: '1s', for: '1s', times: 3, every: '1300ms' }],
  check: linearizableStore,
  properties: [{ property: 'one leader a term', leads: { mark: 'became-leader' }, term: 'epoch' }],
  progress: '3500ms',
  swarm: {},
};

export const lateFollowers: ScenarioDefinition = {
  protocol: zab,
  name: 'zab/late-followers',
  summary:
    'Followers are away for a moment or for two seconds, and leaders are cut off with writes that no other node has.',
  teaches:
    "ZooKeeper's ways to bring a follower up to date: DIFF sends the missing transactions. SNAP sends the state, if " +
    'the leader has compacted the history that the follower needs, or if the follower has a transaction that the new ' +
    'epoch has gone on without. If nothing has followed, TRUNC has that cut: see zab/bug-kept-uncommitted.',
  nodes: 5,
  options: { synchronization: 'zookeeper', snapshotAfter: 30 },
  until: '8s',
  network: dataCentreConnections,
  clients: { ...mixedWorkload, think: { exponential: { mean: '20ms' } }, stop: '7500ms' },
  faults: [
    { do: 'crash', whom: { random: 1, of: { not: 'leader' } }, at: '500ms', for: '50ms', times: 3, every: '300ms' },
    { do: 'crash', whom: { random: 1, of: { not: 'leader' } }, at: '1500ms', for: '2s' },
    { do: 'partition', shape: { isolate: 'leader' }, at: '2s', for: '300ms', times: 10, every: '400ms' },
  ],
  check: linearizableStore,
  progress: '1500ms',
  swarm: {},
};

export const twoLeaders: ScenarioDefinition = {
  protocol: zab,
  name: 'zab/two-leaders',
  summary:
    'The leader is cut off with one follower and goes on proposing; the other three have established the next leader.',
  teaches:
    'Two established leaders at once do no harm: proposals of the old one are acknowledged by two of five, and so ' +
    'never committed. Nodes that have promised a higher epoch ignore its epoch. When it is back, the transactions ' +
    'that only it had are cut.',
  nodes: 5,
  // A leader counts its followers every half second: for so long the old one does not notice.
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

export const overloaded: ScenarioDefinition = {
  ...oneCourse,
  protocol: zab,
  name: 'zab/overloaded',
  summary: 'The leader may have one proposal outstanding, and a second write arrives before the first is committed.',
  teaches: 'A leader refuses requests above outstandingMax instead of queueing them, so its memory stays bounded.',
  nodes: 3,
  options: { outstandingMax: 1 },
  disk: { syncLatency: '30ms' },
  until: '800ms',
  script: [write('300ms', 'c1', 'n3', 1), write('310ms', 'c2', 'n3', 2), read('400ms', 'c3', 'n3')],
  properties: [...servedWithin('100ms', 'c1', 'c3'), happens('c2 is refused', { event: 'fail', node: 'c2' }, '400ms')],
};

export const minority: ScenarioDefinition = {
  protocol: zab,
  name: 'zab/minority',
  summary: 'Three nodes of five crash and do not come back: the two that are left look for a leader for ever.',
  teaches:
    'A limit of all protocols of this kind: a minority must not go on alone, because the others may be doing so. ' +
    'Consistency is paid for with availability.',
  nodes: 5,
  until: '5s',
  network: dataCentre,
  clients: mixedWorkload,
  faults: [{ do: 'crash', whom: ['n1', 'n2', 'n3'], at: 0 }],
  check: linearizableStore,
  progress: '3s',
  expects: { violation: 'progress' },
};
