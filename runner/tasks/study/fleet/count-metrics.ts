import { US_PER_MS } from '../../../../engine/time.js';
import type { Study } from '../plan.js';
import { wipesDisks, type DerivedMetric } from '../service-metrics.js';
import type { PlacementCount } from './replay.js';
import { replacementOf } from './trace-plan.js';

type CountMetric = DerivedMetric<PlacementCount>;

const QUORUM: readonly CountMetric[] = [
  {
    name: 'counted quorum',
    says: 'percentage of time with a quorum',
    unit: '%',
    of: ({ downtime, until }) => 100 * (1 - downtime / until),
  },
  {
    name: 'counted downtime',
    says: 'time without a quorum, in ms',
    unit: 'ms',
    of: ({ downtime }) => downtime / US_PER_MS,
  },
  { name: 'counted outages', says: 'number of periods without a quorum', unit: '', of: ({ outages }) => outages },
  {
    name: 'counted affected',
    says: 'percentage of placements that ever lose their quorum',
    unit: '%',
    isProportion: true,
    of: ({ outages }) => 100 * Number(outages > 0),
  },
];

const REPLACEMENTS: CountMetric = {
  name: 'counted replacements',
  says: 'number of members replaced',
  unit: '',
  of: ({ replacements }) => replacements,
};

const DURABILITY: readonly CountMetric[] = [
  {
    name: 'counted data loss',
    says: 'percentage of placements that lose every copy',
    unit: '%',
    isProportion: true,
    of: ({ dataLostAt }) => 100 * Number(dataLostAt !== null),
  },
  {
    name: 'counted time to loss',
    says: 'time until the first loss in those placements, in ms',
    unit: 'ms',
    of: ({ dataLostAt }) => (dataLostAt === null ? null : dataLostAt / US_PER_MS),
  },
];

/** Returns the metrics that a study counts directly from its trace. */
export function countMetricsOf(study: Study): readonly CountMetric[] {
  if (study.tracePlans.length === 0) return [];
  const replaces = study.tracePlans.some(({ fleet }) => replacementOf(fleet) !== undefined);
  const metrics = [...QUORUM, ...(replaces ? [REPLACEMENTS] : []), ...(wipesDisks(study) ? DURABILITY : [])];
  return metrics.map((metric) => ({ ...metric, table: 'count' }));
}
