export type Cells = readonly string[];

/** Separates the values in a cell that holds a JSON array. */
export const LIST_SEPARATOR = '\u001f';

const WORD = /"([^"]*)"(?!\S)|\d{1,4}[-/.]\d\d?[-/.]\d{1,4} \d\d?:\d\d\S*(?: (?:[AP]M|UTC|[+-]\d{4})(?!\S))?|\S+/gi;

/** Splits a line at whitespace. A quoted string is one cell, and so is a date with its time of day. */
export function splitWords(line: string): Cells {
  return Array.from(line.matchAll(WORD), ([word, quoted]) => quoted ?? word);
}

const NUMBER = /^[+-]?(?:\d+(?:[.,]\d*)?|\.\d+)(?:e[+-]?\d+)?$/i;
/** Numbers whose separators can only be thousands separators, such as `1,234,567`, `1,234.5` or `1 234`. */
const GROUPED = /^[+-]?\d{1,3}(?:(?:,\d{3}){2,}|(?:,\d{3})+\.\d+|(?:[ '’\u00a0\u202f]\d{3})+(?:\.\d+)?)$/;
/** The same with a decimal comma, such as `1.234.567`, `1.234,5` or `1 234,5`. */
const GROUPED_WITH_COMMA = /^[+-]?\d{1,3}(?:(?:\.\d{3}){2,}|(?:[. \u00a0\u202f]\d{3})+,\d+)$/;

/** Parses a number with a decimal point or a decimal comma. Returns null for anything else. */
export function numberIn(cell: string | undefined): number | null {
  if (cell === undefined) return null;
  let number = NaN;
  if (NUMBER.test(cell)) number = Number(cell.replace(',', '.'));
  else if (GROUPED.test(cell)) number = Number(cell.replaceAll(/[^\d.+-]/g, ''));
  else if (GROUPED_WITH_COMMA.test(cell)) number = Number(cell.replaceAll(/[^\d,+-]/g, '').replace(',', '.'));
  return Number.isFinite(number) ? number : null;
}

const MISSING = /^(?:|[-–—?]+|\\N|n\/?a|nan|nat|null|none|nil|undefined|unknown)$/i;

/** True if the cell is empty, or holds one of the usual placeholders for a missing value. */
export function isMissing(cell: string): boolean {
  return MISSING.test(cell);
}

/** True if most of the values in a row are numbers. Such a row is data, although it may also have a label. */
export function isRowOfNumbers(cells: Cells): boolean {
  const values = cells.filter((cell) => !isMissing(cell));
  return 2 * values.filter((cell) => numberIn(cell) !== null).length > values.length;
}

const SHOWN_CHARS_MAX = 80;

/** Quotes a cell for use in a message. */
export function quoted(cell: string): string {
  return JSON.stringify(cell.length > SHOWN_CHARS_MAX ? `${cell.slice(0, SHOWN_CHARS_MAX)}…` : cell);
}

/** Copies a cell. In V8 a substring keeps its parent string alive, so a cell that is stored must be copied. */
export function copyOf(cell: string): string {
  return JSON.parse(JSON.stringify(cell)) as string;
}
