import type { Repro } from '../../../analysis/diagnosis/index.js';
import type { CampaignTally } from '../../../analysis/search/fuzz/campaign-tally.js';
import { runListed } from '../../../analysis/search/fuzz/campaign.js';
import { byRankedCause } from '../../../analysis/search/fuzz/causes.js';
import { fuzzSeed, type SeedOutcome } from '../../../analysis/search/index.js';
import { definedFields } from '../../../base/maps.js';
import type { Added, Scenario, Settings } from '../../../harness/index.js';
import { rethrowWithSeed } from '../../workers/jobs/rethrow-with-seed.js';
import { simulate } from './simulate.js';

export interface SeedRun {
  readonly seed: string;
  readonly stored?: Repro | undefined;
}

/** The code that a test runs. */
export interface TestedSystem {
  readonly scenario: Scenario;
  /** The settings that have been applied to the test's scenario to give `scenario`. */
  readonly settings: Settings;
  readonly bug: string | undefined;
}

/** A seed that has failed or is undecided. */
export interface ShownSeed extends TestedSystem {
  readonly outcome: SeedOutcome;
  /** The plan of an undecided run, if it does not follow from the seed. */
  readonly added?: Added | undefined;
}

export interface TestCampaign {
  readonly tally: CampaignTally;
  readonly failure: ShownSeed | undefined;
  /** The undecided seeds, each with its stored plan if it has one. */
  readonly undecided: readonly (ShownSeed & SeedRun)[];
  /** The number of seeds that had warnings. */
  readonly warned: number;
}

/** Runs seeds in this thread, with the loop of `fuzz`. A seed passes with the violation that its scenario expects. */
export async function testCampaign(system: TestedSystem, runs: readonly SeedRun[]): Promise<TestCampaign> {
  const { scenario, settings } = system;
  const expected = typeof scenario.expects === 'object' ? scenario.expects.violation : undefined;
  const undecided: (ShownSeed & SeedRun)[] = [];
  let warned = 0;
  const runSeed = async ({ seed, stored }: SeedRun): Promise<SeedOutcome> => {
    let added: Added | undefined;
    const options = {
      settings,
      stored,
      onRun: (plan: Added) => void (added = plan),
      ...definedFields(system, ['bug']),
    };
    const outcome = await simulate(scenario, () => fuzzSeed(scenario, seed, options)).catch((error: unknown) =>
      rethrowWithSeed(error, seed),
    );
    if (outcome.verdict === 'undecided') undecided.push({ ...system, seed, stored, outcome, added });
    if (outcome.warnings !== undefined) warned++;
    return outcome.property === expected ? { ...outcome, verdict: 'ok' } : outcome;
  };
  const host = { workers: 1, now: () => 0, stopped: () => false };
  const { tally } = await runListed(runs, { ...host, run: async ([run]) => [await runSeed(run!)] });
  const outcome = byRankedCause(tally.failures)[0]?.[0];
  return { tally, failure: outcome && { ...system, outcome }, undecided, warned };
}
