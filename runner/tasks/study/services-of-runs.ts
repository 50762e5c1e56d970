import { groupBy } from '../../../collections/maps.js';
import type { Period } from '../../../harness/check/service-sample.js';
import type { ServiceOfRuns } from '../../../report/html/study-figures/study-figures.js';
import { groupsOf, type Measured } from './measured.js';
import type { Study } from './plan.js';
import { plannedEnd, servicesOf } from './service-metrics.js';

/** Prepares the service of each configuration for the figures. The timeline shows the first seed that has a history. */
export function servicesOfRuns(study: Study, measured: readonly Measured[]): ServiceOfRuns[] {
  return groupsOf(study, measured, 'scenario').flatMap(({ configuration, group }) => {
    const first = group.find(({ service }) => service !== undefined);
    if (first === undefined) return [];
    const outages = group.flatMap(servicesOf).flatMap((service) => service.outages);
    const sites = group.flatMap(({ slices = [] }) => slices.filter(({ by }) => by === 'site'));
    return {
      ...configuration,
      isPartlyUnmeasured: group.some((run) => unmeasuredPeriods(run).length > 0),
      outageLengths: outages.map(({ length, count }) => ({ value: length, weight: count })),
      latencies: pooledLatencies(group),
      sites: Array.from(
        groupBy(sites, ({ label }) => label),
        ([label, own]) => ({ label, samples: pooledLatencies(own) }),
      ),
      examples: servicesOf(first).map((service) => ({
        ...service,
        seed: first.seed,
        quorumLosses: service.quorumTime === null ? null : service.quorumLosses,
        unmeasured: unmeasuredPeriods(first),
      })),
    };
  });
}

function pooledLatencies(sources: readonly Pick<Measured, 'latencies'>[]): ServiceOfRuns['latencies'] {
  return sources.flatMap(({ latencies = [] }) => latencies.map((value) => ({ value, weight: 1 })));
}

function unmeasuredPeriods(run: Measured): Period[] {
  const { cutShortAt = Infinity, skipLimits } = run;
  const afterEnd = cutShortAt < plannedEnd(run) ? [{ from: cutShortAt, to: plannedEnd(run) }] : [];
  return [...(skipLimits?.undecidedPeriods ?? []), ...afterEnd];
}
