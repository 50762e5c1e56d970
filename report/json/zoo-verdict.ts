import type { ZooRow } from './zoo-report.js';

/** A protocol fails without a bug, or a bug does no harm even in the scenario that is laid out for it. */
export function isWrong({ bug, property, withoutBug }: ZooRow): boolean {
  return withoutBug || (bug === null) === (property !== null);
}
