/**
 * `splitbrain/records`: read logs of real failures and turn them into scenarios.
 *
 * @module splitbrain/records
 */
export { readRecordFile } from '../runner/input/files/record-file.js';
export * from '../failure-logs/index.js';
