import type { Fault, Micros } from '../../engine/index.js';
import type { RunPlan } from '../../scenarios/index.js';
import type { Repro } from '../repro/repro.js';
import { withoutNeedless } from './ddmin.js';
import { fewerChoices, plainerChoices } from './fewer-choices.js';
import { happenings, happeningsOf, withHappenings, type Happening } from './plan-entries.js';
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
/** So many operations and faults a reader takes in at once. */
const FEW = 12;
/** The first look at a long list. */
const COARSE = 8;
const ENDS: ReadonlySet<Fault['do']> = new Set(['heal', 'restart', 'resume', 'start']);
const SMALL: readonly number[] = [1, 2, 5, 10];
/** A plan without one operation draws other latencies than before, and may need another seed to fail. */
const ROLLS = 4;
/** If as many as this are left, the failure takes luck: then each plan has more seeds to fail with. */
const STUBBORN = 8;
const ROLLS_OF_STUBBORN = 16;
/** So many may be there only because a protocol does something after every so many operations, or to pass the time. */
const SEVERAL = 4;

/**
 * Makes a failure small: the same cause with fewer and plainer operations, faults, nodes and choices. Every repro that it has taken on the
 * way has failed, so that it can be stopped at any time.
 *
 * @returns null where the repro does not fail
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
 * Gives every fault and operation, drawn or triggered, the time and the nodes that it had, as far as the run still fails then.
 *
 * @returns null where the search has ended before it had a plan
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
  /** Where something is missing: so long the system had for it in the run that was found. */
  private readonly recovery: Micros;
  private readonly walk: Walk;
  /** The run that was found, written out. */
  private readonly first: Repro;

  /** @param found the run that all begins with */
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
   * A crash in the middle of a write misses that moment as soon as anything before it is left out. So if much is left, all begins anew with
   * faults that strike upon events, as they were asked for.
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
   * Where a failure takes luck, each operation that is left out changes the choices after it, and few plans fail. So each operation keeps the time
   * at which it was asked, and each choice the time at which it was made: then all can go that has no part in the failure.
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

  /** A walk leaves odd times and many choices behind. It is worth them only if it leads to a smaller run, and to one that can be read. */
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

  /** Without any chance, and with nothing that happens at the same time by chance. */
  private async oneByOne(): Promise<void> {
    const { search } = this;
    const { best, outcome } = search;
    if (outcome.isMissing) return;
    const { script = [], faults = [] } = (await search.writeOut()).plan;
    const plans = oneByOne({ ...this.plan, script, faults });
    await search.take(plans.map((plan) => ({ ...best, plan, others: 'dull', overrides: {} })));
  }

  /** Faults that could not be written out at first, as the run then went another way: one line may stand for sixty crashes. */
  private async asStruck(): Promise<void> {
    const { search } = this;
    if (!this.strikesAgain) return;
    const { plan, afterEvents, uponEvents } = await search.writeOut();
    const lists = [plan.faults!, afterEvents, ...(uponEvents === null ? [] : [uponEvents])];
    await search.takePlans(lists.map((faults) => ({ ...this.plan, faults })));
  }

  /** Then a run has thousands of choices that cannot be left out with an operation. */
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
   * A run ends where it fails, whenever it was to end. Without the fault it then has the time that it needs, and peace: no fault goes on for
   * much longer than to the failure.
   */
  private async timeAfterwards(): Promise<void> {
    const { search } = this;
    const { outcome } = search;
    const plan = { ...this.plan, until: this.found.plan.until };
    const { faults = [] } = plan;
    const ended = [100_000, 10_000, 1_000, 1].map((unit) => {
      const end = Math.ceil(outcome.at / unit) * unit;
      return faults.map((fault) => {
        const { at = 0 } = fault;
        return fault.for === undefined || at + fault.for <= end || at >= end ? fault : { ...fault, for: end - at };
      });
    });
    const peaceful = outcome.isMissing ? [] : ended.map((faults) => ({ ...plan, faults }));
    await search.takePlans([...peaceful, plan, ...roundEnd(this.plan)]);
  }

  /** Again and again, for as long as the repro gets shorter. */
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

  /** A protocol that does something after every hundred entries needs a hundred operations to show it, or a smaller number among its options. */
  private async smallerCounts(): Promise<void> {
    const { search } = this;
    // Another number makes another run, which fails only with luck; and it saves more than any single operation.
    const { rolls } = search;
    search.rolls = ROLLS_OF_STUBBORN;
    for (const [name, value] of Object.entries(this.found.counts)) {
      const { plan } = this;
      const smaller = SMALL.filter((number) => number < value);
      await search.takePlans(smaller.map((number) => ({ ...plan, options: { ...plan.options, [name]: number } })));
    }
    search.rolls = rolls;
  }

  private async fewerWithSmallerCounts(): Promise<void> {
    const { best } = this.search;
    await this.smallerCounts();
    if (this.search.best !== best) await this.leaveOut();
  }

  /** The few operations that are left may do without the smaller numbers. */
  private async usualOptions(): Promise<void> {
    const { options: smaller, ...rest } = this.plan;
    const { options } = this.found.plan;
    if (JSON.stringify(smaller) !== JSON.stringify(options))
      await this.search.takePlans([{ ...rest, ...(options && { options }) }]);
  }

  /** Where nothing happens that should, a majority must have been able to do it. */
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

  /** Fewer operations and faults. @param parts how finely they are divided */
  private async leaveOut(parts = Infinity): Promise<void> {
    const { search, plan } = this;
    const faults = plan.faults ?? [];
    // Without what ends a fault, that would last for ever.
    const needed = search.outcome.isMissing ? faults.filter((fault) => ENDS.has(fault.do)) : [];
    const all = happenings(plan).filter((one) => !needed.includes(one as Fault));
    const first = (lists: readonly (readonly Happening[])[]): Promise<number> =>
      search.takePlans(lists.map((list) => withHappenings(plan, [...needed, ...list])));
    await search.checkingLast(() => withoutNeedless(all, first, Math.max(1, Math.ceil(all.length / parts))));
  }

  /** Plainer in one respect after the other. */
  private async plainer(ways: readonly Plainer[]): Promise<void> {
    await this.search.checkingLast(async () => {
      for (const plainer of ways) while ((await this.search.takePlans(plainer(this.plan, this.found.special))) >= 0);
    });
  }
}

/** Has it few named choices, and leaves nothing else to chance? */
function isAllNamed(repro: Repro): boolean {
  return repro.others === 'dull' && namedChoices(repro) <= NAMED_MAX;
}
