import { MixedSeries } from '../columns/mixed-series.js';
import { NodeNames } from '../columns/node-names.js';
import { isStateWord, StateColumn } from '../columns/states.js';
import { linkEnds } from '../links/link-roles.js';
import { watchLosses, watchSources } from '../links/probe-evidence.js';
import { DOWN, UP } from '../observation/sampled-states.js';
import { numberIn, type Cells } from '../table/cells.js';
import { ROWS } from '../table/input-log.js';
import { userNamedColumns, type Roles, type RowParser, type Table } from '../table/table.js';
import { isUnixTime } from '../time/infer-unit.js';
import { isDate, isTime, TimeColumns } from '../time/time-columns.js';
import type { SharedState, TraceBuilder } from '../trace-builder.js';
import { hostOf, type TraceFormat } from './format.js';
import { tableRoles } from './outage-table.js';

type ChangeRoles = Roles<'time' | 'node' | 'state'>;

const NAME = { name: 'changes', description: 'one state change or sample per row', isGeneral: true };

/** Any table with a header, a time and a state. */
export const changeTable: TraceFormat = {
  ...NAME,
  match(preview) {
    const found = tableRoles(preview, 'time');
    if (found === null) return null;
    const isGuessed = preview.named['node'] === undefined;
    return { ...found, open: (table, into) => changeRows(table, found.roles, into, isGuessed) };
  },
};

/**
 * Lines such as `3600 web1 down`, recognized by their values. This covers the `.evt` files in Godfrey's Repository of
 * Availability Traces, which can have text after the state.
 */
export const changeLines: TraceFormat = {
  ...NAME,
  match(preview) {
    const roles = userNamedColumns(preview) ? null : rolesInLine(preview.rows[0]!);
    return (
      roles && {
        roles,
        hasHeader: false,
        open: (table, into) => changeRows(table, roles, into, roles.node.length === 0),
      }
    );
  },
};

function rolesInLine(cells: Cells): ChangeRoles | null {
  const [first = '', second = '', third = ''] = cells;
  // A 0 or 1 counts as a state only beside a calendar time, because it could otherwise belong to a profile or a matrix.
  const isAbsolute = (cell: string): boolean => isDate(cell) || isUnixTime(cell);
  const isState = (cell: string, time: string): boolean =>
    isStateWord(cell) || (/^[01]$/.test(cell) && isAbsolute(time));
  if (isTime(first) && isState(third, first) && !(/^[01]$/.test(second) && /^[01]$/.test(third)))
    return { time: [0], node: [1], state: [2] };
  if (isTime(first) && isState(second, first) && (cells.length === 2 || isStateWord(second)))
    return { time: [0], node: cells.length === 3 && numberIn(third) === null ? [2] : [], state: [1] };
  if (cells.length === 3 && isTime(second) && isState(third, second)) return { time: [1], node: [0], state: [2] };
  // An address or other details may stand between the node and its state.
  const state = cells.findIndex(isStateWord);
  return isTime(first) && numberIn(second) === null && state > 2 ? { time: [0], node: [1], state: [state] } : null;
}

/** Refuses a list of current states, which has one row for each node. Several such files may form a history. */
class Snapshot implements SharedState {
  private rows = 0;
  private readonly nodes = new Set<number>();
  private hasUp = false;

  constructor(private readonly into: TraceBuilder) {}

  add(node: number, isUp: boolean): void {
    if (this.rows++ === this.nodes.size) this.nodes.add(node);
    this.hasUp ||= isUp;
  }

  finish(): void {
    if (this.hasUp && this.rows > 1 && this.rows === this.nodes.size)
      this.into.log.fail(
        null,
        `each of the ${this.rows} nodes has only one row, so the table shows their current states and not their history`,
        'import a log with a row for each check or change, or several such files together',
      );
  }
}

/** Notes a list of failures that was read as changes. One file of several may well have no other rows. */
class MissingRepairs implements SharedState {
  hasEnds = false;

  constructor(private readonly into: TraceBuilder) {}

  finish(): void {
    if (!this.hasEnds)
      this.into.log.note('no row says that a node is up, so no outage ends; if each row is a failure, pass --lasts 1h');
  }
}

function changeRows(table: Table, roles: ChangeRoles, into: TraceBuilder, isNodeGuessed: boolean): RowParser {
  const times = new TimeColumns(table, [roles.time], into.calendar);
  const nodes = new NodeNames(table, roles.node, hostOf(into.log.file), into.log);
  const states = new StateColumn(table, roles.state[0]!, into.options.down, into.log);
  const used = [...roles.time, ...roles.node, ...roles.state];
  if (isNodeGuessed) nodes.noteAlternatives(used);
  const isOneNode = roles.node.length === 0 && !isNodeGuessed;
  // Several probers may report on one machine.
  const probers = isNodeGuessed ? [] : linkEnds([table.headings, ...table.sample]).from;
  const series = new MixedSeries(table, isOneNode ? null : [...used, ...probers], into);
  const snapshot = into.shared(Snapshot);
  // Without a row that says up, the states give no outage an end.
  const lastsSeconds = states.isNeverUp ? into.options.lastsSeconds : undefined;
  const checkSource = watchSources(table, into);
  const checkLoss = watchLosses(table, into);
  into.states.mayBeSamples = true;
  const repairs = into.shared(MissingRepairs);
  repairs.hasEnds ||= lastsSeconds !== undefined;
  return {
    watchedColumns: series.columns,
    read(row, line) {
      const time = times.at(row, roles.time, line);
      checkSource(row, line);
      const state = states.stateAt(row, line);
      if (state === UP) checkLoss(row, line);
      const node = into.node(nodes.at(row, line));
      repairs.hasEnds ||= state === UP;
      series.add(node, time, row);
      snapshot.add(node, state === UP);
      if (state === null) into.seen(time);
      else if (lastsSeconds === undefined) into.state(node, time, state, line, times.areLocal);
      else if (state === UP)
        into.log.remark('says up, but --lasts ends the outages, because the first rows never do', line, ROWS);
      else if (state === DOWN) into.failure(node, time, lastsSeconds, line, null);
    },
    end() {
      series.check(roles.node);
      return times.describe();
    },
  };
}
