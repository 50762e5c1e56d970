import { definedFields } from '../../../base/maps.js';
import type { ExecutionMode } from '../../../engine/config.js';
import {
  areCheckedOnline,
  atFullLength,
  decide,
  hasEndedTooEarly,
  hasPassedChecks,
  hasSafetyTrial,
  historyCheckOf,
  isSafety,
  PURPOSE,
  runScenario,
  stuckRuleOf,
  violates,
  violationInStep,
  type Attempt,
  type JudgedRun,
  type RunOptions,
  type Scenario,
  type ScenarioRun,
  type SwarmPlan,
} from '../../../harness/search-entry.js';
import { HANDLERS_RETURN, isSameRun, type HungRun } from './hung-runs.js';
import type { LastingSymptoms } from './symptom-samples.js';
import type { LedgerEntry } from './ledger-entry.js';
import { isSampledForCorruptions } from './seed-index.js';

export interface AttemptOptions extends Pick<
  RunOptions,
  'trace' | 'observer' | 'warnings' | 'corruptions' | 'usualRefusals' | 'continuesBriefly'
> {
  /** False for a run in which a stuck subject would mean nothing. Default: true. */
  readonly liveness?: boolean;
}

export interface PlanOptions extends Pick<RunOptions, 'seed' | 'bug' | 'host'>, AttemptOptions {
  readonly executionMode: ExecutionMode;
  /** Stops the run as soon as a history check or a property fails. */
  readonly online?: boolean;
  readonly lasting?: LastingSymptoms;
  readonly hung?: readonly HungRun[] | undefined;
}

/** Runs and checks a plan. A run that passes is replaced by one of full length if it has ended too early. */
export function runPlan(scenario: Scenario, plan: SwarmPlan, options: PlanOptions): ScenarioRun {
  // Only the failure of a plan with an early end is sure to be repeated, and then followed to the end.
  const continuesBriefly = options.continuesBriefly === true && plan.endOnRecoveryFrom !== undefined;
  const runOptions = runOptionsOf(scenario, plan, options, continuesBriefly);
  const hang = options.hung?.find(({ run }) => isSameRun(run, { ...plan.added, seed: options.seed }));
  const first = hang === undefined ? runScenario(scenario, runOptions) : runOfHang(scenario, runOptions, hang);
  const isTooShort = isSuperseded(first, plan) || (hasEndedEarly(first, plan) && first.stalls.length > 0);
  return isTooShort
    ? runScenario(scenario, runOptionsOf(scenario, atFullLength(plan), options, continuesBriefly))
    : first;
}

/** Returns a run that has the hang as its violation. It stops before any handler has run. */
function runOfHang(scenario: Scenario, options: RunOptions, { message }: HungRun): ScenarioRun {
  const stopped = runScenario({ ...scenario, budget: { events: 0 } }, { ...options, ...PURPOSE.safety });
  return decide({ ...stopped, violations: [{ kind: 'safety', property: HANDLERS_RETURN, message }] });
}

function runOptionsOf(
  scenario: Scenario,
  plan: SwarmPlan,
  options: PlanOptions,
  continuesBriefly: boolean,
): RunOptions {
  const { seed, executionMode, lasting, corruptions = isSampledForCorruptions(seed) } = options;
  return {
    seed,
    executionMode,
    corruptions,
    continuesBriefly,
    ...plan.added,
    ...PURPOSE.search,
    ...(options.liveness !== false && stuckRuleOf(scenario)),
    ...definedFields(plan, ['endOnRecoveryFrom']),
    ...(lasting && { shortcuts: { isSuperseded: (run) => isSuperseded(run, plan), ...lasting } }),
    ...definedFields(options, ['bug', 'host', 'trace', 'observer', 'online', 'warnings', 'usualRefusals']),
  };
}

/** Returns the entry for a failed run, unless its violation means nothing. */
export function violationOfPlan(scenario: Scenario, { plan, run }: Attempt, options: PlanOptions): LedgerEntry[] {
  // Without time to recover, correct systems often lack service, and a history may lack the reads that complete it.
  const isCutShort = options.liveness === false;
  const unsafe = isCutShort ? violationInStep(run.result) : run.violations.find(isSafety);
  const violation = unsafe ?? run.violations.find(({ kind }) => !isCutShort || kind !== 'service');
  if (violation === undefined) return [];
  const recursWith = (given: PlanOptions): boolean => violates(runPlan(scenario, plan, given), violation.property);
  // A continuation can take much longer than its run, and most violations need none.
  const recurs = (): boolean => recursWith({ ...options, ...PURPOSE.safety }) || recursWith(options);
  // The judge turns the violation in a trial into a failure or a warning, and `storage` always returns its answer.
  const isDecidedByJudge = unsafe === undefined || hasSafetyTrial(scenario, plan);
  return [{ plan, run, violation, recurs, ifRecurring: isDecidedByJudge ? 'cleared' : 'failure' }];
}

function isSuperseded(run: JudgedRun, plan: SwarmPlan): boolean {
  return hasEndedEarly(run, plan) && hasEndedTooEarly(run.scenario, run.result, plan.endOnRecoveryFrom!);
}

function hasEndedEarly(run: JudgedRun, { endOnRecoveryFrom }: SwarmPlan): boolean {
  return endOnRecoveryFrom !== undefined && hasPassedChecks(run) && run.result.ending !== 'finished';
}

/**
 * True if online checking is safe to use. It is unsafe if the run is meant to demonstrate a particular violation,
 * because a different check could stop the run first.
 */
export function canCheckOnline(
  { expects, protocol, properties = [], check }: Scenario,
  bug: string | undefined,
): boolean {
  const { name, watch } = historyCheckOf({ check }) ?? {};
  const level = watch && name;
  const sought = [typeof expects === 'object' ? expects.violation : undefined, bug && protocol.bugs[bug]?.property];
  return sought.every((property) => property === undefined || (property === level && !areCheckedOnline(properties)));
}
