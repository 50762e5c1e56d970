import type { ScenarioInput } from '../../schema/schema.js';
import { dataCentre, linearizableIfRead } from '../key-value-workload.js';

export { read, write } from '../store-course.js';

/** For scenarios that follow one course: a quick network. Of equal votes the one for the highest node wins. */
export const oneCourse = {
  network: { latency: { uniform: ['1ms', '5ms'] } },
  check: linearizableIfRead,
} as const satisfies Partial<ScenarioInput>;

/**
 * A network as in one data centre, on which a swarm may lose every fifth message. All that follows a lost one waits until that is
 * sent again: with several such waits in a row longer than `syncLimit` ticks, no leader would last.
 */
export const dataCentreConnections = { ...dataCentre, retransmit: '20ms' } as const satisfies ScenarioInput['network'];
