import { numberIn, type Cells } from '../table/cells.js';
import { headingOf, isMostly, valuesIn, withNamed, type Preview, type Roles } from '../table/table.js';
import { isTimeOfDay } from '../time/dates.js';
import { isUnixTime } from '../time/infer-unit.js';
import { isDate, isTime } from '../time/time-columns.js';
import { lengthIn, unitInHeading } from '../time/units.js';
import {
  CAUSES,
  DURATIONS,
  ENDS,
  matchingColumns,
  nodeColumns,
  NODES,
  SEVERITIES,
  STARTS,
  STATES,
  stemOf,
  TIMES,
  WEAK_ENDS,
  WEAK_STARTS,
  type Vocabulary,
} from './headings.js';
import { identifiesRows, inTimeOrder, neverRepeats, repeatsInRounds } from './node-values.js';
import { isShare } from './shares.js';
import { isStateColumn, isUpOrDown } from './states.js';

/** The roles that a column of a failure table can have. */
export const ROLES = ['node', 'start', 'end', 'duration', 'time', 'state', 'severity', 'cause'] as const;
export type ColumnRole = (typeof ROLES)[number];

const NO_ROLES: Roles<ColumnRole> = {
  node: [],
  start: [],
  end: [],
  duration: [],
  time: [],
  state: [],
  severity: [],
  cause: [],
};
/** The number of values that are examined to decide whether a column holds times. */
const TIMES_EXAMINED = 20;

/**
 * Guesses the role of each column from its heading and its first values. The user's choices take precedence. The result
 * has either a `start`, for a table of intervals, or a `time` and a `state`.
 */
export function guessRoles(preview: Preview): Roles<ColumnRole> | null {
  const named = withNamed(preview, NO_ROLES);
  if (named === null) return null;
  const found = [STARTS, WEAK_STARTS, TIMES].map((words) => rolesFrom(words, preview, named));
  const [strong, weak, plain] = found;
  // A start that never changes is the range of a query, as in InfluxDB's exports.
  const starts = valuesIn(preview.rows.slice(1), strong?.start[0]);
  if (starts.length > 2 && new Set(starts).size === 1) {
    const samples = rolesFrom(TIMES, { ...preview, named: { end: [], ...preview.named } }, named);
    if (samples !== null && samples.time.length > 0) return samples;
  }
  // A column such as "created" is the start only if an end goes with it, or if there is no other time.
  return strong ?? (weak && weak.end.length + weak.duration.length > 0 ? weak : (plain ?? weak ?? null));
}

/** Assigns the roles, looking for the first time of each row under the given headings. */
function rolesFrom(words: Vocabulary, preview: Preview, named: Roles<ColumnRole>): Roles<ColumnRole> | null {
  const columns = new FreeColumns(preview, Object.values(named).flat());
  const role = (name: ColumnRole, guess: () => readonly number[]): readonly number[] =>
    Object.hasOwn(preview.named, name) ? named[name] : guess();
  const given = [named.start, named.time].find((found) => found.length > 0);
  const from = given ?? columns.time(words, words === STARTS ? undefined : columns.holdsTimes);
  if (from.length === 0) return null;
  const end = role('end', () => (from === named.time && named.state.length > 0 ? [] : columns.end(from)));
  // With a plain time and a state, as in a monitor's log, a duration belongs to the state or to the probe.
  const isPlain = (from === named.time || words === TIMES) && end.length + named.duration.length === 0;
  const plainState = isPlain ? role('state', () => columns.state(false)) : [];
  const hasExactEnd = end.length > 0 && !columns.holdsDays(end);
  const duration = role('duration', () => (hasExactEnd || plainState.length > 0 ? [] : columns.duration()));
  const isInterval = end.length + duration.length > 0;
  const state = plainState.length > 0 ? plainState : role('state', () => columns.state(isInterval));
  if (!isInterval && state.length > 0)
    return { ...NO_ROLES, node: role('node', () => columns.nodeOfSamples(from, state[0]!)), time: from, state };
  const node = role('node', () => columns.node());
  const [severity, cause] = [role('severity', () => columns.severity()), role('cause', () => columns.take(CAUSES))];
  // A duration is more exact than an end that has no time of day.
  return {
    ...NO_ROLES,
    node,
    start: from,
    end: duration.length > 0 && !hasExactEnd && named.end.length === 0 ? [] : end,
    duration,
    state,
    severity,
    cause,
  };
}

/** True for a date without a time of day. */
function isDay(cell: string): boolean {
  return isDate(cell) && !/:|T\d/.test(cell);
}

/** The columns of a table that have no role yet. */
class FreeColumns {
  private readonly headings: Cells;
  private readonly sample: readonly Cells[];
  private readonly taken: Set<number>;

  constructor({ rows }: Preview, taken: readonly number[]) {
    this.headings = rows[0]!;
    this.sample = rows.slice(1, 1_000);
    this.taken = new Set(taken);
  }

  private values(column: number): string[] {
    return valuesIn(this.sample, column);
  }

  private holds(column: number, test: (cell: string) => boolean): boolean {
    return isMostly(this.values(column).slice(0, TIMES_EXAMINED), test);
  }

  /** Takes the best free column that matches the vocabulary and passes the test. */
  take(words: Vocabulary, test: (column: number) => boolean = () => true): readonly number[] {
    const column = matchingColumns(this.headings, words).find((one) => !this.taken.has(one) && test(one));
    if (column === undefined) return [];
    this.taken.add(column);
    return [column];
  }

