import type { Repro } from '../repro/repro.js';
import { NO_FAILURE } from './no-failure.js';
import type { ShrinkOutcome } from './outcome.js';
import type { Candidate } from './timed-choices.js';
import type { WrittenOut } from './explicit-plan.js';

/** Runs repros for the shrinker, possibly in parallel on workers. */
export interface ShrinkHost {
  /** Returns the outcomes in the order of the repros. An invalid repro counts as not failing. */
  run(repros: readonly Candidate[]): Promise<readonly ShrinkOutcome[]>;
  /** Converts a repro to an explicit plan, usually by calling `writtenOut`. */
  writeOut(repro: Repro): Promise<WrittenOut>;
  /** True if the search should stop early and return its best result so far. */
  stopped(): boolean;
  /** Asked only if every run is slow. True if the time for the search is over. */
  isOutOfTime?(): boolean;
  /** The number of repros that the host can run in parallel. Default: 1. */
  readonly workers?: number;
}

/** The maximum number of runs per worker that may be started while waiting for an earlier run to finish. */
const AHEAD_MAX = 3;

/** Keeps a host's workers busy, without ever submitting more concurrent runs than it has workers. */
export class Workers {
  private readonly running = new Set<Promise<unknown>>();

  /** @param settings added to every candidate */
  constructor(
    private readonly host: ShrinkHost,
    private readonly settings: Pick<Candidate, 'continuesInFull'> = {},
  ) {}

  private get count(): number {
    return this.host.workers ?? 1;
  }

  async run(candidate: Candidate): Promise<ShrinkOutcome> {
    while (!this.hasFree) await this.anyFinishes();
    return this.begin(this.submit(candidate));
  }

  private async submit(candidate: Candidate): Promise<ShrinkOutcome> {
    const [outcome = NO_FAILURE] = await this.host.run([{ ...candidate, ...this.settings }]);
    return outcome;
  }

  async writeOut(repro: Repro): Promise<WrittenOut> {
    while (!this.hasFree) await this.anyFinishes();
    return this.begin(this.host.writeOut(repro));
  }

  /**
   * Yields the outcomes of the candidates in order. Whenever a worker is free, it starts the next candidate, unless an
   * earlier candidate has already reproduced the failure. That candidate will probably be accepted, which would make
   * all later runs unnecessary.
   *
   * @param begunMax the number of candidates that may be running or waiting to be yielded
   */
  async *inOrder<T extends { readonly candidate: Candidate }>(
    candidates: Iterator<T, void>,
    fails: (outcome: ShrinkOutcome) => boolean,
    begunMax = this.count * AHEAD_MAX,
  ): AsyncGenerator<readonly [T, ShrinkOutcome]> {
    const begun: { readonly offer: T; outcome?: ShrinkOutcome }[] = [];
    let hasMore = true;
    const mayBegin = (): boolean =>
      begun.length < begunMax && !begun.some(({ outcome }) => outcome !== undefined && fails(outcome));
    while (!this.isStopped && (hasMore || begun.length > 0)) {
      const outcome = begun[0]?.outcome;
      if (hasMore && this.hasFree && mayBegin()) {
        const { value: offer } = candidates.next();
        hasMore = offer !== undefined;
        if (offer === undefined) continue;
        const one: (typeof begun)[number] = { offer };
        begun.push(one);
        void this.begin(this.submit(offer.candidate).then((known) => (one.outcome = known)));
      } else if (outcome === undefined) await this.anyFinishes();
      else yield [begun.shift()!.offer, outcome];
    }
  }

  /** Waits for all runs that are still in progress, even though their outcomes are no longer needed. */
  async idle(): Promise<void> {
    while (this.running.size > 0) await this.anyFinishes();
  }

  get isStopped(): boolean {
    return this.host.stopped();
  }

  get isOutOfTime(): boolean {
    return this.host.isOutOfTime?.() === true;
  }

  private get hasFree(): boolean {
    return this.running.size < this.count;
  }

  /**
   * Waits for any run to finish.
   *
   * @throws the host's error, if any run was rejected
   */
  private async anyFinishes(): Promise<void> {
    await Promise.race(this.running);
  }

  /**
   * Tracks a promise in `running` until it resolves. A rejected promise stays in the set, so that every later wait
   * throws its error.
   */
  private begin<T>(work: Promise<T>): Promise<T> {
    const ended: Promise<unknown> = work.then(() => this.running.delete(ended));
    ended.catch(() => {});
    this.running.add(ended);
    return work;
  }
}
