import { US_PER_MS, type Micros } from '../../../engine/time.js';
import { overlapOf } from '../../../harness/check/service-sample.js';
import { mean } from '../../../harness/statistics.js';
import type { ServiceOutage, ServiceSummary } from '../../../harness/timeline/service-summary.js';
import type { StudyMetric } from '../../../report/json/study-report.js';
import type { Measurements } from './measured.js';
import { METRICS } from './metrics.js';
import type { Study } from './plan.js';

/** A metric with the function that computes it for one run or one placement. */
export interface DerivedMetric<Source> extends StudyMetric {
  readonly of: (source: Source) => number | null;
  /** Set if each value is 0 or 100. The mean then gets Wilson's interval, which has a width even if all values agree. */
  readonly isProportion?: true;
}

export type ServiceMetric = DerivedMetric<Measurements>;

/** Returns the service of each group of a run, or that of the whole run if it has a single group. */
export function servicesOf({ service, groups }: Measurements): readonly ServiceSummary[] {
  return groups ?? (service === undefined ? [] : [service]);
}

function meanOfGroups(valueOf: (service: ServiceSummary) => number | null): ServiceMetric['of'] {
  return (run) => {
    const values = servicesOf(run).flatMap((service) => valueOf(service) ?? []);
    return values.length === 0 ? null : mean(values);
  };
}

const uptimeOf = meanOfGroups(({ servedTime }) => 100 * servedTime);

const IN_SERVICE: readonly ServiceMetric[] = [
  { name: 'uptime', says: 'percentage of time in service', unit: '%', of: uptimeOf },
  {
    name: 'quorum',
    says: 'percentage of time with a quorum up and connected',
    unit: '%',
    of: meanOfGroups(({ quorumTime }) => (quorumTime === null ? null : 100 * quorumTime)),
  },
  {
    name: 'downtime',
    says: 'total length of the outages, in ms',
    unit: 'ms',
    of: meanOfGroups((service) => downtimeOf(service) / US_PER_MS),
  },
  { name: 'outages', says: 'number of outages', unit: '', of: meanOfGroups(({ outages }) => countOf(outages)) },
  {
    name: 'recovery',
    says: 'mean time to resume service with a quorum, in ms',
    unit: 'ms',
    of: meanOfGroups(meanRecoveryMs),
  },
];

const ADDED: ServiceMetric = {
  name: 'added',
  says: 'downtime that the protocol adds while a quorum is up, in ms',
  unit: 'ms',
  of: meanOfGroups(addedMs),
};

const BOUNDS: readonly ServiceMetric[] = [
  {
    name: 'unmeasured',
    says: 'percentage of time that a violation or a budget left unmeasured',
    unit: '%',
    of: (run) => boundsOf(run)?.unmeasured ?? null,
  },
  {
    name: 'uptime at least',
    says: 'uptime if nothing is served in the unmeasured time',
    unit: '%',
    of: (run) => boundsOf(run)?.least ?? null,
  },
  {
    name: 'uptime at most',
    says: 'uptime if all of the unmeasured time is in service',
    unit: '%',
    of: (run) => boundsOf(run)?.most ?? null,
  },
];

const DURABILITY: readonly ServiceMetric[] = [
  {
    name: 'data loss',
    says: 'percentage of runs that lost an acknowledged write',
    unit: '%',
    isProportion: true,
    of: ({ dataLostAt }) => (dataLostAt === undefined ? null : 100 * Number(dataLostAt !== null)),
  },
  {
    name: 'time to loss',
    says: 'time until the first loss in those runs, in ms',
    unit: 'ms',
    of: ({ dataLostAt = null }) => (dataLostAt === null ? null : dataLostAt / US_PER_MS),
  },
];

export function wipesDisks({ tracePlans }: Study): boolean {
  return tracePlans.some(({ fleet }) => fleet.trace.means === 'wipe');
}

/** Returns the metrics of service that apply to a study. Studies could name timers before these existed, so a timer keeps its name. */
export function serviceMetricsOf(study: Study, runs: readonly Measurements[]): readonly ServiceMetric[] {
  const hasTrace = study.tracePlans.length > 0;
  const hasGaps = runs.some((run) => (boundsOf(run)?.unmeasured ?? 0) > 0);
  const hasWipes = wipesDisks(study) || runs.some(({ dataLostAt = null }) => dataLostAt !== null);
  const inTable = (table: StudyMetric['table'], metrics: readonly ServiceMetric[]): ServiceMetric[] =>
    metrics.map((metric) => ({ ...metric, table }));
  return [
    ...inTable('service', hasTrace ? [...IN_SERVICE, ADDED] : IN_SERVICE),
    ...inTable('bounds', hasTrace || hasGaps ? BOUNDS : []),
    ...inTable('durability', hasWipes ? DURABILITY : []),
    ...sliceMetrics(runs),
  ].filter(({ name }) => study.timers.every((timer) => timer.name !== name));
}

function sliceMetrics(runs: readonly Measurements[]): ServiceMetric[] {
  const slices = new Map(runs.flatMap((run) => run.slices ?? []).map((slice) => [slice.label, slice]));
  return [...slices.values()].flatMap(({ by, label, values }) =>
    [...IN_SERVICE, ...METRICS]
      .filter(({ name }) => name in values)
      .map(({ name: metric, says, unit }): ServiceMetric => ({
        name: `${metric} ${label}`,
        says,
        unit,
        slice: { metric, by, label },
        of: (run) => run.slices?.find((slice) => slice.label === label)?.values[metric] ?? null,
      })),
  );
}

/** Returns the time at which the load was planned to end. */
export function plannedEnd({ load }: Measurements): Micros {
  return load?.clients?.stop ?? load?.until ?? 0;
}

/** Returns the bounds of the uptime, as percentages of the whole planned load. */
function boundsOf(run: Measurements): Readonly<Record<'least' | 'most' | 'unmeasured', number>> | null {
  const { service, cutShortAt, skipLimits } = run;
  if (service === undefined) return cutShortAt === undefined ? null : { least: 0, most: 100, unmeasured: 100 };
  const covered = service.to - service.from;
  const missing = cutShortAt === undefined ? 0 : Math.max(0, plannedEnd(run) - service.to);
  const least = ((uptimeOf(run) ?? 0) * covered) / (covered + missing);
  const unmeasured = (100 * (missing + (skipLimits?.undecidedTime ?? 0))) / (covered + missing);
  return { least, most: Math.min(100, least + unmeasured), unmeasured };
}

function downtimeOf({ outages }: ServiceSummary): Micros {
  return outages.reduce((sum, { from, to }) => sum + to - from, 0);
}

function addedMs(service: ServiceSummary): number | null {
  if (service.quorumTime === null) return null;
  let added = downtimeOf(service);
  for (const outage of service.outages) for (const loss of service.quorumLosses) added -= overlapOf(outage, loss);
  return added / US_PER_MS;
}

function countOf(outages: readonly ServiceOutage[]): number {
  return outages.reduce((sum, { count }) => sum + count, 0);
}

function meanRecoveryMs({ outages, quorumTime }: ServiceSummary): number | null {
  const ended = outages.filter(({ recovery }) => recovery !== null);
  const total = ended.reduce((sum, { count, recovery }) => sum + count * recovery!, 0);
  // If the quorum is unknown, so is the time of its return.
  return ended.length === 0 || quorumTime === null ? null : total / countOf(ended) / US_PER_MS;
}
