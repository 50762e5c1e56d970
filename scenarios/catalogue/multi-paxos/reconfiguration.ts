import { multiPaxos } from '../../../protocols/multi-paxos/protocol.js';
import type { ScenarioDefinition } from '../../schema/scenario.js';
import { dataCentre, mixedWorkload } from '../key-value-workload.js';
import { oneCourse, standingAfter, write } from '../store-course.js';
import { administer, linearizableWithAdministration } from './administration.js';

export const grow: ScenarioDefinition = {
  protocol: multiPaxos,
  name: 'multi-paxos/grow',
  summary: 'Three acceptors become five while clients go on; the new ones know nothing at first.',
  teaches:
    'A new configuration is a command in the log, and takes effect α slots later: until then the old one votes. The leader fills ' +
    'these slots with no-ops, asks the new acceptors for their promises, and sends them a snapshot.',
  nodes: 5,
  standby: ['n4', 'n5'],
  options: { configuration: ['n1', 'n2', 'n3'], alpha: 10, snapshotAfter: 30 },
  until: '6s',
  network: dataCentre,
  clients: { ...mixedWorkload, stop: '5500ms' },
  script: [administer('2s', ['n1', 'n2', 'n3', 'n4', 'n5'])],
  faults: [
    { do: 'start', whom: ['n4', 'n5'], at: '1900ms' },
    // Two of the old ones: the new ones are needed for a majority.
    { do: 'crash', whom: ['n1', 'n2'], at: '3500ms', for: '1s' },
  ],
  check: linearizableWithAdministration,
  progress: '1500ms',
  swarm: { families: ['crash', 'partition', 'link', 'pause'], disk: true },
};

export const shrink: ScenarioDefinition = {
  protocol: multiPaxos,
  name: 'multi-paxos/shrink',
  summary: 'Five acceptors become three; those that are no longer needed are switched off, one may be the leader.',
  teaches:
    'A former acceptor stays until a majority of the new configuration has, in snapshots, all that came before it. ' +
    'Only then it is not needed any more, and retires. A leader that is no acceptor leads until then.',
  nodes: 5,
  options: { alpha: 10, snapshotAfter: 30 },
  until: '6s',
  network: dataCentre,
  clients: { ...mixedWorkload, stop: '5500ms' },
  script: [administer('2s', ['n3', 'n4', 'n5'])],
  faults: [{ do: 'stop', whom: 'subject', when: { mark: 'retired' }, times: 2 }],
  check: linearizableWithAdministration,
  progress: '1500ms',
  swarm: { families: ['crash', 'partition', 'link', 'pause'], disk: true },
};

export const replaceOneByOne: ScenarioDefinition = {
  protocol: multiPaxos,
  name: 'multi-paxos/replace-one-by-one',
  summary:
    'Three machines are replaced by three others, one at a time, while clients go on; each is switched off as it retires.',
  teaches:
    'Not one of the first three is left, and nothing is lost. Each change waits until the one before is settled.',
  nodes: 6,
  standby: ['n4', 'n5', 'n6'],
  options: { configuration: ['n1', 'n2', 'n3'], alpha: 10, snapshotAfter: 30 },
  until: '8s',
  network: dataCentre,
  clients: { ...mixedWorkload, stop: '7500ms' },
  script: [
    administer('2s', ['n2', 'n3', 'n4']),
    administer('3500ms', ['n3', 'n4', 'n5']),
    administer('5s', ['n4', 'n5', 'n6']),
  ],
  faults: [
    { do: 'start', whom: ['n4', 'n5', 'n6'], at: '1500ms' },
    { do: 'stop', whom: 'subject', when: { mark: 'retired' }, times: 3 },
  ],
  check: linearizableWithAdministration,
  progress: '1500ms',
  swarm: { families: ['crash', 'partition', 'link', 'pause'], disk: true },
};

