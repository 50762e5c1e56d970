import { AleaGenerators } from '../../engine/random/alea-generators.js';
import { seedOfStream } from '../../engine/random/choices.js';
import { FITS, quantile, type FittedDistribution } from './distributions.js';

/** The best-fitting distribution and its goodness of fit. */
export interface BestFit {
  readonly law: FittedDistribution;
  /** The p-value of the Kolmogorov-Smirnov test. Below 0.05, the distribution does not fit the data. */
  readonly p: number;
}

const SAMPLE_MIN = 10;
/** Larger inputs are sampled down to this size, which is enough to distinguish the distributions. */
const SAMPLE_MAX = 2_000;
/** The total number of values to generate for the bootstrap test. */
const WORK = 40_000;

/**
 * Fits the four distributions and picks the best by the Akaike information criterion. The fit is then tested with a
 * Kolmogorov-Smirnov test. Because the parameters were estimated from the same data, the p-value comes from a
 * parametric bootstrap: samples are drawn from the fitted distribution and refitted in the same way.
 *
 * @returns null if there are fewer than ten positive values
 */
export function fitDistribution(times: Float64Array, seed = 'fit'): BestFit | null {
  const positive = sampleOf(positiveValues(times), seed).sort((a, b) => a - b);
  if (positive.length < SAMPLE_MIN) return null;
  const fitted = FITS.map((fit) => {
    const law = fit(positive);
    const likelihood = positive.reduce((sum, time) => sum + law.logDensity(time), 0);
    return { fit, law, criterion: 2 * Object.keys(law.parameters).length - 2 * likelihood };
  });
  const { fit, law } = fitted.reduce((best, one) => (one.criterion < best.criterion ? one : best));
  const found = ksDistance(law, positive);
  const trials = Math.max(40, Math.min(200, Math.floor(WORK / positive.length)));
  let worseFits = 0;
  for (let trial = 0; trial < trials; trial++) {
    const sample = drawTimes(law, positive.length, `${seed} ${trial}`).sort((a, b) => a - b);
    if (ksDistance(fit(sample), sample) >= found) worseFits++;
  }
  return { law, p: worseFits / trials };
}

function positiveValues(times: Float64Array): Float64Array {
  const found = new Float64Array(times.length);
  let count = 0;
  for (const time of times) if (time > 0) found[count++] = time;
  return found.subarray(0, count);
}

function sampleOf(times: Float64Array, seed: string): number[] {
  if (times.length <= SAMPLE_MAX) return [...times];
  const draw = draws(seed, 'some');
  return Array.from({ length: SAMPLE_MAX }, (_, index) => times[Math.floor(draw(index) * times.length)]!);
}

export function drawTimes(law: FittedDistribution, count: number, seed: string): number[] {
  const draw = draws(seed, law.name);
  return Array.from({ length: count }, (_, index) => quantile(law, draw(index)));
}

/** Returns a function that maps a stream index to the first random number of that stream. */
function draws(seed: string, label: string): (stream: number) => number {
  const generators = new AleaGenerators();
  return (stream) => generators.next(generators.seed(0, seedOfStream(seed, label, String(stream))));
}

/**
 * The Kolmogorov-Smirnov statistic: the largest distance between the empirical and the fitted distribution function.
 */
function ksDistance(law: FittedDistribution, ascending: readonly number[]): number {
  let most = 0;
  for (const [index, time] of ascending.entries()) {
    const below = law.below(time);
    most = Math.max(most, below - index / ascending.length, (index + 1) / ascending.length - below);
  }
  return most;
}
