import type { ScenarioInput } from '../../harness/schema/schema.js';
import { dataCentre, mixedWorkload } from '../shared/key-value-workload.js';
import { fixedSchedule, standingAfter, write } from '../shared/scripted-workload.js';
import { administer, linearizableWithAdministration } from './administration.js';
import { NO_ADDED_FAULTS } from '../shared/no-added-faults.js';

/** Shared settings for scenarios in which the configuration changes while clients keep working. */
const underAdministration = {
  network: dataCentre,
  check: linearizableWithAdministration,
  progress: '1500ms',
  swarm: { families: ['crash', 'partition', 'link', 'pause'], disk: true },
} as const satisfies Partial<ScenarioInput>;

export const scenarios: readonly ScenarioInput[] = [
  {
    ...underAdministration,
    name: 'multi-paxos/grow',
    summary: 'The cluster grows from three acceptors to five under client load. The new acceptors start with no state.',
    teaches:
      'A reconfiguration is a command in the log and takes effect α slots later; until then, the old configuration ' +
      'votes. The leader fills those slots with no-ops, collects promises from the new acceptors, and sends them a ' +
      'snapshot.',
    nodes: 5,
    standby: ['n4', 'n5'],
    options: { configuration: ['n1', 'n2', 'n3'], alpha: 10, snapshotAfter: 30 },
    until: '6s',
    clients: { ...mixedWorkload, stop: '5500ms' },
    script: [administer('2s', ['n1', 'n2', 'n3', 'n4', 'n5'])],
    faults: [
      { do: 'start', target: ['n4', 'n5'], at: '1900ms' },
      // Crash two of the old acceptors, so that no majority can form without the new ones.
      { do: 'crash', target: ['n1', 'n2'], at: '3500ms', for: '1s' },
    ],
  },
  {
    ...underAdministration,
    name: 'multi-paxos/shrink',
    summary:
      'The cluster shrinks from five acceptors to three. The removed nodes, which may include the leader, are shut ' +
      'down.',
    teaches:
      'A removed acceptor may retire only when a majority of the new acceptors have a snapshot that covers all the ' +
      'slots before the change. A leader that has been removed keeps leading until then.',
    nodes: 5,
    options: { alpha: 10, snapshotAfter: 30 },
    until: '6s',
    clients: { ...mixedWorkload, stop: '5500ms' },
    script: [administer('2s', ['n3', 'n4', 'n5'])],
    faults: [{ do: 'stop', target: 'subject', when: { mark: 'retired' }, times: 2 }],
  },
  {
    ...underAdministration,
    name: 'multi-paxos/replace-one-by-one',
    summary: 'All three acceptors are replaced one at a time under client load, and each is shut down as it retires.',
    teaches:
      'By the end, none of the original acceptors remains, yet no data has been lost. Each change starts only after ' +
      'the previous one has settled.',
    nodes: 6,
    standby: ['n4', 'n5', 'n6'],
    options: { configuration: ['n1', 'n2', 'n3'], alpha: 10, snapshotAfter: 30 },
    until: '8s',
    clients: { ...mixedWorkload, stop: '7500ms' },
    script: [
      administer('2s', ['n2', 'n3', 'n4']),
      administer('3500ms', ['n3', 'n4', 'n5']),
      administer('5s', ['n4', 'n5', 'n6']),
    ],
    faults: [
      { do: 'start', target: ['n4', 'n5', 'n6'], at: '1500ms' },
      { do: 'stop', target: 'subject', when: { mark: 'retired' }, times: 3 },
    ],
  },
  {
    ...underAdministration,
    name: 'multi-paxos/reconfiguration-leader-crash',
    summary:
      'Three acceptors hand over to three new ones, and the leader crashes as soon as it has executed the change.',
    teaches:
      'Other members of the old configuration have voted for the change, so the next leader completes it. It finds ' +
      'the change in the promises, executes it, and only then asks the new acceptors to vote.',
    nodes: 6,
    options: { configuration: ['n1', 'n2', 'n3'], alpha: 10, snapshotAfter: 30 },
    until: '7s',
    clients: { ...mixedWorkload, stop: '6500ms' },
    script: [administer('2s', ['n4', 'n5', 'n6']), administer('4s', ['n1', 'n2', 'n3'])],
    faults: [
      { do: 'crash', target: 'subject', when: { mark: 'placed-configuration', from: '1s' }, for: '1s', times: 1 },
      { do: 'crash', target: 'leader', when: { mark: 'placed-configuration', from: '3900ms' }, for: '1s', times: 1 },
    ],
  },
  {
    name: 'multi-paxos/lagging-reconfiguration',
    summary: 'A node is down during two reconfigurations and many snapshots, and then restarts.',
    teaches:
      'The snapshot sent to the node must include the configuration as well as the data. With --bug ' +
      'omits-configuration, the node uses its initial configuration, whose other members have been shut down.',
    nodes: 5,
    options: { configuration: ['n1', 'n2', 'n3'], alpha: 10, snapshotAfter: 30 },
    until: '7s',
    network: dataCentre,
    clients: { ...mixedWorkload, think: { exponential: { mean: '20ms' } }, stop: '6500ms' },
    script: [administer('2s', ['n1', 'n2', 'n3', 'n4', 'n5']), administer('3s', ['n3', 'n4', 'n5'])],
    faults: [
      { do: 'crash', target: 'n3', at: '1500ms', for: '2500ms' },
      { do: 'stop', target: ['n1', 'n2'], at: '5s' },
    ],
    check: linearizableWithAdministration,
    progress: '1500ms',
  },
];

