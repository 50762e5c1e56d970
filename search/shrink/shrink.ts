import type { Fault, Micros } from '../../engine/index.js';
import type { RunPlan } from '../../scenarios/index.js';
import type { Repro } from '../repro/repro.js';
import { ddmin } from './ddmin.js';
import { edit } from './edit.js';
import { fewerChoices, roundChoices } from './fewer-choices.js';
import { planEntries, entryCount, withEntries, withOption, type PlanEntry } from './plan-entries.js';
import { COARSE_SIMPLIFICATIONS, FINE_SIMPLIFICATIONS, roundEnd, type Simplification } from './simplify-plan.js';
import { pauseInsteadOfWork } from './pause-instead-of-work.js';
import { withoutIdleTimes } from './idle-times.js';
import { asNetworkSetting, mergedLinks } from './merged-links.js';
import { mergedStops } from './merged-stops.js';
import { sequentialPlans } from './sequential-plans.js';
import { takeEarlierFailure, takeSeed } from './other-seeds.js';
import { oneKey } from './simplify-arguments.js';
import { SPARE, Walk } from './walk.js';
import { Workers, type ShrinkHost } from './workers.js';
import type { WrittenOut } from './explicit-plan.js';
import { OVERRIDES_MAX, overrideCount, Search, type ShrinkOptions, type ShrinkState } from './search.js';

const ROUNDS_MAX = 4;
/** A plan with at most this many faults and operations is easy to read. */
const FEW = 12;
/** The number of chunks in the first, coarse ddmin pass. */
const COARSE = 8;
const ENDS: ReadonlySet<Fault['do']> = new Set(['heal', 'restart', 'resume', 'start']);
const SMALL: readonly number[] = [1, 2, 5, 10];
/**
 * The number of seeds to try for each plan. Removing an operation changes the latencies of later messages, so the
 * smaller plan might fail only with a different seed.
 */
const SEEDS_PER_PLAN = 4;
/**
 * If at least this many faults and operations remain, the failure is assumed to depend on timing, and each plan is
 * tried with more seeds.
 */
const TIMING_DEPENDENT = 8;
const SEEDS_IF_TIMING_DEPENDENT = 16;
/**
 * If at least this many faults and operations remain, some of them may be there only to reach a threshold in the
 * protocol or to let time pass.
 */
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
  const found = await takeExplicitPlan(search);
  if (found !== null) await new Shrinker(search, found).shrink();
  await workers.idle();
  search.preferReadable();
  return search.state();
}

/**
 * Switches to an explicit plan, in which every random or event-triggered fault and operation is given the time and
 * nodes that it had in the failing run. If the run no longer fails with that plan, tries plans that keep more of the
 * original randomness.
 *
 * @returns null if the search ended before it accepted a plan
 */
async function takeExplicitPlan(search: Search): Promise<WrittenOut | null> {
  const { plan, drawn } = await search.writeOut();
  const isSeeded = search.best.others !== 'dull' && !search.outcome.isMissing;
  if (isSeeded && entryCount({ plan }) > FEW) await takeEarlierFailure(search, drawn);
  const found = await search.writeOut();
  const lists = [found.plan.faults!, found.afterEvents, drawn.faults!];
  const plans = [...lists.map((faults) => ({ ...found.plan, faults })), found.drawn];
  await search.take(plans.map((one) => search.withPlan(one)));
  return search.best.plan === undefined ? null : { ...found, plan: { ...search.best.plan, until: plan.until } };
}

