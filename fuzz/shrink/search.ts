import type { RunPlan } from '../../scenarios/index.js';
import type { Repro } from '../repro.js';
import type { Outcome } from './outcome.js';
import { overridesOf, type Candidate, type TimedChoices } from './timed-choices.js';
import type { WrittenOut } from './written-out.js';

/** Runs repros for the shrinker: several at once, on workers. */
export interface ShrinkHost {
  /** In the order of the repros. One that makes no sense has not failed. */
  run(repros: readonly Candidate[]): Promise<readonly Outcome[]>;
  writeOut(repro: Candidate): Promise<WrittenOut>;
  stopped(): boolean;
}

export interface ShrinkOptions {
  /** How many runs it may take; long ones count as several. */
  readonly runsMax: number;
  progress?(state: ShrinkState): void;
}

export interface ShrinkState {
  readonly repro: Repro;
  readonly runs: number;
  readonly faults: number;
  readonly operations: number;
}

/** So many candidates run at once, on however many workers: which of them is taken must not depend on the machine. */
const AT_ONCE = 8;
/** A run with more events counts as several: so the search ends in time, and where it ends depends on no clock. */
const EVENTS_MAX = 2_000;
/** With more choices that matter, a run is no easier to understand than with the ones that its seed draws. */
export const NAMED_MAX = 40;
/** Of more named choices than this, some are sure to get another number when the plan changes. */
const BY_NUMBER_MAX = 20;

interface PlacedCandidate {
  readonly candidate: Candidate;
  /** Among all that were offered. */
  readonly place: number;
}

export function namedChoices({ overrides = {} }: Repro): number {
  return Object.keys(overrides).length;
}

/** The smallest repro so far. Another one takes its place only if it shows the same failure, so that the search can end at any time. */
export class Search {
  /** With so many seeds each plan is tried. */
  rolls = 1;
  /** Is each plan tried with the choices that the best run made at the same times, and with no seed? */
  keepsTimes = false;
  private written: { readonly of: Repro; readonly out: WrittenOut } | null = null;
  private runs = 1;
  /** As `runs`, but a long run counts as several. */
  private spent = 1;
  /** The longest that a run of the best may have had. */
  private until = 0;
  /** Repros that did not show the failure, without their ends, and how long they ran. */
  private readonly failedToFail = new Map<string, number>();

  private constructor(
    /** As it was found. */
    private readonly found: { readonly repro: Repro; readonly outcome: Outcome; readonly isPlanted: boolean },
    public best: Repro,
    public outcome: Outcome,
    private readonly host: ShrinkHost,
    private readonly options: ShrinkOptions,
  ) {}

  /** @returns null where the repro does not fail */
  static async from(repro: Repro, host: ShrinkHost, options: ShrinkOptions): Promise<Search | null> {
    const [outcome, mended] = await host.run(repro.bug === undefined ? [repro] : [repro, withoutBug(repro)]);
    if (outcome === undefined || outcome.cause === null) return null;
    const isPlanted = mended?.cause === null;
    return new Search({ repro, outcome, isPlanted }, repro, outcome, host, options);
  }

  state(): ShrinkState {
    const { overrides = {}, ...rest } = this.best;
    const { faults, script } = rest.plan ?? {};
    const repro = Object.keys(overrides).length === 0 ? rest : this.best;
    return { repro, runs: this.runs, faults: faults?.length ?? 0, operations: script?.length ?? 0 };
  }

  /** To come back to, where the next steps lead to nothing better. */
  now(): Pick<Search, 'best' | 'outcome'> {
    return { best: this.best, outcome: this.outcome };
  }

  backTo({ best, outcome }: Pick<Search, 'best' | 'outcome'>): void {
    this.best = best;
    this.outcome = outcome;
  }

  async writeOut(): Promise<WrittenOut> {
    if (this.written?.of !== this.best) this.written = { of: this.best, out: await this.host.writeOut(this.best) };
    return this.written.out;
  }

  /** The first candidate that shows the same failure is the best from now on. @returns its place, or -1 */
  async take(candidates: Iterable<Candidate>): Promise<number> {
    for (const batch of this.untried(candidates)) {
      if (this.host.stopped() || this.spent >= this.options.runsMax) return -1;
      const outcomes = await this.host.run(batch.map(({ candidate }) => candidate));
      this.count(outcomes);
      const found = await this.takeFirst(batch, outcomes);
      this.options.progress?.(this.state());
      if (found >= 0) return found;
    }
    return -1;
  }

  /** In batches, and only as far as they are asked for. */
  private *untried(candidates: Iterable<Candidate>): Generator<readonly PlacedCandidate[]> {
    let [batch, place]: [PlacedCandidate[], number] = [[], 0];
    for (const candidate of candidates) {
      if (candidate.like !== undefined || !this.isTried(candidate)) batch.push({ candidate, place });
      place++;
      if (batch.length < AT_ONCE) continue;
      yield batch;
      batch = [];
    }
    if (batch.length > 0) yield batch;
  }

