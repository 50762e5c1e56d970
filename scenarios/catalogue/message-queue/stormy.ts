import { messageQueue } from '../../../protocols/message-queue/protocol.js';
import type { ScenarioDefinition } from '../../schema/scenario.js';
import type { ScenarioInput } from '../../schema/schema.js';
import { CLUSTER, producers } from './workload.js';

/** Sent when all faults are over, those of a swarm too. Without it, a queue that loses every message would pass as "at most once". */
const probe = { at: '22s', client: 'c4', request: 'send', args: { value: 'probe' }, target: 'queue' } as const;
const afterProbe = { property: 'leadsTo', when: { event: 'invoke', node: 'c4' }, within: '2900ms' } as const;

/** Everybody crashes, freezes and is cut off; disks lose what was not synced. Then there is peace, and time for the rest. */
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
    { do: 'crash', whom: { random: 1 }, at: '700ms', for: '90ms', times: 12, every: '900ms' },
    { do: 'pause', whom: { random: 1 }, at: '1s', for: '600ms', times: 5, every: '2100ms' },
    { do: 'partition', shape: { isolate: { random: 1 } }, at: '1500ms', for: '500ms', times: 4, every: '2500ms' },
    { do: 'link', rule: { loss: 0.1 }, at: '3s', for: '3s' },
  ],
  swarm: { families: ['crash', 'pause', 'partition', 'link', 'clock'], late: true, powerCutsAfter: ['sent', 'effect'] },
} as const satisfies Partial<ScenarioInput> & { protocol: typeof messageQueue };

export const stormy: ScenarioDefinition = {
  ...storm,
  name: 'message-queue/stormy',
  summary: 'Producers, queue and consumers in a storm: each message that was taken has its effect once.',
  teaches:
    'Every message is repeated until it is known to be done, and a memory keeps it from being done twice, whenever ' +
    'nodes crash.',
};

export const stormyAtMostOnce: ScenarioDefinition = {
  ...storm,
  name: 'message-queue/stormy-at-most-once',
  summary:
    'The queue forgets each message when it delivers it, in the same storm: much is lost, and nothing is done twice.',
  teaches: 'The promise holds without any memory at the consumers, as nothing is ever repeated to them.',
  options: { delivery: 'at-most-once', consumer: 'careless', promise: 'at-most-once' },
};
