import { hasKeylessSeen } from '../../engine/clients/keyless-seen.js';
import { protocolsOf } from '../../engine/parts/parts-of.js';
import { RUNTIME_VERSION, type RuntimeVersion } from '../../engine/programs/runtime-version.js';
import { nodeKindOf } from '../../engine/protocol/node-kind.js';
import type { Scenario } from '../schema/scenario.js';

/** Returns the field with which a run, a repro or a trace records its runtime version, if the run depends on it. */
export function runtimeVersionOf(
  scenario: Pick<Scenario, 'protocol' | 'runtimeVersion' | 'clients' | 'script'>,
  runtimeVersion: RuntimeVersion = scenario.runtimeVersion ?? RUNTIME_VERSION,
): { readonly runtimeVersion?: RuntimeVersion } {
  const { protocol } = scenario;
  const hasNewDefaults = protocolsOf(protocol).some(({ formerOptions }) => formerOptions !== undefined);
  const dependsOnIt = hasNewDefaults || nodeKindOf(protocol).boot !== undefined || hasKeylessSeen(scenario);
  return dependsOnIt ? { runtimeVersion } : {};
}
