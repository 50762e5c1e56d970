import type { ScenarioInput } from '../../schema/schema.js';
import { dataCentre, linearizableIfRead } from '../key-value-workload.js';

export { read, write } from '../store-course.js';

/**
 * Shared settings for scripted scenarios, with a fast network. When histories are equal, the highest node wins the
 * election.
 */
export const oneCourse = {
  network: { latency: { uniform: ['1ms', '5ms'] } },
  check: linearizableIfRead,
} as const satisfies Partial<ScenarioInput>;

/**
 * A data-centre network with fast retransmission. A swarm may drop 20% of messages, and each loss blocks its connection
 * until the retransmission. If a few such stalls added up to more than `syncLimit` ticks, no leader would last.
 */
export const dataCentreConnections = { ...dataCentre, retransmit: '20ms' } as const satisfies ScenarioInput['network'];
