import { DOWN, UP } from '../observation/sampled-states.js';
import { numberIn, quoted, type Cells } from '../table/cells.js';
import { userNamedColumns, type RowParser, type Table } from '../table/table.js';
import { TimeColumns } from '../time/time-columns.js';
import type { TraceBuilder } from '../trace-builder.js';
import { hostOf, type TraceFormat } from './format.js';
import { isSample } from './matrix.js';

/** `PERIODICITY 60` repeats the profile every 60 s. `LOOPAFTER 8` repeats it 8 s after its last line. */
const REPEATS = /^(PERIODICITY|LOOPAFTER)$/;
const CHANGES_MAX = 10_000_000;

type Change = readonly [time: number, isUp: boolean, line: number];
type Repeat = readonly [word: string, seconds: number, line: number];

/**
 * A SimGrid state profile: the times at which one host is turned off (0 or less) and on (more than 0), optionally
 * repeating.
 */
export const profile: TraceFormat = {
  name: 'profile',
  description: 'a SimGrid state profile',
  match(preview) {
    const { rows, hasHeaderAbove, syntax } = preview;
    // A profile has no header. Under one, two columns of numbers could mean anything.
    if (userNamedColumns(preview) || (hasHeaderAbove && syntax !== 'whitespace')) return null;
    if (!isLine(rows[0]!) || !isLine(rows[1] ?? []) || rows.slice(0, 20).every(isSample)) return null;
    return { roles: { time: [0], state: [1] }, hasHeader: false, open: profileRows };
  },
};

function isLine(cells: Cells): boolean {
  const [time = '', value] = cells;
  return cells.length === 2 && (REPEATS.test(time) || numberIn(time) !== null) && numberIn(value) !== null;
}

function profileRows(table: Table, into: TraceBuilder): RowParser {
  const { log } = into;
  const times = new TimeColumns(table, [[0]], into.calendar, 's');
  const node = into.node(hostOf(log.file));
  const changes: Change[] = [];
  let repeat: Repeat | null = null;
  let before = 0;
  return {
    read(row, line) {
      const [word, value] = [row.cell(0), row.number(1)];
      if (word.startsWith('%')) return;
      if (word === 'STOCHASTIC') log.fail(line, 'stochastic profiles are not supported; only fixed times can be read');
      if (value === null || row.length !== 2)
        return log.badRow(line, 'a time and a state', quoted(row.cells().join(' ')));
      if (REPEATS.test(word)) return void (repeat = [word, value, line]);
      const time = times.at(row, [0], line);
      if (time < before) log.badRow(line, 'times that do not decrease', `${time} after ${before}`);
      before = time;
      if (value > 0 && value !== 1)
        log.remark('positive value other than 1, treated as on; is this a state profile?', line, ['state', 'states']);
      if (changes.at(-1)?.[1] !== value > 0) changes.push([time, value > 0, line]);
    },
    end() {
      addRounds(node, changes, before, repeat, into);
      return times.describe();
    },
  };
}

/** Adds the changes, repeated until `untilSeconds`. At least one period is always added. */
function addRounds(
  node: number,
  changes: readonly Change[],
  last: number,
  repeat: Repeat | null,
  into: TraceBuilder,
): void {
  const period = repeat === null ? Infinity : repeat[0] === 'LOOPAFTER' ? last + repeat[1] : repeat[1];
  if (repeat !== null && !(period >= last && period > 0))
    into.log.fail(repeat[2], `a profile that lasts ${last} s cannot repeat every ${period} s`);
  const rounds = Math.max(1, Math.ceil((into.options.untilSeconds ?? 0) / period));
  if (repeat !== null && rounds * changes.length > CHANGES_MAX)
    into.log.fail(
      repeat[2],
      `repeating the profile would produce ${rounds * changes.length} state changes (the limit is ${CHANGES_MAX})`,
      'use a shorter window, such as --for 1d',
    );
  for (let round = 0; round < rounds; round++)
    for (const [time, isUp, line] of changes)
      into.state(node, (round === 0 ? 0 : round * period) + time, isUp ? UP : DOWN, line);
  into.seen(0);
  into.seen(period < Infinity ? rounds * period : last);
}
