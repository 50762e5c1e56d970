import { columnsOf } from '../../../base/terminal-width.js';
import { aligned, linesOf, roundText, widthOf } from './layout.js';
import type { Terminal } from './terminal.js';

type Rows = readonly (readonly string[])[];

const INDENT = '    ';
const WIDE_GAP = '   ';
const NARROW_GAP = '  ';
/** Prose in a narrower column is harder to read than a table in two parts. */
const WRAPPED_WIDTH_MIN = 18;

/** Formats a table with headings. Columns fit their content, and numeric columns are right-aligned. */
export function table(
  columns: readonly string[],
  rows: readonly (readonly (string | number)[])[],
  terminal: Terminal,
): string[] {
  const cells = rows.map((row) => row.map((cell) => (typeof cell === 'number' ? roundText(cell) : cell)));
  const isText = columns.map((_, i) => rows.length === 0 || rows.some((row) => typeof row[i] !== 'number'));
  return fittedTable([columns, ...cells], isText, terminal);
}

/**
 * Formats rows, of which the first holds the headings, so that they fit the terminal. A table that is too wide gets
 * narrower gaps, and then its long cells are wrapped. If that is not enough, its later columns follow below, with the
 * label of each row repeated.
 */
export function fittedTable(rows: Rows, isLeft: readonly boolean[], terminal: Terminal, gap = WIDE_GAP): string[] {
  const room = widthOf(terminal, INDENT.length);
  const natural = rows[0]!.map((_, i) => Math.max(...rows.map((row) => columnsOf(row[i] ?? ''))));
  if (totalWidth(natural, gap) <= room) return tableLines(rows, natural, isLeft, gap, terminal);
  const widths = narrowed(natural, narrowestWidths(rows), room);
  // A sign such as ✓ does not identify its row, so the next column belongs to the label too.
  const labelColumns = rows[0]![0] === '' && natural[0] === 1 ? 2 : 1;
  if (totalWidth(widths, NARROW_GAP) <= room || widths.length <= labelColumns + 1)
    return tableLines(rows, widths, isLeft, NARROW_GAP, terminal);

  const fitting = widths.findLastIndex((_, i) => totalWidth(widths.slice(0, i + 1), NARROW_GAP) <= room) + 1;
  // Parts of similar size avoid a last column that stands alone.
  const split = Math.max(labelColumns + 1, Math.min(fitting, Math.ceil((widths.length + labelColumns) / 2)));
  const front = <Cell>(row: readonly Cell[]): Cell[] => row.slice(0, split);
  const back = <Cell>(row: readonly Cell[]): Cell[] => row.toSpliced(labelColumns, split - labelColumns);
  return [
    ...fittedTable(rows.map(front), front(isLeft), terminal, gap),
    '',
    ...fittedTable(rows.map(back), back(isLeft), terminal, gap),
  ];
}

function totalWidth(widths: readonly number[], gap: string): number {
  return widths.reduce((sum, width) => sum + width, 0) + gap.length * (widths.length - 1);
}

/** A heading may be wrapped at every word, but a cell only down to `WRAPPED_WIDTH_MIN`. */
function narrowestWidths([headings = [], ...body]: Rows): number[] {
  const longestWord = (text: string): number => Math.max(...text.split(' ').map(columnsOf));
  const narrowest = (cell = ''): number => Math.max(longestWord(cell), Math.min(columnsOf(cell), WRAPPED_WIDTH_MIN));
  return headings.map((heading, i) => Math.max(longestWord(heading), ...body.map((row) => narrowest(row[i]))));
}

/** Takes one column of space at a time from the table's column that has the most to spare, until the table fits. */
function narrowed(natural: readonly number[], narrowest: readonly number[], room: number): number[] {
  const widths = [...natural];
  while (totalWidth(widths, NARROW_GAP) > room) {
    const spare = widths.map((width, i) => width - narrowest[i]!);
    const most = Math.max(...spare);
    if (most === 0) break;
    widths[spare.indexOf(most)]!--;
  }
  return widths;
}

function tableLines(
  rows: Rows,
  widths: readonly number[],
  isLeft: readonly boolean[],
  gap: string,
  { paint }: Terminal,
): string[] {
  const [headings = [], ...body] = rows.map((row) => wrappedRow(row, widths));
  return aligned([...headings, ...body.flat()], [...isLeft], gap)
    .map((line) => (INDENT + line).trimEnd())
    .map((line, i) => (i < headings.length ? paint('dim', line) : line));
}

/** Returns one row for each line that the tallest cell needs. */
function wrappedRow(row: readonly string[], widths: readonly number[]): string[][] {
  const cells = row.map((cell, i) => (columnsOf(cell) <= widths[i]! ? [cell] : linesOf(cell, widths[i]!)));
  const height = Math.max(...cells.map(({ length }) => length));
  return Array.from({ length: height }, (_, line) => cells.map((lines) => lines[line] ?? ''));
}
