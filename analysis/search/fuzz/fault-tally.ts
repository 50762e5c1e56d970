import { familyOf } from '../../../engine/faults/fault.js';
import type { Fault, FaultFamily, RunResult } from '../../../engine/index.js';
import { whyNeverInjected, whyNoPacketMatched, type Scenario, type SwarmPlan } from '../../../harness/search-entry.js';

/** The heading under which a fault is counted. An upgrade changes no member, so it is not counted with its family. */
export type FaultGroup = FaultFamily | 'upgrade';

/** The number of faults that were injected for one seed. */
export interface FaultOutcome {
  /**
   * One entry for each fault that the scenario declares, in order. The entry says how many times the fault was injected
   * and, if it was never injected, why not.
   */
  readonly own: readonly { readonly family: FaultGroup; readonly struck: number; readonly why?: string }[];
  /**
   * One entry for each family of faults that swarm testing may enable. The entry says how many such faults were
   * generated for this seed, and how many times they were injected.
   */
  readonly swarm: Readonly<Partial<Record<FaultGroup, FamilyCount>>>;
}

export interface FamilyCount {
  readonly planned: number;
  readonly struck: number;
}

/** The number of faults that were injected during a campaign. */
export interface FaultTotals {
  /** The number of injections for each fault family. */
  readonly struck: Readonly<Record<string, number>>;
  /** Descriptions of the faults that no run injected, and that the campaign therefore did not test. */
  readonly neverStruck: readonly string[];
}

/** The outcome of a run without faults. */
export const NO_FAULTS: FaultOutcome = { own: [], swarm: {} };

export function faultOutcome(scenario: Scenario, swarm: SwarmPlan, result: RunResult): FaultOutcome {
  const planned = scenario.faults ?? [];
  const own = planned.map((fault, number) => {
    const struck = result.strikes[number] ?? 0;
    const family = groupOf(fault, familyOf(fault));
    const unmatched = whyNoPacketMatched(fault, result);
    if (unmatched !== null) return { family, struck: 0, why: unmatched };
    return struck > 0 ? { family, struck } : { family, struck, why: whyNeverInjected(number, fault, result) };
  });
  const counts: Partial<Record<FaultGroup, FamilyCount>> = {};
  // The family `membership` draws only restarts, so it would always seem untried.
  for (const family of swarm.allowed) if (family !== 'membership') counts[family] = { planned: 0, struck: 0 };
  swarm.drawn.forEach((drawn, i) => {
    const family = groupOf(swarm.added.faults?.[i], drawn);
    const { planned: before = 0, struck = 0 } = counts[family] ?? {};
    counts[family] = { planned: before + 1, struck: struck + (result.strikes[planned.length + i] ?? 0) };
  });
  return { own, swarm: counts };
}

/** A restart counts as a crash, even if the family `membership` has drawn it. */
function groupOf(fault: Fault | undefined, family: FaultFamily): FaultGroup {
  if (fault?.do === 'restart') return 'crash';
  return fault?.do === 'upgrade' ? 'upgrade' : family;
}

/** Accumulates fault counts from individual seeds or from other tallies. */
export class FaultTally {
  private readonly own: { family: FaultGroup; struck: number; why: string }[] = [];
  private readonly swarm = new Map<FaultGroup, FamilyCount>();

  take({ own, swarm }: FaultOutcome): void {
    own.forEach(({ family, struck, why }, i) => {
      const total = (this.own[i] ??= { family, struck: 0, why: why ?? '' });
      total.struck += struck;
    });
    for (const [family, { planned, struck }] of Object.entries(swarm) as [FaultGroup, FamilyCount][]) {
      const before = this.swarm.get(family) ?? { planned: 0, struck: 0 };
      this.swarm.set(family, { planned: before.planned + planned, struck: before.struck + struck });
    }
  }

  /** Returns the totals in the same form as the outcome of a single seed. */
  sum(): FaultOutcome {
    return { own: this.own.map((fault) => ({ ...fault })), swarm: Object.fromEntries(this.swarm) };
  }

  totals(): FaultTotals {
    const struck: Record<string, number> = {};
    const neverStruck: string[] = [];
    const count = (family: FaultGroup, times: number): void => {
      if (times > 0) struck[family] = (struck[family] ?? 0) + times;
    };
    this.own.forEach(({ family, struck: times, why }, i) => {
      count(family, times);
      if (times === 0) neverStruck.push(`fault ${i + 1} of the scenario (${family}): ${why}`);
    });
    const undrawn: string[] = [];
    for (const [family, { planned, struck: times }] of this.swarm) {
      count(family, times);
      // A family of faults counts as tested if one was injected, whether it came from the scenario or from swarm
      // testing.
      if (struck[family] !== undefined) continue;
      if (planned === 0) undrawn.push(family);
      else neverStruck.push(`${family}: drawn ${planned}×, but never injected`);
    }
    if (undrawn.length > 0) neverStruck.push(`${undrawn.join(', ')}: not drawn by any seed`);
    const sorted = Object.entries(struck).sort(([a], [b]) => (a < b ? -1 : 1));
    return { struck: Object.fromEntries(sorted), neverStruck };
  }
}
