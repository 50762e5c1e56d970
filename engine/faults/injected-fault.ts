import type { Micros } from '../time.js';
import type { Fault } from './fault.js';

const TIMING: ReadonlySet<string> = new Set(['at', 'when', 'after', 'times', 'every']);

/**
 * Converts one injection into an explicit fault with a fixed time, in which random, role and zone selectors are
 * replaced by names.
 * @param meant the fault's selector fields, as resolved at the time of injection
 */
export function struckFault(fault: Fault, at: Micros, meant: object): Fault {
  const struck: Record<string, unknown> = {};
  for (const field in fault) if (!TIMING.has(field)) struck[field] = fault[field as keyof Fault];
  return Object.assign(struck, meant, { at }) as unknown as Fault;
}

/** Returns a selector for these names: a string for one name, otherwise the list. */
export function namesOf(names: readonly string[]): string | readonly string[] {
  return names.length === 1 ? names[0]! : names;
}
