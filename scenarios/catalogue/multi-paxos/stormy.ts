import { multiPaxos } from '../../../protocols/multi-paxos/protocol.js';
import type { ScenarioDefinition } from '../../schema/scenario.js';
import { damagedDisks } from '../damaged-disks.js';
import { linearizableStore, mixedWorkload, mostlyQuick } from '../key-value-workload.js';
import { marksOnce, succeedAfterFaults, succeedAtAll } from '../liveness-properties.js';
import { shortElections } from '../short-elections.js';
import { linearizableWithAdministration } from './administration.js';

const served = succeedAfterFaults('3s', 'read', 'write');

export const stormy: ScenarioDefinition = {
  protocol: multiPaxos,
  name: 'multi-paxos/stormy',
  summary: 'Nodes restart all the time, leaders crash or are cut off, messages are late, doubled or lost: one log.',
  teaches:
    'Safety does not depend on luck: whatever the network and the machines do, no two nodes learn different commands for one ' +
    'slot. Fuzz it with --bug.',
  nodes: 5,
  options: { snapshotAfter: 20 },
  until: '11s',
  network: { latency: mostlyQuick, loss: 0.05, duplicate: 0.05 },
  clients: { ...mixedWorkload, stop: '10500ms' },
  faults: [
    { do: 'crash', whom: { random: 1 }, at: '300ms', for: '4ms', times: 60, every: '110ms' },
    { do: 'crash', whom: 'leader', at: '700ms', for: '300ms', times: 8, every: '900ms' },
    { do: 'partition', shape: { isolate: 'leader' }, at: '1200ms', for: '400ms', times: 8, every: '900ms' },
  ],
  check: linearizableStore,
  progress: '2s',
  properties: [...shortElections('multi-paxos', 'usual'), ...served],
  swarm: { late: true, powerCutsAfter: ['became-leader', 'took-snapshot', 'installed-snapshot'] },
};

export const stormySmall: ScenarioDefinition = {
  ...stormy,
  nodes: 4,
  name: 'multi-paxos/stormy-small',
  summary:
    'The storm of multi-paxos/stormy in small: three or four nodes, and options of its own for each seed, such as a window of one slot.',
  teaches:
    'A leader that waits for each slot, and a log that is cut after every one, meet all faults within a few commands. Fuzz it: without a swarm it is multi-paxos/stormy.',
  options: {},
  properties: [...shortElections('multi-paxos', 'long'), ...served],
  swarm: { ...stormy.swarm, nodesMin: 3, options: true },
};

export const stormyFlexibleQuorums: ScenarioDefinition = {
  ...stormy,
  name: 'multi-paxos/stormy-flexible-quorums',
  summary: 'The storm of multi-paxos/stormy where two votes of five choose a command, and four promises make a leader.',
  teaches:
    'A new leader hears four of five, and so at least one of any two that have voted. What two nodes have is chosen, and every later leader ' +
    'finds it.',
  options: { q1: 4, q2: 2, snapshotAfter: 20 },
};

export const stormyDisks: ScenarioDefinition = {
  ...damagedDisks,
  protocol: multiPaxos,
  name: 'multi-paxos/stormy-disks',
  teaches:
    'An acceptor must keep its promises and votes. One whose disk has lost them stays down, and a majority of whole ' +
    'disks carries on.',
  properties: served,
  options: { snapshotAfter: 20 },
};

export const stormyReconfiguration: ScenarioDefinition = {
  protocol: multiPaxos,
  name: 'multi-paxos/stormy-reconfiguration',
  summary:
    'Any three or four of six nodes after any others, while nodes restart, leaders crash or are cut off, and messages are lost.',
  teaches:
    'A change may meet any fault at any moment: its leader crashes, its acceptors are cut off, members of two configurations ago come ' +
    'back. For each slot there is one configuration, and one command.',
  nodes: 6,
  options: { configuration: ['n1', 'n2', 'n3'], alpha: 8, snapshotAfter: 20 },
  until: '13s',
  network: { latency: mostlyQuick, loss: 0.05, duplicate: 0.05 },
  clients: {
    ...mixedWorkload,
    operations: [
      { request: 'read', weight: 50 },
      { request: 'write', weight: 40 },
      { request: 'cas', weight: 10 },
      // Those that name somebody twice are refused.
      { request: 'reconfigure', weight: 5, args: { configuration: ['$node', '$node', '$node'] } },
      { request: 'reconfigure', weight: 8, args: { configuration: ['$node', '$node', '$node', '$node'] } },
    ],
    stop: '12500ms',
  },
  faults: [
    { do: 'crash', whom: { random: 1 }, at: '300ms', for: '4ms', times: 60, every: '130ms' },
    { do: 'crash', whom: 'leader', at: '700ms', for: '300ms', times: 8, every: '1100ms' },
    { do: 'partition', shape: { isolate: 'leader' }, at: '1200ms', for: '400ms', times: 8, every: '1100ms' },
    { do: 'crash', whom: 'subject', when: { mark: 'placed-configuration', from: '2s' }, for: '200ms', times: 4 },
  ],
  check: linearizableWithAdministration,
  progress: '3s',
  properties: [
    ...succeedAtAll('3s', 'read', 'write'),
    marksOnce('the configuration changes', 'placed-configuration', '3s'),
  ],
  swarm: {
    late: true,
    requests: [
      { request: 'reconfigure', args: { configuration: ['$node', '$node', '$node'] } },
      { request: 'reconfigure', args: { configuration: ['n4', 'n5', 'n6'] } },
    ],
    powerCutsAfter: ['placed-configuration', 'retired', 'installed-snapshot'],
  },
};
