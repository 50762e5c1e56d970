import { ms, UsageError } from '../../engine/index.js';
import { nearest } from '../schema/nearest.js';
import type { ScenarioInput } from '../index.js';
import { cellsOf, numberIn, separatorOf } from './cells.js';

/** How long messages take between places, as somebody measured it: a row for each place that sends, in milliseconds. */
export interface Latencies {
  readonly places: readonly string[];
  readonly ms: readonly (readonly number[])[];
}

export interface LatencySummary {
  readonly format: 'latencies';
  readonly places: number;
  /** Between different places, in milliseconds. */
  readonly least: number;
  readonly median: number;
  readonly most: number;
  /** Pairs between which the two directions differ by more than a tenth. */
  readonly uneven: number;
  /** Pairs that would be faster by way of a third place: networks do not take the shortest way. They are kept as they are. */
  readonly detours: number;
  /** The pair with the longest detour. */
  readonly worst: { readonly from: string; readonly to: string; readonly by: string; readonly saves: number } | null;
}

/** Is this the heading of a matrix of latencies: `from`, and then the places of the rows? */
export function isLatencyMatrix(lines: readonly string[]): boolean {
  const separator = separatorOf(lines);
  const [heading = [], first = []] = lines.map((line) => cellsOf(line, separator));
  return heading.length > 2 && heading[1] === first[0] && first.slice(1).every((cell) => numberIn(cell) !== null);
}

/** @throws UsageError that names the line */
export function readLatencies(lines: readonly string[], file: string): Latencies {
  const separator = separatorOf(lines);
  const [[, ...places] = [], ...rows] = lines.map((line) => cellsOf(line, separator));
  const fail = (row: number, message: string): never => {
    throw new UsageError('record', `${file}:${row + 2}: ${message}`);
  };
  if (rows.length !== places.length) fail(rows.length - 1, `${places.length} rows were expected, found ${rows.length}`);
  const times = rows.map(([from, ...cells], row) => {
    if (from !== places[row]) fail(row, `the row of ${places[row]} was expected, found ${JSON.stringify(from)}`);
    if (cells.length !== places.length) fail(row, `${places.length} times were expected, found ${cells.length}`);
    return cells.map((cell) => {
      const time = numberIn(cell);
      return time === null || time < 0 ? fail(row, `milliseconds were expected, found ${JSON.stringify(cell)}`) : time;
    });
  });
  return { places, ms: times };
}

export function summariseLatencies({ places, ms: times }: Latencies): LatencySummary {
  const pairs = places.flatMap((_, from) => places.flatMap((__, to) => (from === to ? [] : [[from, to] as const])));
  const all = pairs.map(([from, to]) => times[from]![to]!).sort((a, b) => a - b);
  const detours = pairs.flatMap(([from, to]) => {
    const ways = places.map((_, by) => (by === from || by === to ? Infinity : times[from]![by]! + times[by]![to]!));
    const shortest = Math.min(...ways);
    const saves = times[from]![to]! - shortest;
    return saves > 0 ? [{ from: places[from]!, to: places[to]!, by: places[ways.indexOf(shortest)]!, saves }] : [];
  });
  return {
    ...{ format: 'latencies', places: places.length },
    ...{ least: all[0] ?? 0, median: all[all.length >> 1] ?? 0, most: all.at(-1) ?? 0 },
    uneven: pairs.filter(([a, b]) => a < b && Math.abs(times[a]![b]! - times[b]![a]!) > times[a]![b]! / 10).length,
    detours: detours.length,
    worst: detours.reduce<LatencySummary['worst']>(
      (worst, one) => (one.saves > (worst?.saves ?? 0) ? one : worst),
      null,
    ),
  };
}

/** The links between simulated nodes at these places, n1 first. Messages take up to a tenth longer than measured. */
export function linksAt(
  latencies: Latencies,
  chosen: readonly string[],
): NonNullable<ScenarioInput['network']>['links'] {
  const rows = chosen.map((place) => {
    const row = latencies.places.indexOf(place);
    if (row < 0)
      throw new UsageError('record', `there is no place ${JSON.stringify(place)}`, nearest(place, latencies.places));
    return row;
  });
  return rows.flatMap((from, a) =>
    rows.flatMap((to, b) => {
      if (a === b) return [];
      const time = ms(latencies.ms[from]![to]!);
      return [{ from: `n${a + 1}`, to: `n${b + 1}`, latency: { uniform: [time, Math.round(time * 1.1)] as const } }];
    }),
  );
}
