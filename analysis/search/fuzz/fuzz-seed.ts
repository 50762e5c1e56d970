import { definedFields, getOrInsert } from '../../../base/maps.js';
import { nodeKindOf } from '../../../engine/protocol/node-kind.js';
import {
  addsFaults,
  bugOf,
  disabledBug,
  judgePlan,
  needsFullRuns,
  PROBE_SEED,
  PURPOSE,
  ReachRecord,
  variedOptions,
  writtenStrategyCoverage,
  type Scenario,
  type ScenarioRun,
} from '../../../harness/search-entry.js';
import type { Repro } from '../../diagnosis/repro/repro.js';
import { ruledOutClaims } from '../strategies/claims/idle-claims.js';
import { planOf } from '../strategies/plan-of.js';
import { FOLLOW_UPS, omitsTwins, strategyOf } from '../strategies/portfolio.js';
import { endingsCoverage } from '../strategies/recipes/short-walks.js';
import { STORED_PLAN, storedFailure } from '../strategies/stored-plan.js';
import { phases } from '../strategies/strategies.js';
import type { SeenViolation } from '../strategies/strategy.js';
import { addedTotals, totalsOfRun, type CheckTotal } from './check-tally.js';
import { isConclusion, judgeSeed } from './judge-seed.js';
import { HandlerCoverage } from './missed.js';
import { omittedSearch } from './omitted-search.js';
import { canCheckOnline, runPlan, type PlanOptions } from './run-plan.js';
import { probesOf, runnerOf, searchSeed, type FuzzOptions } from './search-seed.js';
import {
  outcomeOfAttempt,
  outcomeOfConclusion,
  withQuestions,
  withSeenWarning,
  type SeedOutcome,
} from './seed-outcome.js';
import { withSkippedFinalChecks } from './skipped-final-checks.js';

export type { FuzzOptions, SeedOutcome };

const NO_TWINS = {
  check: 'Byzantine nodes',
  reason: 'the protocol tolerates some, but the swarm omits the family byzantine or the strategy twins',
  isRequired: false,
};

/** The name that reports give in place of a strategy's, if one of its probes has failed. */
const PROFILING_RUN = 'profiling-run';

const omissions = new WeakMap<Scenario, readonly CheckTotal[]>();

/**
 * Runs one seed, with the faults and settings that its search strategy chooses.
 *
 * Nearly all runs pass, and checking a history once at the end is faster than checking it online, so the first run is
 * checked only at the end. If the verdict is not `ok`, the run is repeated at full length with online checking, which
 * stops the run at the violation. Programs are much slower than the check, so their first run is already checked online.
 * A failing run is then repeated in recorded mode. If the digests from the two modes differ, or if a violation in any
 * run of the seed does not recur, the seed violates `determinism`, and the message names the original violation.
 */
export function fuzzSeed(scenario: Scenario, seed: string, options: FuzzOptions): SeedOutcome {
  const reach = new ReachRecord(scenario, ruledOutClaims(scenario));
  const own = outcomeOfSeed(scenario, seed, options, reach);
  const checks = own.checks && withSkippedFinalChecks(scenario, own.checks);
  const found = { ...own, ...definedFields({ checks }), reach: reach.reach() };
  const omitted = getOrInsert(omissions, scenario, () => omittedChecks(scenario));
  const disabled = disabledInCampaign(scenario, bugOf(scenario, { ...options, seed }));
  const added = [...omitted, ...namedStrategy(scenario, found)];
  if (added.length === 0 && disabled.length === 0) return found;
  return { ...found, checks: addedTotals([...disabled, ...(found.checks ?? [])], added) };
}

/** A strategy that has nothing to try leaves its seed to `dense`. So do phases that pass, if final checks need a full run. */
function namedStrategy(scenario: Scenario, { seed, strategy, verdict }: SeedOutcome): CheckTotal[] {
  if (scenario.swarm?.strategies === undefined || !addsFaults(scenario) || verdict !== 'ok') return [];
  const { name } = strategyOf(scenario, seed).strategy;
  const hasApplied = strategy === name || (name === phases.name && needsFullRuns(scenario));
  return totalsOfRun([writtenStrategyCoverage(name, hasApplied)]);
}

