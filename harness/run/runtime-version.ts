import { protocolsOf } from '../../engine/parts/parts-of.js';
import { RUNTIME_VERSION, type RuntimeVersion } from '../../engine/programs/runtime-version.js';
import { nodeKindOf } from '../../engine/protocol/node-kind.js';
import type { Scenario } from '../schema/scenario.js';

/** Returns the field with which a run, a repro or a trace records its runtime version, if the run depends on it. */
export function runtimeVersionOf(
  { protocol, runtimeVersion: own = RUNTIME_VERSION }: Pick<Scenario, 'protocol' | 'runtimeVersion'>,
  runtimeVersion: RuntimeVersion = own,
): { readonly runtimeVersion?: RuntimeVersion } {
  const hasNewDefaults = protocolsOf(protocol).some(({ formerOptions }) => formerOptions !== undefined);
  return hasNewDefaults || nodeKindOf(protocol).boot !== undefined ? { runtimeVersion } : {};
}
