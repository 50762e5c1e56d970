import { AleaGenerators } from '../../engine/random/alea-generators.js';
import { seedOfStream } from '../../engine/random/choices.js';
import { FITS, logsOf, quantile, type Fit, type FittedDistribution } from './distributions.js';

/** The best-fitting distribution and its goodness of fit. */
export interface BestFit {
  readonly law: FittedDistribution;
  /** The p-value of the Kolmogorov-Smirnov test. Below 0.05, the distribution does not fit the data. */
  readonly p: number;
  /** The number of positive values. Zeros are left out, because none of the distributions can produce them. */
  readonly values: number;
  /** The number of values from which the parameters were estimated. It is less than `values` if they were sampled. */
  readonly fitted: number;
  /** The number of values on which the fit was tested. */
  readonly tested: number;
  /** The number of further periods that were still in progress at the end of the trace. */
  readonly censored?: number;
  /** For times to failure: true if the nodes appear to have been running before the trace began, and false if they were new. */
  readonly isStationary?: boolean;
}

export const SAMPLE_MIN = 10;
/** Larger inputs are sampled down to this size to estimate the parameters, which keeps their error well below 1%. */
const FITTED_MAX = 500_000;
/** The test refits many samples of the same size as its input, so it uses a smaller sample. */
export const TESTED_MAX = 2_000;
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
  const positive = positiveValues(times);
  if (positive.length < SAMPLE_MIN) return null;
  const sample = sampleOf(positive, FITTED_MAX, seed);
  const logs = logsOf(sample);
  const candidates = FITS.map((fit) => {
    const law = fit(sample, logs);
    return { fit, law, criterion: 2 * Object.keys(law.parameters).length - 2 * logLikelihood(law, sample, logs) };
  });
  const { fit, law } = candidates.reduce((best, one) => (one.criterion < best.criterion ? one : best));
  const tested = sampleOf(positive, TESTED_MAX, seed);
  return { law, p: pValue(fit, tested, seed), values: positive.length, fitted: sample.length, tested: tested.length };
}

function logLikelihood(law: FittedDistribution, times: Float64Array, logs: Float64Array): number {
  let sum = 0;
  for (let index = 0; index < times.length; index++) sum += law.logDensity(times[index]!, logs[index]);
  return sum;
}

export function pValue(fit: Fit, times: Float64Array, seed: string): number {
  const law = fit(times);
  const found = ksDistance(law, times.slice().sort());
  const trials = Math.max(40, Math.min(200, Math.floor(WORK / times.length)));
  let worseFits = 0;
  for (let trial = 0; trial < trials; trial++) {
    const sample = Float64Array.from(drawTimes(law, times.length, `${seed} ${trial}`)).sort();
    if (ksDistance(fit(sample), sample) >= found) worseFits++;
  }
  return worseFits / trials;
}

export function positiveValues(times: Float64Array): Float64Array {
  const found = new Float64Array(times.length);
  let count = 0;
  for (let index = 0, { length } = times; index < length; index++)
    if (times[index]! > 0) found[count++] = times[index]!;
  return found.subarray(0, count);
}

/** Divides the values into `size` equal strata and takes one random value from each. */
export function sampleOf(times: Float64Array, size: number, seed: string): Float64Array {
  if (times.length <= size) return times;
  const random = generator(seed, 'sample');
  const [sample, width] = [new Float64Array(size), times.length / size];
  for (let index = 0; index < size; index++) sample[index] = times[Math.floor((index + random()) * width)]!;
  return sample;
}

export function drawTimes(law: FittedDistribution, count: number, seed: string): number[] {
  const random = generator(seed, law.name);
  return Array.from({ length: count }, () => law.draw?.(random) ?? quantile(law, random()));
}

function generator(seed: string, label: string): () => number {
  const generators = new AleaGenerators();
  const stream = generators.seed(0, seedOfStream(seed, label, ''));
  return () => generators.next(stream);
}

/**
 * The Kolmogorov-Smirnov statistic: the largest distance between the empirical and the fitted distribution function.
 */
function ksDistance(law: FittedDistribution, ascending: Float64Array): number {
  let most = 0;
  for (const [index, time] of ascending.entries()) {
    const below = law.below(time);
    most = Math.max(most, below - index / ascending.length, (index + 1) / ascending.length - below);
  }
  return most;
}
