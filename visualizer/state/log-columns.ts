import type { FigureCell, FigureRow } from '../../protocols/parts/figure.js';

/** What is shown of a log that several nodes have: the entries of one number stand below each other. */
export interface LogColumns {
  readonly first: number;
  readonly last: number;
  /** Of a column, in rem. */
  readonly width: number;
}

/** In rem: a letter in a cell, and what is around the text of a cell. */
const LETTER = 0.45;
const AROUND = 0.85;
/** Between two cells. */
const GAP = 0.125;
const LETTERS_MAX = 9;
/** The name before a row, such as that of a partition. */
const NAME = 3.9;

/**
 * The last entries that any node has, as many as there is room for.
 *
 * @param rows the rows of all nodes; those of one name are copies of one log
 * @param room in rem
 */
export function columnsOf(rows: readonly FigureRow[], room: number): ReadonlyMap<string, LogColumns> {
  const columns = new Map<string, LogColumns>();
  for (const name of new Set(rows.filter(isNumbered).map(({ name = '' }) => name))) {
    const copies = rows.filter(isNumbered).filter((row) => (row.name ?? '') === name);
    const last = Math.max(...copies.map(lastOf));
    const start = Math.min(...copies.map(({ first }) => first));
    const texts = copies.flatMap(({ cells }) => cells.slice(-LETTERS_MAX).map((cell) => cell?.text.length ?? 0));
    const width = LETTER * Math.min(LETTERS_MAX, Math.max(3, ...texts)) + AROUND;
    const count = Math.max(2, Math.floor((room - (name === '' ? 0 : NAME)) / (width + GAP)));
    columns.set(name, { first: Math.max(start, last - count + 1), last, width });
  }
  return columns;
}

/** The cells of a node in these columns; null where it has nothing. A node whose log ends before them shows its own end: `isBehind`. */
export function cellsIn(
  row: FigureRow & { readonly first: number },
  { first, last }: LogColumns,
): { readonly cells: readonly (FigureCell | null)[]; readonly first: number; readonly isBehind: boolean } {
  const count = last - first + 1;
  const isBehind = endsBefore(row, first);
  // Two columns say where it ends.
  const from = isBehind ? lastOf(row) - Math.max(1, count - 2) + 1 : first;
  const shown = isBehind ? lastOf(row) - from + 1 : count;
  const cells = Array.from({ length: shown }, (_, i) => row.cells[from + i - row.first] ?? null);
  return { cells, first: from, isBehind };
}

/** The first row of each log that has something in its columns: above it stand their numbers. */
export function rowsWithNumbers(
  rows: readonly FigureRow[],
  columns: ReadonlyMap<string, LogColumns>,
): ReadonlySet<FigureRow> {
  const found = [...columns].map(([name, { first }]) =>
    rows.find((row) => (row.name ?? '') === name && isNumbered(row) && row.cells.length > 0 && !endsBefore(row, first)),
  );
  return new Set(found.filter((row) => row !== undefined));
}

export function isNumbered(row: FigureRow): row is FigureRow & { readonly first: number } {
  return row.first !== undefined;
}

function endsBefore(row: FigureRow & { readonly first: number }, number: number): boolean {
  return lastOf(row) < number && row.cells.length > 0;
}

function lastOf({ first, cells }: FigureRow & { readonly first: number }): number {
  return first + cells.length - 1;
}
