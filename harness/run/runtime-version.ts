import { RUNTIME_VERSION, type RuntimeVersion } from '../../engine/programs/runtime-version.js';
import { nodeKindOf } from '../../engine/protocol/node-kind.js';
import type { Scenario } from '../schema/scenario.js';

/** Returns the field with which a run, a repro or a trace records its runtime version. Only programs have one. */
export function runtimeVersionOf(
  { protocol }: Pick<Scenario, 'protocol'>,
  runtimeVersion: RuntimeVersion = RUNTIME_VERSION,
): { readonly runtimeVersion?: RuntimeVersion } {
  return nodeKindOf(protocol).boot === undefined ? {} : { runtimeVersion };
}
