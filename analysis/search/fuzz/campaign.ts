import { failedIn, NO_RUNS, TallySum, type CampaignTally } from './campaign-tally.js';
import { isMinorFailure } from './causes.js';
import { FaultTally, type FaultTotals } from './fault-tally.js';
import type { SeedOutcome } from './fuzz-seed.js';
import { keepRunning } from './keep-running.js';
import { BATCH } from './seed-index.js';

/** The environment of a campaign: workers, and a clock that is used only to decide when to stop. */
export interface Host {
  /**
   * Runs the seeds in order on any free worker. The result may cover only the first few seeds, in which case the
   * campaign resubmits the rest unless `stopped()` returns true.
   */
  run(seeds: readonly string[]): Promise<readonly SeedOutcome[]>;
  /** The number of `run` calls that may be in progress at the same time. It may change during a campaign. */
  readonly workers: number;
  /** The number of seeds for the next `run` call. It may change during a campaign. Default: 8. */
  readonly batch?: number | undefined;
  /** Returns the wall-clock time in milliseconds. */
  now(): number;
  /** True if the campaign should stop early, for example after Ctrl-C. */
  stopped(): boolean;
}

/** The seeds and limits of a campaign. */
export interface CampaignOptions {
  /** Seeds are `prefix` followed by a number that counts up from `first`. */
  readonly prefix: string;
  /** The number of the first seed. */
  readonly first: number;
  /**
   * The zero-based index of this shard. For example, if there are four shards, each one runs every fourth seed, so that
   * four machines can share a campaign.
   */
  readonly shard: number;
  /** The total number of shards; 1 for a campaign on one machine. */
  readonly of: number;
  /** The maximum number of seeds to run. */
  readonly runs: number;
  /** The wall-clock time limit, in milliseconds. */
  readonly timeMs: number;
  /**
   * The number of failures after which the campaign stops, or `Infinity` for no limit. An error or a side effect that
   * `model: self` finds in a strict scenario does not count, because corrupted data may follow.
   */
  readonly failuresMax: number;
  /** The state of an earlier campaign with the same seeds, to resume from. */
  readonly from?: Pick<CampaignState, 'tally' | 'seconds'>;
  /**
   * Called as soon as a failure is found. The failure may still be left out of the final result, if an earlier seed
   * turns out to fail as well and the campaign stops there.
   */
  found?(failure: SeedOutcome): void;
  /** Called with the current state after each batch of seeds. */
  progress?(state: CampaignState): void;
}

/** The results of a campaign so far. */
export interface CampaignState {
  readonly runs: number;
  /** The total number of simulated events. */
  readonly events: number;
  /** The number of failed runs. */
  readonly failed: number;
  /**
   * The stored failures. The first 100 are always stored; after those, a failure is stored only if it has a cause that
   * has not been seen before.
   */
  readonly failures: readonly SeedOutcome[];
  /** The number of undecided runs. */
  readonly undecided: number;
  /** The elapsed wall-clock time in seconds, including the time spent before the campaign was resumed. */
  readonly seconds: number;
  /** How often each mark was reached, over all runs. */
  readonly marks: Readonly<Record<string, number>>;
  readonly faults: FaultTotals;
  /** The serializable form of this state, for `CampaignOptions.from`. */
  readonly tally: CampaignTally;
}

/** The most seeds that may start while an earlier seed has no outcome. This bounds the outcomes held in memory. */
const AHEAD_MAX = 200_000;

export function campaignState(tally: CampaignTally, seconds: number): CampaignState {
  const { runs, events, failures, undecided, marks } = tally;
  const faults = new FaultTally();
  faults.take(tally.faults);
  return {
    runs,
    events,
    failures,
    marks,
    seconds,
    tally,
    failed: failedIn(tally),
    undecided: undecided.reduce((sum, some) => sum + some.runs, 0),
    faults: faults.totals(),
  };
}

/**
 * Runs seeds until the limit on failures, runs or time is reached. The result is the same as if a single worker had run
 * the seeds in order. When the limit on failures is reached, any later seeds that other workers have already run are
 * discarded. The number and speed of the workers therefore affect the result only when the time limit stops the
 * campaign.
 */
