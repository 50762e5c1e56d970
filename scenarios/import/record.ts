import type { Outages } from './outages.js';

/** A stretch in which a node, or a service, was down. Times in seconds; records begin at any number. */
export interface Outage {
  readonly node: string;
  readonly from: number;
  readonly to: number;
  readonly cause?: string;
  /** How much of it was down, where only a part was: 0.1 is a tenth. */
  readonly share?: number;
  /** Where the record tells of it. */
  readonly line: number;
}

/** What really failed, as some log tells it. */
export interface FailureRecord {
  /** What the file was recognised as. */
  readonly format: string;
  /** In the order of the file. */
  readonly nodes: readonly string[];
  /** By their beginning. Those of one node do not touch each other. */
  readonly outages: Outages;
  readonly from: number;
  readonly to: number;
  /** What was joined, cut or left out, in sentences. */
  readonly remarks: readonly string[];
  /** By node: the rack, region or other part of the system that it belongs to, where one asked for it. */
  readonly zones: ReadonlyMap<string, string>;
}
