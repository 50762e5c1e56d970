import { definedFields } from '../../collections/maps.js';
import type { ExecutionMode } from '../../engine/config.js';
import { historyCheckOf } from '../../harness/check/history/history-checks.js';
import { areCheckedOnline } from '../../harness/check/properties/online-properties.js';
import { runScenario, type RunOptions, type Scenario, type ScenarioRun } from '../../harness/index.js';
import { hasEndedTooEarly } from '../../harness/liveness/early-end.js';
import type { JudgedRun } from '../../harness/run/scenario-run.js';
import { atFullLength, type SwarmPlan } from '../../harness/swarm/swarm-plan.js';
import type { AttemptOptions } from '../strategies/strategy.js';
import { isSampledForCorruptions } from './check-tally.js';
import { failsIfStuck } from './fails-if-stuck.js';
import type { LastingSymptoms } from './symptom-samples.js';

export interface PlanOptions extends Pick<RunOptions, 'seed' | 'bug' | 'host'>, AttemptOptions {
  readonly executionMode: ExecutionMode;
  /** Stops the run as soon as a history check or a property fails. */
  readonly online: boolean;
  readonly lasting?: LastingSymptoms;
}

/** Runs and checks a plan. A run that passes is replaced by one of full length if it has ended too early. */
export function runPlan(scenario: Scenario, swarm: SwarmPlan, options: PlanOptions): ScenarioRun {
  const { endOnRecoveryFrom } = swarm;
  const { seed, executionMode, online, lasting } = options;
  const isSuperseded = (one: JudgedRun): boolean =>
    hasEndedEarly(one, swarm) && hasEndedTooEarly(one.scenario, one.result, endOnRecoveryFrom!);
  const run = runScenario(scenario, {
    seed,
    executionMode,
    ...swarm.added,
    evidence: false,
    // Each check must be exercised at some point in the campaign, but an individual run may leave a check with nothing
    // to examine.
    requireChecks: false,
    corruptions: options.corruptions ?? isSampledForCorruptions(seed),
    online,
    warnings: options.warnings ?? true,
    failsIfStuck: options.liveness !== false && failsIfStuck(scenario),
    ...(endOnRecoveryFrom === undefined ? {} : { endOnRecoveryFrom }),
    ...(lasting && { shortcuts: { isSuperseded, ...lasting } }),
    ...definedFields(options, ['bug', 'host', 'trace', 'observer', 'usualRefusals', 'expectsStuck']),
  });
  const needsFullLength = isSuperseded(run) || (hasEndedEarly(run, swarm) && run.stalls.length > 0);
  return needsFullLength ? runPlan(scenario, atFullLength(swarm), options) : run;
}

function hasEndedEarly({ verdict, result }: JudgedRun, { endOnRecoveryFrom }: SwarmPlan): boolean {
  return endOnRecoveryFrom !== undefined && verdict === 'ok' && result.ending !== 'finished';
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
