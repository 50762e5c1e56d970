import { LIST_SEPARATOR, quoted } from '../table/cells.js';
import type { InputLog } from '../table/input-log.js';
import type { Row } from '../table/row.js';
import { columnText, valuesIn, type Table } from '../table/table.js';
import { nodeColumns } from './headings.js';

/** Reads node names from one or more columns, whose values are joined with dashes. */
export class NodeNames {
  /** @param fallback the name of the only node, if there is no node column */
  constructor(
    private readonly table: Table,
    private readonly columns: readonly number[],
    private readonly fallback: string,
    private readonly log: InputLog,
  ) {}

  /** @throws BadRow if the name is missing */
  at(row: Row, line: number): string {
    const { columns } = this;
    if (columns.length === 0) return this.fallback;
    // Some programs export the number 3 as 3.0.
    const name =
      columns.length === 1 ? row.cell(columns[0]!) : row.joined(columns, '-').replaceAll(/(?<=\d)\.0+(?=-|$)/g, '');
    return name !== '' ? name : this.log.badRow(line, `a name in ${columnText(this.table, columns[0]!)}`, quoted(name));
  }

  /** Like `at`, but a JSON array gives several names. An empty array stands for the whole service. */
  allAt(row: Row, line: number): readonly string[] {
    if (this.table.syntax !== 'json') return [this.at(row, line)];
    if (row.joined(this.columns, '') !== '') return this.at(row, line).split(LIST_SEPARATOR);
    if (this.columns.length > 0)
      this.log.remark(`no node is named; assigned to the node ${quoted(this.fallback)}`, line);
    return [this.fallback];
  }

  /** Adds a note if another column could also name the nodes. */
  noteAlternatives(used: readonly number[]): void {
    const { table, columns } = this;
    const varies = (column: number): boolean =>
      !used.includes(column) && new Set(valuesIn(table.sample, column)).size > 1;
    if (columns.length === 0) {
      if (table.sample[0]?.some((_, column) => varies(column)) === true)
        this.log.note(
          'no column names the nodes, so all rows belong to one node; to choose a column, pass --columns node=COLUMN',
        );
      return;
    }
    // A column in which no value repeats identifies the rows rather than the nodes.
    const repeats = (column: number): boolean => new Set(valuesIn(table.sample, column)).size < table.sample.length;
    const other = nodeColumns(table.headings).find((column) => varies(column) && repeats(column));
    if (other !== undefined && columns.length === 1)
      this.log.note(
        `${columnText(table, other)} could also name the nodes; to use it, pass --columns node=${argumentFor(table, other)}`,
      );
  }
}

/** Names a column for a flag: by its heading if a shell would leave that alone, and otherwise by its number. */
export function argumentFor({ headings }: Table, column: number): string {
  const heading = headings[column] ?? '';
  return /^[A-Za-z_][\w.]*$/.test(heading) ? heading : String(column + 1);
}
