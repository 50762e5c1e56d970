import { checkDistribution, DURATION_MAX, type Distribution } from './distribution-check.js';
import { meanOf } from './distribution-mean.js';
import { InternalError } from '../../base/errors.js';
import { exp, inverseNormal, ln } from './math.js';
import type { Micros } from '../time.js';

export { checkDistribution, DistributionError, DURATION_MAX, type Distribution } from './distribution-check.js';

/** A quantile function, which maps u in [0, 1) to a duration. */
type Quantiles = (u: number) => Micros;

/** A compiled distribution. */
export class Sampler {
  /**
   * For a uniform distribution, the number of possible values; otherwise 0. Uniform is by far the most common kind, so
   * it is sampled inline.
   */
  private readonly values: number;
  private readonly low: Micros;
  private readonly quantiles: Quantiles;

  constructor(
    quantiles: Quantiles | UniformRange,
    /**
     * The default choice, which is the value of u that gives the median. For a mixture, it is the value of u that gives
     * the default sample of the part with the highest weight (the first such part if there is a tie).
     */
    readonly defaultDraw: number,
    /** The mean after clamping and before rounding, or null if the mean is infinite and no `max` is set. */
    readonly mean: number | null,
    /** True if every sample has the same value, so that no choice needs to be drawn. */
    readonly constant: boolean,
  ) {
    const uniform = typeof quantiles !== 'function';
    this.values = uniform ? quantiles.values : 0;
    this.low = uniform ? quantiles.low : 0;
    this.quantiles = uniform ? noQuantiles : quantiles;
  }

  /** Maps u in [0, 1) to a duration from 0 to `DURATION_MAX`, rounded to the nearest microsecond. */
  sample(u: number): Micros {
    return this.values > 0 ? this.low + ((u * this.values) | 0) : this.quantiles(u);
  }
}

/** A uniform range of durations that fit in 31 bits and need no clamping. */
interface UniformRange {
  readonly low: Micros;
  readonly values: number;
}

const UNIFORM_RANGE_MAX = 0x7fffffff;

function noQuantiles(): never {
  throw new InternalError('a uniform distribution has no quantile function');
}

/** The largest u below 1. */
const U_MAX = 1 - 1 / 9007199254740992;

/**
 * Compiles a distribution for inverse transform sampling. Except in a mixture, a larger u never gives a shorter
 * duration.
 * @throws DistributionError if the distribution is invalid
 */
export function compileDistribution(d: Distribution): Sampler {
  checkDistribution(d);
  return build(d, DURATION_MAX);
}

function build(d: Distribution, limit: Micros): Sampler {
  const max = Math.min(d.max ?? DURATION_MAX, limit);
  if ('mixture' in d) return mixtureSampler(d.mixture, max, meanOf(d, limit));
  const sampler = new Sampler(
    'uniform' in d ? rangeOf(d.uniform, max) : quantilesOf(d, max),
    0.5,
    meanOf(d, limit),
    false,
  );
  const lowest = sampler.sample(0);
  if (lowest !== sampler.sample(U_MAX)) return sampler;
  return new Sampler(() => lowest, 0.5, lowest, true);
}

function rangeOf([low, high]: readonly [Micros, Micros], max: Micros): UniformRange | Quantiles {
  const values = high - low + 1;
  if (high <= max && high < UNIFORM_RANGE_MAX) return { low, values };
  return (u) => Math.min(low + Math.floor(u * values), max);
}

type Simple = Exclude<Distribution, { readonly mixture: unknown } | { readonly uniform: unknown }>;

function quantilesOf(d: Simple, max: Micros): Quantiles {
  if ('constant' in d) {
    const value = Math.min(d.constant, max) + 0; // adding 0 turns -0 into 0
    return () => value;
  }
  if ('exponential' in d) {
    const { mean, min = 0 } = d.exponential;
    const above = mean - min;
    return (u) => roundAndClamp(min - above * ln(1 - u), max);
  }
  if ('normal' in d) {
    const { mean, deviation, min = 0 } = d.normal;
    if (deviation === 0) return () => roundAndClamp(Math.max(min, mean), max);
    return (u) => roundAndClamp(Math.max(min, mean + deviation * inverseNormal(u)), max);
  }
  if ('logNormal' in d) {
    const { median, sigma } = d.logNormal;
    if (sigma === 0) return () => roundAndClamp(median, max);
    return (u) => roundAndClamp(median * exp(sigma * inverseNormal(u)), max);
  }
  if ('pareto' in d) {
    const { min, alpha } = d.pareto;
    const power = -1 / alpha;
    return (u) => roundAndClamp(min * exp(power * ln(1 - u)), max);
  }
  return tableLookup(d.empirical, max);
}

/** Rounds to the nearest microsecond and clamps at `max`. */
function roundAndClamp(value: number, max: Micros): Micros {
  return value < max ? Math.floor(value + 0.5) : max;
}

function tableLookup(table: readonly (readonly [number, number])[], max: Micros): Quantiles {
  const quantiles = Float64Array.from(table, (pair) => pair[0]);
  const values = Float64Array.from(table, (pair) => pair[1]);
  const segments = table.length - 1;
  return (u) => {
    // Find the last pair, other than the final one, whose quantile is at most u.
    let low = 0;
    let high = segments;
    while (high - low > 1) {
      const middle = (low + high) >>> 1;
      if (quantiles[middle]! <= u) low = middle;
      else high = middle;
    }
    // This division is never 0 / 0: if several quantiles are equal, the search finds the last of them, and u is always
    // less than the final quantile of 1. Slopes are not precomputed because they could be infinite.
    const fraction = (u - quantiles[low]!) / (quantiles[low + 1]! - quantiles[low]!);
    const value = values[low]! + fraction * (values[low + 1]! - values[low]!);
    return roundAndClamp(Math.min(value, values[low + 1]!), max);
  };
}

function mixtureSampler(
  parts: readonly { readonly weight: number; readonly of: Distribution }[],
  max: Micros,
  mean: number | null,
): Sampler {
  const samplers = parts.map((part) => build(part.of, max));
  const total = parts.reduce((sum, part) => sum + part.weight, 0);
  // Part i covers u in [starts[i], starts[i + 1]).
  const starts = new Float64Array(parts.length + 1);
  let sum = 0;
  for (const [i, part] of parts.entries()) {
    starts[i] = sum / total;
    sum += part.weight;
  }
  starts[parts.length] = 1;
  const scales = Float64Array.from(parts, (_, i) => 1 / (starts[i + 1]! - starts[i]!));
  const last = parts.length - 1;

  const sample = (u: number): Micros => {
    let i = 0;
    while (i < last && u >= starts[i + 1]!) i++;
    return samplers[i]!.sample(Math.min((u - starts[i]!) * scales[i]!, U_MAX));
  };
  const first = samplers[0]!;
  const lowest = first.sample(0);
  if (samplers.every((part) => part.constant && part.sample(0) === lowest)) return first;

  let heaviest = 0;
  for (const [i, part] of parts.entries()) if (part.weight > parts[heaviest]!.weight) heaviest = i;
  const defaultDraw = starts[heaviest]! + samplers[heaviest]!.defaultDraw * (starts[heaviest + 1]! - starts[heaviest]!);
  return new Sampler(sample, defaultDraw, mean, false);
}
