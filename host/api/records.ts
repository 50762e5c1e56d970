/**
 * `splitbrain/records`: read logs of real failures and turn them into scenarios.
 *
 * @module splitbrain/records
 */
import { relive as replay, type FailureRecord, type Relive, type Relived } from '../../analysis/failure-logs/index.js';
import { withEarlierKey } from '../../engine/faults/earlier-key.js';

export { readRecordFile } from '../input/files/record-file.js';
export * from '../../analysis/failure-logs/index.js';

/**
 * Converts a window of a failure trace into faults for a scenario. As in JSON output, a fault's `target` is called `whom`.
 *
 * @throws UsageError if the window is empty, a node is unknown, or `means` is `zone` and the trace has no zones.
 */
export function relive(record: FailureRecord, options: Relive = {}): Relived {
  const relived = replay(record, options);
  return { ...relived, faults: relived.faults.map(withEarlierKey) };
}
