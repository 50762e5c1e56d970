import { nearest } from '../../../harness/nearest.js';
import { quoted, type Cells } from './cells.js';
import { digitGroupsOf } from './digit-groups.js';
import { DelimitedRows } from './delimited-rows.js';
import { JsonPreview } from './find-records.js';
import { DelimitedPreview, TITLE_ROWS_MAX } from './find-table.js';
import type { InputLog } from './input-log.js';
import { cellsOfRecord, isJson, jsonRecords } from './json-rows.js';
import { MARKDOWN } from './markdown.js';
import { OpenTable, type RowOptions, type TableTarget } from './open-table.js';
import type { Reading } from './reading.js';
import { filteredColumn } from './row-filter.js';
import { Row } from './row.js';
import { columnNamed, type NamedColumns, type TableFormat } from './table.js';

/** Options for reading a table from delimited text or JSON. */
export interface TableOptions extends RowOptions {
  /**
   * The columns for each role, such as `{ start: ['Opened'], node: ['site', 'host'] }`. A column is given by its
   * heading, its JSON path or its number, counted from 1. An empty list leaves a role unused. Default: detected.
   */
  readonly columns?: NamedColumns;
  /** The path to the records in a JSON file, such as `data.items`. Default: detected. */
  readonly records?: string;
}

/** The amount of text from which the format is detected, unless the lines or records are very long. */
const PREVIEW_CHARS = 1 << 16;
/** The limit for long lines, and for JSON, in which the records may follow other data. */
const PREVIEW_CHARS_MAX = 1 << 22;

const SYNTAX_NAMES: Readonly<Record<string, string>> = {
  '\t': 'tab-separated',
  ';': 'semicolon-separated',
  ',': 'comma-separated',
  '|': 'pipe-separated',
  [MARKDOWN]: 'Markdown table',
};

/** Collects the first chunks of a file, until there is enough text to detect its format. */
export class FileStart {
  readonly pieces: string[] = [];
  length = 0;
  private lineBreaks = 0;
  private isJson: boolean | undefined;

  /** Returns true once there is enough text. */
  add(piece: string): boolean {
    this.pieces.push(this.length === 0 ? piece.replace(/^\ufeff/, '') : piece);
    this.length += piece.length;
    this.lineBreaks += piece.split(/\r\n?|\n/, 2 * TITLE_ROWS_MAX + 1).length - 1;
    if (this.length < PREVIEW_CHARS) return false;
    this.isJson ??= isJson(this.pieces.join(''));
    return this.length >= PREVIEW_CHARS_MAX || (!this.isJson && this.lineBreaks >= 2 * TITLE_ROWS_MAX);
  }

  /** Returns the text to examine. It does not depend on the size of the chunks. */
  preview(): string {
    const text = this.pieces.join('').slice(0, PREVIEW_CHARS_MAX);
    if (isJson(text)) return text;
    const lineEnd = /\r\n?|\n/g;
    let [end, lines] = [0, 0];
    while (lineEnd.test(text) && (lines++ < 2 * TITLE_ROWS_MAX || lineEnd.lastIndex <= PREVIEW_CHARS))
      end = lineEnd.lastIndex;
    const isWhole = text.length < PREVIEW_CHARS || (lines < 2 * TITLE_ROWS_MAX && text.length < PREVIEW_CHARS_MAX);
    return `${isWhole ? text : text.slice(0, end)}\n`;
  }
}

/** Returns a preview of the table in the start of a file, which is either JSON or delimited text. */
export function previewOf(
  text: string,
  options: TableOptions,
  log: InputLog,
  linesBefore: number,
): JsonPreview | DelimitedPreview {
  if (!isJson(text)) return new DelimitedPreview(text, log, linesBefore);
  const filtered = (options.where ?? []).flatMap(filteredColumn);
  const names = [...Object.values(options.columns ?? {}).flat(), ...filtered, ...(options.zone ?? [])];
  return new JsonPreview(text, log, options.records, names);
}

/**
 * Reads one file of any size as a table: detects its syntax and format, then streams its rows to the format's parser.
 */
