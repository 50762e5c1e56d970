import { multiPaxos } from '../../../protocols/multi-paxos/protocol.js';
import type { ScenarioDefinition } from '../../schema/scenario.js';
import { dataCentre, deliveryOrder, linearizableStore, mixedWorkload, mostlyQuick } from '../key-value-workload.js';
import { oneCourse, read, standingAfter, write } from '../store-course.js';

export const happyPath: ScenarioDefinition = {
  protocol: multiPaxos,
  name: 'multi-paxos/happy-path',
  summary: 'Nothing goes wrong: one node becomes leader, and has one command after the other chosen.',
  teaches:
    'Phase 1 is done once, for all slots there will ever be. From then on a command costs one round of votes: the same as in ' +
    'Raft or in Viewstamped Replication.',
  nodes: 5,
  options: { marksDeliveries: true },
  until: '5s',
  network: dataCentre,
  clients: mixedWorkload,
  check: linearizableStore,
  properties: [deliveryOrder.total],
  progress: '1s',
};

export const leaderCrash: ScenarioDefinition = {
  protocol: multiPaxos,
  name: 'multi-paxos/leader-crash',
  summary: 'The leader crashes and comes back, a minority is cut off, messages get lost: clients notice only a pause.',
  teaches:
    'A new leader asks a majority for their votes, finishes commands that may have been chosen, fills gaps with ' +
    'no-ops, and goes on. Nothing acknowledged is lost.',
  nodes: 5,
  until: '10s',
  network: { latency: mostlyQuick, loss: 0.02 },
  clients: { ...mixedWorkload, stop: '9s' },
  faults: [
    { do: 'crash', whom: 'leader', at: '2s', for: '2s' },
    { do: 'partition', shape: { isolate: { random: 2, of: { not: 'leader' } } }, at: '5s', for: '1500ms' },
    { do: 'link', rule: { loss: 0.2 }, at: '7s', for: '500ms' },
  ],
  check: linearizableStore,
  progress: '1500ms',
  swarm: {},
};

export const gap: ScenarioDefinition = {
  ...oneCourse,
  protocol: multiPaxos,
  name: 'multi-paxos/gap',
  summary: 'A leader asks votes for three slots, only the requests for the third arrive, and it crashes.',
  teaches:
    'Slots are chosen independently, so there can be gaps. A later command may not be executed before an earlier one, so the ' +
    'next leader fills the gaps: with no-ops, where nothing can have been chosen.',
  nodes: 3,
  nodeOptions: standingAfter(3, { n1: 150, n3: 300 }),
  until: '1500ms',
  script: [
    write('300ms', 'c1', 'n1', 1),
    write('310ms', 'c2', 'n1', 2),
    write('340ms', 'c3', 'n1', 3),
    read('1s', 'c4', 'n3'),
  ],
  faults: [
    // The first two are lost on their way, and again each time that n1 asks.
    { do: 'link', from: 'n1', types: ['Phase2a'], rule: { loss: 1 }, at: '250ms', for: '80ms' },
    { do: 'crash', whom: 'n1', at: '348ms' },
  ],
};

export const noPrimaryOrder: ScenarioDefinition = {
  ...gap,
  protocol: multiPaxos,
  name: 'multi-paxos/no-primary-order',
  summary: 'The course of multi-paxos/gap: the third command of a leader is executed, and the first two never are.',
  teaches:
    'All nodes execute the same commands in the same order, and Paxos promises no more. A primary whose second change ' +
    'builds on its first needs more: no node may have the second without the first. Zab was made for this: compare ' +
    'zab/two-leaders.',
  options: { ...gap.options, marksDeliveries: true },
  properties: [deliveryOrder.total, { ...deliveryOrder.primary, message: 'command' }],
  expects: { violation: 'primary order' },
};

export const laggingLearner: ScenarioDefinition = {
  protocol: multiPaxos,
  name: 'multi-paxos/lagging-learner',
  summary:
    'Votes are compacted behind snapshots; a node that was away for two seconds has to be sent a whole snapshot.',
  teaches:
    'A log cannot grow for ever. A node that is a little late is told the chosen commands; a node that needs ' +
    'compacted slots gets the state that they led to.',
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

export const minority: ScenarioDefinition = {
  protocol: multiPaxos,
  name: 'multi-paxos/minority',
  summary: 'Three nodes of five crash and do not come back: the remaining two answer no client.',
  teaches:
    'A limit of all protocols of this kind: a minority must not go on alone, because the others may be doing so. ' +
    'Consistency is paid for with availability.',
  nodes: 5,
  until: '5s',
  network: dataCentre,
  clients: mixedWorkload,
  faults: [{ do: 'crash', whom: ['n3', 'n4', 'n5'], at: 0 }],
  check: linearizableStore,
  progress: '3s',
  expects: { violation: 'progress' },
};

export const bugOmittedSnapshot: ScenarioDefinition = {
  ...oneCourse,
  protocol: multiPaxos,
  name: 'multi-paxos/bug-omitted-snapshot',
  summary: 'A node that was cut off becomes leader after the others have compacted the slots that it has missed.',
  teaches:
    'A slot that an acceptor has compacted is not a free one. The promise must bring the snapshot; with --bug omits-snapshot the ' +
    'new leader fills the slots with no-ops.',
  nodes: 3,
  options: { ...oneCourse.options, snapshotAfter: 3 },
  nodeOptions: standingAfter(3, { n1: 150, n3: 300 }),
  until: '1500ms',
  script: [1, 2, 3, 4, 5].map((value) => write(`${300 + 20 * value}ms`, 'c1', 'n1', value)),
  faults: [
    { do: 'partition', shape: { isolate: 'n3' }, at: '250ms', for: '200ms' },
    { do: 'crash', whom: 'n1', at: '440ms' },
  ],
};

export const bugStaleRead: ScenarioDefinition = {
  ...oneCourse,
  protocol: multiPaxos,
  name: 'multi-paxos/bug-stale-read',
  summary: 'A leader that was cut off, and does not know that there is a new one, is asked for a value.',
  teaches:
    'A leader may not answer a read from its own state, because there may be a new leader by now. So a read gets a ' +
    'slot of its own in the log. With --bug reads-local, n1 answers with a value that was overwritten before the ' +
    'question was asked.',
  nodes: 3,
  nodeOptions: standingAfter(3, { n1: 150, n2: 300 }),
  until: '1500ms',
  script: [write('620ms', 'c1', 'n2', 1), read('700ms', 'c2', 'n1')],
  faults: [{ do: 'partition', shape: { isolate: 'n1' }, at: '250ms', for: '550ms' }],
};
