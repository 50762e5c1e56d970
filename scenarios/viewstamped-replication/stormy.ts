import type { ScenarioInput } from '../../harness/schema/schema.js';
import { leaderStorm } from '../shared/fault-plans.js';
import {
  leaseReaders,
  linearizableStore,
  mixedOperationsInPercent,
  mixedWorkload,
  mostlyQuick,
  unreliableNetwork,
} from '../shared/key-value-workload.js';
import { happens, succeedAfterFaults } from '../shared/liveness-properties.js';
import { shortElections } from '../shared/short-elections.js';
import { linearizableWithAdministration } from './workload.js';

const served = succeedAfterFaults('2500ms', 'read', 'write');

/**
 * With `survivable` set, crashes are skipped while replicas are recovering. The `progress` check alone would therefore
 * accept a group whose replicas never recover, so this property checks that they do.
 */
const replicasRecover = {
  name: 'replicas recover',
  property: 'eventually',
  holds: { inside: { enter: { event: 'crash' }, leave: { mark: 'recovered' }, max: 0 } },
  within: '2500ms',
} as const satisfies NonNullable<ScenarioInput['properties']>[number];

export const stormy: ScenarioInput = {
  ...leaderStorm,
  name: 'viewstamped-replication/stormy',
  summary:
    'Up to f replicas at a time crash and lose all state, primaries are partitioned, and messages are delayed, ' +
    'duplicated or lost.',
  teaches:
    'A replica that has lost its state can recover from the others, as long as at most f replicas are down or ' +
    'recovering at the same time. Fuzz this scenario with --bug, or with --set options.crashVectors=false.',
  options: { checkpointAfter: 20 },
  network: unreliableNetwork,
  survivable: true,
  check: linearizableStore,
  progress: '2s',
  properties: [...shortElections('viewstamped-replication', 'usual'), ...served, replicasRecover],
  // The property "replicas recover" expects every node to return.
  swarm: { families: ['crash', 'pause', 'partition', 'link', 'clock', 'membership'], late: true, permanent: false },
};

export const stormySmall: ScenarioInput = {
  ...stormy,
  nodes: 4,
  name: 'viewstamped-replication/stormy-small',
  summary:
    'The faults of viewstamped-replication/stormy on three or four replicas, with options chosen by the seed, ' +
    'including leases.',
  teaches:
    'With three replicas, the primary and one backup form a quorum, so after one crash both remaining replicas are ' +
    'needed. This scenario is meant for fuzzing; without swarm testing it behaves like ' +
    'viewstamped-replication/stormy.',
  options: {},
  properties: [...shortElections('viewstamped-replication', 'long'), ...served, replicasRecover],
  swarm: { ...stormy.swarm, nodesMin: 3, options: true },
};

export const stormyReconfiguration: ScenarioInput = {
  name: 'viewstamped-replication/stormy-reconfiguration',
  summary: 'Crashes and partitions, while the group is repeatedly reconfigured to a different five of six nodes.',
  teaches:
    'A crashed replica may have been in an epoch that it no longer remembers. If its recovered log ends with a ' +
    'reconfiguration, it must also recover in the next epoch.',
  nodes: 6,
  options: { configuration: ['n1', 'n2', 'n3', 'n4', 'n5'], checkpointAfter: 20 },
  until: '12s',
  network: unreliableNetwork,
  clients: {
    ...mixedWorkload,
    operations: [
      ...mixedOperationsInPercent,
      // The members are drawn at random, so about nine in ten of these configurations list a node twice and are
      // rejected.
      { request: 'reconfigure', weight: 40, args: { configuration: ['$node', '$node', '$node', '$node', '$node'] } },
    ],
    stop: '11500ms',
  },
  faults: [
    { do: 'crash', target: { random: 1 }, at: '300ms', for: '4ms', times: 60, every: '150ms' },
    { do: 'crash', target: 'leader', at: '700ms', for: '300ms', times: 8, every: '1100ms' },
    { do: 'partition', shape: { isolate: 'leader' }, at: '1200ms', for: '400ms', times: 8, every: '1100ms' },
  ],
  survivable: true,
  check: linearizableWithAdministration,
  progress: '2s',
  properties: [
    ...served,
    happens('reconfigure succeeds', { event: 'ok', name: 'reconfigure' }, '2s', {
      request: 'reconfigure',
      exceptRefusal: 'not a group',
    }),
    happens('replicas recover', { mark: 'recovered' }, '2s'),
  ],
  swarm: {
    families: ['crash', 'pause', 'partition', 'link', 'clock', 'membership'],
    late: true,
    // Always use five members. Two of the six nodes may be down at a time, which a smaller group would not survive.
    requests: [
      { request: 'reconfigure', args: { configuration: ['n2', 'n3', 'n4', 'n5', 'n6'] } },
      { request: 'reconfigure', args: { configuration: ['n6', 'n5', 'n3', 'n2', 'n1'] } },
    ],
  },
};

export const stormyFastReads: ScenarioInput = {
  name: 'viewstamped-replication/stormy-fast-reads',
  summary:
    'Primaries serve lease reads while replicas crash and forget their leases, and messages are delayed, duplicated ' +
    'or lost.',
  teaches:
    'The primary measures a lease from the moment it asks for one, so a delayed grant only shortens the lease. A ' +
    'lease binds the granting replica even after a crash. No new primary can therefore start while an old one may ' +
    'still serve reads.',
  nodes: 3,
  // Leases outlast the backups' election timeout, so view changes have to wait for them.
  options: { fastReads: true, leaseMs: 400, leaseDriftMax: 0.05, checkpointAfter: 20 },
  until: '10s',
  network: { latency: mostlyQuick, loss: 0.03, duplicate: 0.05 },
  clocks: { driftPpmMax: 40_000 },
  clients: { ...leaseReaders, stop: '9500ms' },
  faults: [
    { do: 'crash', target: { random: 1 }, at: '300ms', for: '4ms', times: 25, every: '230ms' },
    { do: 'crash', target: 'leader', at: '700ms', for: '300ms', times: 5, every: '1300ms' },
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
  swarm: { families: ['crash', 'pause', 'partition', 'link', 'membership'], late: true, permanent: false },
};
