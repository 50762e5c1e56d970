import type { ScenarioInput } from '../../harness/schema/schema.js';
import { fixedSchedule } from '../shared/scripted-workload.js';

/** Clients that contact random nodes and never retry, because a retried write would be a second write. */
export const readersAndWriters = {
  count: 4,
  keys: 2,
  operations: [
    { request: 'read', weight: 3 },
    { request: 'write', weight: 2 },
  ],
  target: 'random',
  // After a timeout, the client moves on to a new request.
  timeout: '500ms',
} as const satisfies ScenarioInput['clients'];

/** A network with constant latency, so that the timing of a scripted scenario can be calculated exactly. */
export const evenNetwork = { latency: '5ms' } as const satisfies ScenarioInput['network'];

/** Shared settings for scripted scenarios with three nodes. */
export const threeScriptedNodes = {
  nodes: 3,
  network: fixedSchedule.network,
  until: '1s',
  check: fixedSchedule.check,
} as const satisfies Partial<ScenarioInput>;
