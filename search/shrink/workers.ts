import type { Repro } from '../repro/repro.js';
import { NO_FAILURE } from './no-failure.js';
import type { Outcome } from './outcome.js';
import type { Candidate } from './timed-choices.js';
import type { WrittenOut } from './explicit-plan.js';

/** Runs repros for the shrinker: several at once, on workers. */
export interface ShrinkHost {
  /** In the order of the repros. One that makes no sense has not failed. */
  run(repros: readonly Candidate[]): Promise<readonly Outcome[]>;
  writeOut(repro: Repro): Promise<WrittenOut>;
  stopped(): boolean;
  /** How many repros it runs at the same time. Default 1. */
  readonly workers?: number;
}

/** While one run takes long, each worker may get so many runs ahead of it. */
const AHEAD_MAX = 3;

/** Keeps the workers of a host busy, and never gives it more runs at once than it has workers. */
export class Workers {
  private readonly count: number;
  private readonly running = new Set<Promise<unknown>>();

  constructor(private readonly host: ShrinkHost) {
    this.count = host.workers ?? 1;
  }

  async run(candidate: Candidate): Promise<Outcome> {
    while (!this.hasFree) await this.oneEnds();
    const [outcome = NO_FAILURE] = await this.begin(this.host.run([candidate]));
    return outcome;
  }

  async writeOut(repro: Repro): Promise<WrittenOut> {
    while (!this.hasFree) await this.oneEnds();
    return this.begin(this.host.writeOut(repro));
  }

  /**
   * The outcomes of the candidates, in their order. A free worker begins the next candidate, unless an earlier one has failed: that one is
   * likely to be taken, and then all after it would run in vain.
   */
  async *inOrder<T extends { readonly candidate: Candidate }>(
    offers: Iterator<T, void>,
    fails: (outcome: Outcome) => boolean,
  ): AsyncGenerator<readonly [T, Outcome]> {
    const begun: { readonly offer: T; outcome?: Outcome }[] = [];
    let hasMore = true;
    const mayBegin = (): boolean =>
      begun.length < this.count * AHEAD_MAX && !begun.some(({ outcome }) => outcome !== undefined && fails(outcome));
    while (!this.host.stopped() && (hasMore || begun.length > 0)) {
      const outcome = begun[0]?.outcome;
      if (hasMore && this.hasFree && mayBegin()) {
        const { value: offer } = offers.next();
        hasMore = offer !== undefined;
        if (offer === undefined) continue;
        const one: (typeof begun)[number] = { offer };
        begun.push(one);
        void this.begin(this.host.run([offer.candidate]).then(([known = NO_FAILURE]) => (one.outcome = known)));
      } else if (outcome === undefined) await this.oneEnds();
      else yield [begun.shift()!.offer, outcome];
    }
  }

  /** Waits for runs whose outcomes are no longer needed. */
  async idle(): Promise<void> {
    while (this.running.size > 0) await this.oneEnds();
  }

  private get hasFree(): boolean {
    return this.running.size < this.count;
  }

  /** @throws what the host has thrown for any run */
  private async oneEnds(): Promise<void> {
    await Promise.race(this.running);
  }

  /** Work that has thrown stays among the running, so that the next wait throws, too. */
  private begin<T>(work: Promise<T>): Promise<T> {
    const ended: Promise<unknown> = work.then(() => this.running.delete(ended));
    ended.catch(() => {});
    this.running.add(ended);
    return work;
  }
}