/** Returns an entry if the scenario's options disable the planted bug, and the swarm tries no value that enables it. */
function disabledInCampaign(scenario: Scenario, bug: string | undefined): CheckTotal[] {
  const [disabled] = disabledBug(scenario, bug);
  // An upgrade may change the options, or the protocol itself.
  if (disabled === undefined || scenario.swarm?.upgrade !== undefined) return [];
  const isEnabledBy = (option: string, value: unknown): boolean =>
    disabledBug({ ...scenario, options: { ...scenario.options, [option]: value } }, bug).length === 0;
  const varied = variedOptions(scenario).flatMap((together) => Object.entries(together));
  const isEverEnabled = varied.some(([option, values]) => values!.some((value) => isEnabledBy(option, value)));
  return isEverEnabled ? [] : totalsOfRun([{ ...disabled, isRequired: false }]);
}

function omittedChecks(scenario: Scenario): readonly CheckTotal[] {
  return totalsOfRun([
    ...(omitsTwins(scenario) ? [NO_TWINS] : []),
    ...omittedSearch(scenario),
    ...endingsCoverage(scenario),
  ]);
}

function outcomeOfSeed(scenario: Scenario, seed: string, given: FuzzOptions, reach: ReachRecord): SeedOutcome {
  const { settings } = given;
  const notes = new HandlerCoverage(given.host);
  if (given.stored) given.onRun?.(given.stored);
  const stored = given.stored && storedFailure(scenario, given.stored, notes.host);
  if (stored) {
    const attempt = { plan: planOf(scenario, stored.added), run: stored };
    return {
      ...withReproFields(outcomeOfAttempt(attempt, settings, notes), { fuzzed: true }),
      seed,
      strategy: STORED_PLAN,
    };
  }
  const seen: SeenViolation[] = [];
  const online = canCheckOnline(scenario, given.bug);
  const searchesOnline = online && nodeKindOf(scenario.protocol).isCostly === true;
  const options = { ...given, host: notes.host };
  const asking: ScenarioRun[] = [];
  const [strategy, found] = searchSeed(scenario, seed, { ...options, reach, seen, asking }, searchesOnline, given.host);
  const direct: PlanOptions = { ...options, seed, online, executionMode: 'direct' };
  const probes = probesOf(scenario, definedFields(given, ['bug', 'host']), seen);
  const runner = runnerOf(probes, (plan) => runPlan(scenario, plan, { ...direct, ...PURPOSE.verdict, seen }));
  const judged = judgeSeed(found, {
    seen,
    judge: (plan) => judgePlan(plan, runner),
    // A run that stopped before its early end could come is the same at full length.
    isFinal: ({ plan, run }) => searchesOnline && run.result.virtualTime < (plan.endOnRecoveryFrom ?? Infinity),
    runRecorded({ plan, run }) {
      if (run.verdict !== 'violation' && given.both !== true) return undefined;
      // Only the digest of the repetition is used, so it needs no continuation.
      return runPlan(scenario, plan, { ...direct, ...PURPOSE.safety, executionMode: 'recorded' });
    },
  });
  const outcome = isConclusion(judged)
    ? outcomeOfConclusion(judged, scenario, seed, settings, notes)
    : outcomeOfAttempt(judged, settings, notes);
  // The other plans check only safety, and leave no time to recover.
  const hasRecovery =
    !isConclusion(judged) && !FOLLOW_UPS.includes(strategy) && judged.run.added.explored === undefined;
  const isOfProbe = judged.run?.seed === PROBE_SEED && seed !== PROBE_SEED;
  const origin = { seed, strategy: isOfProbe ? PROFILING_RUN : strategy.name };
  const marked = withReproFields(outcome, { ...(hasRecovery && { fuzzed: true }), ...(isOfProbe && { origin }) });
  return withSeenWarning(withQuestions({ ...marked, ...origin }, asking, settings), seen, settings);
}

function withReproFields(outcome: SeedOutcome, fields: Pick<Repro, 'fuzzed' | 'origin'>): SeedOutcome {
  return outcome.repro === null ? outcome : { ...outcome, repro: { ...outcome.repro, ...fields } };
}
