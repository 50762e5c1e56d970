import { partitionedLog } from '../../../protocols/partitioned-log/protocol.js';
import type { ScenarioDefinition } from '../../schema/scenario.js';
import type { ScenarioInput } from '../../schema/schema.js';
import { mostlyQuick } from '../key-value-workload.js';
import { CLUSTER, producers } from './workload.js';

export const weather = {
  nodes: CLUSTER,
  until: '12s',
  network: { latency: mostlyQuick, loss: 0.05, retransmit: '20ms' },
  disk: { syncLatency: { uniform: ['100us', '5ms'] }, torn: 0.3 },
  clients: { ...producers, stop: '11500ms' },
  faults: [
    { do: 'crash', whom: { random: 1 }, at: '300ms', for: '4ms', times: 40, every: '170ms' },
    { do: 'crash', whom: { random: 1, of: 'leader' }, at: '700ms', for: '500ms', times: 7, every: '1100ms' },
    {
      do: 'partition',
      shape: { isolate: { random: 1, of: 'leader' } },
      ...{ at: '1300ms', for: '500ms', times: 7, every: '1100ms' },
    },
  ],
  progress: '2500ms',
  swarm: { late: true, powerCutsAfter: ['became-leader', 'changed-in-sync', 'truncated'] },
} as const satisfies Partial<ScenarioInput>;

export const stormy: ScenarioDefinition = {
  ...weather,
  protocol: partitionedLog,
  name: 'partitioned-log/stormy',
  summary:
    'Brokers and the controller restart all the time, leaders crash or are cut off, messages are late: no committed record is lost.',
  teaches:
    'Only a replica in sync may lead, and a leader counts a replica as in sync only after the controller has recorded it. Fuzz it with --bug.',
};

export const stormySmall: ScenarioDefinition = {
  ...stormy,
  name: 'partitioned-log/stormy-small',
  summary:
    'The storm of partitioned-log/stormy with options of its own for each seed, such as logs that keep one record.',
  teaches:
    'Where followers get one record at a time, and old ones are deleted at once, each fault meets a replica that lags. Fuzz it: without ' +
    'a swarm it is partitioned-log/stormy.',
  swarm: { ...weather.swarm, options: true },
};

export const stormyConsumers: ScenarioDefinition = {
  ...weather,
  protocol: partitionedLog,
  name: 'partitioned-log/stormy-consumers',
  summary:
    'The same storm, and consumers that crash, freeze and are cut off: each committed record has its effect once, in order.',
  teaches:
    'The next consumer of a partition goes on at the committed offset, and offsets from earlier generations are refused.',
  nodes: [...CLUSTER, 'a', 'b', 'c'],
  // Records must be there until they are consumed. The faults of a swarm end at least 2.4 s before the run does.
  options: { retainedMax: 1_000, stallMsMax: 4_000 },
  faults: [
    ...weather.faults,
    // The last pause ends early enough for `progress` to be checked before the producers stop.
    { do: 'pause', whom: { random: 1, of: 'consumer' }, at: '1s', for: '600ms', times: 5, every: '1600ms' },
  ],
  swarm: { ...weather.swarm, options: true, powerCutsAfter: ['effect', 'rebalanced', 'became-leader'] },
};

export const stormyUnclean: ScenarioDefinition = {
  ...stormyConsumers,
  name: 'partitioned-log/stormy-unclean',
  summary:
    'The storm with consumers and unclean elections: committed records are lost, and those that remain have their effect once.',
  teaches:
    'Replicas converge on the log of the new leader, and consumers go back to the offset at which it diverges from what they read.',
  nodes: ['ctrl', 'n1', 'n2', 'a', 'b'],
  options: { ...stormyConsumers.options, brokers: 2, minInSync: 1, uncleanElection: true, keepsAcknowledged: false },
};
