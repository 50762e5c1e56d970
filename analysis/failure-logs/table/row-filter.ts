import { UsageError } from '../../../engine/index.js';
import { dateIn } from '../time/dates.js';
import { zoneChoices } from '../time/zone-abbreviations.js';
import { LIST_SEPARATOR, numberIn, quoted } from './cells.js';

/** A condition on one column, such as `region=eu` or `start>=2024-01-01`. */
export interface RowFilter {
  readonly column: string;
  accepts(cell: string): boolean;
}

const CONDITION = /^([^!<>=~]+)(!=|<=|>=|==?|<|>|~)(.*)$/s;

const COMPARISONS: Readonly<Record<string, (a: number, b: number) => boolean>> = {
  '<': (a, b) => a < b,
  '<=': (a, b) => a <= b,
  '>': (a, b) => a > b,
  '>=': (a, b) => a >= b,
};

/** Returns the column that a condition names, if it is well-formed. */
export function filteredColumn(condition: string): string[] {
  const [, name] = CONDITION.exec(condition) ?? [];
  return name === undefined ? [] : [name.trim()];
}

/**
 * Parses a condition. `=`, `!=` and `~` (contains) ignore letter case and take alternatives separated by `|`. The other
 * operators compare numbers or dates.
 *
 * @throws UsageError if the condition is malformed
 */
export function rowFilter(condition: string, dayFirst: () => boolean, timeZone: string | undefined): RowFilter {
  const [, name, operator = '', operand = ''] = CONDITION.exec(condition) ?? [];
  if (name === undefined) {
    const message = `--where: expected a column, an operator and a value, got ${quoted(condition)}`;
    throw new UsageError('option', message, 'the operators are =, !=, ~, <, <=, > and >=, as in region=eu');
  }
  const [column, value] = [name.trim(), operand.trim()];
  const compare = COMPARISONS[operator];
  if (compare !== undefined) {
    const valueOf = (cell: string): number | undefined => numberIn(cell) ?? secondsOf(cell, dayFirst(), timeZone);
    if (valueOf(value) === undefined)
      throw new UsageError('option', `--where ${column}${operator}: expected a number or a date, got ${quoted(value)}`);
    return { column, accepts: (cell) => compare(valueOf(cell) ?? NaN, valueOf(value) ?? NaN) };
  }
  const alternatives = value.split('|').map((one) => one.trim().toLowerCase());
  const matches = (cell: string): boolean =>
    operator === '~'
      ? alternatives.some((one) => cell.includes(one))
      : alternatives.includes(cell) || alternatives.includes(cell.replace(/(?<=^\d+)\.0+$/, ''));
  return { column, accepts: (cell) => cell.toLowerCase().split(LIST_SEPARATOR).some(matches) !== (operator === '!=') };
}

function secondsOf(cell: string, dayFirst: boolean, timeZone: string | undefined): number | undefined {
  const date = dateIn(cell, dayFirst, timeZone);
  const zone = date?.zone?.isNamed === true ? undefined : date?.zone?.ambiguous;
  if (zone === undefined || zone.usual !== undefined) return date?.seconds;
  const message = `--where: ${zone.abbreviation} in ${quoted(cell)} stands for several time zones`;
  throw new UsageError('option', message, zoneChoices(zone));
}
