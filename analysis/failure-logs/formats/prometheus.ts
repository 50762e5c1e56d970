import { isValueRecord } from '../../../checkers/values.js';
import { quoted } from '../table/cells.js';
import { columnOf, withNamed, type Roles, type RowParser } from '../table/table.js';
import type { TraceBuilder } from '../trace-builder.js';
import type { TraceFormat } from './format.js';

/** A distance between two samples of at least this many steps means that samples are missing. */
const GAP_STEPS = 1.5;

type Sample = readonly [time: number, value: number];

/**
 * The response to a Prometheus range query (`/api/v1/query_range`) for `up` or another metric whose values are 0 and 1,
 * or the output of `promtool query range -o json`. Each series is a node.
 */
export const prometheus: TraceFormat = {
  name: 'prometheus',
  description: 'a Prometheus range query',
  match(preview) {
    const header = preview.rows[0]!;
    const labels = [...header.keys()].filter((column) => header[column]!.startsWith('metric.'));
    const samples = columnOf(header, 'values', 'value');
    const isEmpty = columnOf(header, 'data result type', 'error type').length > 0;
    const isSeries = samples.length > 0 && (labels.length > 0 || header.length === 1);
    if (preview.syntax !== 'json' || !(isSeries || isEmpty)) return null;
    const roles = withNamed(preview, { node: columnOf(header, 'metric instance'), labels, samples });
    const isNamed = preview.named['node'] !== undefined;
    return roles && { roles, hasHeader: true, open: (_, into) => seriesRows(roles, isNamed, into) };
  },
};

function seriesRows(roles: Roles<'node'>, isNamed: boolean, into: TraceBuilder): RowParser {
  return {
    read(row, line) {
      const series = isValueRecord(row.record) ? row.record : {};
      const samples = uptimesOf(series, line, into);
      const metric = isValueRecord(series['metric']) ? series['metric'] : {};
      into.log.applicable.add('down');
      if (into.options.down === undefined) checkMetric(metric['__name__'], into);
      const labels = Object.entries(metric)
        .filter(([name]) => name !== '__name__')
        .map(([name, value]) => `${name}=${typeof value === 'string' ? value : JSON.stringify(value)}`)
        .sort();
      const name = row.joined(roles.node, '-') || labels.join(' ') || 'all';
      const others = labels.filter((label) => !label.startsWith('instance='));
      const node = isNamed ? into.node(name) : into.distinctNode(labels.join(' '), name, others.join(' '));
      addOutages(node, samples, line, into);
    },
    end: () => ({ timeUnit: 'Unix time in seconds', timeZone: null }),
  };
}

function checkMetric(name: unknown, { log }: TraceBuilder): void {
  if (name === 'ALERTS')
    log.fail(null, 'the metric ALERTS is 1 while an alert is active', 'pass --down 1 --columns node=metric.instance');
  if (typeof name === 'string' && !/(^|_)(up|success)$/.test(name))
    log.note(`the metric is not up but ${quoted(name)}; 1 was read as up and 0 as down (see --down)`, 'metric');
}

type Series = Readonly<Record<string, unknown>>;

function uptimesOf(series: Series, line: number, into: TraceBuilder): Sample[] {
  const down = into.options.down?.map(Number);
  const accepts = (value: number): boolean => down !== undefined || (value >= 0 && value <= 1);
  const hint = 'query a metric such as up or probe_success; for the loss or latency of a link, pass --as uplink';
  const samples = samplesOf(series, line, into, { expected: 'samples between 0 and 1', accepts, hint });
  return samples.map(([time, value]) => [
    time,
    down === undefined || Number.isNaN(value) ? value : Number(!down.includes(value)),
  ]);
}

/** The values that a series may have, apart from NaN. */
interface ValueRule {
  readonly expected: string;
  readonly accepts: (value: number) => boolean;
  readonly hint?: string;
}

/** Returns the samples of a series in order. */
export function samplesOf(series: Series, line: number, { log }: TraceBuilder, rule: ValueRule): Sample[] {
  const { values, value, error } = series;
  if (typeof error === 'string') log.fail(null, `the query failed: ${quoted(error)}`);
  if (value !== undefined)
    log.fail(
      null,
      'the file is the result of an instant query, which has one sample per series',
      'query /api/v1/query_range instead',
    );
  if (!Array.isArray(values)) log.fail(null, 'the query returned no series');
  return (values as unknown[])
    .map((pair): Sample => {
      const [time, text] = Array.isArray(pair) ? (pair as unknown[]) : [];
      const number = text === '+Inf' ? Infinity : Number(text);
      const isValid = text === 'NaN' || (!Number.isNaN(number) && rule.accepts(number));
      if (typeof time === 'number' && isValid) return [time, number];
      return log.badRow(line, rule.expected, quoted(JSON.stringify(pair)), rule.hint);
    })
    .sort(([a], [b]) => a - b);
}

/**
 * A sample holds until the next one, or for one step if the next is missing. A value between 0 and 1, as from
 * `avg_over_time`, is a partial outage.
 */
function addOutages(node: number, samples: readonly Sample[], line: number, into: TraceBuilder): void {
  const distances = samples.slice(1).map(([time], index) => time - samples[index]![0]);
  const step =
    Float64Array.from(distances.filter((distance) => distance > 0))
      .sort()
      .at(Math.max(0, (distances.length - 1) >> 1)) ?? 0;
  for (let first = 0, index = 0; index < samples.length; index++) {
    const [[time, value], next] = [samples[index]!, samples[index + 1]];
    into.seen(time);
    const isGap = next !== undefined && next[0] - time >= GAP_STEPS * step;
    const heldUntil = isGap || next === undefined ? time + step : next[0];
    into.observed.add(node, time, Number.isNaN(value) ? time : heldUntil);
    if (!isGap && next?.[1] === value) continue;
    if (!isGap && next !== undefined) into.observed.resolutions.add(node, heldUntil, step);
    const details = { share: 1 - value };
    if (value < 1 && next === undefined) into.openOutage(node, samples[first]![0], line, details, time + step);
    else if (value < 1) into.outage(node, samples[first]![0], heldUntil, line, details);
    first = index + 1;
  }
}