export async function runCampaign(host: Host, options: CampaignOptions): Promise<CampaignState> {
  const { from: before = { tally: NO_RUNS, seconds: 0 }, runs, timeMs } = options;
  const begun = host.now() - before.seconds * 1_000;
  const prefix = new OrderedOutcomes(before.tally, options.failuresMax);
  let next = before.tally.runs;
  const state = (): CampaignState => campaignState(prefix.tally(), (host.now() - begun) / 1_000);
  const isOver = (index: number): boolean =>
    index >= runs || index > prefix.lastWanted() || host.stopped() || host.now() - begun >= timeMs;

  let addWorkers: () => void;
  const runBatch = async (from: number, to: number): Promise<void> => {
    while (from < to && !isOver(from)) {
      const seeds = Array.from({ length: to - from }, (_, i) => seedAt(from + i, options));
      for (const outcome of await host.run(seeds)) {
        if (prefix.wants(from, outcome)) options.found?.(outcome);
        prefix.arrive(from++, outcome);
      }
      options.progress?.(state());
      addWorkers();
    }
  };
  const startBatch = (): Promise<void> | null => {
    if (isOver(next) || next - prefix.runs > AHEAD_MAX) return null;
    // Batches get smaller towards the end, so that the workers finish together.
    const size = Math.min(host.batch ?? BATCH, Math.max(BATCH, Math.ceil((runs - next) / host.workers)));
    const from = next;
    next = Math.min(from + size, runs);
    return runBatch(from, next);
  };
  await keepRunning(
    () => host.workers,
    startBatch,
    (refill) => (addWorkers = refill),
  );
  return state();
}

/**
 * Runs a list of seeds as a campaign, up to the limit on failures.
 *
 * @param host its `run` receives items of the list
 */
export function runListed<Item>(
  items: readonly Item[],
  host: Omit<Host, 'run'> & { run(items: readonly Item[]): Promise<readonly SeedOutcome[]> },
  failuresMax = 1,
): Promise<CampaignState> {
  // A campaign counts its seeds up, so its numbers serve as indices into the list.
  const run: Host['run'] = (indices) => host.run(indices.map((index) => items[Number(index)]!));
  const series = { prefix: '', first: 0, shard: 0, of: 1, runs: items.length };
  return runCampaign({ ...host, run }, { ...series, timeMs: Infinity, failuresMax });
}

function seedAt(index: number, { prefix, first, shard, of }: CampaignOptions): string {
  return `${prefix}${first + shard + index * of}`;
}

function isCounted(outcome: SeedOutcome): boolean {
  return outcome.verdict === 'violation' && !isMinorFailure(outcome);
}

/** Returns the number of failures in a tally that count towards `failuresMax`. */
export function countedFailures(tally: CampaignTally): number {
  const minor = tally.failures.filter(isMinorFailure);
  return minor.reduce((count, { seed }) => count - 1 - (tally.alike?.[seed] ?? 0), failedIn(tally));
}

/** Accumulates outcomes in seed order, buffering any that arrive out of order. */
class OrderedOutcomes {
  private readonly waiting = new Map<number, SeedOutcome>();
  private readonly failedAt: number[];
  private readonly sum: TallySum;
  /** The accumulated failures that count towards `failuresMax`. */
  private counted: number;

  constructor(
    before: CampaignTally,
    private readonly failuresMax: number,
  ) {
    this.sum = new TallySum(before);
    this.counted = countedFailures(before);
    this.failedAt = Array.from({ length: Math.min(this.counted, failuresMax) }, () => -1);
  }

  /** The number of leading seeds that have been accumulated. */
  get runs(): number {
    return this.sum.runs;
  }

  arrive(index: number, outcome: SeedOutcome): void {
    this.waiting.set(index, outcome);
    if (isCounted(outcome) && this.failuresMax < Infinity) {
      this.failedAt.push(index);
      this.failedAt.sort((a, b) => a - b);
    }
    for (;;) {
      const { runs } = this.sum;
      const following = this.waiting.get(runs);
      if (following === undefined || this.counted >= this.failuresMax) return;
      this.waiting.delete(runs);
      this.sum.take(following);
      if (isCounted(following)) this.counted++;
    }
  }

  /** True if the outcome is a failure that may end up in the result. */
  wants(index: number, outcome: SeedOutcome): boolean {
    return outcome.verdict === 'violation' && index <= this.lastWanted() && this.sum.keeps(outcome);
  }

  /** The highest seed index that can still affect the result, given the failures found so far. */
  lastWanted(): number {
    return this.failedAt[this.failuresMax - 1] ?? Infinity;
  }

  tally(): CampaignTally {
    return this.sum.tally();
  }
}
