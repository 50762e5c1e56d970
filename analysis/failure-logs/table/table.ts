import { isMissing, type Cells } from './cells.js';
import type { Row } from './row.js';

/** The column indices for each role, such as `start` or `node`. A role that has no column has an empty list. */
export type Roles<Role extends string = string> = Readonly<Record<Role, readonly number[]>>;

/** Column headings, JSON paths or column numbers (from 1) for each role. An empty list leaves the role unused. */
export type NamedColumns = Readonly<Record<string, readonly string[]>>;

/** The first rows of a possible table, from which its format is detected. */
export interface Preview {
  /** The first row is either the header or data. A JSON table always starts with its field paths. */
  readonly rows: readonly Cells[];
  /** True if the row before `rows` could be a header. */
  readonly hasHeaderAbove: boolean;
  readonly syntax: 'delimited' | 'whitespace' | 'json';
  /** The columns that the user has named. */
  readonly named: NamedColumns;
}

/** A table whose format has been detected. */
export interface Table {
  /** Empty if the table has no header. */
  readonly headings: Cells;
  /** The first rows of data that pass the filters. */
  readonly sample: readonly Cells[];
  readonly syntax: Preview['syntax'];
}

/** A file format that is read as a table. `Into` collects the contents of the rows. */
export interface TableFormat<Into> {
  readonly name: string;
  readonly description: string;
  /** True if the format matches tables from any source, so that a match is weak evidence. */
  readonly isGeneral?: boolean;
  /** True if rows may have thousands of cells. Other formats are not tried on such rows, which would be slow. */
  readonly isWide?: boolean;
  /** Returns null if the rows are not the start of a table in this format. It has no side effects. */
  match(preview: Preview): Layout<Into> | null;
}

export interface Layout<Into> {
  readonly hasHeader: boolean;
  /**
   * True if the format has verified that any numbers in the header identify hosts or sites. Otherwise a row of numbers
   * is never accepted as a header.
   */
  readonly hasNumberedColumns?: boolean;
  /** The headings, if they differ from the first row. */
  readonly headings?: Cells;
  /** A role with the single index `REMAINING` stands for all columns that have no other role. */
  readonly roles: Roles;
  /** @throws UsageError if the table has several plausible readings */
  open(table: Table, into: Into): RowParser;
}

export const REMAINING = -1;

export interface RowParser {
  /** @throws BadRow before it has any effect, if the row is malformed */
  read(row: Row, line: number): void;
  /** An optional fast path for a line that is identical to the previous one. */
  readAgain?(): void;
  /** The number of lines that `read` accepted although they are not data, such as the statistics of ping. */
  readonly otherLines?: number;
  /** The columns without a role that `read` looks at. */
  readonly watchedColumns?: readonly number[];
  /** Called after the last row. Returns a description of how the values were interpreted. */
  end(): Interpretation;
}

/** A description of how the values in a table were interpreted. */
export interface Interpretation {
  /** The unit of the times and the evidence for it, such as `Unix milliseconds (from their size)`. */
  readonly timeUnit: string;
  /** The time zone of the dates; null if the times are not dates. */
  readonly timeZone: string | null;
}

/** Normalizes a heading for comparison: `startTime`, `START_TIME` and `Start time:` all become `start time`. */
export function headingOf(cell: string): string {
  return cell
    .replaceAll(/(?<=\p{Ll})(?=\p{Lu})/gu, ' ')
    .toLowerCase()
    .replaceAll(/[^\p{L}\p{N}%]+/gu, ' ')
    .trim();
}

/** Every format looks up several names in each possible header, so the normalized headings are cached. */
const compactHeadings = new WeakMap<Cells, Cells>();

/** Returns the column with the first of these normalized headings that is present, as a list of at most one index. */
export function columnOf(header: Cells, ...names: readonly string[]): readonly number[] {
  const headings = compactHeadings.get(header) ?? header.map((cell) => headingOf(cell).replaceAll(' ', ''));
  compactHeadings.set(header, headings);
  const column = names.map((name) => headings.indexOf(name.replaceAll(' ', ''))).find((index) => index >= 0);
  return column === undefined ? [] : [column];
}

/** Finds a column that the user has named by its heading or its number. Returns -1 if there is none. */
export function columnNamed(header: Cells, name: string): number {
  if (header.includes(name) && !/^\d+$/.test(name)) return header.indexOf(name);
  if (/^\d+$/.test(name)) return Number(name) <= header.length ? Number(name) - 1 : -1;
  const wanted = headingOf(name);
  if (wanted === '') return -1;
  return columnOf(header, wanted)[0] ?? header.findIndex((cell) => headingOf(cell).startsWith(`${wanted} `));
}

/**
 * Replaces detected columns with those that the user has named.
 *
 * @returns null if a required role has no column, or if the user has named a role or a column that does not exist
 */
export function withNamed<Role extends string>(
  { rows: [header = []], named }: Preview,
  detected: Roles<Role>,
  required: readonly NoInfer<Role>[] = [],
): Roles<Role> | null {
  const roles: Record<string, readonly number[]> = { ...detected };
  for (const [role, names] of Object.entries(named)) {
    const columns = names.map((name) => columnNamed(header, name));
    if (columns.includes(-1) || !(Object.hasOwn(detected, role) || names.length === 0)) return null;
    roles[role] = columns;
  }
  return required.every((role) => roles[role]!.length > 0) ? (roles as Roles<Role>) : null;
}

/** True if the user has named any column, which rules out formats whose columns are fixed. */
export function userNamedColumns({ named }: Preview): boolean {
  return Object.keys(named).length > 0;
}

/** Returns the values that are present in a column. */
export function valuesIn(rows: readonly Cells[], column: number | undefined): string[] {
  return rows.map((cells) => cells[column ?? -1] ?? '').filter((cell) => !isMissing(cell));
}

/** True if more than half of the items pass the test. */
export function isMostly<Item>(items: readonly Item[], test: (item: Item) => boolean): boolean {
  return 2 * items.filter(test).length > items.length;
}

/** Names a column in a message: `column 3 (end)`. JSON fields have a path instead of a number. */
export function columnText({ headings, syntax }: Table, column: number): string {
  const heading = headings[column] ?? '';
  return syntax === 'json' ? `the field ${heading}` : `column ${column + 1}${heading === '' ? '' : ` (${heading})`}`;
}
