import type { Cells } from '../cells.js';
import type { Gathering } from '../gathering.js';
import type { Row } from '../row.js';

/** A way in which failures are recorded. */
export interface RecordFormat {
  readonly name: string;
  readonly says: string;
  /**
   * Recognises the first line that belongs to it, whatever stands above.
   *
   * @param next the line after it, empty if there is none
   * @returns null if it is another format
   */
  begin(first: Cells, into: Gathering, next: Cells): Begun | null;
}

export interface Begun {
  /** Is the first line a heading? */
  readonly isHeading: boolean;
  /** Takes one line after the other. */
  read(row: Row, line: number): void;
  /** Takes a line that has the same text as the one before, where that can be done faster. */
  readAgain?(): void;
  /** Is called behind the last line. */
  end?(): void;
}

/** A heading as it is compared: in small letters, words with a blank between them. */
export function headingOf(cell: string): string {
  return cell
    .toLowerCase()
    .replaceAll(/[\s_]+/g, ' ')
    .trim();
}

/** The first of these columns that there is; -1 for none. */
export function columnOf(first: Cells, ...names: readonly string[]): number {
  const headings = first.map(headingOf);
  return names.map((name) => headings.indexOf(name)).find((column) => column >= 0) ?? -1;
}

/** A row with more cells than there are headings has a separator within a cell: a decimal comma, or a text without quotes. */
export function checkWidth(row: Row, first: Cells, into: Gathering, line: number): void {
  if (row.length <= first.length) return;
  for (let place = first.length; place < row.length; place++) {
    if (row.cell(place) !== '') into.fail(line, `${first.length} columns were expected, found ${row.length}`);
  }
}
