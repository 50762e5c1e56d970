import { failedIn, NO_RUNS, TallySum, type CampaignTally } from './campaign-tally.js';
import { FaultTally, type FaultTotals } from './fault-tally.js';
import type { SeedOutcome } from './fuzz-seed.js';

/** What a campaign needs of whoever runs it: workers, and a clock that decides only when to stop. */
export interface Host {
  /**
   * Runs these seeds one after the other on any free worker. It may come back with the first few of them only, and is asked for the
   * others then, unless it has `stopped`.
   */
  run(seeds: readonly string[]): Promise<readonly SeedOutcome[]>;
  readonly workers: number;
  /** Real milliseconds. */
  now(): number;
  stopped(): boolean;
}

export interface CampaignOptions {
  /** The first seed is `prefix` + `first`, the next one more. */
  readonly prefix: string;
  readonly first: number;
  /** Only every `of`-th seed from the `shard`-th on (from 0): several machines share a campaign. */
  readonly shard: number;
  readonly of: number;
  /** How many seeds at most. */
  readonly runs: number;
  readonly timeMs: number;
  /** Goes on after a failure, up to this many; `Infinity` for any number. */
  readonly failuresMax: number;
  /** What an earlier campaign with the same seeds has done: this one goes on behind it. */
  readonly from?: Pick<CampaignState, 'tally' | 'seconds'>;
  /** Told of a failure at once: one with a lower seed may still be found, after which this one does not count. */
  found?(failure: SeedOutcome): void;
  progress?(state: CampaignState): void;
}

export interface CampaignState {
  readonly runs: number;
  readonly events: number;
  /** How many runs failed. */
  readonly failed: number;
  /** As many of them as are kept (`CampaignTally`). */
  readonly failures: readonly SeedOutcome[];
  readonly undecided: number;
  readonly seconds: number;
  /** How often each mark was reached, over all runs. */
  readonly marks: Readonly<Record<string, number>>;
  readonly faults: FaultTotals;
  /** All of it as data, for `from`. */
  readonly tally: CampaignTally;
}

const BATCH = 8;

export function campaignState(tally: CampaignTally, seconds: number): CampaignState {
  const { runs, events, failures, undecided, marks } = tally;
  const faults = new FaultTally();
  faults.take(tally.faults);
  return {
    ...{ runs, events, failures, marks, seconds, tally },
    failed: failedIn(tally),
    undecided: undecided.reduce((sum, some) => sum + some.runs, 0),
    faults: faults.totals(),
  };
}

/**
 * Runs seeds until there are enough failures, runs, or minutes. What it tells is what one worker that takes seed after seed
 * would tell: everything up to the last failure that counts, and nothing that other workers did beyond it. So neither their
 * number nor their pace shows, but in where a time limit ends it.
 */
export async function runCampaign(host: Host, options: CampaignOptions): Promise<CampaignState> {
  const { from: before = { tally: NO_RUNS, seconds: 0 }, runs, timeMs } = options;
  const begun = host.now() - before.seconds * 1_000;
  const prefix = new Prefix(before.tally, options.failuresMax);
  let next = before.tally.runs;
  const state = (): CampaignState => campaignState(prefix.tally(), (host.now() - begun) / 1_000);
  const isOver = (index: number): boolean =>
    index >= runs || index > prefix.lastWanted() || host.stopped() || host.now() - begun >= timeMs;

  const work = async (): Promise<void> => {
    while (!isOver(next)) {
      let from = next;
      const to = (next = Math.min(from + BATCH, runs));
      while (from < to && !isOver(from)) {
        const seeds = Array.from({ length: to - from }, (_, i) => seedAt(from + i, options));
        for (const outcome of await host.run(seeds)) {
          if (prefix.wants(from, outcome)) options.found?.(outcome);
          prefix.arrive(from++, outcome);
        }
        options.progress?.(state());
      }
    }
  };
  await Promise.all(Array.from({ length: host.workers }, work));
  return state();
}

function seedAt(index: number, { prefix, first, shard, of }: CampaignOptions): string {
  return `${prefix}${first + shard + index * of}`;
}

/** Outcomes, taken in the order of their seeds, whatever the order in which they arrive. */
class Prefix {
  private readonly waiting = new Map<number, SeedOutcome>();
  private readonly failedAt: number[];
  private readonly sum: TallySum;

  constructor(
    before: CampaignTally,
    private readonly failuresMax: number,
  ) {
    this.sum = new TallySum(before);
    this.failedAt = Array.from({ length: Math.min(this.sum.failed, failuresMax) }, () => -1);
  }

  arrive(index: number, outcome: SeedOutcome): void {
    this.waiting.set(index, outcome);
    if (outcome.verdict === 'violation' && this.failuresMax < Infinity) {
      this.failedAt.push(index);
      this.failedAt.sort((a, b) => a - b);
    }
    for (;;) {
      const { runs, failed } = this.sum;
      const following = this.waiting.get(runs);
      if (following === undefined || failed >= this.failuresMax) return;
      this.waiting.delete(runs);
      this.sum.take(following);
    }
  }

  /** Is this a failure that may come to be kept? */
  wants(index: number, outcome: SeedOutcome): boolean {
    return outcome.verdict === 'violation' && index <= this.lastWanted() && this.sum.keeps(outcome);
  }

  /** No seed after this one is of interest, as far as is known. */
  lastWanted(): number {
    return this.failedAt[this.failuresMax - 1] ?? Infinity;
  }

  tally(): CampaignTally {
    return this.sum.tally();
  }
}
