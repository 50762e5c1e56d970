import type { Period } from '../../../harness/load/service-sample.js';
import { periodsWithout, unitedPeriods } from '../../../harness/timeline/periods.js';
import { Resolutions } from './resolutions.js';

/** Collects the periods in which each node was observed. A node without any entry counts as observed throughout. */
export class ObservedTime {
  readonly resolutions: Resolutions = new Resolutions();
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
