import { getOrInsert } from '../../../base/maps.js';
import { median } from '../../../harness/statistics.js';
import { firstIndex } from '../first-index.js';
import { copyOf, LIST_SEPARATOR, numberIn, quoted } from '../table/cells.js';
import type { Row } from '../table/row.js';
import { columnText, headingOf, isMostly, valuesIn, type Table } from '../table/table.js';
import type { TraceBuilder } from '../trace-builder.js';
import { argumentFor } from './node-names.js';

/** A column with more values for one node or link holds results rather than labels. */
const LABELS_MAX = 32;
/** The rows that are examined: those of the first nodes or links, and the first times of each label. */
const SUBJECTS_MAX = 50;
const TIMES_MAX = 2_000;
/** Fewer rows of a label do not show that it recurs. */
const TIMES_MIN = 3;
/** The fraction of a label's distances that must be regular, and have a row of the other label in them. */
const REGULAR_FRACTION_MIN = 0.8;
/** A regular distance differs from the median by up to this fraction. */
const DISTANCE_TOLERANCE = 0.5;
/** Numbers are results or counters, except under these headings. */
const NUMBERED_LABELS = /\b(af|ip|ipv|version|family|port|hop|vlan|size|id|channel|interface|dscp|tos)\b/;

/** The times of the rows that have each value of a column. */
type Labels = Map<string, number[]>;

/**
 * Refuses a table in which one node or link has two series, such as the probes over IPv4 and those over IPv6. Their mixture
 * would describe neither. A column separates two series if two of its values each recur in every round.
 */
export class MixedSeries {
  /** The columns that could do so. */
  readonly columns: readonly number[];
  private readonly bySubject = new Map<unknown, readonly Labels[]>();

  /** @param used the columns that have a role, or null to accept any rows */
  constructor(
    private readonly table: Table,
    used: readonly number[] | null,
    private readonly into: TraceBuilder,
  ) {
    const isLabel = (column: number): boolean => {
      const cells = valuesIn(table.sample, column);
      const values = new Set(cells);
      const hasWords = cells.some((cell) => numberIn(cell) === null) && !isMostly(cells, isMeasurement);
      const isRepeated = values.size > 0 && 2 * values.size <= table.sample.length;
      return isRepeated && (hasWords || NUMBERED_LABELS.test(headingOf(table.headings[column] ?? '')));
    };
    this.columns = [...table.headings.keys()].filter((column) => used?.includes(column) === false && isLabel(column));
  }

  /** @param subject identifies the row's node or link */
  add(subject: unknown, time: number, row: Row): void {
    const { columns, bySubject } = this;
    if (columns.length === 0 || (bySubject.size >= SUBJECTS_MAX && !bySubject.has(subject))) return;
    const own = getOrInsert(bySubject, subject, () => columns.map((): Labels => new Map()));
    for (const [index, labels] of own.entries()) {
      if (labels.size > LABELS_MAX) continue;
      const label = row.cell(columns[index]!);
      const times = labels.get(label);
      if (times === undefined) labels.set(copyOf(label), [time]);
      else if (times.length < TIMES_MAX) times.push(time);
    }
  }

  /**
   * @param nodeColumns the columns that name the nodes, if each series could be a node of its own
   * @throws UsageError if the rows mix two series
   */
  check(nodeColumns?: readonly number[]): void {
    const { table } = this;
    for (const own of this.bySubject.values()) {
      for (const [index, labels] of own.entries()) {
        const [first, second] = labels.size > LABELS_MAX ? [] : (alternatingLabels(labels) ?? []);
        if (first === undefined || second === undefined) continue;
        const column = this.columns[index]!;
        const nodes = nodeColumns && [...nodeColumns, column].map((part) => argumentFor(table, part)).join('+');
        const condition = `${argumentFor(table, column)}=${first || second}`;
        this.into.log.fail(
          null,
          `the rows mix two series, which differ in ${columnText(table, column)}: ${quoted(first)} and ${quoted(second)}`,
          `select one, as in --where ${/^[\w.=:/-]+$/.test(condition) ? condition : `'${condition}'`}` +
            (nodes === undefined ? '' : `; to make each a node, pass --columns node=${nodes}`),
        );
      }
    }
  }
}

/** True for a number, a time such as `12 ms`, or a list of these, such as the round trips of a probe's three packets. */
function isMeasurement(cell: string): boolean {
  return cell.split(LIST_SEPARATOR).every((part) => numberIn(part.replace(/\s*[muµn]?s$/, '')) !== null);
}

/** Returns the last two labels whose rows alternate. The last hop of a traceroute is its target. */
function alternatingLabels(labels: Labels): readonly [string, string] | undefined {
  const series = Array.from(labels, ([label, times]) => ({ label, times: [...new Set(times)].sort((a, b) => a - b) }))
    .filter(({ times }) => isRegular(times))
    .reverse();
  for (const [index, one] of series.entries()) {
    const other = series
      .slice(index + 1)
      .find(({ times }) => isInterleaved(one.times, times) || isInterleaved(times, one.times));
    if (other !== undefined) return [one.label, other.label];
  }
  return undefined;
}

function isRegular(times: readonly number[]): boolean {
  if (times.length < TIMES_MIN) return false;
  const distances = times.slice(1).map((time, index) => time - times[index]!);
  const usual = median(distances);
  const regular = distances.filter((distance) => Math.abs(distance - usual) <= DISTANCE_TOLERANCE * usual);
  return regular.length >= REGULAR_FRACTION_MIN * distances.length;
}

/** True if, for as long as the faster series was examined, most distances of the slower one contain one of its times. */
function isInterleaved(slower: readonly number[], faster: readonly number[]): boolean {
  const starts = slower.slice(0, -1).filter((time) => faster.length < TIMES_MAX || time <= faster.at(-1)!);
  const shared = starts.filter(
    (time, index) => faster[firstIndex(faster, (other) => other >= time)]! < slower[index + 1]!,
  );
  return starts.length >= TIMES_MIN - 1 && shared.length >= REGULAR_FRACTION_MIN * starts.length;
}
