import { numberIn, type Cells } from '../table/cells.js';
import { valuesIn } from '../table/table.js';
import { dateIn } from '../time/dates.js';

/* The values of a column show whether it names the nodes, whatever its heading. */

/** The fraction of the other values that a round must have on average. */
const ROUND_FRACTION_MIN = 0.8;
/** Fewer values may differ by accident. */
const IDENTIFIERS_MIN = 3;
/** The address of a numbered page, the key of a ticket, or a UUID. */
const ROW_IDENTIFIER = /\/\d+\/?$|^[A-Z]{2,}-?\d+$|[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}/;

export function neverRepeats(values: readonly string[]): boolean {
  return values.length >= IDENTIFIERS_MIN && new Set(values).size === values.length;
}

/** True for values such as the addresses of tickets. Plain names may also all differ, if each machine failed only once. */
export function identifiesRows(values: readonly string[]): boolean {
  return neverRepeats(values) && values.every((value) => ROW_IDENTIFIER.test(value));
}

/** Sorts rows by the time in these columns. A row whose time cannot be read comes first. */
export function inTimeOrder(rows: readonly Cells[], time: readonly number[]): Cells[] {
  const timed = rows.map((cells) => {
    const text = time.map((column) => cells[column]).join(' ');
    return { cells, seconds: numberIn(text) ?? (dateIn(text) ?? dateIn(text, true))?.seconds ?? -Infinity };
  });
  return timed.sort((a, b) => a.seconds - b.seconds).map(({ cells }) => cells);
}

/**
 * True if the values of a column take turns, as in a, b, c, a, b, c.
 *
 * @param rows in time order
 * @param state the column of states. A column that merely restates it also alternates
 */
export function repeatsInRounds(rows: readonly Cells[], column: number, state: number): boolean {
  const values = valuesIn(rows, column);
  const { size } = new Set(values);
  if (size < 2 || 2 * size > values.length) return false;
  const states = new Set(valuesIn(rows, state));
  const pairs = new Set(rows.map((cells) => `${cells[column]}\n${cells[state]}`));
  const stateChanges = rows.filter((cells, index) => index > 0 && cells[state] !== rows[index - 1]![state]).length;
  if (pairs.size === size && states.size > 1 && stateChanges === rows.length - 1) return false;
  const round = new Set<string>();
  let rounds = 1;
  for (const value of values) {
    if (round.has(value)) {
      round.clear();
      rounds++;
    }
    round.add(value);
  }
  return values.length / rounds - 1 >= ROUND_FRACTION_MIN * (size - 1);
}
