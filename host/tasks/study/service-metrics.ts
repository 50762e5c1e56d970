import { US_PER_MS, type Micros } from '../../../engine/time.js';
import { mean } from '../../../harness/statistics.js';
import { totalLength } from '../../../harness/timeline/periods.js';
import type { ServiceOutage, ServiceSummary } from '../../../harness/timeline/service-summary.js';
import type { StudyMetric } from '../../../analysis/report/json/study-report.js';
import { quorumPercentage, uptimePercentage, type OutageAccount } from './estimator/outage-account.js';
import type { Measurements, Slice } from './measured.js';
import { METRICS } from './metrics.js';
import type { Study } from './plan.js';

/** A metric with the function that computes it for one run. */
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

/** Takes a value from the account of a run that replays a placement, and otherwise from its service. */
function valueOfRun(
  ofAccount: (account: OutageAccount) => number | null,
  ofService: (service: ServiceSummary) => number | null,
): ServiceMetric['of'] {
  const ofGroups = meanOfGroups(ofService);
  return (run) => (run.account === undefined ? ofGroups(run) : ofAccount(run.account));
}

const uptimeOf = valueOfRun(uptimePercentage, ({ servedTime }) => 100 * servedTime);

const IN_SERVICE: readonly ServiceMetric[] = [
  { name: 'uptime', says: 'percentage of time in service', unit: '%', of: uptimeOf },
  {
    name: 'quorum',
    says: 'percentage of time with a quorum up and connected',
    unit: '%',
    of: valueOfRun(quorumPercentage, ({ quorumTime }) => (quorumTime === null ? null : 100 * quorumTime)),
  },
  {
    name: 'downtime',
    says: 'total length of the outages, in ms',
    unit: 'ms',
    of: valueOfRun(
      ({ downtime }) => downtime.total / US_PER_MS,
      ({ outages }) => totalLength(outages) / US_PER_MS,
    ),
  },
  {
    name: 'outages',
    says: 'number of outages',
    unit: '',
    of: valueOfRun(
      ({ outages }) => outages.total,
      ({ outages }) => countOf(outages),
    ),
  },
  {
    name: 'recovery',
    says: 'mean time to resume service with a quorum, in ms',
    unit: 'ms',
    of: valueOfRun(
      ({ isCounted, recovery }) => (isCounted && recovery !== null ? recovery / US_PER_MS : null),
      meanRecoveryMs,
    ),
  },
];

const ADDED: ServiceMetric = {
  name: 'added',
  says: 'downtime that the protocol adds while a quorum is up, in ms',
  unit: 'ms',
  of: ({ account }) => (account?.isCounted === true ? account.added.total / US_PER_MS : null),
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
    says: 'percentage of placements or runs that lose an acknowledged write',
    unit: '%',
    isProportion: true,
    of: ({ dataLostAt }) => (dataLostAt === undefined ? null : 100 * Number(dataLostAt !== null)),
  },
  {
    name: 'time to loss',
    says: 'mean time of the first loss among only those that have one, which is not a mean time to data loss, in ms',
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
  const all = [...slices.values()];
  const byLeader = all.filter(({ by }) => by === 'leader');
  const sortKey = ({ leaderSite, label }: Slice): string => `${leaderSite} ${label}`;
  byLeader.sort((a, b) => (sortKey(a) < sortKey(b) ? -1 : 1));
  return [...all.filter(({ by }) => by !== 'leader'), ...byLeader].flatMap(({ by, label, values }) =>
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
export function plannedEnd({ load }: Pick<Measurements, 'load'>): Micros {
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
  // Nothing can be served in the counted losses after the end of the run.
  const lost = run.account === undefined ? 0 : Math.max(0, missing - run.account.missing);
  return { least, most: Math.min(100, least + unmeasured - (100 * lost) / (covered + missing)), unmeasured };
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
