import { isValueRecord } from '../../../checkers/values.js';
import { namesRoundTrip } from '../columns/headings.js';
import { directionText } from '../latency/latency-builder.js';
import { LinkLog } from '../links/link-log.js';
import { linkEnds, withoutPort } from '../links/link-roles.js';
import { inMilliseconds, LATENCY_MS_MAX, type ProbeResult } from '../links/probe-cells.js';
import { SeriesLabels } from '../links/series-labels.js';
import { quoted } from '../table/cells.js';
import { columnOf, headingOf, valuesIn, withNamed, type Roles, type RowParser, type Table } from '../table/table.js';
import { unitInHeading } from '../time/units.js';
import type { TraceBuilder } from '../trace-builder.js';
import { hostOf, type TraceFormat } from './format.js';
import { prometheus, samplesOf } from './prometheus.js';

const QUANTITIES = ['state', 'loss', 'latency'] as const;
type Quantity = (typeof QUANTITIES)[number];
type SeriesRoles = Roles<'from' | 'to' | 'samples' | Quantity>;

const METRIC_WORDS: Readonly<Record<Quantity, RegExp>> = {
  state: /\b(up|success|reachable|status)$/,
  loss: /\bloss\b/,
  latency: /\b(rtt|latency|duration|delay)\b(?!.*\b(sum|count|bucket)$)/,
};

/** The metrics with several series for each link. One is the round trip, which is 0 if the probe got no reply. */
const ROUND_TRIP_SERIES: ReadonlyMap<string, { readonly label: string; readonly value: string }> = new Map([
  // The blackbox exporter also times the lookup of the name, and the opening of its socket.
  ['probe_icmp_duration_seconds', { label: 'phase', value: 'rtt' }],
]);

/** The blackbox exporter sets this metric whether or not the probe succeeds. */
const TIMED_EVEN_IF_LOST = 'probe_duration_seconds';

function seriesFormat(name: 'links' | 'uplink', isStated: boolean): TraceFormat {
  return {
    name,
    description: `a Prometheus range query of ${name === 'links' ? 'links between sites' : "each prober's own link"}`,
    match(preview) {
      if (prometheus.match({ ...preview, named: {} }) === null) return null;
      const [header = []] = preview.rows;
      const { from, to, sources } = linkEnds(preview.rows);
      const instance = isStated ? columnOf(header, 'metric instance').filter((column) => column !== from[0]) : [];
      const ends = { from, to: to.length > 0 ? to : instance };
      const roles = withNamed(preview, {
        ...ends,
        samples: columnOf(header, 'values'),
        state: [],
        loss: [],
        latency: [],
      });
      if (roles === null || (name === 'links' && roles.to.length === 0)) return null;
      const isClear = roles.from.length > 0 && (sources > 1 || 'from' in preview.named);
      if (!isStated && !isClear) return null;
      return { roles, hasHeader: true, open: (table, into) => seriesRows(table, roles, into, name === 'uplink') };
    },
  };
}

/** A range query whose series have labels for a source and a target. The metric is a state, a loss or a latency. */
export const prometheusLinks = seriesFormat('links', false);

/** The formats of a range query that is known to describe links. */
export const STATED_LINK_SERIES: readonly TraceFormat[] = [seriesFormat('links', true), seriesFormat('uplink', true)];

