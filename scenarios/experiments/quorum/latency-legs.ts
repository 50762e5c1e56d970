import { Choices } from '../../../engine/random/choices.js';
import { compileDistribution } from '../../../engine/random/distribution.js';
import type { Distribution, Micros } from '../../../engine/index.js';

/**
 * The one-way latencies in the WARS model: the write to a replica, its acknowledgement, the read request, and its
 * response (Bailis et al., VLDB 2012, section 4.1).
 */
export interface LatencyLegs {
  readonly w: Distribution;
  readonly a: Distribution;
  readonly r: Distribution;
  readonly s: Distribution;
}

/**
 * LinkedIn's Voldemort on SSDs, using the mixture that the authors fitted (Table 3). Rates are per ms and minima are in
 * ms.
 */
const SSD = mixture(0.0878, 1.66, 0.235, 10);
/** Writes take longer on spinning disks. */
const DISK_WRITE = mixture(0.62, 0.183, 1.05, 1.51);

function mixture(exponential: number, rate: number, min: number, alpha: number): Distribution {
  return {
    mixture: [
      { weight: exponential, of: { exponential: { mean: 1_000 / rate } } },
      { weight: 1 - exponential, of: { pareto: { min: min * 1_000, alpha } } },
    ],
  };
}

export const LNKD_SSD: LatencyLegs = { w: SSD, a: SSD, r: SSD, s: SSD };
export const LNKD_DISK: LatencyLegs = { ...LNKD_SSD, w: DISK_WRITE };

/**
 * Samples the paper's model (section 4.1) directly, without running a protocol. A write completes when the W-th
 * acknowledgement arrives. A read that starts `t` after that point sees the write if at least one of the first R
 * responses comes from a replica that had already received the write.
 *
 * @param ts the delays between the write's acknowledgement and the read, in ascending order.
 * @returns the fraction of reads that see the write, for each delay.
 */
export function modelVisibility(
  legs: LatencyLegs,
  { n, r, w }: { readonly n: number; readonly r: number; readonly w: number },
  ts: readonly Micros[],
  samples: number,
  seed: string,
): number[] {
  const choices = new Choices(seed);
  const stream = choices.stream('pbs', 'model', 0);
  const samplers = [legs.w, legs.a, legs.r, legs.s].map((leg) => compileDistribution(leg));
  const draw = (): number[][] =>
    Array.from({ length: n }, () => samplers.map((leg) => leg.sample(choices.draw(stream))));
  const found = ts.map(() => 0);
  for (let i = 0; i < samples; i++) {
    const replicas = draw();
    const done = replicas.map(([write, acknowledge]) => write! + acknowledge!).sort((a, b) => a - b)[w - 1]!;
    const asked = replicas.toSorted((a, b) => a[2]! + a[3]! - (b[2]! + b[3]!)).slice(0, r);
    for (const [at, t] of ts.entries()) if (asked.some(([write, , read]) => done + t + read! >= write!)) found[at]!++;
  }
  return found.map((hits) => hits / samples);
}
