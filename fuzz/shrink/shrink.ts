import type { Fault, Micros, ScriptedOperation } from '../../engine/index.js';
import type { RunPlan } from '../../scenarios/index.js';
import type { Repro } from '../repro.js';
import { withoutNeedless } from './delta.js';
import { fewerChoices, plainerChoices } from './fewer-choices.js';
import { BOLDLY, PLAINER, roundEnd, type Plainer } from './plainer.js';
import { idleInsteadOfBusy } from './idle-instead-of-busy.js';
import { withoutIdleTimes } from './idle-times.js';
import { mergedLinks } from './merged-links.js';
import { mergedStops } from './merged-stops.js';
import { oneByOne } from './one-by-one.js';
import { OtherLuck, SPARE } from './other-luck.js';
import { oneKey } from './plainer-arguments.js';
import { Workers, type ShrinkHost } from './workers.js';
import type { WrittenOut } from './written-out.js';
import { happeningsOf, NAMED_MAX, namedChoices, Search, type ShrinkOptions, type ShrinkState } from './search.js';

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

type Happening = { readonly fault: Fault } | { readonly operation: ScriptedOperation };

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
  await new Shrinker(search).shrink();
  await workers.idle();
  search.endReadably();
  return search.state();
}

class Shrinker {
  /** The plan as it was found. */
  private found: RunPlan | undefined;
  /** Where something is missing: so long the system had for it in the run that was found. */
  private recovery: Micros = 0;
  private luck: OtherLuck | null = null;
  private special: readonly string[] = [];
  /** As it was found, with faults upon events where some struck so. */
  private uponEvents: Repro | null = null;

  constructor(private readonly search: Search) {}

  async shrink(): Promise<void> {
    const { search } = this;
    const numbers = await this.writeOut();
    this.found = search.best.plan;
    this.luck = this.found === undefined ? null : new OtherLuck(search, this.found);
    this.recovery = search.outcome.at - search.outcome.peaceFrom;
    await this.staySurvivable();
    search.rolls = ROLLS;
    await this.roughly();
    if (this.size > FEW) await this.smallerNumbers(numbers);
    if (!this.clientsDraw && (this.size >= SEVERAL || this.strikesAgain)) await this.keepingTimes();
    if (this.size > FEW && search.best.others !== 'dull') await this.roughlyUponEvents();
    await this.whileItHelps(async () => {
      await this.endSooner();
      await this.plainer(BOLDLY);
      await this.leaveOut();
      if (!search.outcome.isMissing) await this.plainer([idleInsteadOfBusy(search.outcome.at)]);
      await this.plainer([mergedLinks, mergedStops]);
    });
    if (this.size >= STUBBORN) search.rolls = ROLLS_OF_STUBBORN;
    if (search.state().operations >= SEVERAL) {
      await this.smallerNumbers(numbers);
      await this.leaveOut();
    }
    const [rough, rolls] = [search.now(), search.rolls];
    await this.oneByOne();
    await this.finely();
    if (this.size >= SEVERAL) {
      const [fine, size] = [search.now(), this.size];
      search.backTo(rough);
      search.rolls = rolls;
      await this.leaveOutPastimes();
      if (this.size < size) await this.finely();
      if (this.size >= size) search.backTo(fine);
    }
    await this.luck?.takeSeed();
    await this.withOtherLuck();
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
    const { search, uponEvents, size } = this;
    const before = search.now();
    if (uponEvents === null || (await search.take([uponEvents])) < 0) return;
    await this.roughly();
    if (this.size >= size) search.backTo(before);
  }

  /**
   * Where a failure takes luck, each operation that is left out changes the choices after it, and few plans fail. So each operation keeps the time
   * at which it was asked, and each choice the time at which it was made: then all can go that has no part in the failure.
   */
  private async keepingTimes(): Promise<void> {
    const { search } = this;
    if (search.best.plan === undefined) return;
    search.keepsTimes = true;
    await this.asStruck();
    await this.asTimed();
    if (this.size > FEW) await this.plainer([oneKey]);
    await this.leaveOut();
    search.keepsTimes = false;
    if (this.size <= FEW) await this.luck?.takeSeed();
    await withoutIdleTimes(this.search);
    await this.endSooner();
    if (namedChoices(search.best) > NAMED_MAX) await fewerChoices(search);
  }

