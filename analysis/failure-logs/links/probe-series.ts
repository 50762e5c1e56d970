import { median } from '../../../harness/statistics.js';
import { ascending } from '../ascending.js';
import { grown } from '../growing.js';
import { ZERO_IS_LOST_ABOVE_MS } from '../latency/latency-builder.js';
import { withoutCopies } from './late-copies.js';
import type { ProbeResult } from './probe-cells.js';
import type { Probes } from './probes.js';

/** More packets would hardly add evidence. */
const PACKETS_MAX = 1_000_000;

/** Collects the probes of one link, in any order. Each takes 28 bytes. */
export class ProbeSeries {
  length = 0;
  private times = new Float64Array(4);
  private losses = new Float64Array(4);
  private latenciesMs = new Float64Array(4);
  private packets = new Float32Array(4);

  add(time: number, { loss, latencyMs, packets }: ProbeResult): void {
    if (this.length === this.times.length) {
      this.times = grown(this.times);
      this.losses = grown(this.losses);
      this.latenciesMs = grown(this.latenciesMs);
      this.packets = grown(this.packets);
    }
    // Adding 0 turns −0 into 0. The radix sort would treat the bits of −0 as a large number.
    this.times[this.length] = time + 0;
    this.losses[this.length] = loss;
    this.packets[this.length] = packets >= 1 ? Math.min(packets, PACKETS_MAX) : NaN;
    this.latenciesMs[this.length++] = latencyMs;
  }

  /** Moves all probes to another series. */
  moveTo(other: ProbeSeries): void {
    const { times, losses, latenciesMs, packets } = this;
    for (let index = 0; index < this.length; index++)
      other.add(times[index]!, { loss: losses[index]!, latencyMs: latenciesMs[index]!, packets: packets[index]! });
    this.length = 0;
  }

  /**
   * Sorts the probes, drops copies, and joins those with equal times, such as the pings of one second or two metrics of one
   * probe.
   */
  sorted(): Probes {
    const order = ascending(this.times.subarray(0, this.length));
    const positive = this.latenciesMs.subarray(0, this.length).filter((latency) => latency > 0);
    const zeroIsLost = positive.length > 0 && median(positive) > ZERO_IS_LOST_ABOVE_MS;
    const times = new Float64Array(order.length);
    const losses = new Float64Array(order.length);
    const latenciesMs = new Float64Array(order.length);
    const packets = new Float32Array(order.length);
    let count = 0;
    let zeros = 0;
    let averaged = 0;
    for (let next = 0; next < order.length; count++) {
      const time = (times[count] = this.times[order[next]!]!);
      const probe = new JoinedProbe(zeroIsLost);
      for (; next < order.length && this.times[order[next]!] === time; next++) {
        const index = order[next]!;
        probe.add(this.losses[index]!, this.latenciesMs[index]!, this.packets[index]!);
      }
      if (probe.isZeroLost) zeros++;
      if (probe.isAveraged) averaged++;
      losses[count] = probe.loss;
      latenciesMs[count] = probe.latencyMs;
      packets[count] = probe.packets;
    }
    return withoutCopies({
      times: times.subarray(0, count),
      losses: losses.subarray(0, count),
      latenciesMs: latenciesMs.subarray(0, count),
      packets: packets.subarray(0, count),
      zeros,
      averaged,
    });
  }
}

/** The rows of a link that have one time. */
class JoinedProbe {
  private readonly losses = new Mean();
  private readonly latencies = new Mean();
  private hasZero = false;
  private packetsSum = 0;
  private packetsMax = 1;

  constructor(private readonly zeroIsLost: boolean) {}

  add(loss: number, latencyMs: number, packets: number): void {
    this.losses.add(loss);
    if (latencyMs === 0 && this.zeroIsLost) this.hasZero = true;
    else this.latencies.add(latencyMs);
    this.packetsSum += packets;
    this.packetsMax = Math.max(this.packetsMax, packets);
  }

  get isZeroLost(): boolean {
    return this.hasZero && this.losses.count + this.latencies.count === 0;
  }

  get isAveraged(): boolean {
    return this.losses.varies || this.latencies.varies;
  }

  get loss(): number {
    return this.losses.count === 0 ? Number(this.isZeroLost) : this.losses.value;
  }

  get latencyMs(): number {
    return this.loss === 1 ? NaN : this.latencies.value;
  }

  /** Rows that agree may be copies of one row, as in overlapping exports, so they are no further evidence. */
  get packets(): number {
    return this.loss > 0 && this.loss < 1 && this.packetsMax === 1 ? this.packetsSum : this.packetsMax;
  }
}

/** The mean of the values that are not NaN. */
class Mean {
  count = 0;
  varies = false;
  private sum = 0;
  private last = NaN;

  add(value: number): void {
    if (Number.isNaN(value)) return;
    this.varies ||= this.count > 0 && value !== this.last;
    this.last = value;
    this.sum += value;
    this.count++;
  }

  get value(): number {
    return this.sum / this.count;
  }
}
