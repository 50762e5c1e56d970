import { viewstampedReplication } from '../../../protocols/viewstamped-replication/protocol.js';
import type { ScenarioDefinition } from '../../schema/scenario.js';
import type { ScenarioInput } from '../../schema/schema.js';
import { leaseReaders, linearizableStore, mixedWorkload, mostlyQuick } from '../key-value-workload.js';
import { happens, succeedAfterFaults, succeedAtAll } from '../liveness-properties.js';
import { shortElections } from '../short-elections.js';
import { linearizableWithAdministration } from './workload.js';

const served = succeedAfterFaults('2500ms', 'read', 'write');

/** A `survivable` plan skips crashes while replicas are recovering, so a group whose replicas never recover would still make progress. */
const replicasRecover = {
  name: 'replicas recover',
  property: 'eventually',
  holds: { inside: { enter: { event: 'crash' }, leave: { mark: 'recovered' }, max: 0 } },
  within: '2500ms',
} as const satisfies NonNullable<ScenarioInput['properties']>[number];

export const stormy: ScenarioDefinition = {
  protocol: viewstampedReplication,
  name: 'viewstamped-replication/stormy',
  summary:
    'Replicas crash and forget everything, primaries are cut off, messages are late, doubled or lost; never more than f at once.',
  teaches:
    'A replica that has forgotten everything recovers from the others, as long as no more than f are down or ' +
    'recovering at the same time. Fuzz it with --bug, or with --set options.crashVectors=false.',
  nodes: 5,
  options: { checkpointAfter: 20 },
  until: '11s',
  network: { latency: mostlyQuick, loss: 0.05, duplicate: 0.05 },
  clients: { ...mixedWorkload, stop: '10500ms' },
  faults: [
    { do: 'crash', whom: { random: 1 }, at: '300ms', for: '4ms', times: 60, every: '110ms' },
    { do: 'crash', whom: 'leader', at: '700ms', for: '300ms', times: 8, every: '900ms' },
    { do: 'partition', shape: { isolate: 'leader' }, at: '1200ms', for: '400ms', times: 8, every: '900ms' },
  ],
  survivable: true,
  check: linearizableStore,
  progress: '2s',
  properties: [...shortElections('viewstamped-replication', 'usual'), ...served, replicasRecover],
  swarm: { families: ['crash', 'pause', 'partition', 'link', 'clock', 'membership'], late: true },
};

export const stormySmall: ScenarioDefinition = {
  ...stormy,
  nodes: 4,
  name: 'viewstamped-replication/stormy-small',
  summary:
    'The storm of viewstamped-replication/stormy in small: three or four replicas, and options of its own for each seed, leases included.',
  teaches:
    'With three replicas a primary and one backup are a quorum, and each crash leaves just that. Fuzz it: without a swarm it is viewstamped-replication/stormy.',
  options: {},
  properties: [...shortElections('viewstamped-replication', 'long'), ...served, replicasRecover],
  swarm: { ...stormy.swarm, nodesMin: 3, options: true },
};

export const stormyReconfiguration: ScenarioDefinition = {
  protocol: viewstampedReplication,
  name: 'viewstamped-replication/stormy-reconfiguration',
  summary:
    'Replicas crash and forget everything, and the network is cut, while five of six nodes are the group, and then another five.',
  teaches:
    'A replica that has crashed may have been of an epoch that it no longer knows of. It finds out with its log: where that ends with ' +
    'a reconfiguration, it has to recover in the next epoch as well.',
  nodes: 6,
  options: { configuration: ['n1', 'n2', 'n3', 'n4', 'n5'], checkpointAfter: 20 },
  until: '12s',
  network: { latency: mostlyQuick, loss: 0.05, duplicate: 0.05 },
  clients: {
    ...mixedWorkload,
    operations: [
      { request: 'read', weight: 50 },
      { request: 'write', weight: 40 },
      { request: 'cas', weight: 10 },
      // Nine in ten name somebody twice, and are refused.
      { request: 'reconfigure', weight: 40, args: { configuration: ['$node', '$node', '$node', '$node', '$node'] } },
    ],
    stop: '11500ms',
  },
  faults: [
    { do: 'crash', whom: { random: 1 }, at: '300ms', for: '4ms', times: 60, every: '150ms' },
    { do: 'crash', whom: 'leader', at: '700ms', for: '300ms', times: 8, every: '1100ms' },
    { do: 'partition', shape: { isolate: 'leader' }, at: '1200ms', for: '400ms', times: 8, every: '1100ms' },
  ],
  survivable: true,
  check: linearizableWithAdministration,
  progress: '2s',
  properties: [
    ...served,
    ...succeedAtAll('2s', 'reconfigure'),
    happens('replicas recover', { mark: 'recovered' }, '2s'),
  ],
  swarm: {
    families: ['crash', 'pause', 'partition', 'link', 'clock', 'membership'],
    late: true,
    // Always five: of six nodes two may be down at a time, which a smaller group would not survive.
    requests: [
      { request: 'reconfigure', args: { configuration: ['n2', 'n3', 'n4', 'n5', 'n6'] } },
      { request: 'reconfigure', args: { configuration: ['n6', 'n5', 'n3', 'n2', 'n1'] } },
    ],
  },
};

export const stormyFastReads: ScenarioDefinition = {
  protocol: viewstampedReplication,
  name: 'viewstamped-replication/stormy-fast-reads',
  summary:
    'Primaries answer reads by leases while replicas crash and forget what they granted, and messages are late, doubled or lost.',
  teaches:
    'A lease counts from when the primary asked for it, and holds back the replicas that granted it, also after a crash. So a late grant is a ' +
    'short one, and no new primary begins while an old one may still answer alone.',
  nodes: 3,
  // Leases that last longer than the patience of backups: so that view changes have to wait for them.
  options: { fastReads: true, leaseMs: 400, leaseDriftMax: 0.05, checkpointAfter: 20 },
  until: '10s',
  network: { latency: mostlyQuick, loss: 0.03, duplicate: 0.05 },
  clocks: { driftPpmMax: 40_000 },
  clients: { ...leaseReaders, stop: '9500ms' },
  faults: [
    { do: 'crash', whom: { random: 1 }, at: '300ms', for: '4ms', times: 25, every: '230ms' },
    { do: 'crash', whom: 'leader', at: '700ms', for: '300ms', times: 5, every: '1300ms' },
    { do: 'partition', shape: { isolate: 'leader' }, at: '1200ms', for: '500ms', times: 5, every: '1300ms' },
  ],
  survivable: true,
  check: linearizableStore,
  progress: '2s',
  properties: [
    ...served,
    replicasRecover,
    { name: 'leases serve reads', property: 'eventually', holds: { mark: 'fast-read' }, within: '2500ms' },
  ],
  swarm: { families: ['crash', 'pause', 'partition', 'link', 'membership'], late: true },
};
