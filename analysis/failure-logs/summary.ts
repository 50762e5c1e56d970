import { overlapOf, type Period } from '../../harness/load/service-sample.js';
import { mean, median, sumOf } from '../../harness/statistics.js';
import { totalLength } from '../../harness/timeline/periods.js';
import { fitCensored, type Observations } from './censored-fit.js';
import { firstIndex } from './first-index.js';
import { SAMPLE_MIN, type BestFit } from './fit.js';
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
  /** The uptime: the fraction of the observed time in which nodes were up, over all nodes. */
  readonly availability: number;
  /** The fraction of the time in which nodes were unobserved, over all nodes. */
  readonly unobserved: number;
  /**
   * The time from the end of one outage to the start of the same node's next outage, or to the first outage if no node
   * fails twice. Its distribution is also fitted to the time before each node's first outage and after its last.
   */
  readonly upSeconds: Spread | null;
  /** The length of the outages whose end the log shows; null if there are none. */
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

/** Computes the uptime of a failure trace, and the statistics of its outages. */
export function summariseRecord(record: FailureRecord): RecordSummary {
  const { nodes, outages, from, to, readings, beforeMerging } = record;
  const seconds = to - from;
  const downTimes = new Float64Array(outages.length);
  let together = 0;
  const causes = new Map<string, number>();
  for (let index = 0; index < outages.length; index++) {
    downTimes[index] = outages.to(index) - outages.from(index);
    if (coincidesWithAnother(outages, index)) together++;
    const cause = outages.cause(index);
    if (cause !== undefined) causes.set(cause, (causes.get(cause) ?? 0) + 1);
  }
  const up = upObservations(record);
  return {
    format: record.format,
    ...(readings && { readings }),
    nodes: nodes.length,
    outages: outages.length,
    seconds,
    availability: availabilityOf(record),
    unobserved: unobservedFraction(record),
    upSeconds: spreadOf(up.complete.length > 0 || up.first.length < SAMPLE_MIN ? up.complete : up.first, up),
    downSeconds: spreadOf(
      downTimes.filter((_, index) => !record.unfinished.has(index)),
      downObservations(record, downTimes),
    ),
    ...(beforeMerging && { beforeMerging }),
    together: outages.length === 0 ? 0 : together / outages.length,
    downAtOnce: peakConcurrent(outages),
    causes: [...causes].sort(([, a], [, b]) => b - a),
    remarks: record.remarks,
  };
}

function unobservedFraction({ nodes, unobserved, from, to }: FailureRecord): number {
  return unobserved.size === 0 ? 0 : sumOf([...unobserved.values()], totalLength) / ((to - from) * nodes.length);
}

export function availabilityOf(record: FailureRecord): number {
  const { nodes, outages, from, to } = record;
  const observed = (to - from) * nodes.length * (1 - unobservedFraction(record));
  let down = 0;
  for (let index = 0; index < outages.length; index++) down += observedDowntime(record, index);
  return observed === 0 ? Number(outages.length === 0) : Math.max(0, 1 - down / observed);
}

/** Returns the length of an outage without the gaps that it spans, weighted by the fraction of the service that was down. */
function observedDowntime({ nodes, outages, unobserved }: FailureRecord, index: number): number {
  const gaps = unobserved.get(nodes[outages.node(index)]!);
  if (gaps === undefined) return (outages.to(index) - outages.from(index)) * outages.share(index);
  const { from, to, share = 1, phases = [{ from, to, share }] } = outages.at(index);
  return sumOf(phases, (phase) => phase.share * timeOutside(gaps, phase));
}

function timeOutside(gaps: readonly Period[], period: Period): number {
  const { from, to } = period;
  let time = to - from;
  for (let index = firstIndex(gaps, (gap) => gap.to > from); (gaps[index]?.from ?? to) < to; index++)
    time -= overlapOf(gaps[index]!, period);
  return Math.max(0, time);
}

/** A node is at risk of a failure only while it is observed. */
function upObservations({ outages, unobserved, nodes, from, to }: FailureRecord): Observations {
  const gaps = nodes.map((name) => unobserved.get(name) ?? []);
  const observedTime = (node: number, start: number, end: number): number =>
    timeOutside(gaps[node]!, { from: start, to: end });
  const ended = new Float64Array(nodes.length).fill(NaN);
  const first: number[] = [];
  const times = new Float64Array(outages.length);
  let count = 0;
  for (let index = 0; index < outages.length; index++) {
    const node = outages.node(index);
    const before = ended[node]!;
    const time = observedTime(node, Number.isNaN(before) ? from : before, outages.from(index));
    if (Number.isNaN(before)) first.push(time);
    else if (time > 0) times[count++] = time;
    ended[node] = outages.to(index);
  }
  const remaining = ended.map((time, node) => observedTime(node, Number.isNaN(time) ? from : time, to));
  return {
    complete: times.subarray(0, count),
    first: Float64Array.from(first),
    last: remaining.filter((_, node) => !Number.isNaN(ended[node])),
    throughout: remaining.filter((_, node) => Number.isNaN(ended[node])),
  };
}

function downObservations({ outages, unfinished, to }: FailureRecord, lengths: Float64Array): Observations {
  const none = new Float64Array(0);
  // A list of outages ends with its last repair, so a single outage that ends there is complete.
  const isCutOff = lengths.filter((_, index) => outages.to(index) === to).length > 1;
  const isCensored = (index: number): boolean => unfinished.has(index) || (isCutOff && outages.to(index) === to);
  return {
    complete: lengths.filter((_, index) => !isCensored(index)),
    last: lengths.filter((_, index) => isCensored(index)),
    first: none,
    throughout: none,
  };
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

function spreadOf(values: Float64Array, observations: Observations): Spread | null {
  if (values.length === 0) return null;
  const centre = { mean: mean(values), median: median(values) };
  const fit = fitCensored(observations);
  if (fit === null) return { ...centre, law: null };
  const { law, ...quality } = fit;
  return { ...centre, law: { ...law, ...quality } };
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
