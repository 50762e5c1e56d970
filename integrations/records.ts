export { readRecordFile } from '../node/files/record-file.js';
export * from '../records/index.js';