class Shrinker {
  /** For a liveness violation, how long the system had to recover in the original run. */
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
    await this.requireMajority();
    search.seedsPerPlan = SEEDS_PER_PLAN;
    await this.coarsePass();
    if (this.size > FEW) await this.lowerCounts();
    if (!this.hasRandomWorkload && (this.size >= SEVERAL || this.hasRepeatingFault)) await this.pinnedTimesPass();
    if (this.size > FEW && search.best.others !== 'dull') await this.coarsePassWithTriggers();
    if (this.size > FEW) await this.lowerCountsAndRemove();
    if (this.size > FEW && !search.outcome.isMissing) await this.walk.downTo(TIMING_DEPENDENT);
    await this.structuralPass();
    if (this.size >= TIMING_DEPENDENT) search.seedsPerPlan = SEEDS_IF_TIMING_DEPENDENT;
    if (search.state().operations >= SEVERAL) await this.lowerCountsAndRemove();
    await this.sequentialPass();
    await this.finePass();
    await this.randomWalkPass();
    await this.restoreEndTime();
  }

  private async coarsePass(): Promise<void> {
    await this.endSooner();
    await this.simplify(COARSE_SIMPLIFICATIONS);
    await this.removeEntries(COARSE);
  }

  /**
   * Repeats the coarse pass, this time with the original event-triggered faults. This helps when the plan is still
   * large. A crash that is scheduled for a fixed time in order to interrupt a disk write will miss the write as soon as
   * any earlier fault or operation is removed, whereas a crash triggered by the write will not.
   */
  private async coarsePassWithTriggers(): Promise<void> {
    const { search, size } = this;
    const { plan, uponEvents: faults } = this.found;
    const before = search.checkpoint();
    if (faults === null || (await search.take([{ ...this.first, plan: { ...plan, faults } }])) < 0) return;
    await this.coarsePass();
    if (this.size >= size) search.restore(before);
  }

  /**
   * Shrinks a failure that depends on timing. Removing an operation normally shifts all later random choices, so that
   * few candidates still fail. This pass pins each operation and each random choice to its original time, which allows
   * unrelated faults and operations to be removed.
   */
  private async pinnedTimesPass(): Promise<void> {
    const { search } = this;
    search.matchesByTime = true;
    await this.expandRepeatingFaults();
    await this.pinOperationTimes();
    if (this.size > FEW) await this.simplify([oneKey]);
    await this.removeEntries();
    if (this.size > FEW) await this.lowerCountsAndRemove();
    search.matchesByTime = false;
    if (this.size <= FEW) await takeSeed(search, this.found.plan.until);
    await withoutIdleTimes(this.search);
    await this.endSooner();
    if (overrideCount(search.best) > OVERRIDES_MAX) await fewerChoices(search);
  }

  private async structuralPass(): Promise<void> {
    const { search } = this;
    await this.repeatWhileShrinking(async () => {
      await this.endSooner();
      await this.simplify(COARSE_SIMPLIFICATIONS);
      await this.removeEntries();
      if (!search.outcome.isMissing) await this.simplify([pauseInsteadOfWork(search.outcome.at)]);
      await this.simplify([mergedLinks, mergedStops]);
    });
  }

  /**
   * Shrinks the plan with a random walk. The walk produces irregular times and many overridden choices, so the result
   * is kept only if it is smaller than before and still readable.
   */
  private async randomWalkPass(): Promise<void> {
    const { search, size } = this;
    const before = search.checkpoint();
    await this.walk.downTo(SEVERAL - 1);
    if (this.size < size) {
      search.seedsPerPlan = SEEDS_PER_PLAN;
      await this.removeEntries();
      await this.finePass();
    }
    if (this.size >= size || (isFullyExplicit(before.best) && !isFullyExplicit(search.best))) search.restore(before);
  }

  /**
   * Tries plans in which operations and faults happen one at a time and all random choices take their default values.
   */
  private async sequentialPass(): Promise<void> {
    const { search } = this;
    const { best, outcome } = search;
    if (outcome.isMissing) return;
    const { script = [], faults = [] } = (await search.writeOut()).plan;
    const plans = sequentialPlans({ ...this.plan, script, faults });
    await search.take(plans.map((plan) => ({ ...best, plan, others: 'dull', overrides: {} })));
  }

  /**
   * Makes a second attempt to expand repeating faults into individual faults, since a single entry may represent sixty
   * crashes. The first attempt, in `takeExplicitPlan`, can fail if the expansion changes the course of the run.
   */
  private async expandRepeatingFaults(): Promise<void> {
    const { search } = this;
    if (!this.hasRepeatingFault) return;
    const { plan, afterEvents, uponEvents } = await search.writeOut();
    const lists = [plan.faults!, afterEvents, ...(uponEvents === null ? [] : [uponEvents])];
    await search.takePlans(lists.map((faults) => ({ ...this.plan, faults })));
  }

  /**
   * True if clients still generate random operations. Such a run makes thousands of random choices, which cannot be
   * eliminated by removing operations from the plan.
   */
  private get hasRandomWorkload(): boolean {
    return (this.plan.clients?.operations.length ?? 0) > 0;
  }

  private get hasRepeatingFault(): boolean {
    return this.plan.faults?.some(({ times = 1 }) => times > 1) === true;
  }

  private async pinOperationTimes(): Promise<void> {
    const { search } = this;
    const { script } = (await search.writeOut()).plan;
    if (script !== undefined) await search.takePlans([{ ...this.plan, script }]);
  }

  private async finePass(): Promise<void> {
    this.search.seedsPerPlan = 1;
    await this.repeatWhileShrinking(async () => {
      await this.endSooner();
      if (!this.hasRandomWorkload) await fewerChoices(this.search);
      await this.removeEntries();
      await withoutIdleTimes(this.search);
      if (!this.search.outcome.isMissing) await this.simplify([asNetworkSetting]);
      await this.simplify(FINE_SIMPLIFICATIONS);
      await roundChoices(this.search);
      await this.restoreOptions();
    });
    await takeSeed(this.search, this.found.plan.until);
  }

  /**
   * Restores the original end time, so that the repro runs for long enough to pass once the bug is fixed. This does not
   * make the failing run any longer, because it stops at the violation. Faults are also shortened so that they end just
   * after the violation, which gives the system a chance to recover.
   */
  private async restoreEndTime(): Promise<void> {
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
  private async repeatWhileShrinking(change: () => Promise<void>): Promise<void> {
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
    return entryCount(this.search.best);
  }

  /**
   * Reduces protocol options that are thresholds. For example, if a protocol takes a snapshot every 100 entries,
   * reaching the snapshot code requires either 100 operations or a lower threshold.
   */
  private async lowerCounts(): Promise<void> {
    const { search } = this;
    // Try more seeds than usual. Changing an option alters the whole run, so few seeds will still fail, but finding one
    // that does shrinks the plan far more than removing a single operation would.
    const { seedsPerPlan } = search;
    search.seedsPerPlan = SEEDS_IF_TIMING_DEPENDENT;
    for (const [name, value] of Object.entries(this.found.counts)) {
      const { plan } = this;
      const smaller = SMALL.filter((number) => number < value);
      await search.takePlans(smaller.map((number) => withOption(plan, name, number)));
    }
    search.seedsPerPlan = seedsPerPlan;
  }

  private async lowerCountsAndRemove(): Promise<void> {
    const { best } = this.search;
    await this.lowerCounts();
    if (this.search.best !== best) await this.removeEntries();
  }

  /** Restores the original protocol options if the shrunken plan still fails with them. */
  private async restoreOptions(): Promise<void> {
    const { options: smaller, ...rest } = this.plan;
    const { options } = this.found.plan;
    if (JSON.stringify(smaller) !== JSON.stringify(options))
      await this.search.takePlans([{ ...rest, ...(options && { options }) }]);
  }

  /**
   * For a liveness violation, marks the plan as `survivable`, so that a candidate counts as failing only if a majority
   * of the nodes was available.
   */
  private async requireMajority(): Promise<void> {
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
  private async removeEntries(parts = Infinity): Promise<void> {
    const { search, plan } = this;
    const faults = plan.faults ?? [];
    // For a liveness violation, keep the entries that end a fault, such as a heal or a restart. Without them, the fault
    // would last forever.
    const needed = search.outcome.isMissing ? faults.filter((fault) => ENDS.has(fault.do)) : [];
    const all = planEntries(plan).filter((one) => !needed.includes(one as Fault));
    const first = (lists: readonly (readonly PlanEntry[])[]): Promise<number> =>
      search.takePlans(lists.map((list) => withEntries(plan, [...needed, ...list])));
    await search.checkingLast(() => ddmin(all, first, Math.max(1, Math.ceil(all.length / parts))));
  }

  /** Applies each simplification in turn, repeating it until none of its plans is accepted. */
  private async simplify(simplifications: readonly Simplification[]): Promise<void> {
    await this.search.checkingLast(async () => {
      for (const simplification of simplifications)
        while ((await this.search.takePlans(simplification(this.plan, this.found.special))) >= 0);
    });
  }
}

/** True if the repro overrides only a few random choices and uses the default for all the others. */
function isFullyExplicit(repro: Repro): boolean {
  return repro.others === 'dull' && overrideCount(repro) <= OVERRIDES_MAX;
}
