import { FUZZ_RUNS } from '../../analysis/search/fuzz/default-runs.js';
import type { Subject } from '../bug-subjects.js';
import { firstSeedOf, hasFailed, runCampaign } from '../first-drafts/campaign.js';
import type { Rate } from './recorded-rates.js';

/**
 * Runs default campaigns from the seeds 1, 1,001, 2,001 and so on. Each ends at its first failure. They share their
 * profiling runs, which would otherwise be most of the cost of a shallow bug.
 *
 * @param deadlines the total CPU seconds after which the search for the first failure, the second and so on is given up
 */
export function measureRate(subject: Subject, deadlines: readonly number[]): Omit<Rate, 'referenceMs'> {
  const total = { name: subject.name, failures: 0, seeds: 0, seconds: 0 };
  const secondsLeft = (): number => (deadlines[total.failures] ?? 0) - total.seconds;
  for (let index = 0; secondsLeft() > 0; index++) {
    const options = { runs: FUZZ_RUNS, secondsMax: secondsLeft() };
    const campaign = runCampaign(subject, firstSeedOf(index, options), options);
    if (hasFailed(campaign)) total.failures++;
    total.seeds += campaign.runs;
    total.seconds += campaign.seconds;
  }
  return total;
}
