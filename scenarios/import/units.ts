import { UsageError } from '../../engine/index.js';
import { serialDate } from './cells.js';

const SECONDS = { ms: 0.001, s: 1, min: 60, h: 3_600 } as const;

/** What a number counts where a time stands. `days` are those of spreadsheets: since 1899-12-30. */
export type Unit = keyof typeof SECONDS | 'days';
const UNITS: readonly string[] = [...Object.keys(SECONDS), 'days'];

export function inSeconds(number: number, unit: Unit): number {
  return unit === 's' ? number : unit === 'days' ? serialDate(number) : number * SECONDS[unit];
}

/** @throws UsageError for what is no unit */
export function unitNamed(name: string): Unit {
  if (UNITS.includes(name)) return name as Unit;
  throw new UsageError('option', `the unit ${JSON.stringify(name)} is not known (${UNITS.join(', ')} was expected)`);
}
