import type { ScenarioInput } from '../../harness/schema/schema.js';
import { dataCentre, linearizableIfRead } from '../shared/key-value-workload.js';

export { read, write } from '../shared/scripted-workload.js';

/**
 * Shared settings for scripted scenarios, with a fast network. If all nodes have the same history, the highest-numbered
 * node wins the election.
 */
export const fixedSchedule = {
  network: { latency: { uniform: ['1ms', '5ms'] } },
  check: linearizableIfRead,
} as const satisfies Partial<ScenarioInput>;

/**
 * A data-centre network with fast retransmission. Swarm testing may drop 20% of messages, and each loss blocks its
 * connection until the message is retransmitted. With slower retransmission, a few such stalls would exceed `syncLimit`
 * ticks and no leader would stay in place.
 */
export const dataCentreConnections = { ...dataCentre, retransmit: '20ms' } as const satisfies ScenarioInput['network'];