  /** With other luck, the failure may do with a part of its plan. */
  private async withOtherLuck(): Promise<void> {
    const { search } = this;
    while (this.size >= SEVERAL) {
      const [before, size] = [search.now(), this.size];
      if ((await this.luck?.takePart()) !== true) return;
      search.rolls = ROLLS;
      await this.leaveOut();
      await this.finely();
      if (this.size >= size || (before.best.others === 'dull' && search.best.others !== 'dull')) search.backTo(before);
    }
  }

  /** Without any chance, and with nothing that happens at the same time by chance. */
  private async oneByOne(): Promise<void> {
    const { search } = this;
    const { best, outcome } = search;
    if (best.plan === undefined || outcome.isMissing) return;
    const { script = [], faults = [] } = (await search.writeOut()).plan;
    const plans = oneByOne({ ...best.plan, script, faults });
    await search.take(plans.map((plan) => ({ ...best, plan, others: 'dull', overrides: {} })));
  }

  /** Faults that could not be written out at first, as the run then went another way: one line may stand for sixty crashes. */
  private async asStruck(): Promise<void> {
    const { search } = this;
    if (!this.strikesAgain) return;
    const { plan, afterEvents, uponEvents } = await search.writeOut();
    const lists = [plan.faults!, afterEvents, ...(uponEvents === null ? [] : [uponEvents])];
    await search.takePlans(lists.map((faults) => ({ ...search.best.plan!, faults })));
  }

  /** Then a run has thousands of choices that cannot be left out with an operation. */
  private get clientsDraw(): boolean {
    return (this.search.best.plan?.clients?.operations.length ?? 0) > 0;
  }

  private get strikesAgain(): boolean {
    return this.search.best.plan?.faults?.some(({ times = 1 }) => times > 1) === true;
  }

  private async asTimed(): Promise<void> {
    const { search } = this;
    const { script } = (await search.writeOut()).plan;
    if (script !== undefined) await search.takePlans([{ ...search.best.plan!, script }]);
  }

  private async finely(): Promise<void> {
    this.search.rolls = 1;
    await this.whileItHelps(async () => {
      await this.endSooner();
      if (!this.clientsDraw) await fewerChoices(this.search);
      await this.leaveOut();
      await withoutIdleTimes(this.search);
      await this.plainer(PLAINER);
      await plainerChoices(this.search);
      await this.usualOptions();
    });
  }

  /**
   * A run ends where it fails, whenever it was to end. Without the fault it then has the time that it needs, and peace: no fault goes on for
   * much longer than to the failure.
   */
  private async timeAfterwards(): Promise<void> {
    const { search, found } = this;
    const { best, outcome } = search;
    if (best.plan === undefined || found === undefined) return;
    const plan = { ...best.plan, until: found.until };
    const { faults = [] } = plan;
    const ended = [100_000, 10_000, 1_000, 1].map((unit) => {
      const end = Math.ceil(outcome.at / unit) * unit;
      return faults.map((fault) => {
        const { at = 0 } = fault;
        return fault.for === undefined || at + fault.for <= end || at >= end ? fault : { ...fault, for: end - at };
      });
    });
    const peaceful = outcome.isMissing ? [] : ended.map((faults) => ({ ...plan, faults }));
    await search.takePlans([...peaceful, plan, ...roundEnd(best.plan)]);
  }

  /** Again and again, for as long as the repro gets shorter. */
  private async whileItHelps(change: () => Promise<void>): Promise<void> {
    const length = (): number =>
      JSON.stringify({ ...this.search.best, plan: { ...this.search.best.plan, until: 0 } }).length;
    for (let round = 0; round < ROUNDS_MAX; round++) {
      const before = length();
      await change();
      if (length() >= before) return;
    }
  }

  private get size(): number {
    return happeningsOf(this.search.best);
  }

  /**
   * Gives every fault and operation, drawn or triggered, the time and the nodes that it had.
   *
   * @returns the protocol's options that are numbers
   */
  private async writeOut(): Promise<Readonly<Record<string, number>>> {
    const { search } = this;
    const { plan, numbers, special, asked, afterEvents, uponEvents } = await search.writeOut();
    this.special = special;
    const added = new Set(['nodes', 'options', 'faults', 'script', 'network', 'disk']);
    const rest = Object.fromEntries(Object.entries(search.best).filter(([field]) => !added.has(field)));
    const plans = [plan, { ...plan, faults: afterEvents }, { ...plan, faults: asked }];
    const withPlan = (one: RunPlan): Repro => ({ ...(rest as unknown as Repro), plan: one });
    await search.take(plans.map(withPlan));
    this.uponEvents = uponEvents === null ? null : withPlan({ ...plan, faults: uponEvents });
    return numbers;
  }

