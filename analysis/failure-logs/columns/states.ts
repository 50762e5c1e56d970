import { DOWN, UNOBSERVED, UP, type NodeState } from '../observation/sampled-states.js';
import { isMissing, numberIn, quoted } from '../table/cells.js';
import { ROWS, type InputLog } from '../table/input-log.js';
import type { Row } from '../table/row.js';
import { columnText, headingOf, isMostly, valuesIn, type Table } from '../table/table.js';

const UP_WORDS = /^(up|online|available|healthy|running|operational|ready|alive|reachable|connected|uptime)$/;
const DOWN_WORDS = /^(down|offline|unavailable|unhealthy|not ready|dead|unreachable|disconnected|stopped|downtime)$/;
/** Words that state a change or the result of a probe. They are not used to classify intervals. */
const ALSO_UP =
  /^(ok|on|success(ful)?|pass(ed|ing)?|recover(y|ed)?|restored?|repair(ed)?|resolved|restart(ed)?|join(ed)?|(node|host|link) up)$/;
const ALSO_DOWN =
  /^(off|fail(ed|ure|ing)?|error|fault|outage|crash(ed)?|critical|timeout|timed out|loss|lost|no (reply|response)|firing|problem|leave|left|major outage|(node|host|link) down)$/;
/** Events that interrupt monitoring, as in Uptime Robot's logs. */
const PAUSED = 'paused';
const RESUMED = /^(started|resumed)$/;
const TRUE = /^(1([.,]0+)?|true|yes|t|y)$/i;
const FALSE = /^(0([.,]0+)?|false|no|f|n)$/i;
const HTTP_STATUS = /^(0|000|[1-5]\d\d)$/;
/** Headings under which true means up, and those under which it means down. */
const MEANS_UP = /\b(up|available|availability|online|healthy|alive|reachable|ok|success)$/;
const MEANS_DOWN = /\b(down|failed|failure|offline)$/;
const CACHED_VALUES_MAX = 1_000;

function isFlag(cell: string): boolean {
  return TRUE.test(cell) || FALSE.test(cell);
}

/** Returns true for a word that means up, false for one that means down, and undefined for any other. */
export function stateOfWord(cell: string): boolean | undefined {
  const word = headingOf(cell);
  return UP_WORDS.test(word) || ALSO_UP.test(word)
    ? true
    : DOWN_WORDS.test(word) || ALSO_DOWN.test(word)
      ? false
      : undefined;
}

/** True if a cell can only be a state: a word such as `up`, or `true` or `false`. */
export function isStateWord(cell: string): boolean {
  return stateOfWord(cell) !== undefined || /^(true|false)$/i.test(cell);
}

/** True if a column holds the states in a list of state changes or samples. */
export function isStateColumn(heading: string, values: readonly string[]): boolean {
  const name = headingOf(heading);
  if (/\b(state|up|down)$/.test(name) || values.some(isStateWord)) return true;
  if (/status( code)?$/.test(name) && isMostly(values, (cell) => HTTP_STATUS.test(cell))) return true;
  return !/\b(event|type|action)$/.test(name) && isMostly(values, isFlag);
}

/** True if a column divides intervals into uptime and downtime. */
export function isUpOrDown(heading: string, values: readonly string[]): boolean {
  const name = headingOf(heading);
  if (MEANS_UP.test(name) || MEANS_DOWN.test(name))
    return isMostly(values, (cell) => isFlag(cell) || isStateWord(cell));
  if (name === 'state' && isMostly(values, isFlag)) return true;
  // If every incident has the status "available", or it is the status of a nested object, it describes the present.
  const isUp = values.map((cell) => UP_WORDS.test(headingOf(cell)));
  return !heading.includes('.') && isUp.includes(true) && (name === 'state' || isUp.includes(false));
}

/** Reads a column that says whether a node is up. */
export class StateColumn {
  private readonly down: ReadonlySet<string> | undefined;
  private readonly trueIsUp: boolean;
  private readonly hasHttpCodes: boolean;
  private readonly cache = new Map<string, boolean>();

