import type { PlannedRun } from '../strategies/strategy.js';

export const HANDLERS_RETURN = 'handlers-return';

/**
 * A run in which a handler never returned, so that its worker was lost. Its seed is repeated with this record in place
 * of the run. The judge then treats the hang like any other violation, and may find that it needs an unclaimed fault.
 */
export interface HungRun {
  readonly run: PlannedRun;
  readonly message: string;
}

/** True if two plans are the same run. The plans of one seed differ in their faults or their disks. */
export function isSameRun(a: PlannedRun, b: PlannedRun): boolean {
  const keyOf = ({ seed, faults, disk }: PlannedRun): string => JSON.stringify([seed, faults, disk]);
  return keyOf(a) === keyOf(b);
}
