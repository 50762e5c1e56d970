import { isServed } from '../../../engine/clients/is-served.js';
import type { HistoryEvent, Micros } from '../../../engine/index.js';
import { sumOf } from '../../../harness/statistics.js';
import type { ServiceOutage, ServiceSummary } from '../../../harness/timeline/service-summary.js';

/** Tells the wait for a run's first election, which no fault causes, from its outages. All times are true times. */
export class StartUp {
  private beginsWithFault = false;
  private firstChangeAt: Micros = Infinity;
  /** By group. The entry under `undefined` is for the whole system. */
  private readonly firstServedAt = new Map<number | undefined, Micros>();

  /** @param settlingTime the time after the first served request in which rival candidates may still depose the leader */
  constructor(private readonly settlingTime: Micros) {}

  /** Call this when a fault begins or ends. */
  noteFault(time: Micros): void {
    if (time === 0) this.beginsWithFault = true;
    else this.firstChangeAt = Math.min(this.firstChangeAt, time);
  }

  noteOperation(event: HistoryEvent, group: number, time: Micros): void {
    if (!isServed(event) || this.firstServedAt.has(group)) return;
    if (this.firstServedAt.size === 0) this.firstServedAt.set(undefined, time);
    this.firstServedAt.set(group, time);
  }

  /**
   * Removes the outages that began during the start-up, and ended without a change of the faults. If the first fault came
   * during such an outage, the rest of the outage counts.
   */
  trimmed(outages: readonly ServiceOutage[], group: number | undefined): ServiceOutage[] {
    const { firstChangeAt } = this;
    const settledAt = (this.firstServedAt.get(group) ?? -Infinity) + this.settlingTime;
    return outages.flatMap((outage) => {
      const { from, to, recovery } = outage;
      if (from >= Math.min(settledAt, firstChangeAt) || recovery === null) return outage;
      if (to <= firstChangeAt) return [];
      if (this.beginsWithFault) return outage;
      const length = to - firstChangeAt;
      return { from: firstChangeAt, to, length, count: 1, recovery: Math.min(recovery, length) };
    });
  }

  trimmedService(service: ServiceSummary, group: number | undefined): ServiceSummary {
    const outages = this.trimmed(service.outages, group);
    const downtime = sumOf(outages, ({ from, to }) => to - from);
    return { ...service, outages, servedTime: 1 - downtime / (service.to - service.from) };
  }
}
