import type { Cells } from '../cells.js';
import type { TraceBuilder } from '../trace-builder.js';
import type { Row } from '../row.js';

/** A file format for failure traces. */
export interface RecordFormat {
  readonly name: string;
  readonly says: string;
  /**
   * Tests whether a line is the first line of a table in this format.
   *
   * @param next the following line, or an empty list if there is none
   * @returns null if the line does not match
   */
  begin(first: Cells, into: TraceBuilder, next: Cells): TableParser | null;
}

export interface TableParser {
  /** True if the first line is a header rather than data. */
  readonly isHeading: boolean;
  /** Processes one row. */
  read(row: Row, line: number): void;
  /** An optional fast path for a line that is identical to the previous one. */
  readAgain?(): void;
  /** Called after the last line. */
  end?(): void;
}

/** Normalizes a heading for comparison: lower case, with single spaces between words. */
export function headingOf(cell: string): string {
  return cell
    .toLowerCase()
    .replaceAll(/[\s_]+/g, ' ')
    .trim();
}

/** Returns the index of the first of these headings that is present, or -1. */
export function columnOf(first: Cells, ...names: readonly string[]): number {
  const headings = first.map(headingOf);
  return names.map((name) => headings.indexOf(name)).find((column) => column >= 0) ?? -1;
}

/**
 * Rejects a row with more cells than the header. The usual cause is an unquoted separator in a cell, such as a decimal
 * comma.
 */
export function checkWidth(row: Row, first: Cells, into: TraceBuilder, line: number): void {
  if (row.length <= first.length) return;
  for (let index = first.length; index < row.length; index++) {
    if (row.cell(index) !== '') into.fail(line, `expected ${first.length} columns, got ${row.length}`);
  }
}
