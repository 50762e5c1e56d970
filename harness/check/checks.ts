import type { Scenario } from '../schema/scenario.js';
import type { Check, CheckKind, CheckReach, Experiments } from './check.js';
import { availabilityChecks } from './kinds/availability-checks.js';
import { clientHistoryChecks } from './kinds/client-history-checks.js';
import { nodeKindChecks } from './kinds/node-kind-checks.js';
import { partChecks } from './kinds/part-checks.js';
import { progressChecks } from './kinds/progress-checks.js';
import { propertyChecks } from './kinds/property-checks.js';
import { recoveryChecks } from './kinds/recovery-checks.js';

/** Every kind of check, in the order of reports. */
const KINDS: readonly CheckKind[] = [
  clientHistoryChecks,
  partChecks,
  propertyChecks,
  availabilityChecks,
  recoveryChecks,
  progressChecks,
  nodeKindChecks,
];

const parsed = new WeakMap<Scenario, readonly Check[]>();

/** Returns the checks of a scenario. */
export function checksOf(scenario: Scenario): readonly Check[] {
  if (!parsed.has(scenario)) {
    const checks = KINDS.flatMap((kind) => kind(scenario));
    parsed.set(scenario, checks);
  }
  return parsed.get(scenario)!;
}

/** Returns the names of the checks that a scenario requests, in addition to its protocol's invariants. */
export function namesOfChecks(scenario: Scenario): string[] {
  return checksOf(scenario).flatMap(({ name }) => name ?? []);
}

/** Returns the experiments that replace the scenario's workload, if one of its checks has any. */
export function experimentsOf(scenario: Scenario): Experiments | undefined {
  return checksOf(scenario).find(({ experiments }) => experiments !== undefined)?.experiments;
}

export function checkReachOf(scenario: Scenario): CheckReach | undefined {
  return checksOf(scenario).find(({ reach }) => reach !== undefined)?.reach;
}