  /**
   * A protocol that does something after every hundred entries needs a hundred operations to show it, or a smaller number among its options.
   * Other numbers stay, as some of them make it safe: the sizes of quorums, or the most that clocks drift.
   */
  private async smallerNumbers(numbers: Readonly<Record<string, number>>): Promise<void> {
    // Another number makes another run, which fails only with luck; and it saves more than any single operation.
    const { rolls } = this.search;
    this.search.rolls = ROLLS_OF_STUBBORN;
    for (const [name, value] of Object.entries(numbers)) {
      const { plan } = this.search.best;
      if (plan === undefined || !/(After|Every|PerAppendMax|RoundsMax)$/.test(name)) continue;
      const smaller = SMALL.filter((number) => number < value);
      await this.search.takePlans(smaller.map((number) => ({ ...plan, options: { ...plan.options, [name]: number } })));
    }
    this.search.rolls = rolls;
  }

  /** The few operations that are left may do without the smaller numbers. */
  private async usualOptions(): Promise<void> {
    const { plan } = this.search.best;
    if (plan === undefined || JSON.stringify(plan.options) === JSON.stringify(this.found?.options)) return;
    const { options: _, ...rest } = plan;
    await this.search.takePlans([{ ...rest, ...(this.found?.options && { options: this.found.options }) }]);
  }

  /**
   * Operations may be there only to pass the time: one client's wait for each other, and a fault has to strike in the middle of one. Where each has
   * the time at which it was asked, or the fault strikes upon the first event of its kind, the others can go.
   */
  private async leaveOutPastimes(): Promise<void> {
    const { search } = this;
    const asTimed = ({ plan }: WrittenOut): RunPlan[] => [
      { ...search.best.plan!, ...(plan.script && { script: plan.script }) },
    ];
    const uponEvents = ({ uponFirstEvents }: WrittenOut): RunPlan[] =>
      uponFirstEvents.map((faults) => ({ ...search.best.plan!, faults }));
    for (const others of [asTimed, uponEvents]) {
      const [before, size] = [search.now(), this.size];
      if ((await search.takePlans(others(await search.writeOut()))) < 0) continue;
      await this.leaveOut();
      if (this.size >= size) search.backTo(before);
    }
  }

  /** Where nothing happens that should, a majority must have been able to do it. */
  private async staySurvivable(): Promise<void> {
    const { best, outcome } = this.search;
    if (best.plan !== undefined && outcome.isMissing) await this.search.takePlans([{ ...best.plan, survivable: true }]);
  }

  private async endSooner(): Promise<void> {
    const { plan } = this.search.best;
    const { at, isMissing, peaceFrom } = this.search.outcome;
    const end = isMissing ? peaceFrom + this.recovery + SPARE : at;
    const ends = [end, end + 1, end + 1_000];
    if (plan === undefined) return;
    await this.search.takePlans(ends.filter((until) => until < plan.until).map((until) => ({ ...plan, until })));
  }

  /** Fewer operations and faults. @param parts how finely they are divided */
  private async leaveOut(parts = Infinity): Promise<void> {
    const { best, outcome } = this.search;
    const { plan } = best;
    if (plan === undefined) return;
    const faults = plan.faults ?? [];
    // Without what ends a fault, that would last for ever.
    const needed = outcome.isMissing ? faults.filter((fault) => ENDS.has(fault.do)) : [];
    const all: Happening[] = [
      ...faults.filter((fault) => !needed.includes(fault)).map((fault) => ({ fault })),
      ...(plan.script ?? []).map((operation) => ({ operation })),
    ];
    await withoutNeedless(
      all,
      (lists) =>
        this.search.takePlans(
          lists.map((list) => ({
            ...plan,
            faults: [...needed, ...list.flatMap((one) => ('fault' in one ? [one.fault] : []))],
            script: list.flatMap((one) => ('operation' in one ? [one.operation] : [])),
          })),
        ),
      Math.max(1, Math.ceil(all.length / parts)),
    );
  }

  /** Plainer in one respect after the other. */
  private async plainer(ways: readonly Plainer[]): Promise<void> {
    for (const plainer of ways) {
      for (let { plan } = this.search.best; plan !== undefined; { plan } = this.search.best)
        if ((await this.search.takePlans(plainer(plan, this.special))) < 0) break;
    }
  }
}