function seriesRows(table: Table, roles: SeriesRoles, into: TraceBuilder, isUplink: boolean): RowParser {
  const links = into.shared(LinkLog);
  links.isUplink = isUplink;
  links.hasProbes = true;
  const nameOf = needsPorts(table, roles) ? (name: string): string => name : withoutPort;
  return {
    read(row, line) {
      const series = isValueRecord(row.record) ? row.record : {};
      const labels = isValueRecord(series['metric']) ? series['metric'] : {};
      const name = typeof labels['__name__'] === 'string' ? labels['__name__'] : '';
      const wanted = ROUND_TRIP_SERIES.get(name);
      if (wanted !== undefined && (labels[wanted.label] ?? wanted.value) !== wanted.value) {
        const remark = `only ${wanted.label}="${wanted.value}" of ${name} is the link's latency; omitted`;
        return into.log.remark(remark, line, ['series', 'series']);
      }
      const quantity = QUANTITIES.find((one) => roles[one].length > 0) ?? quantityOf(name, line, into);
      const { expected, resultOf } = converterOf(quantity, name, into);
      const samples = samplesOf(series, line, into, { expected, accepts: (value) => resultOf(value) !== null });
      const [source, target] = [roles.from, roles.to].map((columns) => nameOf(row.joined(columns, '-')));
      if ((target === '' && !isUplink) || (source === '' && roles.from.length > 0))
        into.log.badRow(line, 'labels for a source and a target', quoted(JSON.stringify(labels)));
      links.readsRoundTrips = namesRoundTrip(name);
      const rows = links.rowsOf(source || hostOf(into.log.file), target!, line);
      if (rows !== null && samples.length > 0)
        into.shared(SeriesLabels).add(rows, {
          labels,
          isLatency: quantity === 'latency',
          needsState: name === TIMED_EVEN_IF_LOST && roles.latency.length === 0,
          from: samples[0]![0],
          to: samples.at(-1)![0],
          line,
        });
      for (const [time, value] of samples) {
        into.seen(time);
        if (!Number.isNaN(value)) rows?.probes.add(time, resultOf(value)!);
      }
    },
    end: () => ({ timeUnit: 'Unix time in seconds', timeZone: null }),
  };
}

/** True unless a prober and a target are one host, whose two labels differ only in their port. */
function needsPorts({ sample }: Table, { from, to }: SeriesRoles): boolean {
  const sources = valuesIn(sample, from[0]);
  const targets = new Set(valuesIn(sample, to[0]));
  const hosts = new Set(Array.from(targets, withoutPort));
  return sources.some((name) => targets.has(name)) || !sources.some((name) => hosts.has(withoutPort(name)));
}

function quantityOf(metric: string, line: number, { log }: TraceBuilder): Quantity {
  const hint = 'say what it measures, as in --columns loss=values; the roles are state, loss and latency';
  if (metric === '') log.note(`the query has no metric name, so 1 was read as up and 0 as down; otherwise, ${hint}`);
  const quantity = metric === '' ? 'state' : QUANTITIES.find((one) => METRIC_WORDS[one].test(headingOf(metric)));
  return quantity ?? log.fail(line, `expected a metric of success, loss or latency, got ${quoted(metric)}`, hint);
}

interface Converter {
  readonly expected: string;
  /** Returns null if the value is out of range. */
  readonly resultOf: (value: number) => ProbeResult | null;
}

function converterOf(quantity: Quantity, metric: string, { options, log }: TraceBuilder): Converter {
  const ofLoss = (loss: number): ProbeResult | null => {
    const isOnePing = quantity === 'state' && Number.isInteger(loss);
    return loss >= 0 && loss <= 1 ? { loss, latencyMs: NaN, packets: isOnePing ? 1 : NaN } : null;
  };
  if (quantity === 'state') {
    log.applicable.add('down');
    const down = options.down?.map(Number);
    const resultOf = (value: number): ProbeResult | null => ofLoss(down ? Number(down.includes(value)) : 1 - value);
    return { expected: 'samples between 0 and 1 (for a latency, pass --columns latency=values)', resultOf };
  }
  if (quantity === 'loss') {
    log.applicable.add('lossUnit');
    // The common exporters report a fraction even as ping_loss_percent.
    const whole = options.lossUnit === 'percent' ? 100 : 1;
    return { expected: `a loss between 0 and ${whole} (see --loss-unit)`, resultOf: (value) => ofLoss(value / whole) };
  }
  log.applicable.add('latencyUnit');
  log.note(`the latencies were read as ${directionText(options.roundTrip ?? namesRoundTrip(metric))}`);
  const unit = options.latencyUnit ?? unitInHeading(metric.replace(/_min\b|_min_/, '_')) ?? 's';
  const resultOf = (value: number): ProbeResult | null => {
    const isLost = value < 0 || value === Infinity || (value === 0 && ROUND_TRIP_SERIES.has(metric));
    if (isLost) return { loss: 1, latencyMs: NaN, packets: 1 };
    const latencyMs = inMilliseconds(value, unit);
    return latencyMs > LATENCY_MS_MAX ? null : { loss: NaN, latencyMs, packets: 1 };
  };
  return { expected: 'a latency of up to an hour (see --latency-unit)', resultOf };
}
