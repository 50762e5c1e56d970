import { messageQueue } from '../../protocols/message-queue/protocol.js';
import type { ScenarioDefinition } from '../../harness/schema/scenario.js';
import type { ScenarioInput } from '../../harness/schema/schema.js';

export const CLUSTER = ['queue', 'a', 'b'];

/** Producers that send one message at a time and retry on timeout. */
export const producers = {
  count: 3,
  operations: [{ request: 'send', args: { value: '$unique' } }],
  think: { exponential: { mean: '60ms' } },
  target: { nodes: 'queue' },
  retry: true,
  timeout: '2s',
} as const satisfies ScenarioInput['clients'];

/** The timeline of most scenarios: four seconds of traffic, then four seconds to drain the queue. */
export const baseScenario = {
  protocol: messageQueue,
  nodes: CLUSTER,
  until: '8s',
  clients: { ...producers, stop: '4s' },
} as const satisfies Partial<ScenarioDefinition>;

/** Crashes consumers while they are processing a message. */
export const crashesAtWork: NonNullable<ScenarioInput['faults']> = [
  { do: 'crash', target: 'subject', when: { mark: 'received', nth: 8 }, after: '15ms', for: '100ms' },
  { do: 'crash', target: 'subject', when: { mark: 'received', nth: 25 }, after: '15ms', for: '100ms' },
  { do: 'crash', target: 'subject', when: { mark: 'received', nth: 50 }, after: '15ms', for: '100ms' },
];

/** Crashes a consumer just after a message takes effect, so that the acknowledgement is lost with the connection. */
export const crashesAfterEffect: NonNullable<ScenarioInput['faults']> = [8, 25, 50].flatMap((nth) => [
  { do: 'partition', shape: { isolate: 'subject' }, when: { mark: 'effect', nth }, for: '150ms' } as const,
  { do: 'crash', target: 'subject', when: { mark: 'effect', nth }, for: '100ms' } as const,
]);
