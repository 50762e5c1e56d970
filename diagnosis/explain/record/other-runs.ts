import type { Scenario } from '../../../harness/index.js';
import { PURPOSE } from '../../../harness/run/purpose.js';
import { drawSwarm } from '../../../harness/swarm/swarm.js';
import { reproOf, type Repro } from '../../repro/repro.js';
import { executeRepro, scenarioOf } from '../../repro/run-repro.js';
import { writtenOut, type WrittenOut } from '../../shrink/explicit-plan.js';
import { nearbyPlan } from '../../shrink/nearby-plans.js';
import { entryCount } from '../../shrink/plan-entries.js';
import { tryRepro } from '../../shrink/try-repro.js';
import { reordered, unlessRefused } from '../nearest-passing.js';
import type { OtherRuns, Rerun, RunRecord, Step } from './run-record.js';

/** A repro with its scenario as it is written, whose seeds a campaign has run. */
export interface CampaignFailure {
  readonly scenario: Scenario;
  readonly repro: Repro;
}

type Source = CampaignFailure & Pick<RunRecord, 'options'> & { readonly rerun: Rerun };

const VARIATIONS_MAX = 20;
const VARIATION_EVENTS_MAX = 30_000;
const SEEDS_MAX = 150;
/** A contrast needs a campaign in which several seeds have passed. `unknown` stands in if a repro has no origin. */
const CAMPAIGN_RUNS = { min: 15, unknown: 50 };
/** The budget of the passing runs grows with the campaign, so that a quick failure keeps a quick report. */
const EVENTS_PER_SEED = 1_500;
const EVENTS_MAX = 150_000;

/**
 * Supplies failing runs from variations of a repro, and passing runs from the seeds of its scenario. A planted bug is
 * enabled in all of them. Returns undefined if too few seeds pass.
 */
export function otherRunsOf(
  { scenario, repro }: CampaignFailure,
  { options, rerun }: RunRecord,
): OtherRuns | undefined {
  if (rerun === undefined || scenario.swarm === undefined || campaignRuns(repro) < CAMPAIGN_RUNS.min) return undefined;
  const source = { scenario, repro, options, rerun };
  return { failing: failingVariations(source), passing: passingSeeds(source) };
}

function campaignRuns({ origin }: Repro): number {
  return origin?.runs ?? CAMPAIGN_RUNS.unknown;
}

/** Yields the repro with other random choices, with two of its steps swapped, and with a slightly different plan. */
function* variationsOf(repro: Repro, written: WrittenOut): Generator<Repro> {
  const swaps = reordered(repro);
  for (let i = 0; i < VARIATIONS_MAX; i++) {
    const seed = `${repro.seed}/${i + 1}`;
    const interventions = swaps[i]?.options?.interventions;
    yield { ...repro, seed, others: 'usual' };
    if (interventions !== undefined) yield { ...repro, interventions };
    if (repro.plan !== undefined && entryCount(repro) > 1)
      yield { ...repro, plan: nearbyPlan(repro.plan, written, seed) };
  }
}

function* failingVariations({ scenario, repro, options, rerun }: Source): Generator<readonly Step[]> {
  const written = writtenOut(scenario, repro, options);
  const digests = new Set([executeRepro(scenario, repro, { ...options, ...PURPOSE.recurrence }).result.digest]);
  let events = 0;
  for (const variation of variationsOf(repro, written)) {
    if (events > VARIATION_EVENTS_MAX) return;
    const outcome = tryRepro(scenario, variation, options);
    events += outcome.events;
    if (outcome.cause !== written.outcome?.cause) continue;
    const { plan: _, ...rest } = variation;
    const { run, steps } = rerun(scenarioOf(scenario, variation), rest, { ...options, ...PURPOSE.recurrence });
    if (!digests.has(run.result.digest)) yield steps;
    digests.add(run.result.digest);
  }
}

function* passingSeeds({ scenario, repro, options, rerun }: Source): Generator<readonly Step[]> {
  const { bug } = repro;
  let eventsLeft = Math.min(EVENTS_MAX, EVENTS_PER_SEED * campaignRuns(repro));
  for (let i = 1; i <= SEEDS_MAX && eventsLeft > 0; i++) {
    const seed = String(i);
    const { added, endOnRecoveryFrom } = drawSwarm(scenario, seed);
    const seeded = reproOf({ scenario, seed, bug, property: undefined, digest: null }, {}, added);
    const limited = { ...scenario, budget: { ...scenario.budget, events: eventsLeft } };
    const all = { ...options, ...PURPOSE.recurrence, ...(endOnRecoveryFrom !== undefined && { endOnRecoveryFrom }) };
    const recorded = unlessRefused(() => rerun(limited, seeded, all));
    if (recorded === null) return;
    const { verdict, result } = recorded.run;
    eventsLeft -= result.events;
    if (verdict === 'ok') yield recorded.steps;
  }
}
