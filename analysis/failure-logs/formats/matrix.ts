import { isStateWord, StateColumn } from '../columns/states.js';
import { DOWN, UP, type NodeState } from '../observation/sampled-states.js';
import { isMissing, numberIn, quoted, type Cells } from '../table/cells.js';
import { userNamedColumns, headingOf, isMostly, REMAINING, type RowParser, type Table } from '../table/table.js';
import { isDate, isTime, TimeColumns } from '../time/time-columns.js';
import type { TraceBuilder } from '../trace-builder.js';
import type { TraceFormat } from './format.js';

/** The character code of the digit 0. The digits 0 and 1 are the states `DOWN` and `UP`. */
const ZERO = 48;
/** The interval at which Bakkaloglu et al. probed web servers. */
const DEFAULT_EVERY_SECONDS = 600;

const NAME = {
  name: 'matrix',
  description: 'samples with one column per host',
  isGeneral: true,
  isWide: true,
};

/** An availability matrix with one row per sample and one column per host. A 1 means that the host responded. */
export const matrix: TraceFormat = {
  ...NAME,
  match(preview) {
    const [first = [], next = []] = preview.rows;
    const hasHeader =
      !isSample(first) && first.length === next.length && isSample(next) && !first.some((cell) => /^[01]$/.test(cell));
    if (userNamedColumns(preview) || (!hasHeader && !isSample(first))) return null;
    return { roles: { hosts: [REMAINING] }, hasHeader, hasNumberedColumns: areIdentifiers(first), open: sampleRows };
  },
};

/** An availability matrix whose first column is the time, as Grafana exports it. */
export const timedMatrix: TraceFormat = {
  ...NAME,
  match(preview) {
    const [header = [], ...rows] = preview.rows.slice(0, 50);
    const isTimed =
      /^(time|timestamp|date|date ?time|ts|t)( |$)/.test(headingOf(header[0] ?? '')) || isDate(rows[0]?.[0]);
    if (!isTimed) return null;
    // Headings such as "node" or "up" belong to a table with one sample per row.
    const hasRoles = header
      .slice(1)
      .some((cell) => /^(node|host|machine|state|status|up|down|value|end|duration)( id)?$/.test(headingOf(cell)));
    if (userNamedColumns(preview) || hasRoles || header.length < 2 || isTime(header[0])) return null;
    const isState = (cell: string): boolean => /^[01](\.0)?$/.test(cell) || isStateWord(cell) || isMissing(cell);
    const isRow = ([time, ...cells]: Cells): boolean => isTime(time) && cells.every(isState) && !cells.every(isMissing);
    if (!isMostly(rows, isRow)) return null;
    const roles = { time: [0], hosts: [REMAINING] };
    return { roles, hasHeader: true, hasNumberedColumns: areIdentifiers(header.slice(1)), open: timedRows };
  },
};

/** True for distinct whole numbers, such as `101, 102, 107`, which cannot be mistaken for samples. */
function areIdentifiers(cells: Cells): boolean {
  const names = withoutTrailing(cells);
  return new Set(names).size === names.length && names.every((name) => /^\d+$/.test(name) || numberIn(name) === null);
}

export function isSample(cells: Cells): boolean {
  const samples = withoutTrailing(cells);
  return samples.length > 1 && samples.every((cell) => /^[01](\.0)?$/.test(cell));
}

/** Removes the empty cell that a separator at the end of a line produces. */
function withoutTrailing(cells: Cells): Cells {
  return cells.slice(0, cells.findLastIndex((cell) => cell !== '') + 1);
}

function hostsOf({ headings, sample }: Table, into: TraceBuilder, firstColumn: number): number[] {
  const names = headings.length > 0 ? withoutTrailing(headings) : withoutTrailing(sample[0]!).map(() => '');
  const seen = new Set<string>();
  return names.slice(firstColumn).map((name, index) => {
    const isRepeated = seen.has(name);
    seen.add(name);
    return into.node(name === '' ? `host ${index + 1}` : isRepeated ? `${name} (${index + 1})` : name);
  });
}

function sampleRows(table: Table, into: TraceBuilder): RowParser {
  const { everySeconds = DEFAULT_EVERY_SECONDS } = into.options;
  into.log.applicable.add('everySeconds');
  const hosts = hostsOf(table, into, 0);
  const states = hosts.map((): NodeState => UP);
  let time = 0;
  const advance = (): void => {
    into.seen(time);
    time += everySeconds;
  };
  return {
    read(row, line) {
      if (row.length < hosts.length || row.cell(hosts.length) !== '')
        into.log.badRow(line, `${hosts.length} samples`, row.length);
      const changed: number[] = [];
      for (let index = 0; index < hosts.length; index++) {
        if (row.letter(index) === ZERO + states[index]!) continue;
        const value = row.number(index);
        if (value !== 0 && value !== 1) into.log.badRow(line, `0 or 1 in column ${index + 1}`, quoted(row.cell(index)));
        if (value !== states[index]) changed.push(index);
      }
      for (const index of changed) {
        states[index] = states[index] === UP ? DOWN : UP;
        into.state(hosts[index]!, time, states[index], line);
        into.observed.resolutions.add(hosts[index]!, time, everySeconds);
      }
      advance();
    },
    readAgain: advance,
    end() {
      const source = into.options.everySeconds === undefined ? 'assumed; see --every' : '--every';
      return { timeUnit: `one row every ${everySeconds} s (${source})`, timeZone: null };
    },
  };
}

function timedRows(table: Table, into: TraceBuilder): RowParser {
  const times = new TimeColumns(table, [[0]], into.calendar);
  const hosts = hostsOf(table, into, 1);
  into.states.mayBeSamples = true;
  // The headings are host names, so they say nothing about the meaning of 0 and 1.
  const headings = table.headings.map((heading) => `${heading} up`);
  const columns = hosts.map(
    (_, index) => new StateColumn({ ...table, headings }, index + 1, into.options.down, into.log),
  );
  return {
    read(row, line) {
      const time = times.at(row, [0], line);
      const states = columns.map((column) => column.stateAt(row, line));
      for (const [index, state] of states.entries()) {
        if (state !== null) into.state(hosts[index]!, time, state, line, times.areLocal);
        // A host without any state is unobserved throughout.
        else into.observed.add(hosts[index]!, time, time);
      }
    },
    end: () => times.describe(),
  };
}
