import { groupBy } from '../../checkers/maps.js';
import type { CampaignTally } from './campaign-tally.js';
import type { SeedOutcome } from './fuzz-seed.js';
import { campaignCause, type GroupedFailure } from '../../diagnosis/shrink/cause.js';
import { FINDING_KINDS } from '../../harness/self/finding-kinds.js';

/** Groups failures by cause, in the order in which the causes were first found. */
export function byCause<Failure extends GroupedFailure>(
  failures: readonly Failure[],
): (readonly [Failure, ...Failure[]])[] {
  const causes = groupBy(failures, campaignCause);
  return [...causes.values()] as [Failure, ...Failure[]][];
}

/** Like `byCause`, but with the findings of `model: self` in the order of their harm. */
export function byRankedCause<Failure extends GroupedFailure & Pick<SeedOutcome, 'finding'>>(
  failures: readonly Failure[],
): (readonly [Failure, ...Failure[]])[] {
  const rankOf = ({ finding }: Failure): number => FINDING_KINDS.findIndex((kind) => kind === finding?.kind);
  return byCause(failures).sort(([a], [b]) => rankOf(a) - rankOf(b));
}

/**
 * Updates the failure messages in a saved campaign by running the failed seeds again. Failures are grouped by message,
 * so if a message was reworded after the campaign was saved, the resumed campaign would otherwise list the same cause
 * twice. For each cause, the first seed is always run again, and the other seeds are run again only if the message for
 * the first seed has changed.
 *
 * @param run runs one seed of the campaign; returns undefined if it was interrupted
 */
export async function withCurrentMessages(
  tally: CampaignTally,
  run: (seed: string) => Promise<SeedOutcome | undefined>,
): Promise<CampaignTally> {
  const updated = new Map<SeedOutcome, SeedOutcome>();
  // Skip failures that have no digest. These come from hung handlers, and running one again would mean waiting for the
  // timeout again.
  for (const group of byCause(tally.failures.filter(({ digest }) => digest !== null))) {
    for (const stored of group) {
      const current = await run(stored.seed);
      if (current?.property !== stored.property || current.message === stored.message) break;
      updated.set(stored, current);
    }
  }
  return { ...tally, failures: tally.failures.map((failure) => updated.get(failure) ?? failure) };
}
