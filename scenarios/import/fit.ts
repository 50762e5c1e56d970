import { AleaGenerators } from '../../engine/random/alea-generators.js';
import { seedOfStream } from '../../engine/random/choices.js';
import { FITS, quantile, type Law } from './distributions.js';

/** The law that describes times best, and whether it does so well. */
export interface FittedLaw {
  readonly law: Law;
  /** The share of samples of this very law that lie further from their own fit: below 0.05, it does not describe the times. */
  readonly p: number;
}

const LEAST_TIMES = 10;
/** Of more times than this, so many are drawn: enough to tell the laws apart. */
const MOST_TIMES = 2_000;
/** So many times are looked at, altogether, to test a fit. */
const WORK = 40_000;

/**
 * Fits the four laws, and takes the likeliest (by Akaike's criterion). The test is that of Kolmogorov and Smirnov; as the parameters come from
 * the times themselves, its distances are compared with those of samples that were drawn from the law and fitted in the same way.
 *
 * @returns null for fewer than ten times
 */
export function fitLaw(times: Float64Array, seed = 'fit'): FittedLaw | null {
  const positive = someOf(above0(times), seed).sort((a, b) => a - b);
  if (positive.length < LEAST_TIMES) return null;
  const fitted = FITS.map((fit) => {
    const law = fit(positive);
    const likelihood = positive.reduce((sum, time) => sum + law.logDensity(time), 0);
    return { fit, law, criterion: 2 * Object.keys(law.parameters).length - 2 * likelihood };
  });
  const { fit, law } = fitted.reduce((best, one) => (one.criterion < best.criterion ? one : best));
  const found = distance(law, positive);
  const trials = Math.max(40, Math.min(200, Math.floor(WORK / positive.length)));
  let further = 0;
  for (let trial = 0; trial < trials; trial++) {
    const sample = drawTimes(law, positive.length, `${seed} ${trial}`).sort((a, b) => a - b);
    if (distance(fit(sample), sample) >= found) further++;
  }
  return { law, p: further / trials };
}

function above0(times: Float64Array): Float64Array {
  const found = new Float64Array(times.length);
  let count = 0;
  for (const time of times) if (time > 0) found[count++] = time;
  return found.subarray(0, count);
}

function someOf(times: Float64Array, seed: string): number[] {
  if (times.length <= MOST_TIMES) return [...times];
  const draw = draws(seed, 'some');
  return Array.from({ length: MOST_TIMES }, (_, place) => times[Math.floor(draw(place) * times.length)]!);
}

export function drawTimes(law: Law, count: number, seed: string): number[] {
  const draw = draws(seed, law.name);
  return Array.from({ length: count }, (_, place) => quantile(law, draw(place)));
}

/** The first choice of each of the streams 0, 1, 2, … */
function draws(seed: string, label: string): (stream: number) => number {
  const generators = new AleaGenerators();
  return (stream) => generators.next(generators.seed(0, seedOfStream(seed, label, String(stream))));
}

/** Kolmogorov's: how far the shares of the times and of the law are apart at most. */
function distance(law: Law, ascending: readonly number[]): number {
  let most = 0;
  for (const [place, time] of ascending.entries()) {
    const below = law.below(time);
    most = Math.max(most, below - place / ascending.length, (place + 1) / ascending.length - below);
  }
  return most;
}
