import { clipped, columnsOf, paddedEnd } from '../../../base/terminal-width.js';
import { percent } from '../../../harness/experiment/binomial.js';
import type { Latencies, LatencySummary } from '../../failure-logs/latency/latencies.js';
import type { FailureRecord, ListedOutages } from '../../failure-logs/record.js';
import { pictureOf, type RecordSummary, type Spread } from '../../failure-logs/summary.js';
import type { Reading } from '../../failure-logs/table/reading.js';
import { counted, flowed, grouped, roundText, spanText } from './layout.js';
import type { Terminal } from './terminal.js';

const IGNORED_MAX = 20;
const CAUSES_MAX = 5;
const NODES_MAX = 12;
/** Shading characters, ordered from "always up" to "always down". */
const SHADES = '·░▒▓█';

/** A labelled line of the screen. */
export type Entry = readonly [label: string, text: string];

/** Replaces control characters with spaces, so that a table cell with line breaks reads as one phrase. */
export function onOneLine(text: string): string {
  return text.replaceAll(/[\p{Cc}\u2028\u2029]+/gu, ' ');
}

/** Formats the entries that have any text. */
export function screenOf(title: string, entries: readonly Entry[], terminal: Terminal): string[] {
  return [
    onOneLine(title),
    ...entries.flatMap(([name, text]) => (text === '' ? [] : flowed(name, onOneLine(text), terminal))),
  ];
}

/** Formats how a failure trace was read, its statistics and a timeline of its outages. */
export function recordScreen(file: string, record: FailureRecord, summary: RecordSummary, terminal: Terminal): string {
  const { nodes, outages, availability, unobserved, upSeconds, downSeconds, together, downAtOnce } = summary;
  const { causes, remarks } = summary;
  const frequent = causes.slice(0, CAUSES_MAX).map(([cause, count]) => `${cause} ×${count}`);
  const entries: Entry[] = [
    ...readingEntries(summary.readings ?? []),
    ['nodes', `${nodes}, over ${spanText(summary.seconds)}`],
    [
      'outages',
      `${outages}; at most ${downAtOnce} down at the same time; ${percent(together, 0)} start within 5 min of another node’s`,
    ],
    ['uptime', `${fractionText(availability)}${unobserved > 0 ? ' of the observed time' : ''}`],
    ['unobserved', unobserved > 0 ? unobservedText(summary) : ''],
    ['time to fail', spread(upSeconds)],
    ['repair time', spread(downSeconds)],
    ['unmerged', summary.beforeMerging === undefined ? '' : listedText(summary.beforeMerging)],
    ['causes', frequent.join(', ')],
    ...remarks.map((remark): Entry => ['note', remark]),
  ];
  return [...screenOf(`${file}   ${summary.format}`, entries, terminal), '', ...picture(record, terminal.columns)].join(
    '\n',
  );
}

function fractionText(fraction: number): string {
  return `${(100 * fraction).toFixed(3)} %`;
}

function unobservedText({ availability, unobserved }: RecordSummary): string {
  const least = availability * (1 - unobserved);
  return `${fractionText(unobserved)} of the time (drawn as ?), so the uptime of all of it is ${fractionText(least)} to ${fractionText(least + unobserved)}`;
}

export function readingEntries(readings: readonly Reading[]): Entry[] {
  return readings.flatMap((reading): Entry[] => {
    const { files, description, syntax, columns, ignored, timeUnit, timeZone } = reading;
    const roles = Object.entries(columns).map(([role, names]) => `${role}: ${names.join(' + ')}`);
    const more = ignored.length > IGNORED_MAX ? `, and ${ignored.length - IGNORED_MAX} more` : '';
    const which = `${files[0]!}${files.length > 1 ? ` and ${files.length - 1} more` : ''}: `;
    return [
      ['format', `${readings.length > 1 ? which : ''}${description}; ${syntax}`],
      ['columns', roles.join('; ')],
      ['ignored', ignored.length === 0 ? 'no columns' : ignored.slice(0, IGNORED_MAX).join(', ') + more],
      ['time unit', timeUnit],
      ['time zone', reading.format === 'latencies' ? '' : (timeZone ?? 'does not apply')],
      ['rows', rowsText(reading)],
    ];
  });
}

function rowsText({ rows, filtered, skipped, otherLines }: Reading): string {
  return [
    `${grouped(rows)} used`,
    ...(filtered > 0 ? [`${grouped(filtered)} excluded by --where`] : []),
    ...(skipped > 0 ? [`${grouped(skipped)} skipped as malformed`] : []),
    ...(otherLines > 0 ? [`${counted(otherLines, 'other line')} (titles, comments or repeated headers)`] : []),
  ].join(', ');
}

