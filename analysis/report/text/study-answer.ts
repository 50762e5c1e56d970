import { US_PER_SECOND } from '../../../engine/time.js';
import { OBSERVED_DOWNTIME } from '../json/observed-downtime.js';
import type { StudyMetric } from '../json/study-report.js';
import { configurationText } from '../html/configuration-text.js';
import { estimateLines, uptimeBounds, type Estimate } from '../html/estimate.js';
import { OF_REQUESTS, shownMetrics } from '../html/shown-metrics.js';
import { replicasSuffix, type StudyRow } from '../html/study-tables.js';
import { differenceClause, hasClearDifference } from './difference-answer.js';
import { spanText } from './layout.js';

/** A higher percentile of a timer needs hundreds of seeds, so only the full report has it. */
const ANSWER_PERCENTILE_MAX = 0.95;

const OF_DURABILITY = ['mean time to data loss', 'data loss'];
/** The metrics that answer each kind of study, with the most important one first. */
const ANSWERS = {
  trace: [OBSERVED_DOWNTIME, 'downtime', 'uptime', 'added'],
  geography: [OBSERVED_DOWNTIME, 'downtime', 'uptime', 'unanswered', 'p50', 'p99'],
  scenarios: [OBSERVED_DOWNTIME, 'downtime', 'unanswered', 'availability', 'throughput', 'p50', 'p99'],
} as const;

/** The metrics that answer a study's question. */
export interface AnswerMetrics {
  /** The metrics that the study has asked for, with `timeUntil`, `metrics` or wipes. */
  readonly asked: readonly StudyMetric[];
  /** The usual metrics for its kind of study, with the most important one first. */
  readonly usual: readonly StudyMetric[];
}

export function answerMetrics(metrics: readonly StudyMetric[], rows: readonly StudyRow[]): AnswerMetrics {
  const shown = shownMetrics(metrics, rows);
  const named = (names: readonly string[]): StudyMetric[] =>
    names.flatMap((name) => shown.find((metric) => metric.name === name) ?? []);
  const own = shown.filter(
    ({ name, table, percentile }) =>
      table === undefined && !OF_REQUESTS.includes(name) && (percentile?.fraction ?? 0) <= ANSWER_PERCENTILE_MAX,
  );
  const asked = new Set([...own, ...named(OF_DURABILITY)]);
  const hasSites = metrics.some(({ slice }) => slice?.by === 'site');
  const hasOutagesOfTrace = shown.some(({ name }) => name === 'added');
  const kind = hasSites ? 'geography' : hasOutagesOfTrace ? 'trace' : 'scenarios';
  // If some time is unmeasured, only the uptime has bounds that allow for it.
  const bounded = rows.some((row) => uptimeBounds(row) !== null) ? ['uptime'] : [];
  const usual = named([...new Set([...bounded, ...ANSWERS[kind]])]).filter((metric) => !asked.has(metric));
  return { asked: [...asked], usual };
}

/**
 * States the lowest and the highest value of the first metric that every measured configuration has, as in
 * `downtime from 21.0 min (raft nodes=5) to 158.2 min (raft nodes=3)`. A bound of an uptime or of a mean time to
 * data loss cannot be ranked, and is no value.
 */
export function answerText(metrics: readonly StudyMetric[], rows: readonly StudyRow[]): string | undefined {
  const measured = rows.filter(({ runs }) => runs > 0);
  const hasValue = (row: StudyRow, { name, table }: StudyMetric): boolean =>
    Number.isFinite(row.estimates[name]?.mean) && (table !== 'service' || uptimeBounds(row) === null);
  const metric = metrics.find((candidate) => measured.every((row) => hasValue(row, candidate)));
  if (metric === undefined || measured.length === 0) return undefined;
  const estimateOf = (row: StudyRow): Estimate => row.estimates[metric.name]!;
  const valueOf = (row: StudyRow): string => {
    const [mean = '', interval] = estimateLines(row, metric, true);
    // A mean from a log with gaps must not be cited without its range.
    const range = row.unobserved === undefined || metric.table === undefined ? '' : ` (${interval})`;
    return mean + unitSuffix(metric) + range;
  };
  const sorted = measured.toSorted((a, b) => estimateOf(a).mean - estimateOf(b).mean);
  const lowest = sorted[0]!;
  const highest = sorted.at(-1)!;
  const nameOf = (row: StudyRow): string => configurationText(row) + replicasSuffix(row);
  const isOfObserved = metric.name === OBSERVED_DOWNTIME;
  const subject = isOfObserved ? 'downtime' : metric.name;
  const period = isOfObserved ? ` in ${observedText(measured)} of observed time` : '';
  if (rows.length === 1) return `${subject} ${valueOf(lowest)}${period}`;
  if (lowest === highest) return `${subject} ${valueOf(lowest)} (${nameOf(lowest)})${period}`;
  if (valueOf(lowest) === valueOf(highest) && !hasClearDifference(metric, measured))
    return `${subject} ${valueOf(lowest)}${period}${isOfObserved ? ',' : ''} in each measured configuration`;
  const end = (row: StudyRow): string => `${valueOf(row)} (${nameOf(row)})`;
  return `${subject} from ${end(lowest)} to ${end(highest)}${period}${differenceClause(metric, lowest, highest, measured)}`;
}

/** Formats the observed time, as a range if it depends on the configuration. */
function observedText(rows: readonly StudyRow[]): string {
  const times = rows.flatMap(({ observedTime }) => observedTime ?? []);
  const ends = [Math.min(...times), Math.max(...times)].map((time) => spanText(time / US_PER_SECOND));
  return [...new Set(ends)].join(' to ');
}

/** Returns the unit of a metric whose cells have none. */
export function unitSuffix({ unit }: StudyMetric): string {
  return unit === '%' ? ' %' : unit === '1/s' ? '/s' : '';
}
