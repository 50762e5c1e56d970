import { getOrInsert } from '../../collections/maps.js';
import { isServed } from '../../engine/clients/is-served.js';
import type { HistoryEvent, Micros } from '../../engine/index.js';
import type { Period } from '../check/service-sample.js';
import { mean } from '../statistics.js';
import { RequestTally } from './request-tally.js';
import type { TimeScale } from './time-scale.js';

/**
 * Measures the service for a slice of the requests, such as the writes, or the requests from one site. The slice is down
 * from the start of a request that is not served until its next served request. Silences would mislead here: while all
 * clients wait for writes, no read is served, although reads are possible.
 */
export class SliceMeter {
  readonly successes = new RequestTally();
  private readonly groups = new Map<number, GroupMeter>();

  constructor(private readonly scale: TimeScale) {}

  note(event: HistoryEvent, group: number): void {
    getOrInsert(this.groups, group, () => new GroupMeter(this.scale, this.successes)).note(event);
  }

  /** Returns the fraction of the true time in which the slice was not down, averaged over the groups of nodes. */
  uptime(periodUnderLoad: Period): number {
    return mean(Array.from(this.groups.values(), (meter) => meter.uptime(periodUnderLoad)));
  }
}

class GroupMeter {
  private readonly startedAt = new Map<HistoryEvent['process'], Micros>();
  private lastServed: Micros = 0;
  private downSince: Micros | null = null;
  private downtime: Micros = 0;
  /** A short sample may have no request of this slice, so only mixed samples are measured. The others apply to all slices. */
  private readonly mixedScale: TimeScale;

  /** @param successes receives the successful requests */
  constructor(
    private readonly scale: TimeScale,
    private readonly successes: RequestTally,
  ) {
    this.mixedScale = scale.limitedTo('mixed');
  }

  note(event: HistoryEvent): void {
    const { type, process, time } = event;
    if (type === 'invoke') return void this.startedAt.set(process, time);
    const period = { from: this.startedAt.get(process) ?? time, to: time, isServed: isServed(event) };
    this.startedAt.delete(process);
    if (!period.isServed) {
      this.downSince ??= Math.max(period.from, this.lastServed);
      return;
    }
    this.downtime += this.openDowntime(time);
    this.downSince = null;
    this.lastServed = time;
    if (type === 'ok')
      this.successes.add({
        from: period.from,
        to: time,
        isServed: true,
        outcome: type,
        weight: this.scale.weightOfRequest(period),
      });
  }

  uptime(period: Period): number {
    const whole = this.scale.truePeriod(period);
    const skippedWhileDown = this.scale.limitedTo('down').trueTime(period.to) - period.to;
    const downtime = this.downtime + this.openDowntime(period.to) + skippedWhileDown;
    return Math.max(0, 1 - downtime / (whole.to - whole.from));
  }

  private openDowntime(now: Micros): Micros {
    return this.downSince === null ? 0 : this.mixedScale.trueTime(now) - this.mixedScale.trueTime(this.downSince);
  }
}