function listedText({ outages, meanSeconds, medianSeconds }: ListedOutages): string {
  const median = medianSeconds === null ? '' : `median ${lengthText(medianSeconds)}, `;
  return `${outages} outages as listed; ${median}mean ${lengthText(meanSeconds)}`;
}

/** Draws the nodes with the most downtime, with one character per time slice. */
function picture(record: FailureRecord, columns: number): string[] {
  const { nodes, outages } = record;
  const down = new Float64Array(nodes.length);
  for (let place = 0; place < outages.length; place++)
    down[outages.node(place)]! += outages.to(place) - outages.from(place);
  const worst = [...nodes.keys()].sort((a, b) => down[b]! - down[a]!).slice(0, NODES_MAX);
  const width = Math.min(24, Math.max(...worst.map((node) => columnsOf(onOneLine(nodes[node]!)))));
  const rows = pictureOf(record, worst, Math.max(20, Math.min(100, columns - width - 6)));
  return worst.map((node, row) => {
    const gaps = record.unobserved.get(nodes[node]!) ?? [];
    const shades = rows[row]!.map((share, slice, { length }) => {
      const middle = record.from + ((slice + 0.5) * (record.to - record.from)) / length;
      // An outage hides a gap, unless it spans one that fills the whole slice.
      const margin = share <= 0 ? 0 : (record.to - record.from) / length / 2;
      if (gaps.some(({ from, to }) => from <= middle - margin && middle + margin < to)) return '?';
      return SHADES[Math.min(SHADES.length - 1, Math.ceil(share * (SHADES.length - 1)))];
    });
    return `  ${paddedEnd(clipped(onOneLine(nodes[node]!), width), width)}  ${shades.join('')}`;
  });
}

function spread(times: Spread | null): string {
  if (times === null) return 'unknown';
  const { median, mean, law } = times;
  // A distribution says nothing about lengths that are all the same, such as those assumed with --lasts.
  const isConstant = (law?.parameters['sigma'] ?? 1) < 1e-6;
  const basis = law?.isStationary === undefined ? '' : ' within the log';
  return `median ${lengthText(median)}, mean ${lengthText(mean)}${basis}${law === null || isConstant ? '' : distributionText(law)}`;
}

/** Formats a length of time with at least three significant digits. */
export function lengthText(seconds: number): string {
  if (seconds < 120) return `${roundText(Number(seconds.toPrecision(3)))} s`;
  return seconds < 10 * 3_600 ? `${(seconds / 60).toFixed(1)} min` : spanText(seconds);
}

/** A fitted distribution is rejected if its p-value is below this threshold. */
const P_MIN = 0.05;

function distributionText({
  name,
  parameters,
  p,
  values: count,
  fitted,
  tested,
  censored = 0,
}: NonNullable<Spread['law']>): string {
  const values = Object.entries(parameters).map(([parameter, value]) =>
    parameter === 'shape' || parameter === 'sigma'
      ? `${parameter} ${value.toFixed(2)}`
      : `${parameter} ${lengthText(value)}`,
  );
  const law = `${name} with ${values.join(' and ')}`;
  const verdict = p < P_MIN ? `no distribution fits (the closest is ${law})` : `${law} fits (p = ${p.toFixed(2)})`;
  const basis = fitted === count ? `all ${grouped(count)}` : `a sample of ${grouped(fitted)} of the ${grouped(count)}`;
  const cutOff = censored === 0 ? '' : ` and ${grouped(censored)} that the log cuts off`;
  return `; ${verdict}; fitted to ${basis} positive values${cutOff}${tested < fitted ? `, tested on a sample of ${grouped(tested)}` : ''}`;
}

/** Formats how a latency table was read, and its statistics. */
export function latencyScreen(file: string, latencies: Latencies, summary: LatencySummary, terminal: Terminal): string {
  const { places, least, median, most, uneven, detours, worst } = summary;
  const best =
    worst === null
      ? ''
      : `; from ${worst.from} to ${worst.to}, going through ${worst.by} saves ${roundText(worst.saves)} ms`;
  const entries: Entry[] = [
    ...readingEntries(latencies.readings ?? []),
    ['sites', `${places}, ${roundText(least)} to ${roundText(most)} ms apart (median ${roundText(median)} ms)`],
    ['asymmetry', `${counted(uneven, 'pair')} with more than 10 % difference between the two directions`],
    ['detours', `${counted(detours, 'route')} would be faster through a third site${best}`],
    ...(latencies.remarks ?? []).map((remark): Entry => ['note', remark]),
  ];
  return screenOf(`${file}   latencies`, entries, terminal).join('\n');
}
