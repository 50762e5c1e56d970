import { counted } from '../../../checkers/values.js';
import { copyOf, isMissing, numberIn, quoted } from '../table/cells.js';
import { InputLog, type Noun } from '../table/input-log.js';
import type { TableTarget } from '../table/open-table.js';
import type { Row } from '../table/row.js';
import { columnText, type Interpretation, type Table } from '../table/table.js';
import { lengthIn, lengthInSeconds, unitInHeading, unitText, type Unit } from '../time/units.js';

/** The search for faster routes through a third site takes time cubic in the number of sites. */
const SITES_MAX = 2_000;
/** On a faster link, a prober that rounds to milliseconds may truly measure 0. */
export const ZERO_IS_LOST_ABOVE_MS = 2;
const PAIRS: Noun = ['pair', 'pairs'];

/** Collects the latencies between sites. Site names are compared without regard to letter case. */
export class LatencyBuilder implements TableTarget {
  readonly log: InputLog = new InputLog();
  readonly sites: string[] = [];
  private readonly indices = new Map<string, number>();
  /** The sum and the number of the measurements for each pair of sites. */
  private readonly sums: number[][] = [];
  private readonly counts: number[][] = [];
  /** The number of those measurements that were 0. */
  private readonly zeros: number[][] = [];

  constructor(private readonly givenUnit: Unit | undefined) {}

  site(name: string, line: number | null): number {
    const known = this.indices.get(name.toLowerCase());
    if (known !== undefined) return known;
    if (this.sites.length === SITES_MAX) this.log.fail(line, `the table has more than ${SITES_MAX} sites`);
    this.indices.set(copyOf(name.toLowerCase()), this.sites.length);
    this.sums.push([]);
    this.counts.push([]);
    this.zeros.push([]);
    return this.sites.push(copyOf(name)) - 1;
  }

  /** Returns a reader for the latencies in a table. `heading` may state their unit. */
  cellReader(table: Table, heading: string | undefined): LatencyCells {
    const stated = this.givenUnit ?? unitInHeading(heading);
    const unit = stated ?? 'ms';
    const source =
      this.givenUnit !== undefined ? '--unit' : stated !== undefined ? 'from the heading' : 'assumed; see --unit';
    return {
      at: (row, column, line) => {
        const [cell, number] = [row.cell(column), row.number(column)];
        // Several published data sets use −1 for a pair that was not measured.
        if (number === -1 || (number === null && (isMissing(cell) || /^x$/i.test(cell)))) return NaN;
        if (number !== null && number >= 0) return unit === 'ms' ? number : 1_000 * lengthInSeconds(number, unit);
        const seconds = number === null ? latencyWithUnit(cell) : null;
        return seconds ?? this.log.badRow(line, `a latency in ${columnText(table, column)}`, quoted(cell));
      },
      describe: () => ({ timeUnit: `${unitText(unit)} (${source})`, timeZone: null }),
    };
  }

  add(from: number, to: number, ms: number, line: number): void {
    if (Number.isNaN(ms)) return;
    const [sums, counts] = [this.sums[from]!, this.counts[from]!];
    sums[to] = (sums[to] ?? 0) + ms;
    counts[to] = (counts[to] ?? 0) + 1;
    if (ms === 0 && from !== to) this.zeros[from]![to] = (this.zeros[from]![to] ?? 0) + 1;
    if (counts[to] === 2) this.log.remark('listed more than once; the mean is used', line, PAIRS);
  }

  private meanOf(from: number, to: number): number {
    const sum = this.sums[from]![to] ?? NaN;
    const count = this.counts[from]![to] ?? NaN;
    const zeros = this.zeros[from]![to] ?? 0;
    if (zeros === 0 || zeros === count || sum / (count - zeros) <= ZERO_IS_LOST_ABOVE_MS) return sum / count;
    this.log.note('a latency of 0 between sites that are otherwise apart was treated as a lost probe, and omitted');
    return sum / (count - zeros);
  }

  /** Returns the matrix. A missing direction takes the value of the opposite one; if both are missing, it is NaN. */
  matrix(): number[][] {
    const meanOf = (from: number, to: number): number => this.meanOf(from, to);
    let [mirrored, missing] = [0, 0];
    const matrix = this.sites.map((_, from) =>
      this.sites.map((__, to) => {
        if (!Number.isNaN(meanOf(from, to))) return meanOf(from, to);
        if (from === to) return 0;
        if (Number.isNaN(meanOf(to, from))) missing += 0.5;
        else mirrored++;
        return meanOf(to, from);
      }),
    );
    if (mirrored > 0) this.log.note(`${counted(mirrored, 'pair')}: only one direction is given; it is used for both`);
    if (missing > 0) this.log.note(`${counted(missing, 'pair')}: no latency is given`);
    return matrix;
  }
}

export interface LatencyCells {
  /**
   * Returns the latency in milliseconds, or NaN if the cell is empty.
   *
   * @throws BadRow if the cell is not a latency
   */
  at(row: Row, column: number, line: number): number;
  describe(): Interpretation;
}

/** Says how latencies were read. */
export function directionText(isRoundTrip: boolean): string {
  return isRoundTrip ? 'round trips, halved' : 'one-way times (see --round-trip)';
}

/** Parses a cell such as `12.5 ms` into milliseconds. */
function latencyWithUnit(cell: string): number | null {
  const seconds = /s$/i.test(cell) ? lengthIn(cell) : null;
  return seconds === null ? null : Number((1_000 * seconds).toPrecision(12));
}

/** Returns the number in a cell, in milliseconds if the cell has a unit. */
export function latencyIn(cell: string): number | null {
  return numberIn(cell) ?? latencyWithUnit(cell);
}

/** True if the cell could be a latency, with or without a unit. */
export function isLatency(cell: string): boolean {
  return latencyIn(cell) !== null;
}
