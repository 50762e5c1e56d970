import type { Fault, Micros, ScriptedOperation } from '../../../engine/index.js';
import type { RunPlan } from '../../../harness/search-entry.js';

/** Faults or operations to add to a plan, whose own entries from `at` on then happen `length` later. */
export interface Insertion {
  readonly at: Micros;
  readonly length: Micros;
  readonly faults?: readonly Fault[];
  readonly script?: readonly ScriptedOperation[];
}

/** Lists the times at which an operation starts, or a fault can begin or end. */
export function timesIn({ faults = [], script = [] }: RunPlan): Micros[] {
  const ofFaults = faults.flatMap((fault) => [startOf(fault), startOf(fault) + (fault.for ?? 0)]);
  return [0, ...ofFaults, ...script.map(({ at }) => at)];
}

export function startOf({ at, when }: Fault): Micros {
  return at ?? when?.from ?? 0;
}
