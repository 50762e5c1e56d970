import type { ZooRow } from './zoo-report.js';

/**
 * True if the protocol fails without a planted bug, or if a planted bug causes no failure even in the scenario written
 * to demonstrate it.
 */
export function isWrong({ bug, property, withoutBug }: ZooRow): boolean {
  return withoutBug || (bug === null) === (property !== null);
}