  /** True if a column holds points in time, as opposed to flags or durations. */
  readonly holdsTimes = (column: number): boolean => {
    if (this.holds(column, (cell) => isDate(cell) || isTimeOfDay(cell) || isUnixTime(cell))) return true;
    const heading = headingOf(this.headings[column]!);
    const isDuration =
      /^(down ?time|total)\b/.test(heading) ||
      (stemOf(heading, TIMES) === '' && !/\b(time|timestamp|date|datetime|ts)\b/.test(heading));
    const isFlag =
      !/\b(time|timestamp|ts|t|at)\b/.test(heading) && this.values(column).every((cell) => /^[01]$/.test(cell));
    return this.holds(column, isTime) && !isDuration && !isFlag;
  };

  holdsDays(time: readonly number[]): boolean {
    return time.length === 1 && this.holds(time[0]!, isDay);
  }

  /** Takes a time column. If the date and the time of day are separate, it returns both columns. */
  time(words: Vocabulary, test?: (column: number) => boolean, sharedDate?: number): readonly number[] {
    const [column] = this.take(words, test);
    if (column === undefined) return [];
    const stem = stemOf(this.headings[column]!, words) ?? '';
    const sibling = (kind: (cell: string) => boolean, names = [stem]): number | undefined =>
      this.take({ ...words, names }, (one) => this.holds(one, kind))[0];
    if (this.holds(column, isTimeOfDay)) {
      const date = sibling(isDay, [stem, '']) ?? sharedDate;
      return date === undefined ? [column] : [date, column];
    }
    if (!this.holds(column, isDay)) return [column];
    const exact = sibling((cell) => isDate(cell) && !isDay(cell));
    const timeOfDay = exact === undefined ? sibling(isTimeOfDay) : undefined;
    return timeOfDay === undefined ? [exact ?? column] : [column, timeOfDay];
  }

  end(start: readonly number[]): readonly number[] {
    const sharedDate = start.length > 1 ? start[0] : undefined;
    const found = this.time(ENDS, undefined, sharedDate);
    if (found.length > 0) return found;
    // A heading such as "recovery time" can also mean a duration, whose values are smaller than the start times.
    const follows = (column: number): boolean => {
      if (this.holds(column, isTimeOfDay)) return start.length > 1;
      const rows = this.sample.filter((cells) => numberIn(cells[column]) !== null);
      const isLater = (cells: Cells): boolean => numberIn(cells[column])! >= (numberIn(cells[start[0]!]) ?? 1e8);
      return rows.length === 0 || isMostly(rows, isLater);
    };
    return this.time(WEAK_ENDS, (column) => this.holdsTimes(column) && follows(column), sharedDate);
  }

  duration(): readonly number[] {
    return this.take(DURATIONS, (column) => {
      const heading = headingOf(this.headings[column]!);
      // A heading such as "down" or "incident" must also say that it is a length, as "downtime" and "minutes" do.
      const isVague = ['', 'down'].includes(stemOf(heading, DURATIONS)!);
      const isLength =
        !isVague ||
        /(down|outage) ?time/.test(heading) ||
        (unitInHeading(heading) !== undefined && !/\b(time|timestamp|day)\b/.test(heading));
      return isLength && isMostly(this.values(column), (cell) => (numberIn(cell) ?? lengthIn(cell)) !== null);
    });
  }

  /** In a table of intervals, a status such as `resolved` describes the ticket, so only plain up and down count. */
  state(isInterval: boolean): readonly number[] {
    const test = isInterval ? isUpOrDown : isStateColumn;
    return this.take(STATES, (column) => test(this.headings[column]!, this.values(column)));
  }

  severity(): readonly number[] {
    return this.take(SEVERITIES, (column) => {
      const values = this.values(column);
      return !/status/i.test(this.headings[column]!) || values.length === 0 || values.some(isShare);
    });
  }

  /** Takes the most specific node column, unless it is constant and a later one is not. */
  node(): readonly number[] {
    const isPlainName = (column: number): boolean => stemOf(this.headings[column]!, NODES) === '';
    // In a list of incidents, "name" is the title. A plural such as "nodes" over numbers is a count.
    const isTitle = (column: number): boolean =>
      isPlainName(column) && this.holds(column, (cell) => cell.split(' ').length > 2);
    const isCount = (column: number): boolean =>
      /\b(node|host|machine|server)s\b/.test(headingOf(this.headings[column]!)) &&
      this.holds(column, (cell) => numberIn(cell) !== null);
    const isRowId = (column: number): boolean =>
      ['url', 'key', 'resource', 'address'].includes(stemOf(this.headings[column]!.split('.').at(-1)!, NODES) ?? '') &&
      identifiesRows(this.values(column));
    const usable = nodeColumns(this.headings).filter(
      (column) => !this.taken.has(column) && !isTitle(column) && !isCount(column) && !isRowId(column),
    );
    const column = usable.find((one) => !isPlainName(one) && new Set(this.values(one)).size > 1) ?? usable[0];
    return column === undefined ? [] : [column];
  }

  /** Like `node`. If no heading names a column that repeats, takes one whose values recur in every round of samples. */
  nodeOfSamples(time: readonly number[], state: number): readonly number[] {
    const named = this.node();
    if (named.some((column) => !neverRepeats(this.values(column)))) return named;
    const rows = inTimeOrder(this.sample, time);
    const recurring = [...this.headings.keys()].filter(
      (column) => !this.taken.has(column) && repeatsInRounds(rows, column, state),
    );
    // Whole numbers may also count the attempts of one probe.
    const column =
      recurring.find((one) => this.holds(one, (cell) => numberIn(cell) === null)) ??
      recurring.find((one) => /\b(id|number|no)$/.test(headingOf(this.headings[one]!)));
    return column === undefined ? named : [column];
  }
}
