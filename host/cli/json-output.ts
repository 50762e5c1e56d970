import { withEarlierKey } from '../../engine/faults/earlier-key.js';

/** Formats a report that may hold faults, for `--json`. */
export function jsonOutput(report: object): string {
  return JSON.stringify(report, (_key, value: unknown) => withEarlierKey(value), 2);
}
