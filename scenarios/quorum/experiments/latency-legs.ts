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

/** Yammer's Riak cluster, fitted in the same way. */
const YAMMER = mixture(0.018, 0.0217, 1.5, 3.8);
const YMMR: LatencyLegs = { w: mixture(0.061, 0.0028, 3, 3.35), a: YAMMER, r: YAMMER, s: YAMMER };

/** The paper's latency models, by the names that `--set` accepts. */
export const LATENCY_PRESETS: Readonly<Record<string, LatencyLegs>> = {
  'lnkd-ssd': LNKD_SSD,
  'lnkd-disk': LNKD_DISK,
  ymmr: YMMR,
};

/** The number of replicas, and the number of replies that a read and a write wait for. */
export interface Quorums {
  readonly n: number;
  readonly r: number;
  readonly w: number;
}

/** Samples of the model, in microseconds. Each list is in ascending order. */
export interface ModelSamples {
  /** The shortest delay after the write's acknowledgement at which the read would have seen the write. */
  readonly visibleAfter: Float64Array;
  readonly readLatencies: Float64Array;
  readonly writeLatencies: Float64Array;
}

/**
 * Samples the paper's model (section 4.1) directly, without running a protocol. A write completes when the W-th
 * acknowledgement arrives. A read that starts `t` after that point sees the write if at least one of the first R
 * responses comes from a replica that had already received the write.
 *
 * @param ties the order of responses that arrive in the same microsecond. The simulator delivers them as they were
 *   sent, which matters if latencies take only a few values. The paper's latencies are continuous, so it has no rule.
 */
export function sampleModel(
  legs: LatencyLegs,
  { n, r, w }: Quorums,
  samples: number,
  seed: string,
  ties: 'as-sent' | 'arbitrary' = 'as-sent',
): ModelSamples {
  const choices = new Choices(seed);
  const stream = choices.stream('pbs', 'model', 0);
  const samplers = [legs.w, legs.a, legs.r, legs.s].map((leg) => compileDistribution(leg));
  const draw = (leg: number): Micros => samplers[leg]!.sample(choices.draw(stream));
  const [visible, reads, writes] = [new Float64Array(samples), new Float64Array(samples), new Float64Array(samples)];
  for (let i = 0; i < samples; i++) {
    const replicas = Array.from({ length: n }, () => ({ w: draw(0), a: draw(1), r: draw(2), s: draw(3) }));
    const done = replicas.map((one) => one.w + one.a).sort((a, b) => a - b)[w - 1]!;
    const asked = replicas.sort((a, b) => a.r + a.s - (b.r + b.s) || (ties === 'as-sent' ? a.r - b.r : 0)).slice(0, r);
    visible[i] = Math.max(0, Math.min(...asked.map((one) => one.w - one.r)) - done);
    reads[i] = asked.at(-1)!.r + asked.at(-1)!.s;
    writes[i] = done;
  }
  // oxlint-disable-next-line eslint-js/no-restricted-syntax -- a typed array sorts numerically, and faster than by a function
  for (const list of [visible, reads, writes]) list.sort();
  return { visibleAfter: visible, readLatencies: reads, writeLatencies: writes };
}

/** Returns the fraction of the model's reads that see the write if they start `t` after its acknowledgement. */
export function visibleAfter({ visibleAfter: delays }: ModelSamples, t: Micros): number {
  return (delays.findLastIndex((delay) => delay <= t) + 1) / delays.length;
}
