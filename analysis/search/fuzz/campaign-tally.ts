import { addedTotals, type CheckTotal, addedReach, type Reach } from '../../../harness/search-entry.js';
import { campaignCause, causeIn } from '../../diagnosis/shrink/cause.js';
import { addedCoverage, type CodeCoverage } from './code-coverage.js';
import { FaultTally, NO_FAULTS, type FaultOutcome } from './fault-tally.js';
import type { SeedOutcome } from './fuzz-seed.js';
import { missedByBoth, type Missed } from './missed.js';
import { addedMatrices, type RequestMatrix } from './request-matrix.js';
import { addWarnedRuns, type WarnedRuns } from './warned-runs.js';

/**
 * The accumulated results of a campaign. A tally is plain data, so it can be saved to a file, used to resume a
 * campaign, or merged with the tallies of other machines.
 */
export interface CampaignTally {
  readonly runs: number;
  /** The total number of simulated events. */
  readonly events: number;
  readonly undecided: readonly UndecidedRuns[];
  /** The runs that passed but stalled, grouped like the undecided runs. Absent if there are none. */
  readonly stalled?: readonly UndecidedRuns[];
  /** The warnings of the runs that passed, by cause. Absent if there are none. */
  readonly warnings?: readonly WarnedRuns[];
  /** The first 100 failures. After those, a failure is stored only if it has a cause that has not been seen before. */
  readonly failures: readonly SeedOutcome[];
  /**
   * The number of failures that were counted but not stored. Each count is keyed by the seed of the first failure with
   * the same cause.
   */
  readonly alike?: Readonly<Record<string, number>>;
  /** The number of runs in which a failure was passed over, because its cause is known. Absent if there are none. */
  readonly setAside?: number;
  /** How often each mark was reached, over all runs. */
  readonly marks: Readonly<Record<string, number>>;
  readonly faults: FaultOutcome;
  /** The marks and handlers that no run reached. Null if no run finished. */
  readonly missed: Missed | null;
  /** The coverage of each check. Absent in campaign files written by earlier versions, which did not record it. */
  readonly checks?: readonly CheckTotal[];
  /** Absent if no run has recorded its reach, as in campaign files written by earlier versions. */
  readonly reach?: Reach;
  /** Present only with `--coverage`. */
  readonly code?: CodeCoverage;
  /** Present only with `model: self`. */
  readonly matrix?: RequestMatrix;
}

/**
 * A group of runs that are undecided for the same reason. Reasons that differ only in names and numbers count as the
 * same.
 */
export interface UndecidedRuns {
  /** The reason given by the first of these runs. */
  readonly reason: string;
  readonly runs: number;
  /** The seed of the first of these runs. */
  readonly first: string;
}

export const NO_RUNS: CampaignTally = {
  runs: 0,
  events: 0,
  undecided: [],
  failures: [],
  marks: {},
  faults: NO_FAULTS,
  missed: null,
};

const FAILURES_KEPT = 100;
/**
 * The maximum number of failures to store. This limit matters for protocols whose violation messages vary so much that
 * every failure appears to have a new cause.
 */
const CAUSES_KEPT = 1_000;
/** The key in `alike` that counts failures whose cause first appeared after the `CAUSES_KEPT` limit was reached. */
const OTHER_CAUSES = '';

/**
 * Accumulates run outcomes in seed order. A campaign can find any number of failures, so only some of them are kept.
 */
export class TallySum {
  runs = 0;
  /** The number of failed runs, including those that were not kept. */
  failed = 0;
  private events = 0;
  private setAside = 0;
  private readonly undecided = new Map<string, UndecidedRuns>();
  private readonly stalled = new Map<string, UndecidedRuns>();
  private readonly warnings = new Map<string, WarnedRuns>();
  private readonly failures: SeedOutcome[] = [];
  /** Maps each cause to the seed of its first failure. */
  private readonly firsts = new Map<string, string>();
  private readonly alike = new Map<string, number>();
  private readonly marks = new Map<string, number>();
  private readonly faults = new FaultTally();
  private missed: Missed | null = null;
  private checks: readonly CheckTotal[] = [];
  private reach: Reach | undefined;
  private code: CodeCoverage | undefined;
  private matrix: RequestMatrix | undefined;

  constructor(from: CampaignTally = NO_RUNS) {
    this.add(from);
  }

