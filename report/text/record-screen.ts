import type { FailureRecord } from '../../scenarios/import/record.js';
import type { LatencySummary } from '../../scenarios/import/latencies.js';
import { pictureOf, type RecordSummary, type Spread } from '../../scenarios/import/summary.js';
import { spanText } from './layout.js';
import type { Terminal } from './terminal.js';

const NODES_MAX = 12;
/** Shading characters, ordered from "always up" to "always down". */
const SHADES = '·░▒▓█';

/** Formats the statistics of a failure trace and a timeline of its outages. */
export function recordScreen(file: string, record: FailureRecord, summary: RecordSummary, terminal: Terminal): string {
  const { nodes, outages, availability, upSeconds, downSeconds, together, downAtOnce, causes, remarks } = summary;
  const line = (what: string, says: string): string => `  ${what.padEnd(13)}${says}`;
  return [
    `${file}   ${summary.format}`,
    line('nodes', `${nodes}, over ${spanText(summary.seconds)}`),
    line(
      'outages',
      `${outages}; at most ${downAtOnce} down at the same time; ${percent(together)} within 5 min of another node’s outage`,
    ),
    line('availability', `${(100 * availability).toFixed(3)} %`),
    line('uptime', spread(upSeconds)),
    line('downtime', spread(downSeconds)),
    ...(causes.length === 0
      ? []
      : [
          line(
            'causes',
            causes
              .slice(0, 5)
              .map(([cause, count]) => `${cause} ×${count}`)
              .join(', '),
          ),
        ]),
    ...remarks.map((remark) => line('note', remark)),
    '',
    ...picture(record, terminal.columns),
  ].join('\n');
}

/** Draws the nodes with the most downtime, with one character per time slice. */
function picture(record: FailureRecord, columns: number): string[] {
  const { nodes, outages } = record;
  const down = new Float64Array(nodes.length);
  for (let place = 0; place < outages.length; place++)
    down[outages.node(place)]! += outages.to(place) - outages.from(place);
  const worst = [...nodes.keys()].sort((a, b) => down[b]! - down[a]!).slice(0, NODES_MAX);
  const width = Math.min(24, Math.max(...worst.map((node) => nodes[node]!.length)));
  const rows = pictureOf(record, worst, Math.max(20, Math.min(100, columns - width - 6)));
  return worst.map((node, row) => {
    const shades = rows[row]!.map(
      (share) => SHADES[Math.min(SHADES.length - 1, Math.ceil(share * (SHADES.length - 1)))],
    );
    return `  ${nodes[node]!.slice(0, width).padEnd(width)}  ${shades.join('')}`;
  });
}

function spread(times: Spread | null): string {
  if (times === null) return 'unknown';
  const { median, mean, law } = times;
  return `median ${spanText(median)}, mean ${spanText(mean)}${law === null ? '' : distributionText(law)}`;
}

/** A fitted distribution is rejected if its p-value is below this threshold. */
const P_MIN = 0.05;

function distributionText({ name, parameters, p }: NonNullable<Spread['law']>): string {
  const values = Object.entries(parameters).map(([parameter, value]) =>
    parameter === 'shape' || parameter === 'sigma'
      ? `${parameter} ${value.toFixed(2)}`
      : `${parameter} ${spanText(value)}`,
  );
  const law = `${name} with ${values.join(' and ')}`;
  return p < P_MIN ? `; no distribution fits (the closest is ${law})` : `; ${law} fits (p = ${p.toFixed(2)})`;
}

function percent(share: number): string {
  return `${Math.round(100 * share)} %`;
}

/** Formats the statistics of a latency matrix. */
export function latencyScreen(file: string, summary: LatencySummary): string {
  const { places, least, median, most, uneven, detours, worst } = summary;
  const line = (what: string, says: string): string => `  ${what.padEnd(13)}${says}`;
  const longest =
    worst === null ? '' : `; from ${worst.from} to ${worst.to}, going through ${worst.by} saves ${worst.saves} ms`;
  return [
    `${file}   latencies`,
    line('sites', `${places}, ${least} to ${most} ms apart (median ${median} ms)`),
    line('asymmetry', `${uneven} pairs differ by more than 10 % between the two directions`),
    line('detours', `${detours} routes would be faster through a third site${longest}`),
  ].join('\n');
}
