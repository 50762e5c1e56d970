import type { Estimate } from '../../../../analysis/report/html/estimate.js';
import {
  countedDowntime,
  countedFraction,
  countedOutages,
  countedReplacements,
} from '../estimator/counted-estimates.js';
import {
  allowingForUnobserved,
  countedLossFraction,
  countedLossTimes,
  meanTimeToLossOf,
  MTTDL,
} from '../estimator/durability-estimates.js';
import { estimateOf, exactly, mapEstimate } from '../estimator/intervals.js';
import { inMs, percentageLeft } from '../estimator/uptime-estimates.js';
import type { Study } from '../plan.js';
import { wipesDisks } from '../service-metrics.js';
import type { DirectCount } from './replay.js';
import { replacementOf } from './trace-plan.js';
import type { StudyMetric } from '../../../../analysis/report/json/study-report.js';

export interface CountMetric extends StudyMetric {
  readonly estimate: (count: DirectCount) => Estimate | null;
  /** Returns the number of placements that have a value. Default: all. */
  readonly valuesIn?: (count: DirectCount) => number;
}

const asPercentage = (fraction: Estimate): Estimate => mapEstimate(fraction, (value) => 100 * value);
const lossTimesOf = (count: DirectCount): number[] => countedLossTimes(count).filter((time) => time !== null);

const QUORUM: readonly CountMetric[] = [
  {
    name: 'counted quorum',
    says: 'percentage of time with a quorum',
    unit: '%',
    estimate: (count) => percentageLeft(countedDowntime(count), count),
  },
  {
    name: 'counted downtime',
    says: 'time without a quorum, in ms',
    unit: 'ms',
    estimate: (count) => inMs(countedDowntime(count)),
  },
  { name: 'counted outages', says: 'number of periods without a quorum', unit: '', estimate: countedOutages },
  {
    name: 'counted affected',
    says: 'percentage of placements that ever lose their quorum',
    unit: '%',
    estimate: (count) => asPercentage(countedFraction(count, ({ outages }) => outages > 0)),
  },
];

const REPLACEMENTS: CountMetric = {
  name: 'counted replacements',
  says: 'number of members replaced',
  unit: '',
  estimate: countedReplacements,
};

const DURABILITY: readonly CountMetric[] = [
  {
    name: 'counted data loss',
    says: 'percentage of placements that lose every copy',
    unit: '%',
    estimate: (count) => asPercentage(countedLossFraction(count)),
  },
  {
    name: 'counted time to loss',
    says: 'mean time of the first loss among only those placements, which is not a mean time to data loss, in ms',
    unit: 'ms',
    valuesIn: (count) => lossTimesOf(count).length,
    estimate: (count) => {
      const time = estimateOf(lossTimesOf(count), count.until);
      return time && inMs(count.isExact ? exactly(time.mean) : time);
    },
  },
  {
    name: `counted ${MTTDL}`,
    says: 'mean time until every copy is lost, which no protocol can exceed, in ms',
    unit: 'ms',
    estimate: (count) => {
      const time = meanTimeToLossOf(countedLossTimes(count), count.until);
      return time && allowingForUnobserved(time, count);
    },
  },
];

/** Returns the metrics that a study counts directly from its trace. */
export function countMetricsOf(study: Study): readonly CountMetric[] {
  if (study.tracePlans.length === 0) return [];
  const replaces = study.tracePlans.some(({ fleet }) => replacementOf(fleet) !== undefined);
  const metrics = [...QUORUM, ...(replaces ? [REPLACEMENTS] : []), ...(wipesDisks(study) ? DURABILITY : [])];
  return metrics.map((metric) => ({ ...metric, table: 'count' }));
}
