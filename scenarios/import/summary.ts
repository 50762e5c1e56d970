import { fitLaw } from './fit.js';
import type { Law } from './distributions.js';
import type { Outages } from './outages.js';
import type { FailureRecord } from './record.js';

/** What a record comes to, in seconds and shares. */
export interface RecordSummary {
  readonly format: string;
  readonly nodes: number;
  readonly outages: number;
  readonly seconds: number;
  /** The share of the time for which a node was up, over all nodes. */
  readonly availability: number;
  /** From the end of an outage to the beginning of the next one of the same node. */
  readonly upSeconds: Spread | null;
  readonly downSeconds: Spread | null;
  /** The share of outages that begin within five minutes of one of another node: what fails together has a common cause. */
  readonly together: number;
  /** The most nodes that were down at once. */
  readonly downAtOnce: number;
  /** By how often they are named, the commonest first. */
  readonly causes: readonly (readonly [cause: string, outages: number])[];
  readonly remarks: readonly string[];
}

export interface Spread {
  readonly mean: number;
  readonly median: number;
  /** The distribution that describes the times best; null for fewer than ten. */
  readonly law: (Law & { readonly p: number }) | null;
}

const TOGETHER_SECONDS = 300;

export function summariseRecord(record: FailureRecord): RecordSummary {
  const { nodes, outages, from, to } = record;
  const seconds = to - from;
  const downTimes = Float64Array.from(
    { length: outages.length },
    (_, place) => outages.to(place) - outages.from(place),
  );
  let [down, together] = [0, 0];
  const causes = new Map<string, number>();
  for (let place = 0; place < outages.length; place++) {
    const time = (downTimes[place] = outages.to(place) - outages.from(place));
    down += time * outages.share(place);
    if (hasCompany(outages, place)) together++;
    const cause = outages.cause(place);
    if (cause !== undefined) causes.set(cause, (causes.get(cause) ?? 0) + 1);
  }
  return {
    format: record.format,
    nodes: nodes.length,
    outages: outages.length,
    seconds,
    availability: seconds === 0 ? 0 : 1 - down / (seconds * nodes.length),
    upSeconds: spreadOf(upTimes(outages, nodes.length)),
    downSeconds: spreadOf(downTimes),
    together: outages.length === 0 ? 0 : together / outages.length,
    downAtOnce: mostAtOnce(outages),
    causes: [...causes].sort(([, a], [, b]) => b - a),
    remarks: record.remarks,
  };
}

/** From the end of each outage to the beginning of the next one of the same node. */
function upTimes(outages: Outages, nodes: number): Float64Array {
  const ended = new Float64Array(nodes).fill(NaN);
  const times = new Float64Array(outages.length);
  let count = 0;
  for (let place = 0; place < outages.length; place++) {
    const node = outages.node(place);
    const before = ended[node]!;
    if (!Number.isNaN(before)) times[count++] = outages.from(place) - before;
    ended[node] = outages.to(place);
  }
  return times.subarray(0, count);
}

/** Outages come by their beginning, so that only neighbours in time are asked. */
function hasCompany(outages: Outages, place: number): boolean {
  const [node, from] = [outages.node(place), outages.from(place)];
  for (const step of [-1, 1]) {
    for (let at = place + step; at >= 0 && at < outages.length; at += step) {
      if (Math.abs(outages.from(at) - from) > TOGETHER_SECONDS) break;
      if (outages.node(at) !== node) return true;
    }
  }
  return false;
}

/** What ends at the moment at which something else begins is over by then. */
function mostAtOnce(outages: Outages): number {
  const ends = new Float64Array(outages.length);
  for (let place = 0; place < ends.length; place++) ends[place] = outages.to(place);
  ends.sort();
  let [over, most] = [0, 0];
  for (let place = 0; place < outages.length; place++) {
    while (ends[over]! <= outages.from(place)) over++;
    most = Math.max(most, place + 1 - over);
  }
  return most;
}

function spreadOf(values: Float64Array): Spread | null {
  if (values.length === 0) return null;
  let sum = 0;
  for (const value of values) sum += value;
  const fitted = fitLaw(values);
  const law = fitted === null ? null : { ...fitted.law, p: fitted.p };
  return { mean: sum / values.length, median: medianOf(values), law };
}

function medianOf(values: Float64Array): number {
  const moved = values.slice();
  const middle = values.length >> 1;
  const upper = selected(moved, middle);
  if (values.length % 2 === 1) return upper;
  let lower = -Infinity;
  for (let place = 0; place < middle; place++) lower = Math.max(lower, moved[place]!);
  return (lower + upper) / 2;
}

/** The number that would stand there if all were sorted (Hoare's selection). Puts no greater one before it. */
function selected(numbers: Float64Array, place: number): number {
  let [low, high] = [0, numbers.length - 1];
  while (low < high) {
    const pivot = numbers[(low + high) >> 1]!;
    let [left, right] = [low, high];
    while (left <= right) {
      while (numbers[left]! < pivot) left++;
      while (numbers[right]! > pivot) right--;
      if (left > right) break;
      const moved = numbers[left]!;
      numbers[left++] = numbers[right]!;
      numbers[right--] = moved;
    }
    if (place <= right) high = right;
    else if (place >= left) low = left;
    else break;
  }
  return numbers[place]!;
}

/** How a record looks from afar: for each of these nodes, by their places in it, the share of each slice for which it was down. */
export function pictureOf(
  record: FailureRecord,
  nodes: readonly number[],
  slices: number,
): readonly (readonly number[])[] {
  const { from, to, outages } = record;
  const width = Math.max(1, to - from) / slices;
  const rows = new Map(nodes.map((node) => [node, new Array<number>(slices).fill(0)]));
  for (let place = 0; place < outages.length; place++) {
    const row = rows.get(outages.node(place));
    if (row === undefined) continue;
    const [begins, ends] = [outages.from(place), outages.to(place)];
    const last = Math.min(slices - 1, Math.floor((ends - from) / width));
    for (let slice = Math.floor((begins - from) / width); slice <= last; slice++) {
      const begin = from + slice * width;
      row[slice]! += (Math.min(ends, begin + width) - Math.max(begins, begin)) / width;
    }
  }
  return nodes.map((node) => rows.get(node)!);
}
