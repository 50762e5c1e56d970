import { getOrInsert } from '../../base/maps.js';
import type { FaultKindName } from '../../engine/faults/fault.js';
import { STORAGE_FAULTS } from '../../engine/protocol/fault-model.js';
import { declaredTolerance } from '../faults/declared-tolerance.js';
import type { Scenario } from '../schema/scenario.js';
import type { EndingName } from '../schema/swarm-schema.js';
import { AS_WRITTEN } from '../swarm/adds-faults.js';
import type { AssumptionName } from './assumptions.js';

/** A line of a scenario's `swarm` that asks for a fault. A campaign cannot pass unless the fault has taken effect. */
export type Claim = {
  /** The stable name of the line, such as `swarm.permanent` or `swarm.kinds.failover`. */
  readonly setting: string;
} & (
  | { readonly kind: 'assumption'; readonly name: AssumptionName }
  | { readonly kind: 'disk' }
  | { readonly kind: 'fault'; readonly name: FaultKindName }
  | { readonly kind: 'ending'; readonly name: EndingName }
  | { readonly kind: 'strategy'; readonly name: string }
);

const TOLERATED_FAULTS = [...STORAGE_FAULTS, 'splitWrites'] as const;

const known = new WeakMap<Scenario, readonly Claim[]>();

/** Lists a scenario's claims. A protocol's `faultModel` and the scenario's own `disk` only permit faults. */
export function claimsOf(scenario: Scenario): readonly Claim[] {
  return getOrInsert(known, scenario, () => claimsIn(scenario.swarm ?? {}));
}

/** True if some claim asks for the fault in a row of the table of assumptions, as `disk: true` does for lost writes. */
export function isClaimed(scenario: Scenario, assumption: AssumptionName): boolean {
  const storage: Partial<Record<AssumptionName, boolean | undefined>> = declaredTolerance(scenario.swarm);
  return storage[assumption] === true || claimsOf(scenario).some((claim) => assumptionOf(claim) === assumption);
}

function assumptionOf(claim: Claim): AssumptionName | undefined {
  if (claim.kind === 'assumption') return claim.name;
  if (claim.kind === 'ending' && claim.name === 'crash') return 'permanentOutages';
  return claim.kind === 'fault' && claim.name === 'fsync' ? 'failedSyncs' : undefined;
}

function claimsIn(swarm: NonNullable<Scenario['swarm']>): Claim[] {
  const { permanent = false, wipes = false, upgrade, disk = false, tolerates = {} } = swarm;
  const { kinds = [], endings = [], strategies = [] } = swarm;
  const ofAssumption = (key: string, name: AssumptionName, isWritten: boolean): Claim[] =>
    isWritten ? [{ setting: `swarm.${key}`, kind: 'assumption', name }] : [];
  const searches = [strategies].flat().filter((name) => name !== AS_WRITTEN);
  return [
    ...ofAssumption('permanent', 'permanentOutages', permanent !== false),
    ...ofAssumption('wipes', 'wipedDisks', wipes !== false),
    ...ofAssumption('upgrade', 'mixedVersions', upgrade !== undefined),
    ...ofAssumption('upgrade.rollback', 'rollbacks', upgrade?.rollback === 'always'),
    ...(disk ? [{ setting: 'swarm.disk', kind: 'disk' } as const] : []),
    ...TOLERATED_FAULTS.flatMap((name) => ofAssumption(`tolerates.${name}`, name, tolerates[name] === true)),
    ...[...new Set(kinds)].map((name): Claim => ({ setting: `swarm.kinds.${name}`, kind: 'fault', name })),
    ...[...new Set(endings)].map((name): Claim => ({ setting: `swarm.endings.${name}`, kind: 'ending', name })),
    ...[...new Set(searches)].map((name): Claim => ({ setting: `swarm.strategies.${name}`, kind: 'strategy', name })),
  ];
}
