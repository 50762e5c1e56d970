import { hasKeylessSeen } from '../../engine/clients/keyless-seen.js';
import { protocolsOf } from '../../engine/parts/parts-of.js';
import { RUNTIME_VERSION, type RuntimeVersion } from '../../engine/programs/runtime-version.js';
import { nodeKindOf } from '../../engine/protocol/node-kind.js';
import { historyCheckOf } from '../check/history/history-checks.js';
import type { Scenario } from '../schema/scenario.js';

/** Returns the field with which a run, a repro or a trace records its runtime version, if the run depends on it. */
export function runtimeVersionOf(
  scenario: Pick<Scenario, 'protocol' | 'runtimeVersion' | 'clients' | 'script' | 'check' | 'parts'>,
  runtimeVersion: RuntimeVersion = scenario.runtimeVersion ?? RUNTIME_VERSION,
): { readonly runtimeVersion?: RuntimeVersion } {
  const { protocol } = scenario;
  const hasNewDefaults = protocolsOf(protocol).some(({ formerOptions }) => formerOptions !== undefined);
  const owners = [scenario, ...Object.values(scenario.parts ?? {})];
  const needsConvergence = owners.some((owner) => historyCheckOf(owner)?.divergence !== undefined);
  const dependsOnIt =
    hasNewDefaults || needsConvergence || nodeKindOf(protocol).boot !== undefined || hasKeylessSeen(scenario);
  return dependsOnIt ? { runtimeVersion } : {};
}
