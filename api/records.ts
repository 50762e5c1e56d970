export { readRecordFile } from '../node/files/record-file.js';
export * from '../scenarios/import/index.js';
