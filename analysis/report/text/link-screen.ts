import { clipped, columnsOf, paddedEnd } from '../../../base/terminal-width.js';
import type { PartitionCount } from '../../failure-logs/links/count-partitions.js';
import type { LinkSummary, PairSummary } from '../../failure-logs/links/link-summary.js';
import type { LinkPeriod } from '../../failure-logs/links/recorded-link.js';
import { anyCuts, pairLabel, sitePairs, unprobedPeriods, type SitePair } from '../../failure-logs/links/site-pairs.js';
import type { Outage } from '../../failure-logs/outages.js';
import type { FailureRecord } from '../../failure-logs/record.js';
import { sumOf } from '../../../harness/statistics.js';
import { counted, roundText, spanText } from './layout.js';
import { lengthText, onOneLine, readingEntries, screenOf, type Entry } from './record-screen.js';
import type { Terminal } from './terminal.js';

const ROWS_MAX = 12;
const LABEL_CHARS_MAX = 36;
const LEGEND = '█ cut   > < cut in one direction   ▒ loss   ░ other latency   x host down   ? no probes';

/** A row of the picture. A later layer covers an earlier one. */
interface PictureRow {
  readonly label: string;
  readonly layers: readonly (readonly [symbol: string, periods: readonly LinkPeriod[]])[];
  readonly after: string;
}

/** Formats how a log of links was read, its partitions, and its links over time. */
export function linkScreen(file: string, record: FailureRecord, summary: LinkSummary, terminal: Terminal): string {
  const { sites, pairs, partitions, outages, lossPeriods, latencyPeriods, remarks } = summary;
  const cuts = periodsText(pairs.map((pair) => ({ count: pair.cuts, seconds: pair.cutSeconds })));
  const gaps = periodsText(pairs.map((pair) => ({ count: pair.gaps, seconds: pair.gapSeconds })));
  const { complete, partial, oneWay } = partitions;
  const entries: Entry[] = [
    ...readingEntries(summary.readings ?? []),
    ['sites', `${sites}, with ${counted(pairs.length, 'link')}, over ${spanText(summary.seconds)}`],
    ['cuts', cuts || 'none'],
    [
      'partitions',
      [countText(complete, 'complete'), countText(partial, 'partial'), countText(oneWay, 'one-way')].join(', '),
    ],
    ['hosts down', outages === 0 ? '' : `${counted(outages, 'time')}, for ${lengthText(summary.outageSeconds)} in all`],
    ['no probes', gaps],
    [
      'loss',
      levelsText(
        pairs.map(({ loss }) => 100 * loss),
        '%',
        lossPeriods,
      ),
    ],
    [
      'latency',
      levelsText(
        pairs.flatMap(({ latencyMs }) => latencyMs ?? []),
        'ms',
        latencyPeriods,
      ),
    ],
    ...remarks.map((remark): Entry => ['note', remark]),
  ];
  const head = screenOf(`${file}   ${summary.format}`, entries, terminal);
  return [...head, '', ...picture(record, summary, terminal.columns)].join('\n');
}

/** Sums up one kind of period, given its count for each link. Returns an empty string if there are none. */
function periodsText(ofLinks: readonly PartitionCount[]): string {
  const affected = ofLinks.filter(({ count }) => count > 0);
  if (affected.length === 0) return '';
  const periods = counted(
    sumOf(affected, ({ count }) => count),
    'time',
  );
  const time = lengthText(sumOf(affected, ({ seconds }) => seconds));
  return `${periods}, on ${counted(affected.length, 'link')}, for ${time} in all`;
}

function countText({ count, seconds }: PartitionCount, kind: string): string {
  return `${count} ${kind}${count === 0 ? '' : ` (${lengthText(seconds)})`}`;
}

function levelsText(usual: readonly number[], unit: string, periods: number): string {
  const sorted = usual.toSorted((a, b) => a - b);
  const most = sorted.at(-1) ?? 0;
  const range = [...new Set([sorted[0] ?? 0, most].map(roundText))].join(' to ');
  const parts = [most > 0 && `usually ${range} ${unit}`, periods > 0 && counted(periods, 'unusual period')];
  return parts.filter(Boolean).join('; ');
}

/** Draws the hosts that were down and the links with the longest cuts, with one character per time slice. */
function picture(record: FailureRecord, summary: LinkSummary, columns: number): string[] {
  const outages = [...record.outages];
  const hosts = [...new Set(outages.map(({ node }) => node))].map((host): PictureRow => {
    return { label: host, layers: [['x', outages.filter(({ node }) => node === host)]], after: '' };
  });
  const links = sitePairs(record.links?.all ?? [])
    .map((pair, index) => ({ pair, counts: summary.pairs[index]! }))
    .sort((a, b) => b.counts.cutSeconds - a.counts.cutSeconds || periodsOf(b.pair) - periodsOf(a.pair));
  const shown = links.slice(0, ROWS_MAX).map(({ pair, counts }) => rowOf(pair, counts, outages));
  const rows = [...shown, ...hosts.slice(0, ROWS_MAX)].map((row) => ({ ...row, label: onOneLine(row.label) }));
  const width = Math.min(LABEL_CHARS_MAX, Math.max(0, ...rows.map(({ label }) => columnsOf(label))));
  const afterWidth = Math.max(0, ...rows.map(({ after }) => after.length));
  const slices = Math.max(20, Math.min(100, columns - width - afterWidth - 8));
  const lines = rows.map(({ label, layers, after }) =>
    `  ${paddedEnd(clipped(label, width), width)}  ${bandOf(layers, record, slices)}  ${after}`.trimEnd(),
  );
  const omitted = links.length - shown.length;
  return [
    ...lines,
    ...(omitted > 0 ? [`  and ${counted(omitted, 'more link')}; --json lists all`] : []),
    `  ${LEGEND}`,
  ];
}

function periodsOf(pair: SitePair): number {
  return anyCuts(pair).length + sumOf(pair.links, ({ losses, latencies }) => losses.length + latencies.length);
}

function rowOf(pair: SitePair, { latencyMs }: PairSummary, outages: readonly Outage[]): PictureRow {
  return {
    label: pairLabel(pair),
    layers: [
      ['?', unprobedPeriods(pair)],
      ['░', pair.links.flatMap(({ latencies }) => latencies)],
      ['▒', pair.links.flatMap(({ losses }) => losses)],
      ['x', outages.filter(({ node }) => node === pair.a || node === pair.b)],
      ['>', pair.forward],
      ['<', pair.backward],
      ['█', pair.bothWays],
    ],
    after: latencyMs === null ? '' : `${roundText(latencyMs)} ms`,
  };
}

function bandOf(layers: PictureRow['layers'], log: LinkPeriod, slices: number): string {
  const symbols = new Array<string>(slices).fill('·');
  const sliceOf = (time: number): number => (slices * (time - log.from)) / Math.max(1, log.to - log.from);
  for (const [symbol, periods] of layers)
    for (const { from, to } of periods) symbols.fill(symbol, Math.floor(sliceOf(from)), Math.ceil(sliceOf(to)));
  return symbols.join('');
}
