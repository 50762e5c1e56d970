import { nodeKindOf } from '../../engine/protocol/node-kind.js';
import { inMacrotask } from '../../runtime/javascript/process/macrotask.js';
import type { Scenario } from '../../harness/index.js';

/**
 * Calls a function that runs a scenario. Unless its nodes need a macrotask, it runs without yielding to the
 * event loop, so a test runner's timeout cannot fire between a failure and its report.
 */
export async function simulate<T>({ protocol }: Scenario, run: () => T): Promise<T> {
  return nodeKindOf(protocol).needsMacrotask ? inMacrotask(run) : run();
}
