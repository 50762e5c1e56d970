import type { Fault, Micros } from '../../engine/index.js';
import type { RunPlan } from '../../scenarios/index.js';
import type { Repro } from '../repro/repro.js';
import { withoutNeedless } from './ddmin.js';
import { edit } from './edit.js';
import { fewerChoices, plainerChoices } from './fewer-choices.js';
import { happenings, happeningsOf, withHappenings, withOption, type Happening } from './plan-entries.js';
import { BOLDLY, PLAINER, roundEnd, type Plainer } from './simplify-plan.js';
import { idleInsteadOfBusy } from './idle-instead-of-busy.js';
import { withoutIdleTimes } from './idle-times.js';
import { asWeather, mergedLinks } from './merged-links.js';
import { mergedStops } from './merged-stops.js';
import { oneByOne } from './one-by-one.js';
import { takeEarlierFailure, takeSeed } from './other-seeds.js';
import { oneKey } from './simplify-arguments.js';
import { SPARE, Walk } from './walk.js';
import { Workers, type ShrinkHost } from './workers.js';
import type { WrittenOut } from './explicit-plan.js';
import { NAMED_MAX, namedChoices, Search, type ShrinkOptions, type ShrinkState } from './search.js';

const ROUNDS_MAX = 4;
/** A plan with at most this many faults and operations is easy to read. */
const FEW = 12;
/** The number of chunks in the first, coarse ddmin pass. */
const COARSE = 8;
const ENDS: ReadonlySet<Fault['do']> = new Set(['heal', 'restart', 'resume', 'start']);
const SMALL: readonly number[] = [1, 2, 5, 10];
/**
 * The number of seeds to try per plan. Removing an operation changes later latencies, so the plan may only fail with
 * another seed.
 */
const ROLLS = 4;
/** If at least this many entries remain, the failure depends on timing, and each plan is tried with more seeds. */
const STUBBORN = 8;
const ROLLS_OF_STUBBORN = 16;
/** If at least this many entries remain, some may be needed only to reach a protocol threshold or to pass time. */
const SEVERAL = 4;

/**
 * Shrinks a failure: searches for a repro with the same cause but fewer and simpler operations, faults, nodes and
 * choices. Every intermediate result also fails, so the search can be stopped at any time.
 *
 * @returns the smallest repro found, or null if the given repro does not fail
 */
export async function shrink(repro: Repro, host: ShrinkHost, options: ShrinkOptions): Promise<ShrinkState | null> {
  const workers = new Workers(host);
  const search = await Search.from(repro, workers, options);
  if (search === null) return null;
  const found = await takeWrittenOut(search);
  if (found !== null) await new Shrinker(search, found).shrink();
  await workers.idle();
  search.endReadably();
  return search.state();
}

/**
 * Switches to an explicit plan, giving each random or triggered fault and operation the time and nodes that it had.
 * Falls back to less explicit plans if the run no longer fails.
 *
 * @returns null if the search ended before it accepted a plan
 */
async function takeWrittenOut(search: Search): Promise<WrittenOut | null> {
  const { plan, drawn } = await search.writeOut();
  const isByChance = search.best.others !== 'dull' && !search.outcome.isMissing;
  if (isByChance && happeningsOf({ plan }) > FEW) await takeEarlierFailure(search, drawn);
  const found = await search.writeOut();
  const lists = [found.plan.faults!, found.afterEvents, drawn.faults!];
  const plans = [...lists.map((faults) => ({ ...found.plan, faults })), found.drawn];
  await search.take(plans.map((one) => search.withPlan(one)));
  return search.best.plan === undefined ? null : { ...found, plan: { ...search.best.plan, until: plan.until } };
}

class Shrinker {
  /** For a liveness violation: how long the system had to recover in the original run. */
  private readonly recovery: Micros;
  private readonly walk: Walk;
  /** The original failure, as an explicit plan. */
  private readonly first: Repro;

  /** @param found the starting point of the search */
  constructor(
    private readonly search: Search,
    private readonly found: WrittenOut,
  ) {
    this.walk = new Walk(search, found.plan);
    this.first = search.best;
    this.recovery = search.outcome.at - search.outcome.peaceFrom;
  }

  async shrink(): Promise<void> {
    const { search } = this;
    await this.staySurvivable();
    search.rolls = ROLLS;
    await this.roughly();
    if (this.size > FEW) await this.smallerCounts();
    if (!this.clientsDraw && (this.size >= SEVERAL || this.strikesAgain)) await this.keepingTimes();
    if (this.size > FEW && search.best.others !== 'dull') await this.roughlyUponEvents();
    if (this.size > FEW) await this.fewerWithSmallerCounts();
    if (this.size > FEW && !search.outcome.isMissing) await this.walk.downTo(STUBBORN);
    await this.boldly();
    if (this.size >= STUBBORN) search.rolls = ROLLS_OF_STUBBORN;
    if (search.state().operations >= SEVERAL) await this.fewerWithSmallerCounts();
    await this.oneByOne();
    await this.finely();
    await this.walkOn();
    await this.timeAfterwards();
  }