  take(outcome: SeedOutcome): void {
    const { verdict, message, seed, missed = null } = outcome;
    const failed = verdict === 'violation';
    const isKept = failed && this.keeps(outcome);
    this.add({
      ...outcome,
      runs: 1,
      undecided: verdict === 'undecided' ? [{ reason: message ?? '', runs: 1, first: seed }] : [],
      stalled: outcome.stall === undefined ? [] : [{ reason: outcome.stall, runs: 1, first: seed }],
      failures: isKept ? [withoutCode(outcome)] : [],
      alike: failed && !isKept ? { [this.firsts.get(campaignCause(outcome)) ?? OTHER_CAUSES]: 1 } : {},
      missed,
    });
  }

  /** True if this failure would be stored in the tally, rather than just counted. */
  keeps(failure: SeedOutcome): boolean {
    const kept = this.failures.length;
    return kept < FAILURES_KEPT || (kept < CAUSES_KEPT && !this.firsts.has(campaignCause(failure)));
  }

  add(tally: CampaignTally): void {
    const { runs, events, undecided, stalled = [], failures, alike = {}, marks, faults, missed, checks = [] } = tally;
    this.runs += runs;
    this.events += events;
    this.setAside += tally.setAside ?? 0;
    addByReason(this.undecided, undecided);
    addByReason(this.stalled, stalled);
    addWarnedRuns(this.warnings, tally.warnings ?? []);
    this.failed += failedIn({ failures, alike });
    for (const failure of failures) {
      this.failures.push(failure);
      const cause = campaignCause(failure);
      if (!this.firsts.has(cause)) this.firsts.set(cause, failure.seed);
    }
    for (const [first, count] of Object.entries(alike)) this.alike.set(first, (this.alike.get(first) ?? 0) + count);
    for (const [mark, count] of Object.entries(marks)) this.marks.set(mark, (this.marks.get(mark) ?? 0) + count);
    this.faults.take(faults);
    this.missed = missedByBoth(this.missed, missed);
    this.checks = addedTotals(this.checks, checks);
    if (tally.reach !== undefined) this.reach = addedReach(this.reach, tally.reach);
    if (tally.code !== undefined) this.code = addedCoverage(this.code, tally.code);
    if (tally.matrix !== undefined) this.matrix = addedMatrices(this.matrix, tally.matrix);
  }

  tally(): CampaignTally {
    return {
      runs: this.runs,
      events: this.events,
      undecided: [...this.undecided.values()],
      ...(this.stalled.size > 0 && { stalled: [...this.stalled.values()] }),
      ...(this.warnings.size > 0 && { warnings: [...this.warnings.values()] }),
      ...(this.setAside > 0 && { setAside: this.setAside }),
      failures: [...this.failures],
      alike: Object.fromEntries(this.alike),
      marks: Object.fromEntries([...this.marks].sort(([a], [b]) => (a < b ? -1 : 1))),
      faults: this.faults.sum(),
      missed: this.missed,
      checks: this.checks,
      ...(this.reach && { reach: this.reach }),
      ...(this.code && { code: this.code }),
      ...(this.matrix && { matrix: this.matrix }),
    };
  }
}

function withoutCode({ code: _, ...outcome }: SeedOutcome): SeedOutcome {
  return outcome;
}

function addByReason(groups: Map<string, UndecidedRuns>, added: readonly UndecidedRuns[]): void {
  for (const some of added) {
    const reason = causeIn('undecided', some.reason);
    const known = groups.get(reason);
    groups.set(reason, known === undefined ? some : { ...known, runs: known.runs + some.runs });
  }
}

/** Returns the number of failed runs, including those that were not kept. */
export function failedIn({ failures, alike = {} }: Pick<CampaignTally, 'failures' | 'alike'>): number {
  return Object.values(alike).reduce((sum, count) => sum + count, failures.length);
}

/**
 * Merges the tallies of shards, as if one machine had run all their seeds.
 *
 * @param place returns a seed's index in the whole campaign
 */
export function mergedTally(shards: readonly CampaignTally[], place: (seed: string) => number): CampaignTally {
  const inOrder = <Part>(parts: readonly Part[], seedOf: (part: Part) => string): Part[] =>
    [...parts].sort((a, b) => place(seedOf(a)) - place(seedOf(b)));
  const sum = new TallySum();
  for (const shard of shards) sum.add({ ...shard, undecided: [], stalled: [], warnings: [], failures: [] });
  sum.add({
    ...NO_RUNS,
    undecided: inOrder(
      shards.flatMap(({ undecided }) => undecided),
      ({ first }) => first,
    ),
    stalled: inOrder(
      shards.flatMap(({ stalled = [] }) => stalled),
      ({ first }) => first,
    ),
    warnings: inOrder(
      shards.flatMap(({ warnings = [] }) => warnings),
      ({ first }) => first,
    ),
    failures: inOrder(
      shards.flatMap(({ failures }) => failures),
      ({ seed }) => seed,
    ),
  });
  return sum.tally();
}
