import type { ScenarioInput } from '../../harness/schema/schema.js';
import { mostlyQuick } from '../shared/key-value-workload.js';
import { CLUSTER, producers } from './workload.js';
import { growingNumbers } from '../shared/reply-checks.js';

export const storm = {
  nodes: CLUSTER,
  until: '12s',
  network: { latency: mostlyQuick, loss: 0.05, retransmit: '20ms' },
  disk: { syncLatency: { uniform: ['100us', '5ms'] }, torn: 0.3 },
  clients: { ...producers, stop: '11500ms' },
  faults: [
    { do: 'crash', target: { random: 1 }, at: '300ms', for: '4ms', times: 40, every: '170ms' },
    { do: 'crash', target: { random: 1, of: 'leader' }, at: '700ms', for: '500ms', times: 7, every: '1100ms' },
    {
      do: 'partition',
      shape: { isolate: { random: 1, of: 'leader' } },
      at: '1300ms',
      for: '500ms',
      times: 7,
      every: '1100ms',
    },
  ],
  progress: '2500ms',
  // A partition waits for its last in-sync replica, and so does not survive the loss of that node.
  swarm: { late: true, powerCutsAfter: ['became-leader', 'changed-in-sync', 'truncated'], permanent: false },
} as const satisfies Partial<ScenarioInput>;

export const stormy: ScenarioInput = {
  ...storm,
  name: 'partitioned-log/stormy',
  summary: 'No committed record is lost despite frequent restarts, leader crashes, partitions and delayed messages.',
  teaches:
    'Only an in-sync replica may be elected, and changes to the in-sync replicas take effect only after the ' +
    'controller has recorded them. Fuzz this scenario with --bug to find the planted bugs.',
  check: growingNumbers('offsets only grow', ({ partition, offset }) => ({ series: partition, number: offset })),
};

export const stormySmall: ScenarioInput = {
  ...stormy,
  name: 'partitioned-log/stormy-small',
  summary:
    'The same faults as partitioned-log/stormy, with options that vary by seed, such as logs that retain only one ' +
    'record.',
  teaches:
    'With one record per fetch and minimal retention, almost every fault occurs while a replica is lagging. This ' +
    'scenario is meant for fuzzing; without swarm testing it behaves like partitioned-log/stormy.',
  swarm: { ...storm.swarm, options: true },
};

export const stormyConsumers: ScenarioInput = {
  ...storm,
  name: 'partitioned-log/stormy-consumers',
  summary:
    'The same faults as partitioned-log/stormy, plus consumers that crash and pause. Each committed record takes ' +
    'effect once, in order.',
  teaches:
    'A partition’s next consumer resumes from the committed offset, and commits from earlier generations are rejected.',
  nodes: [...CLUSTER, 'a', 'b', 'c'],
  // Records must be retained until they are consumed. The random faults added by swarm testing end at least 2.4 s
  // before the end of the run.
  options: { retainedMax: 1_000, stallMsMax: 4_000 },
  faults: [
    ...storm.faults,
    // The last pause ends early enough for `progress` to be checked before the producers stop.
    { do: 'pause', target: { random: 1, of: 'consumer' }, at: '1s', for: '600ms', times: 5, every: '1600ms' },
  ],
  swarm: { ...storm.swarm, options: true, powerCutsAfter: ['effect', 'rebalanced', 'became-leader'] },
};

export const stormyUnclean: ScenarioInput = {
  ...stormyConsumers,
  name: 'partitioned-log/stormy-unclean',
  summary:
    'Under repeated faults, unclean elections lose some committed records, but consumers apply each surviving record ' +
    'once.',
  teaches:
    'Replicas converge on the new leader’s log, and consumers rewind to the offset at which that log diverges from ' +
    'the records they have read.',
  nodes: ['ctrl', 'n1', 'n2', 'a', 'b'],
  options: { ...stormyConsumers.options, brokers: 2, minInSync: 1, uncleanElection: true, keepsAcknowledged: false },
};
