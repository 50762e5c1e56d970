import { openPoint, type PassedEvidence, type RunVerdict } from '../../../harness/search-entry.js';
import { areFewUndecided } from './check-tally.js';

/** All that is known about a campaign, or about the shards that were merged. */
export interface CampaignEvidence extends PassedEvidence {
  readonly runs: number;
  readonly failures: readonly unknown[];
  /** The number of undecided runs. */
  readonly undecided: number;
  /** True if a check that the scenario requires could not have failed in any run. */
  readonly lacksRequiredCheck?: true | undefined;
  /** The number of runs that failed with a known cause. */
  readonly setAside?: number | undefined;
  readonly interrupted?: boolean | undefined;
  readonly missing?: readonly string[] | undefined;
}

export interface CampaignVerdict {
  readonly verdict: RunVerdict;
  readonly whyUndecided?: string;
}

/** Decides the outcome of a campaign, for the command, its JSON and JUnit reports, and the test helpers. */
export function campaignVerdict(evidence: CampaignEvidence): CampaignVerdict {
  if (evidence.failures.length > 0) return { verdict: 'violation' };
  const whyUndecided = whyIncomplete(evidence) ?? openPoint(evidence, 'campaign');
  return whyUndecided === undefined ? { verdict: 'ok' } : { verdict: 'undecided', whyUndecided };
}

function whyIncomplete(evidence: CampaignEvidence): string | undefined {
  const { runs, undecided, lacksRequiredCheck, interrupted = false, missing = [] } = evidence;
  if (runs === 0) return 'no run finished';
  if (missing.length > 0) return 'some shards are missing';
  if (interrupted) return 'the campaign was interrupted';
  if (!areFewUndecided(undecided, runs)) return 'too many runs have no verdict';
  if (evidence.setAside === runs) return 'every run failed with a known cause';
  if (lacksRequiredCheck) return undecided > 0 ? 'some runs have no verdict' : 'a check could not have failed';
  return undefined;
}
