import type { Scenario } from '../../harness/index.js';
import { loadScenario } from '../../host/input/loading/load.js';
import { loadOnce } from '../../host/input/loading/loaded-scenarios.js';
import { FUZZ_RUNS } from '../../analysis/search/fuzz/default-runs.js';
import { fuzzSeed, type SeedOutcome } from '../../analysis/search/fuzz/fuzz-seed.js';
import { subjectsOf, type Subject } from '../bug-subjects.js';
import { cpuClock } from '../timing/cpu-clock.js';
import type { CampaignOptions } from './campaign-options.js';
import { scenarioFileOf } from './drafts.js';

export interface Campaign {
  /** The number of seeds that ran. */
  readonly runs: number;
  /** The first seed that failed. With a bug, only a seed that does not fail without the bug counts. */
  readonly failure: SeedOutcome | undefined;
  /** The first seed that passed with a warning, which it lacks without the bug. Every warning has a repro. */
  readonly warning: SeedOutcome | undefined;
  readonly seconds: number;
}

interface CampaignLimits extends Pick<CampaignOptions, 'runs'> {
  /** True if the first failure or warning ends a campaign, and no further campaign follows. */
  readonly endsAtFirstReport?: boolean;
  /** The CPU time after which a campaign starts no further seed. */
  readonly secondsMax?: number;
}

type SeriesOptions = CampaignOptions & CampaignLimits;

const clock = cpuClock();

export function scenarioOfDraft(draft: string): Promise<Scenario> {
  return loadOnce(scenarioFileOf(draft), {}, loadScenario);
}

export async function correctedDraft(draft: string): Promise<Subject> {
  return { name: `${draft} corrected`, scenario: await scenarioOfDraft(draft) };
}

/** Returns the bugs of a draft, or with `twins` its corrected protocol. */
export async function subjectsOfDraft(draft: string, { twins }: Pick<CampaignOptions, 'twins'>): Promise<Subject[]> {
  if (twins) return [await correctedDraft(draft)];
  const bugs = await subjectsOf(scenarioFileOf(draft));
  return bugs.map((subject) => ({ ...subject, name: `${draft} ${subject.bug}` }));
}

/** Runs the seeds of `fuzz --seed FIRST`. Campaigns on the same scenario object share its profiling runs. */
export function runCampaign({ scenario, bug }: Subject, first: number, options: CampaignLimits): Campaign {
  const startNs = clock.nowNs();
  const secondsSoFar = (): number => (clock.nowNs() - startNs) / 1e9;
  let failure: SeedOutcome | undefined;
  let warning: SeedOutcome | undefined;
  const withoutBug = (seed: string): SeedOutcome | undefined =>
    bug === undefined ? undefined : fuzzSeed(scenario, seed, { settings: {} });
  let runs = 0;
  while (runs < options.runs && failure === undefined) {
    const seed = String(first + runs++);
    const outcome = fuzzSeed(scenario, seed, { settings: {}, ...(bug && { bug }) });
    const isFirstWarning = warning === undefined && outcome.warnings !== undefined;
    if (outcome.verdict === 'violation') {
      if (withoutBug(seed)?.verdict !== 'violation') failure = outcome;
    } else if (isFirstWarning && withoutBug(seed)?.warnings === undefined) warning = outcome;
    if (options.endsAtFirstReport && warning !== undefined) break;
    if (options.secondsMax !== undefined && secondsSoFar() >= options.secondsMax) break;
  }
  return { runs, failure, warning, seconds: secondsSoFar() };
}

/** Copies the scenario, so that a campaign pays for its own profiling runs. */
function unprofiled(subject: Subject): Subject {
  return { ...subject, scenario: { ...subject.scenario } };
}

/** A shortened campaign starts at the same seed as the default one. */
export function firstSeedOf(index: number, { runs }: CampaignLimits): number {
  return 1 + index * Math.max(FUZZ_RUNS, runs);
}

export function runCampaigns(subject: Subject, options: SeriesOptions): Campaign[] {
  const campaigns: Campaign[] = [];
  while (campaigns.length < options.campaigns && !(options.endsAtFirstReport && campaigns.some(isReported)))
    campaigns.push(runCampaign(unprofiled(subject), firstSeedOf(campaigns.length, options), options));
  return campaigns;
}

/**
 * Runs a corrected protocol on every seed that a campaign for one of its bugs has used, until one fails.
 *
 * @param campaignsByBug the result of `runCampaigns` for each bug
 */
export function runOnUsedSeeds(
  corrected: Subject,
  campaignsByBug: readonly (readonly Campaign[])[],
  options: CampaignOptions,
): Campaign[] {
  const campaigns: Campaign[] = [];
  while (campaigns.length < options.campaigns && !campaigns.some(hasFailed)) {
    const index = campaigns.length;
    const runs = Math.max(...campaignsByBug.map((ofBug) => ofBug[index]?.runs ?? 0));
    campaigns.push(runCampaign(unprofiled(corrected), firstSeedOf(index, options), { ...options, runs }));
  }
  return campaigns;
}

export function hasFailed({ failure }: Campaign): boolean {
  return failure !== undefined;
}

export function isReported({ failure, warning }: Campaign): boolean {
  return (failure ?? warning) !== undefined;
}

export function hasOnlyWarned({ failure, warning }: Campaign): boolean {
  return failure === undefined && warning !== undefined;
}