  /**
   * @param down the values that mean down, if the user has listed them. All other values then mean up
   * @throws UsageError if it is unclear whether 0 means up or down
   */
  constructor(
    private readonly table: Table,
    private readonly column: number,
    down: readonly string[] | undefined,
    private readonly log: InputLog,
  ) {
    const heading = headingOf(table.headings[column] ?? '');
    const values = valuesIn(table.sample, column);
    log.applicable.add('down');
    this.down = down && new Set(down.map(keyOf));
    this.trueIsUp = !MEANS_DOWN.test(heading);
    this.hasHttpCodes = isMostly(values, (cell) => /^[1-5]\d\d$/.test(cell));
    const where = columnText(table, column);
    const others = new Set(values.filter((cell) => down !== undefined && numberIn(cell) === null && this.parse(cell)));
    if (others.size > 1)
      log.note(
        `with --down, every other value of ${where} means up, such as ${[...others].slice(0, 3).map(quoted).join(', ')}; exclude unrelated rows with --where`,
      );
    if (down !== undefined || MEANS_UP.test(heading) || MEANS_DOWN.test(heading)) return;
    if (this.hasHttpCodes) log.note(`${where} was read as HTTP status codes, with 100 to 399 as up (see --down)`);
    if (!isMostly(values, isFlag)) return;
    // Exit statuses and Nagios use 0 for success, and most samples of a working system are up.
    if (values.length >= 10 && values.filter((cell) => FALSE.test(cell)).length > 0.75 * values.length)
      log.fail(
        null,
        `${where} is mostly ${values.find((cell) => FALSE.test(cell))!}, which could mean up or down`,
        'list the values that mean down, as in --down 0 or --down 1,2',
      );
    log.note(`in ${where}, 1 or true was read as up and 0 or false as down (see --down)`);
  }

  /** True if none of the first rows says that a node is up, as in a list of failures. */
  get isNeverUp(): boolean {
    return valuesIn(this.table.sample, this.column).every((cell) => this.parse(cell) !== true);
  }

  /**
   * Returns true for up, false for down, and null if the state is missing or the monitor is paused.
   *
   * @throws BadRow if the value is unknown
   */
  at(row: Row, line: number): boolean | null {
    const cell = row.cell(this.column);
    if (this.down === undefined && (cell === 'up' || cell === 'down')) return cell === 'up';
    const known = this.cache.get(cell);
    if (known !== undefined) return known;
    const isUp = this.parse(cell);
    if (isUp !== undefined) {
      if (this.cache.size < CACHED_VALUES_MAX) this.cache.set(cell, isUp);
      return isUp;
    }
    if (isMissing(cell) && row.length > this.column) {
      this.log.remark('no state; omitted', line, ROWS);
      return null;
    }
    if (headingOf(cell) === PAUSED) return null;
    if (RESUMED.test(headingOf(cell))) {
      this.log.remark('monitoring was started or resumed; treated as up', line, ROWS);
      return true;
    }
    // The unknown word is often the one for a failure, so skipping such rows would leave a perfect log.
    const hint = 'list the values that mean down, as in --down degraded,down';
    return this.log.badRow(line, `up or down in ${columnText(this.table, this.column)}`, quoted(cell), hint);
  }

  /** Like `at`, for a log of machines. Returns null if the row says nothing. */
  stateAt(row: Row, line: number): NodeState | null {
    const isUp = this.at(row, line);
    if (isUp !== null) return isUp ? UP : DOWN;
    return headingOf(row.cell(this.column)) === PAUSED ? UNOBSERVED : null;
  }

  private parse(cell: string): boolean | undefined {
    if (this.down !== undefined) return this.down.has(keyOf(cell)) ? false : isMissing(cell) ? undefined : true;
    if (this.hasHttpCodes && HTTP_STATUS.test(cell)) return Number(cell) >= 100 && Number(cell) < 400;
    return isFlag(cell) ? TRUE.test(cell) === this.trueIsUp : stateOfWord(cell);
  }
}

function keyOf(value: string): string {
  return String(numberIn(value) ?? value.toLowerCase());
}