export class TableReader<Into extends TableTarget> {
  private readonly start = new FileStart();
  private rows: { take(piece: string): void; end(): void; readonly line: number } | undefined;
  private table: OpenTable<Into> | undefined;

  /** @param unrecognized throws the error for a table that no format matches, given its likely header */
  constructor(
    private readonly formats: readonly TableFormat<Into>[],
    private readonly into: Into,
    private readonly options: TableOptions,
    private readonly unrecognized: (header: Cells) => never,
    private readonly linesBefore = 0,
  ) {}

  /** True once a row has been read, so that the format fits the file. */
  get hasRows(): boolean {
    return this.table?.hasRows === true;
  }

  take(piece: string): void {
    if (this.rows !== undefined) this.rows.take(piece);
    else if (this.start.add(piece)) this.begin();
  }

  /** Returns how the file was read, and the number of its last line. */
  end(): { readonly reading: Reading; readonly lastLine: number } {
    if (this.rows === undefined) this.begin();
    this.rows!.end();
    return { reading: this.table!.end(), lastLine: this.rows!.line };
  }

  private begin(): void {
    const preview = previewOf(this.start.preview(), this.options, this.into.log, this.linesBefore);
    this.rows = preview instanceof JsonPreview ? this.beginJson(preview) : this.beginDelimited(preview);
    for (const piece of this.start.pieces.splice(0)) this.rows.take(piece);
  }

  private beginDelimited(preview: DelimitedPreview): DelimitedRows {
    const { into, options } = this;
    if (options.records !== undefined) into.log.fail(null, '--records applies to JSON, but the file is not JSON');
    const found = preview.find(this.formats, options.columns ?? {}) ?? this.reject(preview.firstRow()?.cells ?? []);
    const { separator, firstLine, titleRows } = found;
    const syntax = separator === null ? 'whitespace' : 'delimited';
    const syntaxText = separator === null ? 'space-separated' : SYNTAX_NAMES[separator]!;
    this.table = new OpenTable({ ...found, syntax, syntaxText }, into, options, titleRows);
    const groups = digitGroupsOf(found.sample, separator);
    if (groups.note !== null) into.log.note(groups.note, 'digit groups');
    return new DelimitedRows(new Row(separator, groups.separator), this.table, into.log, this.linesBefore, firstLine);
  }

  private beginJson(preview: JsonPreview): ReturnType<typeof jsonRecords> {
    const { into, options } = this;
    const found =
      preview.find(this.formats, options.columns ?? {}) ?? this.rejectJson(preview.likeliest()?.headings ?? []);
    const syntaxText = found.path.length === 0 ? 'JSON' : `JSON, records at ${found.path.join('.')}`;
    const table = (this.table = new OpenTable({ ...found, syntax: 'json', syntaxText }, into, options, 0));
    const fields = found.fields.map((field, column) => (table.uses(column) ? field : null));
    const row = new Row(null);
    const sink = (record: unknown, line: number): void => {
      row.takeCells(cellsOfRecord(record, fields));
      row.record = record;
      table.row(row, line);
    };
    return jsonRecords(found.path, sink, (parse, line) => table.attempt(parse, line), into.log, this.linesBefore);
  }

  /** Reports a syntax error first, because it may be the reason why no format matches. */
  private rejectJson(fields: Cells): never {
    const { log } = this.into;
    const text = this.start.preview();
    const splitter = jsonRecords(
      [],
      () => {},
      (parse) => parse(),
      log,
      this.linesBefore,
    );
    splitter.take(text);
    if (text.length < PREVIEW_CHARS_MAX) splitter.end();
    return this.reject(fields);
  }

  private reject(header: Cells): never {
    const isCut = this.start.length >= PREVIEW_CHARS_MAX;
    if (header.length === 0)
      this.into.log.fail(
        null,
        isCut
          ? `no row or record is complete within the first ${PREVIEW_CHARS_MAX} characters`
          : 'the file contains no data',
      );
    const names = Object.values(this.options.columns ?? {}).flat();
    const unknown = names.find((name) => columnNamed(header, name) < 0);
    if (unknown !== undefined) this.into.log.fail(null, `unknown column ${quoted(unknown)}`, nearest(unknown, header));
    return this.unrecognized(header);
  }
}
