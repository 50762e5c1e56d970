// All that `analysis/search/` may use of the harness. Unlike the names in `index.ts`, these are not published.

export { sumOf } from './statistics.js';

export { addedBy, type Added } from './check/added.js';
export { bugOf } from './check/apply-checks.js';
export type { Experiments } from './check/check.js';
export { experimentsOf } from './check/checks.js';
export { asLimit, notCheckedIn, optional, type CheckCoverage, type CoverageEntry } from './check/coverage.js';
export { disabledBug, disabledBugOfRun } from './check/disabled-bug.js';
export { DEADLOCK, exploredProperties } from './check/explored-run.js';
export { isAboutService, isSafety } from './check/liveness.js';
export { unknownOptionNodes } from './check/option-nodes.js';
export { firstRows } from './check/outcome-comparison.js';
export { areCheckedOnline } from './check/properties/online-properties.js';
export { missingInput } from './check/properties/property-input.js';
export { whyUnreadable } from './check/properties/property-signature.js';
export { awaitedEvents } from './check/run-state.js';
export {
  violates,
  type ContinuationShortcuts,
  type JudgedRun,
  type RunOptions,
  type RunVerdict,
  type ScenarioRun,
} from './check/scenario-run.js';
export { openToDos } from './check/to-do.js';
export { coverageOf } from './check/run-coverage.js';
export { hasExhaustedEvents, whyHistoryUnchecked } from './check/undecided.js';
export { Watch } from './check/watch.js';
export { whyNeverInjected } from './check/written-faults.js';

export { wipeableNodesOf, type AssumptionName } from './description/assumptions.js';
export { claimsOf, type Claim } from './description/claims.js';
export { beforeFinalReads, finalReadsOf } from './description/final-reads.js';
export { leaderOf } from './description/leader.js';
export { choosesFreely, declaredPermanent, minorityOf } from './description/outage-policy.js';
export { fallibleNodesOf, serversOf } from './description/peers.js';
export { canSeparateNodes, descriptionOf } from './description/system-description.js';

export { namedBy } from './faults/named-by.js';
export { permanentCrashesIn } from './faults/unrepaired-faults.js';

export { CELL_STATUSES, FINDING_KINDS } from './fields/finding-kinds.js';

export { checkedPart, type HistoryCheck } from './history/history-check.js';
export { historyCheckOf } from './history/history-checks.js';

export { hasModulesPerNode, MODULES_PER_NODE } from './instances/modules-setting.js';
export { OUTSIDE_STATE, withComparison, type ModuleComparison, type OutsideState } from './instances/outside-state.js';

export { findDuties, minoritiesOf } from './judge/duties.js';
export { judgePlan, withLimits, type Attempt, type PlanRunner } from './judge/judge-plan.js';
export { lostDutyNotice } from './judge/outages.js';
export { lacksService, type Profile, type ProfileQuestion } from './judge/profile.js';
export { PROBE_SEED } from './judge/sole-server.js';
export {
  CRASH_EFFECTS,
  hasSafetyTrial,
  isOnTrial,
  withoutStorageFault,
  type TrialFault,
} from './judge/storage-trials.js';

export { hasEndedTooEarly } from './liveness/early-end.js';
export { hasPassedChecks } from './liveness/has-passed-checks.js';
export { claimsFullService, hasPositions } from './liveness/lasting-faults.js';
export { patienceOf } from './liveness/recovery-period.js';
export { ServiceLog } from './liveness/service-log.js';

export { untriedAssumptions, type UntriedAssumption } from './reach/assumptions-reach.js';
export { claimGaps } from './reach/claim-gaps.js';
export { hasTakenEffect, worstEffectOfDisk } from './reach/claims-reach.js';
export { reachGaps, scaleGaps } from './reach/gaps.js';
export { ReachRecord, type RunFacts } from './reach/reach-record.js';
export { addedReach, type Reach } from './reach/reach.js';

export { openRun } from './run/live-run.js';
export { withPlan } from './run/plan.js';
export { optionsForCause, PURPOSE } from './run/purpose.js';
export { clientsOf, runScenario, simulationConfig, watched } from './run/run.js';

export type { Property } from './schema/property-schema.js';
export type { Published } from './schema/published-schema.js';
export { nodesOf } from './schema/nodes-of.js';
export type { Scenario } from './schema/scenario.js';
export type { RunPlan } from './schema/schema.js';
export type { Settings } from './schema/settings.js';
export { swarmFamilies } from './schema/swarm-families.js';
export { LASTING_PARTITIONS, type EndingName } from './schema/swarm-schema.js';

export { prefixOf, type ScriptPrefix } from './script/script-prefix.js';
export { callTypes } from './script/scripted-run.js';

export { isEarlier, withCurrentLabel, type StoredLabel } from './stored/runtime-version.js';

export { addsFaults, AS_WRITTEN } from './swarm/adds-faults.js';
export {
  allowedEverywhere,
  allowedFaults,
  allowedInPart,
  needsMajority,
  syncsItself,
  type AllowedFaults,
} from './swarm/allowed-faults.js';
export { byzantineLimits, type ByzantineLimit } from './swarm/byzantine-limits.js';
export { finalInvariantsOf, hasFinalInvariant, needsFullRuns } from './swarm/final-invariants.js';
export {
  faultPeriodOf,
  FEW_NODES,
  lengthFor,
  mayBeQuorumSize,
  recoveryTimeOf,
  SMALLER,
  trafficOf,
} from './swarm/plan-frame.js';
export { PlanRandom } from './swarm/plan-random.js';
export { resizedSystem } from './swarm/resized-system.js';
export { SeededDraws } from './swarm/seeded-draws.js';
export { drawEnvironment, variedOptions, withEnvironment } from './swarm/swarm-environment.js';
export { atFullLength, NO_ADDITIONS, type SwarmPlan } from './swarm/swarm-plan.js';
export {
  briefHoldMax,
  roundTripsAmong,
  shortestWorkTime,
  slowestRoundTrip,
  stallsDisk,
  workTimeAmong,
} from './swarm/time-scales.js';

export { addedTotals, concludedTotals, totalsOfRun, type CheckTotal } from './verdict/check-totals.js';
export { decide, failedWith, keepingViolation } from './verdict/decide.js';
export { evidenceOf, merge, NO_EVIDENCE, type Evidence } from './verdict/evidence.js';
export { describeGap, gapFinding, VIOLATION } from './verdict/finding.js';
export { CAMPAIGN, FEW_UNDECIDED, missedObligation, type Asked } from './verdict/outcome.js';
export { checksOfRun, totalsOfGaps } from './verdict/run-evidence.js';
export { unrepeated, violationInStep } from './verdict/unrepeated.js';

export { stuckRuleOf } from './warnings/defects.js';

export { editAdvice } from './wording/edit-advice.js';
export { nameList } from './wording/name-list.js';
export { whyNoPacketMatched } from './wording/program-notes.js';
export { diagnosed } from './wording/warning-text.js';
export { forbids, isMinorProperty, strictProperty, STUCK, warningKindOf, type Warning } from './wording/warning.js';
