import { PROBE_SEED, type Scenario } from '../../../harness/search-entry.js';
import type { Repro } from '../../diagnosis/repro/repro.js';
import { planOf } from '../strategies/plan-of.js';
import { FOLLOW_UPS } from '../strategies/portfolio.js';
import { STORED_PLAN, storedFailure } from '../strategies/stored-plan.js';
import type { FuzzOptions } from './fuzz-options.js';
import { judgeSeed } from './judge-seed.js';
import { withLimitsOfScenario } from './scenario-limits.js';
import { searchSeed } from './search-seed.js';
import { SeedLedger } from './seed-ledger.js';
import { summarizeSeed, type SeedOutcome } from './seed-outcome.js';

export type { FuzzOptions, SeedOutcome };

/** The name that reports give in place of a strategy's, if one of its probes has failed. */
const PROFILING_RUN = 'profiling-run';

/**
 * Runs one seed, with the faults and settings that its search strategy chooses.
 *
 * A run that does not pass is repeated at full length, and a failing run in recorded mode too. If the two modes differ,
 * or if a violation in any run of the seed does not recur, the seed violates `determinism`, and the message names the
 * original violation.
 */
export function fuzzSeed(scenario: Scenario, seed: string, options: FuzzOptions): SeedOutcome {
  const ledger = new SeedLedger(scenario, seed, options);
  const outcome = outcomeOfStoredPlan(ledger) ?? outcomeOfSearch(ledger);
  return withLimitsOfScenario({ ...outcome, reach: ledger.reach.reach() }, ledger);
}

/** Returns undefined unless the seed has a stored plan that still fails. */
function outcomeOfStoredPlan(ledger: SeedLedger): SeedOutcome | undefined {
  const { scenario, seed, options, handlers } = ledger;
  if (options.stored === undefined) return undefined;
  options.onRun?.(options.stored);
  const run = storedFailure(scenario, options.stored, handlers.host);
  if (!run) return undefined;
  const outcome = summarizeSeed({ attempt: { plan: planOf(scenario, run.added), run } }, ledger);
  return withReproFields({ ...outcome, seed, strategy: STORED_PLAN }, { fuzzed: true });
}

function outcomeOfSearch(ledger: SeedLedger): SeedOutcome {
  const { strategy, ...found } = searchSeed(ledger);
  const { attempt, sum } = judgeSeed(found, ledger);
  // The other plans check only safety, and leave no time to recover.
  const hasRecovery = sum === undefined && !FOLLOW_UPS.includes(strategy) && attempt?.run.added.explored === undefined;
  const isOfProbe = attempt?.run.seed === PROBE_SEED && ledger.seed !== PROBE_SEED;
  const origin = { seed: ledger.seed, strategy: isOfProbe ? PROFILING_RUN : strategy.name };
  const outcome = { ...summarizeSeed({ attempt, sum }, ledger), ...origin };
  return withReproFields(outcome, { ...(hasRecovery && { fuzzed: true }), ...(isOfProbe && { origin }) });
}

function withReproFields(outcome: SeedOutcome, fields: Pick<Repro, 'fuzzed' | 'origin'>): SeedOutcome {
  return outcome.repro === null ? outcome : { ...outcome, repro: { ...outcome.repro, ...fields } };
}
