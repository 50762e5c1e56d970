import { UsageError } from '../../../engine/index.js';
import { dateIn } from '../time/dates.js';
import { isRowOfNumbers, numberIn, type Cells } from './cells.js';
import { separatorOf } from './csv.js';
import { DelimitedRows, isComment } from './delimited-rows.js';
import type { InputLog } from './input-log.js';
import { isMarkdown, MARKDOWN } from './markdown.js';
import { Row } from './row.js';
import type { Layout, NamedColumns, Preview, TableFormat } from './table.js';

/** The number of rows searched for the start of the table, which may follow a title or a source note. */
export const TITLE_ROWS_MAX = 20;
/** Wider rows are offered only to the formats that expect them. */
const NARROW_CELLS_MAX = 2_500;

export interface NumberedRow {
  readonly cells: Cells;
  readonly line: number;
}

/** The position and format of a table in a text. */
export interface FoundTable<Into> {
  readonly format: TableFormat<Into>;
  readonly layout: Layout<Into>;
  /** Null for whitespace. */
  readonly separator: string | null;
  readonly headings: Cells;
  readonly sample: readonly Cells[];
  /** The line on which the data begins. */
  readonly firstLine: number;
  /** The number of rows above the table. */
  readonly titleRows: number;
}

/** The start of a text, split with one separator. */
interface Split {
  readonly separator: string | null;
  readonly rows: readonly NumberedRow[];
  /** The comment just above the first row, which may be a header. */
  readonly comment: NumberedRow | undefined;
}

/** The start of a delimited text, in which a table can be searched for. */
export class DelimitedPreview {
  private readonly splits: readonly Split[];

  /** @param text complete lines only */
  constructor(text: string, log: InputLog, linesBefore: number) {
    const hasMarkdown = text.includes('|') && isMarkdown(text);
    const found = separatorsOf(text).map((separator) => (separator === '|' && hasMarkdown ? MARKDOWN : separator));
    // A Markdown table may follow any amount of prose.
    const separators = new Set(hasMarkdown ? [...found, MARKDOWN] : found);
    const splits = [...separators].map((separator) => split(text, separator, log, linesBefore));
    this.splits = [...splits.filter(dividesMostRows), split(text, null, log, linesBefore)];
  }

  /** Tries the separators and the formats in order. Returns null if no format matches. */
  find<Into>(formats: readonly TableFormat<Into>[], named: NamedColumns): FoundTable<Into> | null {
    for (const { separator, rows, comment } of this.splits) {
      // A comment is tried as the header last, because it may describe columns that are not there.
      const isHeader = comment !== undefined && comment.cells.length === rows[0]?.cells.length;
      const found =
        findIn(rows, separator, formats, named, TITLE_ROWS_MAX) ??
        (isHeader ? findIn([comment, ...rows], separator, formats, named, 1) : null);
      if (found !== null && (found.layout.hasHeader || found.firstLine !== comment?.line)) return found;
    }
    return null;
  }

  /** Returns the row that is most likely the header or the first row of the table, for error messages. */
  firstRow(): NumberedRow | undefined {
    const [{ rows }] = this.splits as [Split];
    const width = usualWidth(rows);
    return rows.find(({ cells }) => cells.length >= width && cells.filter((cell) => cell !== '').length > 1) ?? rows[0];
  }
}

/** Returns the separators of the lines with which the table may start, the most frequent first. Titles have their own. */
function separatorsOf(text: string): string[] {
  const lines = text.split(/[\r\n]+/).filter((line) => line !== '' && !isComment(line));
  const counts = new Map<string, number>();
  for (const separator of lines.slice(0, 2 * TITLE_ROWS_MAX).map(separatorOf))
    if (separator !== undefined) counts.set(separator, (counts.get(separator) ?? 0) + 1);
  return [...counts].sort(([, many], [, more]) => more - many).map(([separator]) => separator);
}

