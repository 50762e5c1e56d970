import Papa from 'papaparse';
import { getOrInsert } from '../../../base/maps.js';
import type { Cells } from './cells.js';

/** Candidate separators, least ambiguous first. */
const SEPARATORS = ['\t', ';', ',', '|'];
/** Such a comma may be a decimal comma, as in `0,5;1,5`, and is no evidence against another separator. */
const COMMA_IN_NUMBER = /(?<=\d),(?=\d)/g;
/** The means to parse lines with one separator. */
interface Dialect {
  /** The core of `Papa.parse`, which spends ten times as long on its options as on a line. */
  readonly parser: Papa.Parser;
  /** Matches the spaces before a quote that is not an escaped one within a cell. */
  readonly spacesBeforeQuote: RegExp;
}
const dialects = new Map<string, Dialect>();

/** The rows of some lines of CSV, up to the first one whose quotes are wrong. */
export interface CsvRows {
  readonly rows: readonly Cells[];
  /** The state of the row after those: its last quote is still `open`, or it has `text` after a closing quote. */
  readonly problem: 'open' | 'text' | null;
}

/** Returns the separator of one line, if it has any. Without evidence, Papa Parse assumes a comma. */
export function separatorOf(line: string): string | undefined {
  const { meta } = Papa.parse(line.replaceAll(COMMA_IN_NUMBER, ''), { delimitersToGuess: SEPARATORS, newline: '\n' });
  return line.includes(meta.delimiter) ? meta.delimiter : undefined;
}

/** Parses lines as in RFC 4180. A quote is special only at the start of a cell, so `3.5" disk` is read literally. */
export function csvRows(lines: string, separator: string): CsvRows {
  const { parser, spacesBeforeQuote } = getOrInsert(dialects, separator, () => ({
    parser: new Papa.Parser({ delimiter: separator, newline: '\n' }),
    spacesBeforeQuote: new RegExp(`(^|[${separator}]) +(?="(?!"[^"${separator}\\r\\n]))`, 'gm'),
  }));
  // People type `a, "b, c"`, but Papa Parse recognizes a quote only directly after the separator.
  const text = lines.includes(' "') ? lines.replaceAll(spacesBeforeQuote, '$1') : lines;
  // Papa Parse takes a row to be complete, despite spaces after its last quote, only if a line feed follows.
  const { data, errors } = parser.parse(`${text}\n`, 0, false) as Papa.ParseResult<string[]>;
  const [error] = errors;
  if (error === undefined) return { rows: data.slice(0, -1), problem: null };
  return { rows: data.slice(0, error.row), problem: error.code === 'MissingQuotes' ? 'open' : 'text' };
}
