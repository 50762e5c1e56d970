import type { RunPlan } from '../../scenarios/index.js';
import type { Repro } from '../repro/repro.js';
import { happeningsOf } from './plan-entries.js';
import { NO_FAILURE } from './no-failure.js';
import type { Outcome } from './outcome.js';
import { latestPeace, peaceOf, withPeace } from './recovery-period.js';
import { overridesOf, type Candidate, type TimedChoices } from './timed-choices.js';
import type { Workers } from './workers.js';
import type { WrittenOut } from './explicit-plan.js';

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

/** A run with more events counts as several: so the search ends in time, and where it ends depends on no clock. */
const EVENTS_MAX = 1_100;
/** To set up a run takes as long as so many events. */
const SETTING_UP = 500;
/** With more choices that matter, a run is no easier to understand than with the ones that its seed draws. */
export const NAMED_MAX = 40;
/** Of more named choices than this, some are sure to get another number when the plan changes. */
const BY_NUMBER_MAX = 20;

const IN_PLAN: ReadonlySet<string> = new Set(['nodes', 'options', 'faults', 'script', 'network', 'disk']);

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
  /** Of those that were taken, the one with the fewest lines. */
  private shortest: Pick<Search, 'best' | 'outcome'> | null = null;
  /** Where something is missing: did the run that was found pass without its faults? */
  private neededFaults: boolean | undefined;
  /** Which repros are run without their planted bug: the `last` one of a step, or `each` for good. Undefined: each, but for such steps. */
  private checks: 'each' | 'last' | undefined;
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
    private readonly workers: Workers,
    private readonly options: ShrinkOptions,
  ) {}

  /** @returns null where the repro does not fail */
  static async from(repro: Repro, workers: Workers, options: ShrinkOptions): Promise<Search | null> {
    const repros = repro.bug === undefined ? [repro] : [repro, withoutBug(repro)];
    const [outcome, mended] = await Promise.all(repros.map((one) => workers.run(one)));
    if (outcome === undefined || outcome.cause === null) return null;
    const isPlanted = mended?.cause === null;
    return new Search({ repro, outcome, isPlanted }, repro, outcome, workers, options);
  }

  state(): ShrinkState {
    const { overrides = {}, ...rest } = this.best;
    const { faults, script } = rest.plan ?? {};
    const repro = Object.keys(overrides).length === 0 ? rest : this.best;
    return { repro, runs: this.runs, faults: faults?.length ?? 0, operations: script?.length ?? 0 };
  }

  /** Long runs count as several. */
  get runsLeft(): number {
    return this.options.runsMax - this.spent;
  }

  /** To come back to, where the next steps lead to nothing better. */
  now(): Pick<Search, 'best' | 'outcome'> {
    return { best: this.best, outcome: this.outcome };
  }

  backTo({ best, outcome }: Pick<Search, 'best' | 'outcome'>): void {
    this.best = best;
    this.outcome = outcome;
  }

  /** A search that was stopped halfway may have thousands of named choices. An earlier repro with a seed is then easier to read. */
  endReadably(): void {
    if (namedChoices(this.best) > NAMED_MAX && this.shortest !== null) this.backTo(this.shortest);
  }

  /**
   * For a step that takes many repros in a row: only its last one is run without the planted bug, which saves a run for each. If that
   * one fails without the bug, the step is done again, and from then on each repro is checked.
   */
  async checkingLast(step: () => Promise<unknown>): Promise<void> {
    if (this.found.isPlanted && this.checks === undefined) {
      const [before, shortest] = [this.now(), this.shortest];
      this.checks = 'last';
      await step();
      this.checks = this.best === before.best || (await this.needsItsBug(this.best)) ? undefined : 'each';
      if (this.checks === undefined) return;
      this.backTo(before);
      this.shortest = shortest;
    }
    await step();
  }

  async writeOut(): Promise<WrittenOut> {
    if (this.written?.of !== this.best) this.written = { of: this.best, out: await this.workers.writeOut(this.best) };
    return this.written.out;
  }

  /**
   * The first candidate that shows the same failure is the best from now on. Those after it may have run beside it, and do not count: so the
   * result does not depend on the number of workers.
   *
   * @param runsMax of this call alone
   * @returns its place, or -1
   */
  async take(candidates: Iterable<Candidate>, runsMax = Infinity): Promise<number> {
    const end = Math.min(this.options.runsMax, this.spent + runsMax);
    if (this.spent >= end) return -1;
    const fails = ({ cause }: Outcome): boolean => cause === this.found.outcome.cause;
    for await (const [{ candidate, place }, outcome] of this.workers.inOrder(this.untried(candidates), fails)) {
      if (!this.isTried(candidate) && (await this.accepts(candidate, outcome))) return place;
      if (this.spent >= end) break;
    }
    return -1;
  }

  private *untried(candidates: Iterable<Candidate>): Generator<PlacedCandidate, void> {
    let place = 0;
    for (const offered of candidates) {
      const candidate = this.withPeace(offered);
      if (!this.isTried(candidate)) yield { candidate, place };
      place++;
    }
  }

  private async accepts(candidate: Candidate, first: Outcome): Promise<boolean> {
    this.count(first);
    const [fair, outcome] = await this.fairly(candidate, first);
    const repro = outcome.cause === this.found.outcome.cause ? this.asRepro(fair, outcome) : null;
    const isTaken = repro !== null && (await this.breaksNothingElse(outcome, repro));
    if (isTaken) {
      this.backTo({ best: repro, outcome });
      if (this.shortest === null || linesOf(repro) <= linesOf(this.shortest.best)) this.shortest = this.now();
      this.until = Math.max(this.until, repro.plan?.until ?? 0);
    } else if (candidate.like === undefined) {
      this.failedToFail.set(this.keyOf(candidate), endOf(candidate));
    }
    this.options.progress?.(this.state());
    return isTaken;
  }

  /** See `peace.ts`. A repro that a person has made dull to its end stays so. */
  private withPeace(candidate: Candidate): Candidate {
    const { repro, outcome } = this.found;
    if (!outcome.isMissing || (repro.others === 'dull' && peaceOf(repro) === undefined)) return candidate;
    return withPeace(candidate, candidate.others === 'dull' ? latestPeace(this.outcome) : undefined);
  }

  /** If the system was left in peace sooner than before, the candidate runs again, with chance that goes on sooner. */
  private async fairly(candidate: Candidate, outcome: Outcome): Promise<readonly [Candidate, Outcome]> {
    if (outcome.cause !== this.found.outcome.cause || isFair(candidate, outcome)) return [candidate, outcome];
    const sooner = withPeace(candidate, latestPeace(outcome));
    const again = await this.workers.run(sooner);
    this.count(again);
    return [sooner, isFair(sooner, again) ? again : NO_FAILURE];
  }

  private count({ events }: Outcome): void {
    this.runs++;
    this.spent += Math.max(1, (SETTING_UP + events) / (SETTING_UP + EVENTS_MAX));
  }

  private isTried(candidate: Candidate): boolean {
    return candidate.like === undefined && endOf(candidate) <= (this.failedToFail.get(this.keyOf(candidate)) ?? -1);
  }

  /** What a run did not show, it does not show in less time either, unless the failure is that something never happens. */
  private keyOf(repro: Repro): string {
    const { plan, ...rest } = repro;
    return JSON.stringify(this.found.outcome.isMissing ? repro : [rest, plan && { ...plan, until: 0 }]);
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
    const timed = this.withChoices(await this.choices());
    return best.others === 'dull' && named <= BY_NUMBER_MAX ? [best, timed] : [timed];
  }

  /** The choices of the best run. */
  async choices(): Promise<TimedChoices> {
    return this.outcome.choices ?? (await this.writeOut()).choices;
  }

  /** The best repro, in which chance does what it did at the nearest time. */
  withChoices(like: TimedChoices): Candidate {
    return { ...this.best, others: 'dull', overrides: {}, like };
  }

  /** The best repro with this plan, in which chance does what another seed draws. */
  withSeed(roll: number, plan: RunPlan): Repro {
    const { others: _, overrides: __, ...rest } = this.withPlan(plan);
    return { ...rest, seed: this.seedOf(roll) };
  }

  /** The best repro with this plan, which holds all that a swarm has added. */
  withPlan(plan: RunPlan): Repro {
    const rest = Object.entries(this.best).filter(([field]) => !IN_PLAN.has(field));
    return { ...(Object.fromEntries(rest) as unknown as Repro), plan };
  }

  /** Other seeds than the one that was found; 0 is the present one. */
  seedOf(roll: number): string {
    return roll === 0 ? this.best.seed : `${this.found.repro.seed}/${roll}`;
  }

  /** With its choices by their keys. Null where few were named, and now many would be: one choice has been taken for all that follow it. */
  private asRepro(candidate: Candidate, { choices = {} }: Outcome): Repro | null {
    const { like, ...rest } = candidate;
    if (like === undefined) return candidate;
    const repro = { ...rest, overrides: overridesOf(choices) };
    const wereFew = this.best.others === 'dull' && namedChoices(this.best) <= NAMED_MAX;
    return wereFew && namedChoices(repro) > NAMED_MAX ? null : repro;
  }

  /** Would the run pass without the cause? */
  private async breaksNothingElse(outcome: Outcome, candidate: Repro): Promise<boolean> {
    const { found } = this;
    if (found.isPlanted) return this.checks === 'last' || this.needsItsBug(candidate);
    if (!isWithin(outcome.marks, found.outcome.marks)) return false;
    if (!found.outcome.isMissing || candidate.plan === undefined) return true;
    const needsFaults = await this.passesWithoutFaults(candidate);
    // The first plan is the found one, written out.
    this.neededFaults ??= needsFaults;
    return needsFaults || !this.neededFaults;
  }

  /**
   * Much never happens for other reasons in a smaller system. Say no leader was elected after a crash: with one node alone, which waits for the
   * votes of others, none is elected even without the crash.
   */
  private async passesWithoutFaults(candidate: Repro): Promise<boolean> {
    if ((candidate.plan!.faults ?? []).length === 0) return false;
    const outcome = await this.workers.run({ ...candidate, plan: { ...candidate.plan!, faults: [] } });
    this.count(outcome);
    return outcome.cause !== this.found.outcome.cause;
  }

  /**
   * A planted bug can be left out: then the run must not fail, in all the time that any run before it had. Only progress may be missing, where
   * that was not the failure: few operations are left that could make it.
   */
  private async needsItsBug(candidate: Repro): Promise<boolean> {
    const { plan } = candidate;
    const longer = plan && { plan: { ...plan, until: Math.max(plan.until, this.until) } };
    const outcome = await this.workers.run(withoutBug({ ...candidate, ...longer }));
    this.count(outcome);
    return outcome.cause === null || (outcome.isMissing && !this.found.outcome.isMissing);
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

function linesOf(repro: Repro): number {
  return happeningsOf(repro) + namedChoices(repro);
}

function isFair(repro: Repro, outcome: Outcome): boolean {
  return (peaceOf(repro) ?? 0) <= latestPeace(outcome);
}

function endOf({ plan }: Repro): number {
  return plan?.until ?? 0;
}

function withoutBug(repro: Repro): Repro {
  const { bug: _, ...rest } = repro;
  return rest;
}
