import { isValueRecord } from '../../../checkers/values.js';
import { quoted, type Cells } from './cells.js';
import type { InputLog } from './input-log.js';
import { arrayOnPath, cellsOfRecord, jsonPathOf, previewRecords, recordPaths, type JsonPath } from './json-rows.js';
import { columnNamed, type Layout, type NamedColumns, type TableFormat } from './table.js';

/** The records at one path in a JSON text, as a table. */
export interface RecordTable {
  readonly path: JsonPath;
  readonly fields: readonly JsonPath[];
  readonly headings: Cells;
  readonly sample: readonly Cells[];
  readonly records: readonly unknown[];
}

export interface FoundRecords<Into> extends RecordTable {
  readonly format: TableFormat<Into>;
  readonly layout: Layout<Into>;
}

/** Each array that is tried takes a pass over the preview. */
const ARRAYS_MAX = 10;
const FALLBACK_PATHS: readonly JsonPath[] = [['incident'], ['data', '*'], ['*'], []];

/** The start of a JSON text, in which records can be searched for. */
export class JsonPreview {
  private readonly tableAt: (path: JsonPath) => RecordTable;
  private readonly tables: readonly RecordTable[];
  /** The tables to try if no array holds records: the whole document as one record, and the values of an object. */
  private readonly fallbacks: readonly RecordTable[];

  /**
   * @param records the path that the user has given
   * @param names the fields that the user has named. They are looked up even if the first records lack them
   * @throws UsageError if there are no records at the given path
   */
  constructor(
    text: string,
    private readonly log: InputLog,
    records: string | undefined,
    names: readonly string[],
  ) {
    const { arrays: all, isSequence } = recordPaths(text, log);
    const arrays = all.slice(0, ARRAYS_MAX);
    const tableAt = (this.tableAt = (path: JsonPath): RecordTable => recordTable(text, path, names, log));
    const inArrays = arrays.filter((path) => path.length > 0);
    if (records !== undefined) this.tables = [tableAt(jsonPathOf(records))];
    else if (isSequence) this.tables = [tableAt([]), ...inArrays.map(tableAt)];
    else this.tables = arrays.map(tableAt);
    this.fallbacks = records === undefined && !isSequence ? FALLBACK_PATHS.map(tableAt) : [];
    if (records !== undefined && this.tables[0]!.sample.length === 0)
      log.fail(null, `there are no records at ${quoted(records)}`, pathHint(inArrays));
  }

  /**
   * Returns null if no format matches.
   *
   * @throws UsageError if several arrays could hold the records
   */
  find<Into>(formats: readonly TableFormat<Into>[], named: NamedColumns): FoundRecords<Into> | null {
    const match = (table: RecordTable): FoundRecords<Into>[] => {
      if (table.sample.length === 0) return [];
      const rows = [table.headings, ...table.sample];
      for (const format of formats) {
        const layout = format.match({ rows, hasHeaderAbove: false, syntax: 'json', named });
        if (layout?.hasHeader !== true) continue;
        // If the times lie in an array inside each record, the elements of that array are the records.
        const time = table.fields[layout.roles['start']?.[0] ?? layout.roles['time']?.[0] ?? -1] ?? [];
        const inner = arrayOnPath(table.records, time);
        return inner === undefined ? [{ ...table, format, layout }] : match(this.tableAt([...table.path, ...inner]));
      }
      return [];
    };
    const byPath = new Map(this.tables.flatMap(match).map((table) => [table.path.join('.'), table]));
    const [inArrays, others] = [[...byPath.values()], this.fallbacks.flatMap(match)];
    const specific = (all: FoundRecords<Into>[]): FoundRecords<Into>[] =>
      all.filter(({ format }) => format.isGeneral !== true);
    const found =
      [specific(inArrays), specific(others).slice(0, 1), inArrays, others.slice(0, 1)].find((all) => all.length > 0) ??
      [];
    if (found.length > 1 && found[0]!.path.length > 0) {
      const paths = found.map(({ path }) => path.join('.'));
      this.log.fail(
        null,
        `both ${paths.slice(0, 2).join(' and ')} could hold the records`,
        pathHint(found.map(({ path }) => path)) + wildcardHint(found.map(({ path }) => path)),
      );
    }
    return found[0] ?? null;
  }

  /** Returns the table that most likely holds the records, for error messages. */
  likeliest(): RecordTable | undefined {
    return (
      [...this.tables].sort((a, b) => b.sample.length - a.sample.length)[0] ??
      this.fallbacks.find(({ path }) => path.length === 0)
    );
  }
}

function recordTable(text: string, path: JsonPath, names: readonly string[], log: InputLog): RecordTable {
  const { records, fields: found } = previewRecords(text, path, log);
  const known = found.map((field) => field.join('.'));
  const extra = names
    .filter((name) => columnNamed(known, name) < 0)
    .filter((name) => cellsInAll(records, jsonPathOf(name)).some((cell) => cell !== ''));
  const fields = [...found, ...extra.map(jsonPathOf)];
  // The fields of an array are numbered from 1, like columns.
  const isArrays = records.length > 0 && !records.some(isValueRecord);
  const headings = [...(isArrays ? known.map((_, index) => String(index + 1)) : known), ...extra];
  return { path, fields, headings, records, sample: records.map((record) => cellsOfRecord(record, fields)) };
}

function cellsInAll(records: readonly unknown[], field: JsonPath): Cells {
  return records.flatMap((record) => cellsOfRecord(record, [field]));
}

/** Names the path that matches all of these, if they differ in only one key. */
function wildcardHint([first = [], ...others]: readonly JsonPath[]): string {
  const keys = first.map((key, depth) => (others.every((path) => path[depth] === key) ? key : '*'));
  const isMatch = others.every(({ length }) => length === first.length) && keys.indexOf('*') === keys.lastIndexOf('*');
  return isMatch ? `; to read all keys, pass --records '${keys.join('.')}'` : '';
}

function pathHint(paths: readonly JsonPath[]): string {
  if (paths.length === 0) return 'give the keys that lead to the array of records, as in --records data.items';
  return `pass ${paths
    .slice(0, 5)
    .map((path) => `--records ${path.join('.')}`)
    .join(' or ')}`;
}
