import type { FailureRecord } from '../../scenarios/import/record.js';
import type { LatencySummary } from '../../scenarios/import/latencies.js';
import { pictureOf, type RecordSummary, type Spread } from '../../scenarios/import/summary.js';
import type { Terminal } from './terminal.js';

const NODES_MAX = 12;
/** From always up to always down. */
const SHADES = '·░▒▓█';

/** What a record comes to, and how it looks from afar. */
export function recordScreen(file: string, record: FailureRecord, summary: RecordSummary, terminal: Terminal): string {
  const { nodes, outages, availability, upSeconds, downSeconds, together, downAtOnce, causes, remarks } = summary;
  const line = (what: string, says: string): string => `  ${what.padEnd(13)}${says}`;
  return [
    `${file}   ${summary.format}`,
    line('nodes', `${nodes}, over ${span(summary.seconds)}`),
    line(
      'outages',
      `${outages}, at most ${downAtOnce} down at once, ${percent(together)} within 5 min of another node’s`,
    ),
    line('availability', `${(100 * availability).toFixed(3)} %`),
    line('up for', spread(upSeconds)),
    line('down for', spread(downSeconds)),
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

/** The nodes that were down the most, each with a letter for a slice of the time. */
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
  if (times === null) return 'not known';
  const { median, mean, law } = times;
  return `${span(median)} in the median, ${span(mean)} on average${law === null ? '' : lawText(law)}`;
}

/** Below this, a law does not describe the times. */
const P_LEAST = 0.05;

function lawText({ name, parameters, p }: NonNullable<Spread['law']>): string {
  const values = Object.entries(parameters).map(([parameter, value]) =>
    parameter === 'shape' || parameter === 'sigma' ? `${parameter} ${value.toFixed(2)}` : `${parameter} ${span(value)}`,
  );
  const law = `${name} with ${values.join(' and ')}`;
  return p < P_LEAST ? `; no law fits, the nearest is ${law}` : `; ${law} fits (p = ${p.toFixed(2)})`;
}

const UNITS = [
  ['days', 86_400],
  ['h', 3_600],
  ['min', 60],
] as const;

function span(seconds: number): string {
  const unit = UNITS.find(([, length]) => seconds >= 2 * length);
  return unit === undefined ? `${Math.round(seconds)} s` : `${(seconds / unit[1]).toFixed(1)} ${unit[0]}`;
}

function percent(share: number): string {
  return `${Math.round(100 * share)} %`;
}

/** What a matrix of latencies comes to. */
export function latencyScreen(file: string, summary: LatencySummary): string {
  const { places, least, median, most, uneven, detours, worst } = summary;
  const line = (what: string, says: string): string => `  ${what.padEnd(13)}${says}`;
  const longest = worst === null ? '' : `: from ${worst.from} to ${worst.to} by ${worst.by} saves ${worst.saves} ms`;
  return [
    `${file}   latencies`,
    line('places', `${places}, ${least} to ${most} ms apart, ${median} ms in the median`),
    line('one way', `${uneven} pairs differ by more than a tenth from the way back`),
    line('detours', `${detours} ways are longer than by a third place${longest}`),
  ].join('\n');
}
