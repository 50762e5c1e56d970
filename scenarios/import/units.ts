import { UsageError } from '../../engine/index.js';
import { serialDate } from './cells.js';

const SECONDS = { ms: 0.001, s: 1, min: 60, h: 3_600 } as const;

/** The unit of numeric timestamps. `days` means spreadsheet dates, which count from 1899-12-30. */
export type Unit = keyof typeof SECONDS | 'days';
const UNITS: readonly string[] = [...Object.keys(SECONDS), 'days'];

export function inSeconds(number: number, unit: Unit): number {
  return unit === 's' ? number : unit === 'days' ? serialDate(number) : number * SECONDS[unit];
}

/** @throws UsageError if the name is not a unit */
export function unitNamed(name: string): Unit {
  if (UNITS.includes(name)) return name as Unit;
  throw new UsageError('option', `unknown unit ${JSON.stringify(name)} (expected one of ${UNITS.join(', ')})`);
}