export const reconfigurationLeaderCrash: ScenarioDefinition = {
  protocol: multiPaxos,
  name: 'multi-paxos/reconfiguration-leader-crash',
  summary: 'Three acceptors hand over to three others, and the leader crashes as soon as it knows of them.',
  teaches:
    'Other members of the old configuration have voted for the change, and finish it: they find it in their promises, ' +
    'execute it, and only then ask the new acceptors for their votes.',
  nodes: 6,
  options: { configuration: ['n1', 'n2', 'n3'], alpha: 10, snapshotAfter: 30 },
  until: '7s',
  network: dataCentre,
  clients: { ...mixedWorkload, stop: '6500ms' },
  script: [administer('2s', ['n4', 'n5', 'n6']), administer('4s', ['n1', 'n2', 'n3'])],
  faults: [
    { do: 'crash', whom: 'subject', when: { mark: 'placed-configuration', from: '1s' }, for: '1s', times: 1 },
    { do: 'crash', whom: 'leader', when: { mark: 'placed-configuration', from: '3900ms' }, for: '1s', times: 1 },
  ],
  check: linearizableWithAdministration,
  progress: '1500ms',
  swarm: { families: ['crash', 'partition', 'link', 'pause'], disk: true },
};

export const laggingReconfiguration: ScenarioDefinition = {
  protocol: multiPaxos,
  name: 'multi-paxos/lagging-reconfiguration',
  summary: 'A node sleeps through two reconfigurations and many snapshots, and comes back.',
  teaches:
    'The snapshot that it is sent must name the acceptors besides the data. With --bug omits-configuration the node ' +
    'uses the configuration that it was started with, whose other members are gone.',
  nodes: 5,
  options: { configuration: ['n1', 'n2', 'n3'], alpha: 10, snapshotAfter: 30 },
  until: '7s',
  network: dataCentre,
  clients: { ...mixedWorkload, think: { exponential: { mean: '20ms' } }, stop: '6500ms' },
  script: [administer('2s', ['n1', 'n2', 'n3', 'n4', 'n5']), administer('3s', ['n3', 'n4', 'n5'])],
  faults: [
    { do: 'crash', whom: 'n3', at: '1500ms', for: '2500ms' },
    { do: 'stop', whom: ['n1', 'n2'], at: '5s' },
  ],
  check: linearizableWithAdministration,
  progress: '1500ms',
};

export const bugWindow: ScenarioDefinition = {
  ...oneCourse,
  protocol: multiPaxos,
  name: 'multi-paxos/bug-window',
  summary:
    'α is 2, and five clients write at the same time: the leader asks votes for two slots, and refuses the other three.',
  teaches:
    'Two slots further on, the configuration may be another one, which is not known yet. With --bug leaves-window the ' +
    'leader asks for votes on all five, of acceptors that may not be the right ones.',
  nodes: 3,
  options: { ...oneCourse.options, alpha: 2 },
  nodeOptions: standingAfter(3, { n1: 150 }),
  until: '1s',
  script: [1, 2, 3, 4, 5].map((value) => write('300ms', `c${value}`, 'n1', value)),
};

export const bugUnpromised: ScenarioDefinition = {
  ...oneCourse,
  protocol: multiPaxos,
  name: 'multi-paxos/bug-unpromised',
  summary:
    'n1 has a command chosen by the new acceptors n4, n5 and n6, and is cut off; n2 finds out about them, and leads on.',
  teaches:
    'Promises of the old acceptors do not report the votes of the new ones. With --bug skips-new-promises n2 asks the ' +
    'new ones for their votes at once, and another command takes the slot.',
  nodes: 6,
  options: { ...oneCourse.options, configuration: ['n1', 'n2', 'n3'], alpha: 3 },
  nodeOptions: standingAfter(6, { n1: 150, n2: 300 }),
  until: '2s',
  script: [
    administer('300ms', ['n4', 'n5', 'n6'], 'n1'),
    write('345ms', 'c1', 'n1', 1),
    ...[600, 630, 660, 690, 720, 750, 780, 810, 840, 870].map((at) => write(`${at}ms`, `c${at}`, 'n2', at)),
  ],
  faults: [
    // n3 votes for the change, and does not hear what became of it. n2 hears nothing.
    { do: 'link', from: 'n1', to: 'n3', types: ['Heartbeat', 'Learn'], rule: { loss: 1 }, at: '290ms' },
    { do: 'link', from: 'n1', to: 'n2', rule: { loss: 1 }, at: '290ms' },
    { do: 'partition', shape: { isolate: 'n1' }, at: '450ms' },
  ],
  check: { ...linearizableWithAdministration, requireInput: false },
};