function split(text: string, separator: string | null, log: InputLog, linesBefore: number): Split {
  const rows: NumberedRow[] = [];
  let lastComment: { readonly text: string; readonly line: number } | undefined;
  const sink = {
    row: (row: Row, line: number): void => void rows.push({ cells: row.cells(), line }),
    comment(whole: string, line: number): void {
      if (rows.length === 0 && isComment(whole)) lastComment = { text: whole, line };
    },
  };
  try {
    new DelimitedRows(new Row(separator), sink, log, linesBefore).take(text);
  } catch (error) {
    // The quotes may be malformed only with this separator. If not, the error recurs when the table is read.
    if (!(error instanceof UsageError)) throw error;
  }
  const [comment] = lastComment
    ? split(`${lastComment.text.replace(/^#+/, ' ')}\n`, separator, log, lastComment.line - 1).rows
    : [];
  return { separator, rows, comment };
}

function usualWidth(rows: readonly NumberedRow[]): number {
  const counts = new Map<number, number>();
  for (const { cells } of rows) counts.set(cells.length, (counts.get(cells.length) ?? 0) + 1);
  return [...counts].sort(([a, many], [b, more]) => more - many || b - a)[0]?.[0] ?? 0;
}

function dividesMostRows({ rows }: Split): boolean {
  const divided = rows.filter(({ cells }) => cells.length > 1).length;
  return divided > 0 && 2 * divided >= rows.length - TITLE_ROWS_MAX;
}

function findIn<Into>(
  numbered: readonly NumberedRow[],
  separator: string | null,
  formats: readonly TableFormat<Into>[],
  named: NamedColumns,
  startsMax: number,
): FoundTable<Into> | null {
  const rows = numbered.map(({ cells }) => cells);
  const syntax = separator === null ? 'whitespace' : 'delimited';
  const previews = rows.slice(0, startsMax).map((_, start): Preview => {
    const first = firstDataRow(rows, start);
    return { rows: rows.slice(start), hasHeaderAbove: isHeaderOf(rows[first - 1], rows[first]!), syntax, named };
  });
  for (const format of formats) {
    for (const [start, preview] of previews.entries()) {
      const layout = format.isWide === true || rows[start]!.length <= NARROW_CELLS_MAX ? format.match(preview) : null;
      if (layout === null) continue;
      if (layout.hasHeader && layout.hasNumberedColumns !== true && isRowOfNumbers(rows[start]!)) continue;
      const first = layout.hasHeader ? start + 1 : firstDataRow(rows, start);
      const headings = layout.headings ?? (layout.hasHeader || preview.hasHeaderAbove ? rows[first - 1]! : []);
      const firstLine = numbered[first]?.line ?? numbered[start]!.line + headings.join().split('\n').length;
      const titleRows = headings.length > 0 && (layout.hasHeader || preview.hasHeaderAbove) ? first - 1 : first;
      return { format, layout, separator, headings, sample: rows.slice(first), firstLine, titleRows };
    }
  }
  return null;
}

/**
 * Moves the start of a table without a header up over rows that look like data. A malformed first row is then reported
 * rather than skipped as a title.
 */
function firstDataRow(rows: readonly Cells[], start: number): number {
  const isData = (cells: Cells): boolean =>
    cells.length === rows[start]!.length
      ? cells.some((cell, column) => isValue(cell) && isValue(rows[start]![column]!))
      : cells.length > 2 && cells.slice(1).every((cell) => numberIn(cell) !== null);
  let first = start;
  while (first > 0 && isData(rows[first - 1]!)) first--;
  return first;
}

function isHeaderOf(above: Cells | undefined, first: Cells): boolean {
  return above?.length === first.length && above.filter((cell) => cell !== '').length > 1 && !above.some(isValue);
}

function isValue(cell: string): boolean {
  return numberIn(cell) !== null || dateIn(cell) !== null;
}
