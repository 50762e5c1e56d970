import { messageQueue } from '../../protocols/message-queue/protocol.js';
import type { ScenarioDefinition, SystemDefinition } from '../../harness/schema/scenario.js';
import { pipelineThrough } from '../shared/pipeline.js';
import type { ScenarioInput } from '../../harness/schema/schema.js';
import { CLUSTER, producers } from './workload.js';

/**
 * A message that is sent after all faults have ended, including the random faults added by swarm testing. Without this
 * probe, a queue that loses every message would still pass the "at most once" check.
 */
const probe = { at: '22s', client: 'c4', request: 'send', args: { value: 'probe' }, target: 'queue' } as const;
const afterProbe = { property: 'leadsTo', when: { event: 'invoke', node: 'c4' }, within: '2900ms' } as const;

/**
 * All nodes crash, pause and are partitioned, and disks lose unsynced writes. A recovery period then lets the queue
 * drain.
 */
const storm = {
  protocol: messageQueue,
  nodes: CLUSTER,
  until: '25s',
  disk: { syncLatency: { uniform: ['100us', '4ms'] }, loseUnsynced: true, torn: 0.3 },
  clients: { ...producers, stop: '12s' },
  script: [probe],
  properties: [
    { ...afterProbe, name: 'a message after the storm is accepted', then: { event: 'ok', node: 'c4' } },
    {
      ...afterProbe,
      name: 'a message after the storm has its effect',
      then: { mark: 'effect', detail: { body: 'probe' } },
    },
  ],
  faults: [
    { do: 'crash', target: { random: 1 }, at: '700ms', for: '90ms', times: 12, every: '900ms' },
    { do: 'pause', target: { random: 1 }, at: '1s', for: '600ms', times: 5, every: '2100ms' },
    { do: 'partition', shape: { isolate: { random: 1 } }, at: '1500ms', for: '500ms', times: 4, every: '2500ms' },
    { do: 'link', rule: { loss: 0.1 }, at: '3s', for: '3s' },
  ],
  swarm: {
    families: ['crash', 'pause', 'partition', 'link', 'clock'],
    late: true,
    powerCutsAfter: ['sent', 'effect'],
  },
} as const satisfies Partial<ScenarioInput> & { protocol: typeof messageQueue };

export const stormy: ScenarioDefinition = {
  ...storm,
  name: 'message-queue/stormy',
  summary:
    'Every accepted message takes effect exactly once despite repeated crashes, pauses, partitions and packet loss.',
  teaches:
    'Each message is redelivered until it is acknowledged, and consumers deduplicate it. This works regardless of ' +
    'when nodes crash.',
};

export const stormyAtMostOnce: ScenarioDefinition = {
  ...storm,
  name: 'message-queue/stormy-at-most-once',
  summary:
    'At-most-once delivery under the same faults as message-queue/stormy: many messages are lost, but none is ' +
    'processed twice.',
  teaches: 'The guarantee holds without deduplication, because no message is ever redelivered.',
  options: { delivery: 'at-most-once', consumer: 'careless', promise: 'at-most-once' },
};

export const stormyPipeline: SystemDefinition = {
  ...pipelineThrough('publish', { protocol: messageQueue, nodes: 3, options: { sticky: false, settles: false } }),
  name: 'message-queue/stormy-pipeline',
  summary: 'Random faults hit an API, a queue, its competing consumers, a cache and a database.',
  teaches:
    'Any consumer may receive a redelivered message, because the database recognizes duplicates. With --set ' +
    'parts.broker.options.consumer=careless, the fuzzer finds one.',
  swarm: {},
};
