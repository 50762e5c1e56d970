import { isValueRecord } from '../../../../checkers/values.js';
import { secondPassOptions } from '../../../../analysis/failure-logs/second-pass.js';
import type { ReadOptions } from '../../../../analysis/failure-logs/read-options.js';
import type { Cells } from '../../../../analysis/failure-logs/table/cells.js';
import { jsonPathOf } from '../../../../analysis/failure-logs/table/json-rows.js';
import type { TableTarget } from '../../../../analysis/failure-logs/table/open-table.js';
import { rowFilter } from '../../../../analysis/failure-logs/table/row-filter.js';
import { TableReader } from '../../../../analysis/failure-logs/table/table-reader.js';
import { columnNamed, REMAINING } from '../../../../analysis/failure-logs/table/table.js';
import type { Layout, RowParser, Table, TableFormat } from '../../../../analysis/failure-logs/table/table.js';

/** The part of a table that one reading has used. */
export interface UsedTable {
  readonly headings: Cells;
  readonly hasHeader: boolean;
  /** A character, or null for whitespace. */
  readonly separator: string | null;
  /** The keys that lead to the records, or undefined if the file is not JSON. */
  readonly jsonPath: readonly string[] | undefined;
  /** The indices of the used columns, or `REMAINING` for all. */
  readonly columns: readonly number[];
  readonly rows: readonly UsedRow[];
  /** True if the reading has left out no row and no column. */
  readonly isWhole: boolean;
}

interface UsedRow {
  readonly line: number;
  /** The cells, or the JSON record. */
  readonly value: unknown;
}

/**
 * Reads a table as the study did, and notes each row that the format's parser accepts.
 *
 * @throws UsageError if the text is not such a table
 */
export function usedTable<Into extends TableTarget>(
  text: string,
  formats: readonly TableFormat<Into>[],
  builder: (options: ReadOptions) => Into,
  options: ReadOptions,
): UsedTable {
  const rows: UsedRow[] = [];
  let separator: string | null = null;
  let shape: Pick<UsedTable, 'headings' | 'hasHeader' | 'jsonPath' | 'columns'> | undefined;
  const open = (layout: Layout<Into>, table: Table, into: Into): RowParser => {
    const parser = layout.open(table, into);
    const jsonPath = table.syntax === 'json' ? jsonPathOf(options.records ?? '') : undefined;
    const columns = [...Object.values(layout.roles).flat(), ...namedColumns(table, options)];
    shape = { headings: table.headings, hasHeader: layout.hasHeader, jsonPath, columns };
    return {
      read(row, line) {
        parser.read(row, line);
        separator = row.separator;
        rows.push({ line, value: jsonPath === undefined ? row.cells() : row.record });
      },
      end: () => parser.end(),
    };
  };
  const watched = formats.map((format): TableFormat<Into> => ({
    ...format,
    match(preview) {
      const layout = format.match(preview);
      return layout && { ...layout, open: (table, into) => open(layout, table, into) };
    },
  }));
  const into = builder(options);
  into.log.beginFile('the log', 0);
  const reader = new TableReader(watched, into, options, () => into.log.fail(null, 'expected a table'));
  try {
    reader.take(text);
    const { filtered, skipped, ignored } = reader.end().reading;
    return { ...shape!, separator, rows, isWhole: filtered + skipped + ignored.length === 0 };
  } catch (error) {
    return usedTable(
      text,
      formats,
      builder,
      secondPassOptions(error, options, () => true),
    );
  }
}

/** Returns the columns that `where` and `zone` read. */
function namedColumns({ headings, sample }: Table, { where = [], zone = [] }: ReadOptions): number[] {
  const names = [...where.map((condition) => rowFilter(condition, () => false, undefined).column), ...zone];
  return names.map((name) => columnNamed(headings.length > 0 ? headings : (sample[0] ?? []).map(() => ''), name));
}

/**
 * Writes what any of several readings of one file has used, in the file's syntax.
 *
 * @param unused `empty` keeps the positions and headings of unused columns, by which a format may be recognized
 */
export function usedText(tables: readonly UsedTable[], unused: 'drop' | 'empty'): string {
  const { headings, hasHeader, separator, jsonPath } = tables[0]!;
  const values = mergedRows(tables).map(({ value }) => value);
  const columns = new Set(tables.flatMap((table) => table.columns));
  if (jsonPath !== undefined) {
    const fields = tables.flatMap((table) =>
      table.columns.map((column) => table.headings[column]?.toLowerCase() ?? ''),
    );
    const records = columns.has(REMAINING) ? values : values.map((value) => usedFields(value, '', fields, unused));
    const list = `[\n${records.map((record) => JSON.stringify(record)).join(',\n')}\n]`;
    return `${jsonPath.reduceRight((inner, key) => `{${JSON.stringify(key)}: ${inner}}`, list)}\n`;
  }
  const isUsed = (column: number): boolean => columns.has(column) || columns.has(REMAINING);
  // Whitespace cannot separate empty cells, and a table without a header is recognized by its numbers.
  const blank = separator === null || !hasHeader ? '0' : '';
  const kept = (cells: Cells): Cells => (unused === 'drop' ? cells.filter((_, column) => isUsed(column)) : cells);
  const rows = (values as Cells[]).map((cells) => kept(cells.map((cell, column) => (isUsed(column) ? cell : blank))));
  return [...(hasHeader ? [kept(headings)] : []), ...rows].map((cells) => lineOf(cells, separator)).join('');
}

/** Several JSON records may share a line, and may be identical. */
function mergedRows(tables: readonly UsedTable[]): readonly UsedRow[] {
  const merged = new Map<string, UsedRow>();
  for (const { rows } of tables) {
    const counts = new Map<string, number>();
    for (const row of rows) {
      const text = JSON.stringify(row);
      const count = (counts.get(text) ?? 0) + 1;
      counts.set(text, count);
      merged.set(`${count} ${text}`, row);
    }
  }
  return [...merged.values()].sort((a, b) => a.line - b.line);
}

export function lineOf(cells: Cells, separator: string | null): string {
  if (separator === null) return `${cells.join(' ')}\n`;
  const delimiter = separator.length === 1 ? separator : ',';
  const needsQuotes = (cell: string): boolean => cell.includes(delimiter) || /["\r\n]/.test(cell);
  return `${cells.map((cell) => (needsQuotes(cell) ? `"${cell.replaceAll('"', '""')}"` : cell)).join(delimiter)}\n`;
}

/** @param fields the paths of the used fields in lower case, such as `host.name` */
function usedFields(value: unknown, path: string, fields: readonly string[], unused: 'drop' | 'empty'): unknown {
  if (fields.includes(path) && path !== '') return value;
  const pathTo = (key: string | number): string => `${path}${path === '' ? '' : '.'}${key}`.toLowerCase();
  const leadsToField = (start: string): boolean => fields.some((field) => `${field}.`.startsWith(`${start}.`));
  if (Array.isArray(value))
    return (value as unknown[]).map((element, index) =>
      usedFields(element, leadsToField(pathTo(index)) ? pathTo(index) : path, fields, unused),
    );
  if (!isValueRecord(value)) return null;
  const entries = Object.entries(value).filter(([key]) => unused === 'empty' || leadsToField(pathTo(key)));
  return Object.fromEntries(entries.map(([key, child]) => [key, usedFields(child, pathTo(key), fields, unused)]));
}
