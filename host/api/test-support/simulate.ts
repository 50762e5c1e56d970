import { nodeKindOf } from '../../../engine/protocol/node-kind.js';
import { inMacrotask } from '../../../base/node/macrotask.js';
import type { Scenario } from '../../../harness/index.js';
import { watchingUserCode } from './watching-user-code.js';
import { yieldAtTimes } from './yield-at-times.js';

/** Longer than shrinking usually takes, and well below the minute after which vitest 3 gives up on a worker. */
const FAILURE_INTERVAL_MS = 20_000;

/** Calls a function that runs a scenario. It first yields to the event loop, if that is due or the nodes need it. */
export async function simulate<T>({ protocol }: Scenario, run: () => T, intervalMs?: number): Promise<T> {
  if (nodeKindOf(protocol).needsMacrotask) return inMacrotask(() => watchingUserCode(run));
  await yieldAtTimes(intervalMs);
  return watchingUserCode(run);
}

/** Like `simulate`, but rarely yields, because a timeout between a failure and its report would hide the failure. */
export function simulateFailure<T>(scenario: Scenario, run: () => T): Promise<T> {
  return simulate(scenario, run, FAILURE_INTERVAL_MS);
}
