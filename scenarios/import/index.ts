export { generateRecord } from './generate.js';
export { linksAt, readLatencies, summariseLatencies, type Latencies, type LatencySummary } from './latencies.js';
export type { Outage, Outages } from './outages.js';
export { readRecord, type ReadOptions } from './read-record.js';
export type { FailureRecord } from './record.js';
export { relive, type Meaning, type Relive, type Relived } from './trace-scenario.js';
export { summariseRecord, type RecordSummary, type Spread } from './summary.js';
export type { Unit } from './units.js';
