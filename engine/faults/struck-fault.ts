import type { Micros } from '../time.js';
import type { Fault } from './fault.js';

const TIMING: ReadonlySet<string> = new Set(['at', 'when', 'after', 'times', 'every']);

/**
 * One strike as a fault of its own: at this time, with all that was chosen by chance, by role or by zone replaced by names.
 *
 * @param meant the fields that name nodes and links, as they were meant at that moment
 */
export function struckFault(fault: Fault, at: Micros, meant: object): Fault {
  const struck: Record<string, unknown> = {};
  for (const field in fault) if (!TIMING.has(field)) struck[field] = fault[field as keyof Fault];
  return Object.assign(struck, meant, { at }) as unknown as Fault;
}

/** Names of nodes or clients, as a person would write them. */
export function namesOf(names: readonly string[]): string | readonly string[] {
  return names.length === 1 ? names[0]! : names;
}
