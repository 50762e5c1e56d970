import type { Micros } from '../../../engine/index.js';
import type { Period } from '../../../harness/load/service-sample.js';
import type { Comparison } from '../../../harness/experiment/experiment.js';
import { mean } from '../../../harness/statistics.js';
import type { SkipLimits } from '../../../harness/timeline/pilot-run.js';
import type { ServiceSummary } from '../../../harness/timeline/service-summary.js';
import type { Warning } from '../../../harness/wording/warning.js';
import type { ThroughputSeries } from '../../../analysis/report/html/study-figures/throughput-figure.js';
import type { RunReport } from '../../../analysis/report/json/reports.js';
import type { JoinedOutage, OutageAccount } from './estimator/outage-account.js';
import type { Timing } from './mark-timer.js';
import type { OfferedLoad } from './offered-load.js';
import type { Configuration, Study } from './plan.js';
import type { CheckTotal } from '../../../harness/verdict/check-totals.js';

/** The measurements from one seed of a scenario or an experiment. */
export interface Measurements {
  readonly verdict: RunReport['verdict'];
  /** The property of a scenario's first violation. */
  readonly violated?: string;
  /** Set if the scenario does not expect that violation, and no wiped disk of a trace explains it. */
  readonly isUnexpected?: true;
  /** The written faults and the like, with `runs` 1 for each that took place. Absent if there are none. */
  readonly obligations?: readonly CheckTotal[];
  /** Set if the run is undecided in a way that concerns the study. */
  readonly isOpen?: true;
  /** Set if the scenario must say whether a warning of the run is acceptable. */
  readonly hasQuestion?: true;
  /** The first warning of each kind. Absent if there is none. */
  readonly warnings?: readonly Pick<Warning, 'kind' | 'message'>[];
  /** Values by metric name; null if a metric could not be measured. Empty for an experiment. */
  readonly values: Readonly<Record<string, number | null>>;
  readonly experiment?: ExperimentFigures;
  readonly digest: string;
  readonly load?: OfferedLoad;
  /** The true times that the metrics cover: from the end of the start-up to the end of the load. */
  readonly period?: Period;
  /** The number of operations that the clients issued. */
  readonly operations?: number;
  /** The fraction of the operations that were pending at the end, and of those that had then waited past the threshold. */
  readonly unanswered?: { readonly all: number; readonly overdue: number };
  /** The longest silence that was too short for an outage. */
  readonly longestExcused?: Micros;
  /** Null if no request succeeded. */
  readonly messagesPerOperation?: number | null;
  /** Like `messagesPerOperation`, without the messages that a node sends to itself. */
  readonly networkMessagesPerOperation?: number | null;
  /** It includes the start-up. */
  readonly overTime?: ThroughputSeries;
  /** The `name` that the scenario states. */
  readonly scenarioName?: string;
  /** Absent if the run kept no history, or had no operations. The first election is not among its outages. */
  readonly service?: ServiceSummary;
  /** The service of each group that has clients, if there are several groups. */
  readonly groups?: readonly ServiceSummary[];
  readonly slices?: readonly Slice[];
  /** The outages of a run that replays a placement, joined with the counted ones. */
  readonly account?: OutageAccount;
  readonly outageLengths?: readonly JoinedOutage[];
  /** True if requests were served in a counted loss of the quorum. `account` then ignores the count. */
  readonly servesWithoutQuorum?: boolean;
  /** The site whose leaders served the most requests. */
  readonly leaderSite?: string;
  /** Equally spaced quantiles of the latency. */
  readonly latencies?: readonly Micros[];
  /** The true time of the wipe that first lost an acknowledged write, or null if none did. Absent if that is unknown. */
  readonly dataLostAt?: Micros | null;
  /** The number of `replace` faults that began, and of those that the protocol completed. */
  readonly replacements?: { readonly begun: number; readonly completed: number };
  /** Present if steady periods were skipped. */
  readonly skipLimits?: SkipLimits;
  /** The true time that the run passed over in steady periods. Absent if there was none. */
  readonly skippedTime?: Micros;
  /** The true time at which a violation or a budget ended the run before its `until`. */
  readonly cutShortAt?: Micros;
  /** True if the run passed, but had no consistency check, invariant or property. */
  readonly isUnchecked?: boolean;
  /** The results of the study's timers, by `timerKey`. */
  readonly timings?: Readonly<Record<string, Timing>>;
  /** The names of the marks that occurred. They are saved only if the study has timers. */
  readonly marks?: readonly string[];
}

/** The metrics of one kind of request, one group or one site, or those of one site while the leader is at another. */
export interface Slice {
  readonly by: 'request' | 'group' | 'site' | 'leader';
  /** The words that follow a metric's name, such as `of write` or `at tokyo`. */
  readonly label: string;
  /** The index of the group, in a slice by group. */
  readonly group?: number;
  /** Present in a slice by request. */
  readonly request?: string;
  /** Present in a slice by leader. */
  readonly leaderSite?: string;
  readonly account?: OutageAccount;
  readonly values: Readonly<Record<string, number | null>>;
  readonly latencies?: readonly Micros[];
}

/** One run of a study. */
export interface Measured extends Measurements {
  /** An index into the study's configurations. */
  readonly configuration: number;
  readonly seed: number;
}

/** The results of one experiment with one seed. */
export interface ExperimentFigures {
  readonly source: string;
  readonly notes: readonly string[];
  readonly figures: readonly (Omit<Comparison, 'holds' | 'measured'> & {
    /** Null if the metric is undefined, such as the median duration of an operation that rarely completes. */
    readonly measured: number | null;
  })[];
}

/** Groups the runs by configuration, for configurations of the given kind. */
export function groupsOf(
  { configurations }: Study,
  measured: readonly Measured[],
  kind: Configuration['kind'],
): readonly { readonly configuration: Configuration; readonly group: readonly Measured[] }[] {
  const groups = configurations.map((configuration) => ({ configuration, group: [] as Measured[] }));
  for (const one of measured) groups[one.configuration]!.group.push(one);
  return groups.filter(({ configuration }) => configuration.kind === kind);
}

/** Returns the mean of the periods that some runs measured, if there are any. */
export function meanPeriod(runs: readonly Measurements[]): Pick<Measurements, 'period'> {
  const periods = runs.flatMap(({ period }) => period ?? []);
  const meanOf = (end: keyof Period): Micros => Math.round(mean(periods.map((period) => period[end])));
  return periods.length === 0 ? {} : { period: { from: meanOf('from'), to: meanOf('to') } };
}

/** A smaller fraction of overdue requests gets neither a column nor a warning. */
const OVERDUE_MIN = 0.01;

/** True if many requests had waited past the threshold of an outage when these runs ended. */
export function hasOverdue(runs: readonly Measurements[]): boolean {
  return mean(runs.map(({ unanswered }) => unanswered?.overdue ?? 0)) >= OVERDUE_MIN;
}

const LISTED_MAX = 4;

/** Joins the first few items for a warning, which would otherwise list hundreds of configurations. */
export function someOf(items: readonly string[], separator = ', '): string {
  const more = items.length > LISTED_MAX ? [`and ${items.length - LISTED_MAX} more`] : [];
  return [...items.slice(0, LISTED_MAX), ...more].join(separator);
}
