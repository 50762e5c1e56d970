import type { ScenarioInput } from '../../harness/schema/schema.js';
import {
  dataCentre,
  deliveryOrder,
  linearizableStore,
  mixedWorkload,
  mostlyQuick,
} from '../shared/key-value-workload.js';
import { fixedSchedule, read, standingAfter, write } from '../shared/scripted-workload.js';

export const happyPath: ScenarioInput = {
  name: 'multi-paxos/happy-path',
  summary: 'No faults: one node becomes leader and gets a sequence of commands chosen.',
  teaches:
    'Phase 1 runs once for all future slots. After that, each command costs one round of votes, as in Raft and ' +
    'Viewstamped Replication.',
  nodes: 5,
  options: { marksDeliveries: true },
  until: '5s',
  network: dataCentre,
  clients: mixedWorkload,
  check: linearizableStore,
  properties: [deliveryOrder.total],
  progress: '1s',
};

export const leaderCrash: ScenarioInput = {
  name: 'multi-paxos/leader-crash',
  summary:
    'The leader crashes and restarts, a minority is partitioned, and messages are lost. Clients notice only a pause.',
  teaches:
    'A new leader collects the votes of a majority, completes the commands that may have been chosen, fills gaps ' +
    'with no-ops, and continues. No acknowledged command is lost.',
  nodes: 5,
  until: '10s',
  network: { latency: mostlyQuick, loss: 0.02 },
  clients: { ...mixedWorkload, stop: '9s' },
  faults: [
    { do: 'crash', target: 'leader', at: '2s', for: '2s' },
    { do: 'partition', shape: { isolate: { random: 2, of: { not: 'leader' } } }, at: '5s', for: '1500ms' },
    { do: 'link', rule: { loss: 0.2 }, at: '7s', for: '500ms' },
  ],
  check: linearizableStore,
  progress: '1500ms',
  swarm: {},
};

export const gap: ScenarioInput = {
  ...fixedSchedule,
  name: 'multi-paxos/gap',
  summary: 'A leader proposes commands for three slots and then crashes. Only the third proposal is delivered.',
  teaches:
    'Slots are chosen independently, so the log can have gaps. Commands must be executed in order, so the next ' +
    'leader fills each gap with a no-op if no command can have been chosen there.',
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
    // The first two requests are lost, as are their retransmissions.
    { do: 'link', from: 'n1', types: ['Phase2a'], rule: { loss: 1 }, at: '250ms', for: '80ms' },
    { do: 'crash', target: 'n1', at: '348ms' },
  ],
};

export const noPrimaryOrder: ScenarioInput = {
  ...gap,
  name: 'multi-paxos/no-primary-order',
  summary: 'The events of multi-paxos/gap: a leader’s third command is executed, but its first two never are.',
  teaches:
    'Paxos guarantees only that all nodes execute the same commands in the same order. A primary whose second ' +
    'change depends on its first also needs primary order: no node may execute the second without the first. Zab ' +
    'was designed to provide primary order; compare zab/two-leaders.',
  options: { ...gap.options, marksDeliveries: true },
  properties: [deliveryOrder.total, { ...deliveryOrder.primary, message: 'command' }],
  expects: { violation: 'primary order' },
};

export const laggingLearner: ScenarioInput = {
  name: 'multi-paxos/lagging-learner',
  summary: 'Votes are compacted into snapshots, so a node that was down for two seconds must be sent a full snapshot.',
  teaches:
    'A log cannot grow forever. A slightly lagging node is sent the chosen commands, but a node that needs compacted ' +
    'slots is sent a snapshot of the state.',
  nodes: 3,
  options: { snapshotAfter: 30 },
  until: '8s',
  network: dataCentre,
  clients: { ...mixedWorkload, think: { exponential: { mean: '20ms' } }, stop: '7500ms' },
  faults: [
    { do: 'crash', target: { random: 1, of: { not: 'leader' } }, at: '1s', for: '2s' },
    { do: 'partition', shape: { isolate: { random: 1, of: { not: 'leader' } } }, at: '4s', for: '2s' },
  ],
  check: linearizableStore,
  progress: '1500ms',
  swarm: {},
};

export const minority: ScenarioInput = {
  name: 'multi-paxos/minority',
  summary: 'Three of five nodes crash permanently, and the remaining two cannot serve clients.',
  teaches:
    'Every consensus protocol has this limit: a minority must not make decisions alone, because the majority may ' +
    'still be running and making different ones. Consistency comes at the cost of availability.',
  nodes: 5,
  until: '5s',
  network: dataCentre,
  clients: mixedWorkload,
  faults: [{ do: 'crash', target: ['n3', 'n4', 'n5'], at: 0 }],
  check: linearizableStore,
  progress: '3s',
  expects: { violation: 'progress' },
};

export const bugOmittedSnapshot: ScenarioInput = {
  ...fixedSchedule,
  name: 'multi-paxos/bug-omitted-snapshot',
  summary: 'A previously partitioned node becomes leader after the others have compacted the slots that it missed.',
  teaches:
    'A slot that has been compacted already has a chosen command, so an acceptor must include its snapshot in its ' +
    'promise. With --bug omits-snapshot, the new leader fills those slots with no-ops.',
  nodes: 3,
  options: { ...fixedSchedule.options, snapshotAfter: 3 },
  nodeOptions: standingAfter(3, { n1: 150, n3: 300 }),
  until: '1500ms',
  script: [1, 2, 3, 4, 5].map((value) => write(`${300 + 20 * value}ms`, 'c1', 'n1', value)),
  faults: [
    { do: 'partition', shape: { isolate: 'n3' }, at: '250ms', for: '200ms' },
    { do: 'crash', target: 'n1', at: '440ms' },
  ],
};

export const bugStaleRead: ScenarioInput = {
  ...fixedSchedule,
  name: 'multi-paxos/bug-stale-read',
  summary: 'A partitioned leader that does not know it has been replaced receives a read.',
  teaches:
    'A leader must not serve a read from its local state, because it may have been replaced. Each read therefore ' +
    'takes a slot in the log. With --bug reads-local, n1 returns a value that was overwritten before the read began.',
  nodes: 3,
  nodeOptions: standingAfter(3, { n1: 150, n2: 300 }),
  until: '1500ms',
  script: [write('620ms', 'c1', 'n2', 1), read('700ms', 'c2', 'n1')],
  faults: [{ do: 'partition', shape: { isolate: 'n1' }, at: '250ms', for: '550ms' }],
};
