import { counted } from '../../../checkers/values.js';
import type { Period } from '../../../harness/load/service-sample.js';
import { periodsWithout, unitedPeriods } from '../../../harness/timeline/periods.js';
import type { Outages } from '../outages.js';
import type { InputLog } from '../table/input-log.js';

/** Collects the periods in which each node was observed. A node without any entry counts as observed throughout. */
export class ObservedTime {
  /** The longest time between two samples that differ. */
  resolutionSeconds = 0;
  private readonly byNode = new Map<number, { readonly from: number; to: number }[]>();

  /** Adds a period, whose ends may be infinite. */
  add(node: number, from: number, to: number): void {
    const periods = this.byNode.get(node);
    if (periods !== undefined && to <= from) return;
    const last = periods?.at(-1);
    if (last !== undefined && last.from <= from && from <= last.to) last.to = Math.max(last.to, to);
    else if (periods === undefined) this.byNode.set(node, [{ from, to }]);
    else periods.push({ from, to });
  }

  /** Notes that a state has changed at some time between two samples that are this far apart. */
  changedWithin(seconds: number): void {
    this.resolutionSeconds = Math.max(this.resolutionSeconds, seconds);
  }

  /** Returns the other periods of the log, for each node that has any. */
  gapsIn(log: Period): Map<number, Period[]> {
    const gaps = new Map<number, Period[]>();
    for (const [node, periods] of this.byNode) {
      const own = periodsWithout([{ from: log.from, to: log.to }], unitedPeriods(periods));
      if (own.length > 0) gaps.set(node, own);
    }
    return gaps;
  }
}

/** Returns the parts of the gaps that no outage explains, by the name of their node. */
export function unobservedPeriods(
  gaps: ReadonlyMap<number, readonly Period[]>,
  outages: Outages,
  names: readonly string[],
): Map<string, Period[]> {
  const down = new Map<number, Period[]>(Array.from(gaps.keys(), (node) => [node, []]));
  for (let index = 0; index < outages.length && gaps.size > 0; index++)
    down.get(outages.node(index))?.push({ from: outages.from(index), to: outages.to(index) });
  const entries = Array.from(gaps, ([node, own]) => [names[node]!, periodsWithout(own, down.get(node)!)] as const);
  return new Map(entries.filter(([, periods]) => periods.length > 0));
}

export function noteUnobserved(unobserved: ReadonlyMap<string, readonly Period[]>, log: InputLog): void {
  if (unobserved.size === 0) return;
  log.note(
    `${counted(unobserved.size, 'node')}: unobserved for part of the time, which is neither up nor down; to assume a state, pass --missing up or --missing lost`,
  );
}