export const bugScenarios: readonly ScenarioInput[] = [
  {
    ...fixedSchedule,
    name: 'multi-paxos/bug-window',
    summary:
      'With α = 2, five clients write at the same time. The leader proposes two commands and rejects the other three.',
    teaches:
      'A reconfiguration takes effect α slots after it is chosen, so the leader knows the set of acceptors only for ' +
      'the next two slots. With --bug leaves-window, the leader proposes all five commands, possibly to the wrong ' +
      'acceptors.',
    nodes: 3,
    options: { ...fixedSchedule.options, alpha: 2 },
    nodeOptions: standingAfter(3, { n1: 150 }),
    until: '1s',
    script: [1, 2, 3, 4, 5].map((value) => write('300ms', `c${value}`, 'n1', value)),
    swarm: NO_ADDED_FAULTS,
  },
  {
    ...fixedSchedule,
    name: 'multi-paxos/bug-unpromised',
    summary:
      'After a reconfiguration, the new acceptors n4, n5 and n6 accept a command from n1. Then n1 is partitioned, ' +
      'and n2 takes over.',
    teaches:
      'Promises from the old acceptors say nothing about the votes of the new ones. With --bug skips-new-promises, ' +
      'n2 proposes to the new acceptors without running phase 1, and a second command is chosen for the slot.',
    nodes: 6,
    options: { ...fixedSchedule.options, configuration: ['n1', 'n2', 'n3'], alpha: 3 },
    nodeOptions: standingAfter(6, { n1: 150, n2: 300 }),
    until: '2s',
    script: [
      administer('300ms', ['n4', 'n5', 'n6'], 'n1'),
      write('345ms', 'c1', 'n1', 1),
      ...[600, 630, 660, 690, 720, 750, 780, 810, 840, 870].map((at) => write(`${at}ms`, `c${at}`, 'n2', at)),
    ],
    faults: [
      // n3 votes for the change but does not learn the result. n2 receives nothing.
      { do: 'link', from: 'n1', to: 'n3', types: ['Heartbeat', 'Learn'], rule: { loss: 1 }, at: '290ms' },
      { do: 'link', from: 'n1', to: 'n2', rule: { loss: 1 }, at: '290ms' },
      { do: 'partition', shape: { isolate: 'n1' }, at: '450ms' },
    ],
    check: { ...linearizableWithAdministration, requireInput: false },
  },
];