  private async roughly(): Promise<void> {
    await this.endSooner();
    await this.plainer(BOLDLY);
    await this.leaveOut(COARSE);
  }

  /**
   * A timed crash in the middle of a write misses the write as soon as anything before it is removed. So if the plan is
   * still large, start over with the original event-triggered faults.
   */
  private async roughlyUponEvents(): Promise<void> {
    const { search, size } = this;
    const { plan, uponEvents: faults } = this.found;
    const before = search.now();
    if (faults === null || (await search.take([{ ...this.first, plan: { ...plan, faults } }])) < 0) return;
    await this.roughly();
    if (this.size >= size) search.backTo(before);
  }

  /**
   * Shrinks a timing-dependent failure. Removing an operation normally shifts all later choices, so few candidates
   * fail. This pass pins each operation and each choice to its original time, so that unrelated entries can be removed.
   */
  private async keepingTimes(): Promise<void> {
    const { search } = this;
    search.keepsTimes = true;
    await this.asStruck();
    await this.asTimed();
    if (this.size > FEW) await this.plainer([oneKey]);
    await this.leaveOut();
    if (this.size > FEW) await this.fewerWithSmallerCounts();
    search.keepsTimes = false;
    if (this.size <= FEW) await takeSeed(search, this.found.plan.until);
    await withoutIdleTimes(this.search);
    await this.endSooner();
    if (namedChoices(search.best) > NAMED_MAX) await fewerChoices(search);
  }

  private async boldly(): Promise<void> {
    const { search } = this;
    await this.whileItHelps(async () => {
      await this.endSooner();
      await this.plainer(BOLDLY);
      await this.leaveOut();
      if (!search.outcome.isMissing) await this.plainer([idleInsteadOfBusy(search.outcome.at)]);
      await this.plainer([mergedLinks, mergedStops]);
    });
  }

  /**
   * A random walk leaves irregular times and many overrides, so its result is kept only if it is smaller and still
   * readable.
   */
  private async walkOn(): Promise<void> {
    const { search, size } = this;
    const before = search.now();
    await this.walk.downTo(SEVERAL - 1);
    if (this.size < size) {
      search.rolls = ROLLS;
      await this.leaveOut();
      await this.finely();
    }
    if (this.size >= size || (isAllNamed(before.best) && !isAllNamed(search.best))) search.backTo(before);
  }

  /** Tries sequential plans, with default choices and no concurrent entries. */
  private async oneByOne(): Promise<void> {
    const { search } = this;
    const { best, outcome } = search;
    if (outcome.isMissing) return;
    const { script = [], faults = [] } = (await search.writeOut()).plan;
    const plans = oneByOne({ ...this.plan, script, faults });
    await search.take(plans.map((plan) => ({ ...best, plan, others: 'dull', overrides: {} })));
  }

  /**
   * Tries again to expand repeating faults into individual ones, since one entry may stand for sixty crashes. The first
   * attempt can fail if the expansion changes the course of the run.
   */
  private async asStruck(): Promise<void> {
    const { search } = this;
    if (!this.strikesAgain) return;
    const { plan, afterEvents, uponEvents } = await search.writeOut();
    const lists = [plan.faults!, afterEvents, ...(uponEvents === null ? [] : [uponEvents])];
    await search.takePlans(lists.map((faults) => ({ ...this.plan, faults })));
  }

  /**
   * True if clients still draw random operations. The run then has thousands of choices that cannot be removed along
   * with an operation.
   */
  private get clientsDraw(): boolean {
    return (this.plan.clients?.operations.length ?? 0) > 0;
  }

  private get strikesAgain(): boolean {
    return this.plan.faults?.some(({ times = 1 }) => times > 1) === true;
  }

  private async asTimed(): Promise<void> {
    const { search } = this;
    const { script } = (await search.writeOut()).plan;
    if (script !== undefined) await search.takePlans([{ ...this.plan, script }]);
  }

  private async finely(): Promise<void> {
    this.search.rolls = 1;
    await this.whileItHelps(async () => {
      await this.endSooner();
      if (!this.clientsDraw) await fewerChoices(this.search);
      await this.leaveOut();
      await withoutIdleTimes(this.search);
      if (!this.search.outcome.isMissing) await this.plainer([asWeather]);
      await this.plainer(PLAINER);
      await plainerChoices(this.search);
      await this.usualOptions();
    });
    await takeSeed(this.search, this.found.plan.until);
  }