  private async takeFirst(batch: readonly PlacedCandidate[], outcomes: readonly Outcome[]): Promise<number> {
    for (const [i, { candidate, place }] of batch.entries()) {
      const outcome = outcomes[i]!;
      const repro = outcome.cause === this.found.outcome.cause ? await this.asRepro(candidate) : null;
      if (repro !== null && (await this.breaksNothingElse(outcome, repro))) {
        this.backTo({ best: repro, outcome });
        this.until = Math.max(this.until, repro.plan?.until ?? 0);
        return place;
      }
      if (candidate.like === undefined) this.failedToFail.set(withoutEnd(candidate), endOf(candidate));
    }
    return -1;
  }

  private count(outcomes: readonly Outcome[]): void {
    this.runs += outcomes.length;
    for (const { events } of outcomes) this.spent += Math.max(1, events / EVENTS_MAX);
  }

  /** What a run did not show, it does not show in less time either, unless the failure is that something never happens. */
  private isTried(repro: Repro): boolean {
    const until = this.failedToFail.get(withoutEnd(repro));
    return until !== undefined && (this.found.outcome.isMissing ? until === endOf(repro) : endOf(repro) <= until);
  }

  /** As `take`. Each plan is tried with several ways of chance. */
  async takePlans(plans: readonly RunPlan[]): Promise<number> {
    if (plans.length === 0) return -1;
    const ways = await this.waysOfChance();
    const found = await this.take(plans.flatMap((plan) => ways.map((way) => ({ ...way, plan }))));
    return found < 0 ? found : Math.floor(found / ways.length);
  }

  private async waysOfChance(): Promise<readonly Candidate[]> {
    const { best } = this;
    const named = namedChoices(best);
    if (best.others !== 'dull' && !this.keepsTimes)
      return Array.from({ length: this.rolls }, (_, roll) => ({ ...best, seed: this.seedOf(roll) }));
    // Without chance, all seeds are alike.
    if (best.others === 'dull' && named === 0) return [best];
    const timed = this.withChoices((await this.writeOut()).choices);
    return best.others === 'dull' && named <= BY_NUMBER_MAX ? [best, timed] : [timed];
  }

  /** The best repro, in which chance does what it did at the nearest time. */
  withChoices(like: TimedChoices): Candidate {
    return { ...this.best, others: 'dull', overrides: {}, like };
  }

  /** Other seeds than the one that was found; 0 is the present one. */
  seedOf(roll: number): string {
    return roll === 0 ? this.best.seed : `${this.found.repro.seed}/${roll}`;
  }

  /** With its choices by their keys. Null where few were named, and now many would be: one choice has been taken for all that follow it. */
  private async asRepro(candidate: Candidate): Promise<Repro | null> {
    const { like, ...rest } = candidate;
    if (like === undefined) return candidate;
    const out = await this.host.writeOut(candidate);
    const repro = { ...rest, overrides: overridesOf(out.choices) };
    const wereFew = this.best.others === 'dull' && namedChoices(this.best) <= NAMED_MAX;
    if (wereFew && namedChoices(repro) > NAMED_MAX) return null;
    this.written = { of: repro, out };
    return repro;
  }

  /** Would the run pass without the cause? */
  private async breaksNothingElse(outcome: Outcome, candidate: Repro): Promise<boolean> {
    const { found } = this;
    return found.isPlanted ? this.needsItsBug(candidate) : isWithin(outcome.marks, found.outcome.marks);
  }

  /**
   * A planted bug can be left out: then the run must not fail, in all the time that the found one had. Only progress may be missing, where
   * that was not the failure: few operations are left that could make it.
   */
  private async needsItsBug(candidate: Repro): Promise<boolean> {
    const { plan } = candidate;
    const longer = plan && { plan: { ...plan, until: Math.max(plan.until, this.until) } };
    const [outcome] = await this.host.run([withoutBug({ ...candidate, ...longer })]);
    if (outcome !== undefined) this.count([outcome]);
    return outcome?.cause === null || (outcome?.isMissing === true && !this.found.outcome.isMissing);
  }
}

/**
 * Bugs that nobody has planted stay: so a small run must do nothing that the found one did not do. Say a backup was silent for 0.1 s, and
 * its late answer was taken for a new one. If it is silent for ever, the primary goes on without it, which may be unsafe in any case; but
 * then the primary has made a mark that it never made before.
 */
function isWithin(marks: readonly string[], found: readonly string[]): boolean {
  return marks.every((mark) => found.includes(mark));
}

function withoutEnd({ plan, ...rest }: Repro): string {
  return JSON.stringify([rest, plan && { ...plan, until: 0 }]);
}

function endOf({ plan }: Repro): number {
  return plan?.until ?? 0;
}

function withoutBug(repro: Repro): Repro {
  const { bug: _, ...rest } = repro;
  return rest;
}
