import { matchingColumns, namesRoundTrip, TIMES } from '../columns/headings.js';
import { linkTable } from '../formats/links.js';
import { prometheusLinks } from '../formats/prometheus-links.js';
import { noteSimilarNames } from '../input-notes.js';
import { InputLog } from '../table/input-log.js';
import { checkHasRows } from '../table/open-table.js';
import { previewOf, TableReader, type TableOptions } from '../table/table-reader.js';
import type { Unit } from '../time/units.js';
import type { Latencies } from './latencies.js';
import { directionText, LatencyBuilder } from './latency-builder.js';
import { DETECTED_LATENCY_FORMATS, LATENCY_FORMATS } from './latency-formats.js';
import { LAYOUT_HINT } from './square-matrix.js';

/** Options for reading latencies. The roles in `columns` are `from`, `to` and `latency`. */
export interface LatencyOptions extends Omit<TableOptions, 'zone'> {
  /** The unit of the latencies. Default: from the heading, or else milliseconds. */
  readonly unit?: Unit;
  /** Whether the values are round-trip times, which are halved. Default: true if the heading says so, as `rtt_ms` does. */
  readonly roundTrip?: boolean;
}

/** True if the start of a file is a table of latencies, and not a series of probes. */
export function isLatencyTable(text: string, file: string, options: LatencyOptions): boolean {
  const { columns = {} } = options;
  const log = new InputLog();
  log.beginFile(file, 0);
  const preview = previewOf(text, options, log, 0);
  const links = preview.find([prometheusLinks, linkTable], columns)?.layout.roles;
  // With --unit, a table that has only latencies keeps the meaning that it had before logs of links could be read.
  const hasOnlyLatencies = ['state', 'loss', 'delivery', 'received', 'start'].every((role) => !links?.[role]?.length);
  if (links !== undefined && !(hasOnlyLatencies && options.unit !== undefined)) return false;
  const namesTable =
    'latency' in columns && Object.keys(columns).every((role) => ['from', 'to', 'latency'].includes(role));
  return namesTable || preview.find(DETECTED_LATENCY_FORMATS, columns) !== null;
}

/**
 * Parses the lines of a latency table: either a matrix with one row per sending site, or a list of `from, to, latency`.
 *
 * @throws UsageError with the file and line, if the table is malformed
 */
export function readLatencies(lines: readonly string[], file: string, options: LatencyOptions = {}): Latencies {
  const reader = new LatencyReader(file, options);
  for (const line of lines) reader.take(`${line}\n`);
  return reader.finish();
}

/** A streaming parser for latency tables. */
export class LatencyReader {
  private readonly into: LatencyBuilder;
  private readonly table: TableReader<LatencyBuilder>;

  constructor(
    file: string,
    private readonly options: LatencyOptions,
  ) {
    const into = (this.into = new LatencyBuilder(options.unit));
    into.log.beginFile(file, 0);
    this.table = new TableReader(LATENCY_FORMATS, into, options, () =>
      into.log.fail(null, 'expected a latency matrix, or a table with one pair of sites per row', LAYOUT_HINT),
    );
  }

  take(piece: string): void {
    this.table.take(piece);
  }

  finish(): Latencies {
    const { into } = this;
    const { reading } = this.table.end();
    checkHasRows([reading], into.log);
    // A matrix has no column of latencies, but its corner cell may name them, as in `RTT (ms)`.
    const headings = reading.columns['latency'] ?? reading.columns['from'] ?? [];
    const isRoundTrip = this.options.roundTrip ?? headings.some(namesRoundTrip);
    const ms = into.matrix().map((row) => (isRoundTrip ? row.map((time) => time / 2) : row));
    const readings = [{ ...reading, timeUnit: `${reading.timeUnit}; ${directionText(isRoundTrip)}` }];
    if (reading.ignored.some((heading) => matchingColumns([heading], TIMES).length > 0 && /time|date/i.test(heading)))
      into.log.note('the times are ignored; to replay the changes of each link, pass --as links');
    noteSimilarNames(into.sites, 'sites', into.log);
    return { places: into.sites, ms, readings, remarks: into.log.remarks() };
  }
}
