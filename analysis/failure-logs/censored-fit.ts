import { seededStream } from '../../engine/random/single-draw.js';
import {
  FAMILIES,
  meanOfDistribution,
  quantile,
  remainderAbove,
  type DistributionFamily,
  type FittedDistribution,
} from './distributions.js';
import { fitDistribution, positiveValues, pValue, SAMPLE_MIN, sampleOf, TESTED_MAX, type BestFit } from './fit.js';

/** The lengths of the periods in a trace, by whether their start and their end were seen. */
export interface Observations<Lengths = Float64Array> {
  readonly complete: Lengths;
  /** The periods that a gap or the end of the trace cut off. */
  readonly last: Lengths;
  /** The periods from the start of the trace to a node's first outage. */
  readonly first: Lengths;
  /** The periods that span the whole trace. */
  readonly throughout: Lengths;
}

/** Similar lengths, represented by their mean. The likelihood then costs the same for any size of trace. */
type Bins = readonly { readonly time: number; readonly count: number }[];

/** The lengths in a bin differ by at most 2%. */
const BINS_PER_LOG_UNIT = 50;
/** The evidence, in units of the information criterion, that is needed to conclude that all nodes were new. */
const NEW_NODES_PENALTY = 2;
const SHAPE_RATIO_MAX = 200;
const PRECISION = 1e-4;
const STEPS_MAX = 400;

/**
 * Like `fitDistribution`, but also uses the periods whose start or end is outside the trace. Leaving them out would keep
 * mostly the short ones: a year's log shows no gap of two years.
 *
 * A period that is cut off contributes the probability of lasting longer. A first period is either the remainder of one
 * in progress, or a whole one if the nodes were new. Both cases are fitted for each family, and the Bayesian
 * information criterion decides. Akaike's would give one in six exponential logs a shape, which distorts the unseen tail.
 *
 * @returns null if fewer than ten periods ended
 */
export function fitCensored(given: Observations): BestFit | null {
  const observed = mapLengths(given, positiveValues);
  const { complete, first, last, throughout } = observed;
  const values = complete.length + first.length;
  const censored = last.length + throughout.length;
  if (values < SAMPLE_MIN) return null;
  const bins = mapLengths(observed, binsOf);
  // Periods of one fixed length have no likelihood to maximize.
  const isConstant = complete.length >= SAMPLE_MIN && bins.complete.length === 1;
  if (isConstant || first.length + censored === 0) return fitDistribution(complete);
  const exposure = [bins.complete, bins.first, bins.last, bins.throughout]
    .flat()
    .reduce((sum, { time, count }) => sum + time * count, 0);
  const hasStarts = first.length + throughout.length > 0;
  const candidates = FAMILIES.flatMap((family) =>
    (hasStarts ? [true, false] : [false]).map((isStationary) => {
      const score = (candidate: FittedDistribution): number => logLikelihood(candidate, bins, isStationary);
      const law = maximize(family, exposure / values, score);
      const penalty = Math.log(values) * Object.keys(law.parameters).length + (isStationary ? 0 : NEW_NODES_PENALTY);
      return { family, law, isStationary, criterion: penalty - 2 * score(law) };
    }),
  );
  const { family, law, isStationary } = candidates.reduce((best, other) =>
    other.criterion < best.criterion ? other : best,
  );
  const tested = completedSample(law, observed, !isStationary || law.name === 'exponential');
  return {
    law,
    p: pValue(family.fit, tested, 'fit'),
    values,
    fitted: values,
    tested: tested.length,
    censored,
    ...(hasStarts && { isStationary }),
  };
}

function mapLengths<Mapped>(
  { complete, last, first, throughout }: Observations,
  map: (lengths: Float64Array) => Mapped,
): Observations<Mapped> {
  return { complete: map(complete), last: map(last), first: map(first), throughout: map(throughout) };
}

function binsOf(lengths: Float64Array): Bins {
  const bins = new Map<number, { time: number; count: number }>();
  for (let index = 0; index < lengths.length; index++) {
    const time = lengths[index]!;
    const key = Math.round(BINS_PER_LOG_UNIT * Math.log(time));
    const bin = bins.get(key);
    if (bin === undefined) bins.set(key, { time, count: 1 });
    else bin.time += (time - bin.time) / ++bin.count;
  }
  return [...bins.values()];
}

function logLikelihood(law: FittedDistribution, bins: Observations<Bins>, isStationary: boolean): number {
  const sum = (some: Bins, term: (time: number) => number): number =>
    some.reduce((total, { time, count }) => total + count * term(time), 0);
  // Far in the tail, a probability rounds to zero.
  const safeLog = (probability: number): number => Math.log(Math.max(probability, Number.MIN_VALUE));
  const ends = (time: number): number => law.logDensity(time);
  const outlasts = (time: number): number => safeLog(1 - law.below(time));
  const logMean = Math.log(meanOfDistribution(law));
  const starts = isStationary
    ? sum(bins.first, (time) => outlasts(time) - logMean) +
      sum(bins.throughout, (time) => safeLog(remainderAbove(law, time)))
    : sum(bins.first, ends) + sum(bins.throughout, outlasts);
  return sum(bins.complete, ends) + sum(bins.last, outlasts) + starts;
}

const DIRECTIONS = [
  [1, 0],
  [-1, 0],
  [0, 1],
  [0, -1],
  [1, -1],
  [-1, 1],
  [1, 1],
  [-1, -1],
] as const;

/** Finds the best member of a family by a compass search over the logarithms of its parameters. */
function maximize(
  { create }: DistributionFamily,
  firstScale: number,
  score: (law: FittedDistribution) => number,
): FittedDistribution {
  let best = { scale: firstScale, shape: 1, score: score(create(firstScale, 1)) };
  let step = 1;
  for (let count = 0; step > PRECISION && count < STEPS_MAX; count++) {
    const before = best;
    for (const [alongScale, alongShape] of DIRECTIONS) {
      const scale = best.scale * Math.exp(step * alongScale);
      const shape = best.shape * Math.exp(step * alongShape);
      if (Math.max(shape, 1 / shape) > SHAPE_RATIO_MAX) continue;
      const candidate = { scale, shape, score: score(create(scale, shape)) };
      if (candidate.score > best.score) best = candidate;
    }
    if (best === before) step /= 2;
  }
  return create(best.scale, best.shape);
}

/**
 * Returns a sample for the test of fit, in which each period that was cut off continues as the distribution predicts.
 * The more periods are censored, the less the test can reject.
 *
 * @param includesFirst true if the first periods are distributed like the others
 */
function completedSample(law: FittedDistribution, observed: Observations, includesFirst: boolean): Float64Array {
  const ended = [observed.complete, ...(includesFirst ? [observed.first] : [])];
  const cutOff = [observed.last, ...(includesFirst ? [observed.throughout] : [])];
  const fraction = TESTED_MAX / [...ended, ...cutOff].reduce((sum, { length }) => sum + length, 0);
  const sampled = (lengths: Float64Array): number[] => [
    ...sampleOf(lengths, Math.round(fraction * lengths.length), 'fit'),
  ];
  const random = seededStream('fit', 'censored', '');
  const continued = (time: number): number =>
    Math.max(time, quantile(law, 1 - Math.max(Number.EPSILON, random() * (1 - law.below(time)))));
  return Float64Array.from([...ended.flatMap(sampled), ...cutOff.flatMap(sampled).map(continued)]);
}