  /**
   * Restores the original end time, so that the repro has enough time to pass once the bug is fixed. This does not
   * lengthen a failing run, which stops at the violation. Faults are also cut off shortly after the violation, so that
   * the system can recover.
   */
  private async timeAfterwards(): Promise<void> {
    const { search } = this;
    const { outcome } = search;
    const plan = { ...this.plan, until: this.found.plan.until };
    const units = outcome.isMissing ? [] : [100_000, 10_000, 1_000, 1];
    const ended = units.map((unit) =>
      edit(plan, (draft) => {
        const end = Math.ceil(outcome.at / unit) * unit;
        for (const fault of (draft.faults ??= [])) {
          const { at = 0 } = fault;
          if (fault.for !== undefined && at < end) fault.for = Math.min(fault.for, end - at);
        }
      }),
    );
    await search.takePlans([...ended, plan, ...roundEnd(this.plan)]);
  }

  /** Repeats `change` while the repro keeps getting shorter. */
  private async whileItHelps(change: () => Promise<void>): Promise<void> {
    const length = (): number => JSON.stringify({ ...this.search.best, plan: { ...this.plan, until: 0 } }).length;
    for (let round = 0; round < ROUNDS_MAX; round++) {
      const before = length();
      await change();
      if (length() >= before) return;
    }
  }

  private get plan(): RunPlan {
    return this.search.best.plan!;
  }

  private get size(): number {
    return happeningsOf(this.search.best);
  }

  /**
   * Lowers count options. A protocol that takes a snapshot every 100 entries needs either 100 operations to reach that
   * code or a lower threshold.
   */
  private async smallerCounts(): Promise<void> {
    const { search } = this;
    // Use more seeds: a new value changes the whole run, so failures are rare, but it saves more than removing any
    // single operation.
    const { rolls } = search;
    search.rolls = ROLLS_OF_STUBBORN;
    for (const [name, value] of Object.entries(this.found.counts)) {
      const { plan } = this;
      const smaller = SMALL.filter((number) => number < value);
      await search.takePlans(smaller.map((number) => withOption(plan, name, number)));
    }
    search.rolls = rolls;
  }

  private async fewerWithSmallerCounts(): Promise<void> {
    const { best } = this.search;
    await this.smallerCounts();
    if (this.search.best !== best) await this.leaveOut();
  }

  /** Restores the original options if the remaining operations fail without the lowered counts. */
  private async usualOptions(): Promise<void> {
    const { options: smaller, ...rest } = this.plan;
    const { options } = this.found.plan;
    if (JSON.stringify(smaller) !== JSON.stringify(options))
      await this.search.takePlans([{ ...rest, ...(options && { options }) }]);
  }

  /** A liveness violation only counts if a majority of the nodes was available. */
  private async staySurvivable(): Promise<void> {
    if (this.search.outcome.isMissing) await this.search.takePlans([{ ...this.plan, survivable: true }]);
  }

  private async endSooner(): Promise<void> {
    const { plan } = this;
    const { at, isMissing, peaceFrom } = this.search.outcome;
    const end = isMissing ? peaceFrom + this.recovery + SPARE : at;
    const ends = [end, end + 1, end + 1_000];
    await this.search.takePlans(ends.filter((until) => until < plan.until).map((until) => ({ ...plan, until })));
  }

  /**
   * Removes operations and faults with ddmin.
   *
   * @param parts the number of chunks at the finest level
   */
  private async leaveOut(parts = Infinity): Promise<void> {
    const { search, plan } = this;
    const faults = plan.faults ?? [];
    // For a liveness violation, keep the entries that end a fault. Without them, the fault would last forever.
    const needed = search.outcome.isMissing ? faults.filter((fault) => ENDS.has(fault.do)) : [];
    const all = happenings(plan).filter((one) => !needed.includes(one as Fault));
    const first = (lists: readonly (readonly Happening[])[]): Promise<number> =>
      search.takePlans(lists.map((list) => withHappenings(plan, [...needed, ...list])));
    await search.checkingLast(() => withoutNeedless(all, first, Math.max(1, Math.ceil(all.length / parts))));
  }

  /** Applies each simplification in turn, repeating it until none of its plans is accepted. */
  private async plainer(ways: readonly Plainer[]): Promise<void> {
    await this.search.checkingLast(async () => {
      for (const plainer of ways) while ((await this.search.takePlans(plainer(this.plan, this.found.special))) >= 0);
    });
  }
}

/** True if the repro has only a few overrides and uses the default for every other choice. */
function isAllNamed(repro: Repro): boolean {
  return repro.others === 'dull' && namedChoices(repro) <= NAMED_MAX;
}
