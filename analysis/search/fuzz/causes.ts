import { definedFields } from '../../../base/maps.js';
import { FINDING_KINDS, isMinorProperty } from '../../../harness/search-entry.js';
import type { ExaminedFailure } from '../../diagnosis/causes/failures-in-run.js';
import { haveSameCause, type Signature, type SignedFailure } from '../../diagnosis/causes/signature.js';
import { DETERMINISM } from '../../diagnosis/repro/determinism.js';
import { campaignCause, type GroupedFailure } from '../../diagnosis/shrink/cause.js';
import type { CampaignTally } from './campaign-tally.js';
import type { SeedOutcome } from './fuzz-seed.js';

/** The results of `failuresInRun`, by seed. */
export type Examinations = Readonly<Record<string, readonly ExaminedFailure[]>>;

/** A failure of a campaign, with the evidence about its cause if it was examined. */
export interface CampaignFailure extends SeedOutcome {
  readonly signature?: Signature;
  /** True if the failure showed only after the faults behind the seed's first failure were removed. */
  readonly isHidden?: boolean;
}

/** Examining a failure takes up to 500 runs, so it is done for the first failures, and the first of each message. */
const EXAMINED_MAX = 12;
const EXAMINED_EVENTS_MAX = 30_000;
const MESSAGES_MAX = 5;

/** Groups failures by their messages, in the order in which these were first found. */
export function byCause<Failure extends GroupedFailure>(
  failures: readonly Failure[],
): (readonly [Failure, ...Failure[]])[] {
  const causes = Map.groupBy(failures, campaignCause);
  return [...causes.values()] as [Failure, ...Failure[]][];
}

/**
 * Groups failures by their signatures. A failure without one joins the first failure with the same message, and if
 * possible the same traffic. The groups are in the order in which they were found, except that the
 * findings of `model: self` are in the order of their harm.
 */
export function byRankedCause<Failure extends CampaignFailure>(
  failures: readonly Failure[],
): (readonly [Failure, ...Failure[]])[] {
  const groups: [Failure, ...Failure[]][] = [];
  const byMessage = new Map<string, Failure[]>();
  for (const failure of failures) {
    const message = campaignCause(failure);
    const symptom = [message, ...(failure.stallTraffic ?? [])].join('\n');
    const isSame = (other: Failure): boolean => isSigned(failure) && isSigned(other) && haveSameCause(other, failure);
    let group = isSigned(failure)
      ? groups.find((members) => members.some(isSame))
      : (byMessage.get(symptom) ?? byMessage.get(message));
    if (group === undefined) groups.push((group = [failure]) as [Failure]);
    else group.push(failure);
    for (const key of [message, symptom]) if (!byMessage.has(key)) byMessage.set(key, group);
  }
  const rankOf = ({ finding }: Failure): number => FINDING_KINDS.findIndex((kind) => kind === finding?.kind);
  return groups.sort(([a], [b]) => Number(isMinorFailure(a)) - Number(isMinorFailure(b)) || rankOf(a) - rankOf(b));
}

/** True if an experiment of `model: self` has left the data intact, and has failed only because the scenario is strict. */
export function isMinorFailure({ matrix, property }: SeedOutcome): boolean {
  return matrix !== undefined && isMinorProperty(property);
}

function isSigned(failure: CampaignFailure): failure is CampaignFailure & SignedFailure {
  return failure.signature !== undefined;
}

/** False for a run that hung or is not deterministic, which cannot be repeated. */
export function isExaminable({ repro, digest, property }: SeedOutcome): boolean {
  return repro !== null && digest !== null && property !== DETERMINISM;
}

/**
 * Chooses the failures whose causes are examined. A shard chooses at least those that the whole campaign would choose
 * among its seeds. A finding of `model: self` already names its cause.
 */
export function failuresToExamine(failures: readonly SeedOutcome[]): SeedOutcome[] {
  const candidates = failures.filter((failure) => isExaminable(failure) && failure.finding === undefined);
  const firsts = byCause(candidates).map(([first]) => first);
  // An endless election and an endless loop of snapshots have the same message, but different traffic.
  const stalls = candidates.filter(({ stallTraffic }) => stallTraffic !== undefined);
  const firstStalls = Array.from(
    Map.groupBy(stalls, ({ stallTraffic }) => stallTraffic!.join()).values(),
    ([first]) => first!,
  );
  let events = 0;
  const earliest = candidates
    .slice(0, EXAMINED_MAX)
    .filter((failure) => (events += failure.events) <= EXAMINED_EVENTS_MAX);
  return [...new Set([...earliest, ...firsts.slice(0, MESSAGES_MAX), ...firstStalls.slice(0, MESSAGES_MAX)])];
}

/** Adds the signatures to the failures, and appends those hidden failures whose causes no seed has shown by itself. */
export function withExaminations(failures: readonly SeedOutcome[], examinations: Examinations): CampaignFailure[] {
  const found = new Map(failuresToExamine(failures).map((failure) => [failure, examinations[failure.seed] ?? []]));
  const shown = failures.map((failure): CampaignFailure => {
    const signature = found.get(failure)?.[0]?.signature;
    return signature === undefined ? failure : { ...failure, signature };
  });
  const hidden = [...found].flatMap(([failure, [, ...behind]]) =>
    behind.map((one): CampaignFailure => ({ ...replacedBy(failure, one), signature: one.signature, isHidden: true })),
  );
  return [...shown, ...byRankedCause([...shown, ...hidden]).flatMap((group) => (group[0].isHidden ? group : []))];
}

/** Returns the outcome of a seed with another failure of its run. */
export function replacedBy(outcome: SeedOutcome, failure: ExaminedFailure): SeedOutcome {
  const { cause: _, stack: __, finding: ___, details: ____, ...run } = outcome;
  const fields = definedFields(failure, ['property', 'message', 'cause', 'stack', 'repro']);
  return { ...run, ...fields, digest: failure.repro.digest! };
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
