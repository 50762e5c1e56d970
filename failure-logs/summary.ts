import { mean, median } from '../harness/statistics.js';
import { fitDistribution, type BestFit } from './fit.js';
import type { FittedDistribution } from './distributions.js';
import type { Outages } from './outages.js';
import type { FailureRecord, ListedOutages } from './record.js';
import type { Reading } from './table/reading.js';

/** Statistics of a failure trace. Times are in seconds, and fractions are between 0 and 1. */
export interface RecordSummary {
  readonly format: string;
  /** How the files were read. */
  readonly readings?: readonly Reading[];
  readonly nodes: number;
  readonly outages: number;
  /** The length of the trace. */
  readonly seconds: number;
  /** The fraction of time that nodes were up, averaged over all nodes. */
  readonly availability: number;
  /** The time from the end of one outage to the start of the same node's next outage. */
  readonly upSeconds: Spread | null;
  /** The length of the outages; null if there are none. */
  readonly downSeconds: Spread | null;
  /** The outages as the input lists them. Present only if some of them were merged. */
  readonly beforeMerging?: ListedOutages;
  /**
   * The fraction of outages that start within five minutes of another node's outage. Correlated failures suggest a
   * common cause.
   */
  readonly together: number;
  /** The largest number of nodes that were down simultaneously. */
  readonly downAtOnce: number;
  /** The causes with their counts, most frequent first. */
  readonly causes: readonly (readonly [cause: string, outages: number])[];
  readonly remarks: readonly string[];
}

/** Statistics of a set of durations, in seconds. */
export interface Spread {
  readonly mean: number;
  readonly median: number;
  /**
   * The best-fitting distribution and the p-value of its fit; null if there are fewer than ten positive values. Of the
   * `values` positive values, `fitted` were used to estimate the parameters, and `tested` to compute the p-value.
   */
  readonly law: (FittedDistribution & Omit<BestFit, 'law'>) | null;
}

const TOGETHER_SECONDS = 300;

/** Computes the availability, uptime and downtime statistics of a failure trace. */
export function summariseRecord(record: FailureRecord): RecordSummary {
  const { nodes, outages, from, to, readings, beforeMerging } = record;
  const seconds = to - from;
  const downTimes = new Float64Array(outages.length);
  let [down, together] = [0, 0];
  const causes = new Map<string, number>();
  for (let index = 0; index < outages.length; index++) {
    const time = (downTimes[index] = outages.to(index) - outages.from(index));
    down += time * outages.share(index);
    if (coincidesWithAnother(outages, index)) together++;
    const cause = outages.cause(index);
    if (cause !== undefined) causes.set(cause, (causes.get(cause) ?? 0) + 1);
  }
  return {
    format: record.format,
    ...(readings && { readings }),
    nodes: nodes.length,
    outages: outages.length,
    seconds,
    availability: seconds === 0 ? Number(outages.length === 0) : 1 - down / (seconds * nodes.length),
    upSeconds: spreadOf(upTimes(outages, nodes.length)),
    downSeconds: spreadOf(downTimes),
    ...(beforeMerging && { beforeMerging }),
    together: outages.length === 0 ? 0 : together / outages.length,
    downAtOnce: peakConcurrent(outages),
    causes: [...causes].sort(([, a], [, b]) => b - a),
    remarks: record.remarks,
  };
}

/** Returns the time from the end of each outage to the start of the same node's next outage. */
function upTimes(outages: Outages, nodes: number): Float64Array {
  const ended = new Float64Array(nodes).fill(NaN);
  const times = new Float64Array(outages.length);
  let count = 0;
  for (let index = 0; index < outages.length; index++) {
    const node = outages.node(index);
    const before = ended[node]!;
    if (!Number.isNaN(before)) times[count++] = outages.from(index) - before;
    ended[node] = outages.to(index);
  }
  return times.subarray(0, count);
}

/**
 * True if another node's outage starts within `TOGETHER_SECONDS` of this one. Outages are sorted by start time, so only
 * nearby entries need to be examined.
 */
function coincidesWithAnother(outages: Outages, index: number): boolean {
  const [node, from] = [outages.node(index), outages.from(index)];
  for (const step of [-1, 1]) {
    for (let at = index + step; at >= 0 && at < outages.length; at += step) {
      if (Math.abs(outages.from(at) - from) > TOGETHER_SECONDS) break;
      if (outages.node(at) !== node) return true;
    }
  }
  return false;
}

/**
 * Returns the largest number of simultaneous outages. An outage that ends exactly when another starts does not count as
 * overlapping.
 */
function peakConcurrent(outages: Outages): number {
  // `ended[i]` counts the outages that end after outage i − 1 starts, and no later than outage i starts.
  const ended = new Uint32Array(outages.length + 1);
  let [down, most] = [0, 0];
  for (let index = 0; index < outages.length; index++) {
    down -= ended[index]!;
    if (outages.to(index) === outages.from(index)) continue;
    ended[firstAfter(outages, index)]!++;
    most = Math.max(most, ++down);
  }
  return most;
}

/**
 * Returns the index of the first outage that starts once this one has ended. It is usually close, so the search
 * gallops.
 */
function firstAfter(outages: Outages, index: number): number {
  const to = outages.to(index);
  let low = index;
  let step = 1;
  for (; low + step < outages.length && outages.from(low + step) < to; step *= 2) low += step;
  for (step >>= 1; step > 0; step >>= 1) if (low + step < outages.length && outages.from(low + step) < to) low += step;
  return low + 1;
}

function spreadOf(values: Float64Array): Spread | null {
  if (values.length === 0) return null;
  const fit = fitDistribution(values);
  const law = fit && { ...fit.law, p: fit.p, values: fit.values, fitted: fit.fitted, tested: fit.tested };
  return { mean: mean(values), median: median(values), law };
}

/**
 * Divides the trace into equal time slices. For each of the given node indices, returns the fraction of each slice
 * during which the node was down.
 */
export function pictureOf(
  record: FailureRecord,
  nodes: readonly number[],
  slices: number,
): readonly (readonly number[])[] {
  const { from, to, outages } = record;
  const width = Math.max(1, to - from) / slices;
  const rows = new Map(nodes.map((node) => [node, new Array<number>(slices).fill(0)]));
  for (let index = 0; index < outages.length; index++) {
    const row = rows.get(outages.node(index));
    if (row === undefined) continue;
    const [begins, ends] = [outages.from(index), outages.to(index)];
    const last = Math.min(slices - 1, Math.floor((ends - from) / width));
    for (let slice = Math.floor((begins - from) / width); slice <= last; slice++) {
      const begin = from + slice * width;
      row[slice]! += (Math.min(ends, begin + width) - Math.max(begins, begin)) / width;
    }
  }
  return nodes.map((node) => rows.get(node)!);
}
