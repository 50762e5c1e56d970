import { isWipe } from '../../../../engine/faults/fault.js';
import type { Fault } from '../../../../engine/index.js';
import { nodeKindOf } from '../../../../engine/protocol/node-kind.js';
import {
  permanentCrashesIn,
  type AssumptionName,
  type Claim,
  type Scenario,
} from '../../../../harness/search-entry.js';

type Test = (faults: readonly Fault[], scenario: Scenario) => boolean;

const hasKind = (faults: readonly Fault[], kind: Fault['do']): boolean => faults.some((fault) => fault.do === kind);

const mayLoseWrites: Test = (faults, { disk, protocol }) =>
  hasKind(faults, 'crash') && (disk ?? nodeKindOf(protocol).boot) !== undefined;

const OF_ASSUMPTIONS: Readonly<Record<AssumptionName, Test>> = {
  permanentOutages: (faults, scenario) => permanentCrashesIn(faults, scenario).length > 0,
  lostWrites: mayLoseWrites,
  tornWrites: mayLoseWrites,
  reorderedWrites: mayLoseWrites,
  slowSyncs: (faults) => hasKind(faults, 'hold-syncs'),
  failedSyncs: (faults) => hasKind(faults, 'fsync'),
  // TCP needs no fault for that.
  splitWrites: () => true,
  wipedDisks: (faults) => faults.some(isWipe),
  mixedVersions: (faults) => hasKind(faults, 'upgrade'),
  rollbacks: (faults) => faults.some((fault) => fault.do === 'upgrade' && fault.rollback === true),
};

/** True if a run of the scenario as it is written may try a claim, even if the search can add nothing. */
export function mayTryAsWritten(claim: Claim, scenario: Scenario): boolean {
  const { faults = [] } = scenario;
  if (claim.kind === 'assumption') return OF_ASSUMPTIONS[claim.name](faults, scenario);
  return claim.kind === 'fault' && hasKind(faults, claim.name);
}
