import { definedFields } from '../../../base/maps.js';
import { hasSafetyTrial, type ScenarioRun, type SwarmPlan } from '../../../harness/search-entry.js';
import { FOLLOW_UPS, strategyOf } from '../strategies/portfolio.js';
import { dense } from '../strategies/strategies.js';
import type { SearchContext, Strategy } from '../strategies/strategy.js';
import { judgeProposals, type PlanJudge } from './judge-proposals.js';
import type { AttemptOptions } from './run-plan.js';
import { SeedLedger } from './seed-ledger.js';
import { SymptomSamples } from './symptom-samples.js';
import { claimSearches } from '../strategies/claims/claim-searches.js';
import type { SeedResult } from '../strategies/proposal.js';

/** The result of a seed, with the strategy that has decided it. */
interface SeedSearch extends SeedResult {
  readonly strategy: Strategy;
}

/**
 * Runs the seed's strategy and, if that passes, the follow-ups and the searches for the claims that are due.
 *
 * @param isSample true if another seed repeats this one, to learn whether a hang lasts
 */
export function searchSeed(ledger: SeedLedger, isSample = false): SeedSearch {
  const { scenario, seed, options, reach } = ledger;
  const { strategy, turn } = options.assignment ?? strategyOf(scenario, seed);
  ledger.announce = strategy.plan === undefined || isSample ? options.onRun : undefined;
  const samples = new SymptomSamples(scenario, options.bug, seed);
  const run = (plan: SwarmPlan, purpose: AttemptOptions, countsForReach: boolean): ScenarioRun => {
    const lasting = { ...samples.lasting((sampleSeed) => runSample(ledger, sampleSeed, plan)), isSample };
    const made = ledger.run(plan, { online: ledger.searchesOnline, lasting, ...purpose });
    if (purpose.warnings !== false) samples.add(made);
    if (countsForReach) reach.takeRun(made);
    return made;
  };
  const judgeWith =
    (countsForReach: boolean): PlanJudge =>
    (plan, purpose = {}) =>
      purpose.liveness === false
        ? { plan, run: run(plan, purpose, countsForReach) }
        : ledger.judge(plan, (judged) => run(judged, purpose, countsForReach));
  const context: SearchContext = {
    scenario,
    seed,
    turn,
    bug: options.bug,
    host: ledger.handlers.host,
    reach,
    ledger,
    probe: ledger.probe,
    startSteering() {
      ledger.announce?.({ seed, isPartial: true });
      return options.announcesSteps === true ? ledger.announce : undefined;
    },
  };
  const first = searchAsClaimed(strategy, context, judgeWith(true)) ?? searchWith(dense, context, judgeWith(true))!;
  // A follow-up heeds only some of the checks, so its runs do not count towards the reach.
  const found = followUp(first, context, judgeWith(false)) ?? first;
  // Only the runs that every campaign makes for this seed are a sample.
  if (options.warnings !== false && options.assignment === undefined) samples.finish();
  return hasFailed(found) ? found : (failureUnderClaim(ledger, context, judgeWith(true)) ?? found);
}

/** Returns undefined if the strategy has nothing to try. */
function searchWith(strategy: Strategy, context: SearchContext, judge: PlanJudge): SeedSearch | undefined {
  const result = judgeProposals(strategy, context, judge);
  return result && { ...result, strategy };
}

/** A scenario may claim the strategy, which then counts as tried if it had anything to try. */
function searchAsClaimed(strategy: Strategy, context: SearchContext, judge: PlanJudge): SeedSearch | undefined {
  const found = searchWith(strategy, context, judge);
  if (found !== undefined) context.reach.takeStrategy(strategy.name);
  return found;
}

function failureUnderClaim(ledger: SeedLedger, context: SearchContext, judge: PlanJudge): SeedSearch | undefined {
  if (ledger.options.assignment !== undefined) return undefined;
  for (const [strategy, ofAttempt] of claimSearches(context)) {
    // Whether these runs are made depends on the earlier ones, so their plans do not follow from the seed.
    ledger.announce = ledger.options.onRun;
    const found = searchAsClaimed(strategy, ofAttempt, judge);
    if (found !== undefined && hasFailed(found)) return found;
  }
  return undefined;
}

function hasFailed({ attempt }: SeedResult): boolean {
  return attempt?.run.verdict === 'violation';
}

function followUp(
  { attempt: passed, sum }: SeedSearch,
  context: SearchContext,
  judge: PlanJudge,
): SeedSearch | undefined {
  if (passed?.run.verdict !== 'ok' || sum !== undefined) return undefined;
  // Nobody judges the run of a follow-up, so it must have no fault that is on trial.
  if (hasSafetyTrial(context.scenario, passed.plan)) return undefined;
  for (const strategy of FOLLOW_UPS) {
    const found = searchWith(strategy, { ...context, passed }, judge);
    if (found !== undefined) return found;
  }
  return undefined;
}

/** @param interrupted the plan whose run waits for the sample */
function runSample(ledger: SeedLedger, seed: string, interrupted: SwarmPlan): void {
  const { scenario, options } = ledger;
  const shared = definedFields(options, ['bug', 'host', 'onRun', 'announcesSteps', 'hung']);
  const sample = new SeedLedger(scenario, seed, { ...shared, settings: options.settings });
  const { entries } = sample.entriesOf(() => searchSeed(sample, true));
  // The sample's own seed reports a violation that recurs.
  for (const entry of entries) ledger.record({ ...entry, ifRecurring: 'cleared' });
  options.onRun?.({ ...interrupted.added, seed: ledger.seed });
}
