import type { Period } from '../../../harness/load/service-sample.js';
import { periodClustersOf } from '../../../harness/timeline/periods.js';
import type { Lane } from '../../../analysis/report/html/plots/timeline-plot.js';
import type {
  FirstRun,
  ServiceOfRuns,
  TimersOfRuns,
} from '../../../analysis/report/html/study-figures/study-figures.js';
import { outageLengths, pooledLatencies } from './estimator/distributions.js';
import { weightsOf } from './estimator/strata.js';
import { intervalSamples } from './estimator/timer-estimates.js';
import type { Replay } from './fleet/replay.js';
import { groupsOf, type Measured } from './measured.js';
import type { Study } from './plan.js';
import { plannedEnd, servicesOf } from './service-metrics.js';
import { weightedTimings } from './time-until.js';

/**
 * Prepares the service of each configuration for the figures. The timeline shows the first seed that has a history.
 *
 * @param lanes the machines of each configuration's first seed
 */
export function servicesOfRuns(
  study: Study,
  measured: readonly Measured[],
  lanes: readonly (readonly Lane[])[],
): ServiceOfRuns[] {
  return groupsOf(study, measured, 'scenario').flatMap(({ configuration, group }, index) => {
    const first = group.find(({ service }) => service !== undefined);
    if (first === undefined) return [];
    const replay = study.replays?.[index];
    const weights = weightsOf(replay, group);
    const slices = group.flatMap((run) => run.slices ?? []);
    const shownBy = slices.some(({ by }) => by === 'leader') ? 'leader' : 'site';
    const sites = new Map(slices.filter(({ by }) => by === shownBy).map((slice) => [slice.label, slice]));
    const sorted = [...sites.values()].sort((a, b) => (a.label < b.label ? -1 : 1));
    return {
      ...configuration,
      isPartlyUnmeasured: group.some((run) => unmeasuredPeriods(run).length > 0),
      outageLengths: outageLengths(replay, group),
      latencies: pooledLatencies(weights),
      sites: Array.from(
        Map.groupBy(sorted, ({ leaderSite }) => leaderSite),
        ([leaderSite, own]) => ({
          leaderSite,
          distributions: own.map(({ label }) => ({ label, samples: pooledLatencies(weights, label) })),
        }),
      ),
      machines: replay?.runs[first.seed - 1]?.placement === replay?.runs[0]?.placement ? (lanes[index] ?? []) : [],
      examples: servicesOf(first).map((service, number) => ({
        ...service,
        seed: first.seed,
        quorumLosses: replay
          ? countedLosses(replay, first.seed, number)
          : service.quorumTime === null
            ? null
            : service.quorumLosses,
        unmeasured: unmeasuredPeriods(first),
      })),
    };
  });
}

/** Returns the intervals of each timer, for the figures of their distributions. */
export function timersOfRuns(study: Study, measured: readonly Measured[]): TimersOfRuns[] {
  return groupsOf(study, measured, 'scenario').map(({ configuration, group }, index) => {
    const weights = weightsOf(study.replays?.[index], group);
    const samples = study.timers.map(
      (timer) => [timer.name, intervalSamples(weightedTimings(weights, timer))] as const,
    );
    return { ...configuration, intervals: new Map(samples) };
  });
}

export function firstRunsOf(study: Study, measured: readonly Measured[]): FirstRun[] {
  return groupsOf(study, measured, 'scenario').flatMap(({ configuration, group: [first] }) =>
    first?.overTime === undefined ? [] : { ...configuration, ...first.overTime, seed: first.seed },
  );
}

/** Returns the periods in which some key of a group has no quorum, or null if there is no count. */
function countedLosses({ runs, isCounted }: Replay, seed: number, group: number): Period[] | null {
  const sets = runs[seed - 1]!.context.counted.filter((set) => set.group === group);
  return isCounted
    ? periodClustersOf(sets.flatMap(({ losses }) => losses)).map(({ from, to }) => ({ from, to }))
    : null;
}

function unmeasuredPeriods(run: Measured): Period[] {
  const { cutShortAt = Infinity, skipLimits } = run;
  const afterEnd = cutShortAt < plannedEnd(run) ? [{ from: cutShortAt, to: plannedEnd(run) }] : [];
  return [...(skipLimits?.undecidedPeriods ?? []), ...afterEnd];
}
