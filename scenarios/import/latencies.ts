import { ms, UsageError } from '../../engine/index.js';
import { nearest } from '../nearest.js';
import type { ScenarioInput } from '../schema/schema.js';
import { median } from '../statistics.js';
import { cellsOf, numberIn, separatorOf } from './cells.js';

/** Measured latencies between sites. `ms[i][j]` is the time from `places[i]` to `places[j]`, in milliseconds. */
export interface Latencies {
  readonly places: readonly string[];
  readonly ms: readonly (readonly number[])[];
}

/** Statistics of a latency matrix. */
export interface LatencySummary {
  readonly format: 'latencies';
  readonly places: number;
  /** The minimum latency between two different sites, in milliseconds. */
  readonly least: number;
  /** The median latency between two different sites, in milliseconds. */
  readonly median: number;
  /** The maximum latency between two different sites, in milliseconds. */
  readonly most: number;
  /** The number of pairs whose two directions differ by more than 10%. */
  readonly uneven: number;
  /**
   * The number of pairs of sites that would be faster through a third site (triangle-inequality violations). Such pairs
   * occur in real networks, so their latencies are left as measured.
   */
  readonly detours: number;
  /** The pair that would gain the most by going through a third site (`by`). `saves` is in milliseconds. */
  readonly worst: { readonly from: string; readonly to: string; readonly by: string; readonly saves: number } | null;
}

/**
 * True if the lines look like a latency matrix: a header of site names, followed by a row of numbers for the first
 * site.
 */
export function isLatencyMatrix(lines: readonly string[]): boolean {
  const separator = separatorOf(lines);
  const [heading = [], first = []] = lines.map((line) => cellsOf(line, separator));
  return heading.length > 2 && heading[1] === first[0] && first.slice(1).every((cell) => numberIn(cell) !== null);
}

/**
 * Parses a latency matrix with a header row and one row per sending site.
 *
 * @throws UsageError with the file and line, if the matrix is malformed
 */
export function readLatencies(lines: readonly string[], file: string): Latencies {
  const separator = separatorOf(lines);
  const [[, ...places] = [], ...rows] = lines.map((line) => cellsOf(line, separator));
  const fail = (row: number, message: string): never => {
    throw new UsageError('record', `${file}:${row + 2}: ${message}`);
  };
  if (rows.length !== places.length) fail(rows.length - 1, `expected ${places.length} rows, got ${rows.length}`);
  const times = rows.map(([from, ...cells], row) => {
    if (from !== places[row]) fail(row, `expected the row for ${places[row]}, got ${JSON.stringify(from)}`);
    if (cells.length !== places.length) fail(row, `expected ${places.length} latencies, got ${cells.length}`);
    return cells.map((cell) => {
      const time = numberIn(cell);
      return time === null || time < 0
        ? fail(row, `expected a latency in milliseconds, got ${JSON.stringify(cell)}`)
        : time;
    });
  });
  return { places, ms: times };
}

/**
 * Computes the range and median of a latency matrix, and counts its asymmetric pairs and triangle-inequality
 * violations.
 */
export function summariseLatencies({ places, ms: times }: Latencies): LatencySummary {
  const pairs = places.flatMap((_, from) => places.flatMap((__, to) => (from === to ? [] : [[from, to] as const])));
  const all = pairs.map(([from, to]) => times[from]![to]!).sort((a, b) => a - b);
  const detours = pairs.flatMap(([from, to]) => {
    const indirect = places.map((_, by) => (by === from || by === to ? Infinity : times[from]![by]! + times[by]![to]!));
    const shortest = Math.min(...indirect);
    const saves = times[from]![to]! - shortest;
    return saves > 0 ? [{ from: places[from]!, to: places[to]!, by: places[indirect.indexOf(shortest)]!, saves }] : [];
  });
  return {
    ...{ format: 'latencies', places: places.length },
    ...{ least: all[0] ?? 0, median: median(all) || 0, most: all.at(-1) ?? 0 },
    uneven: pairs.filter(([a, b]) => a < b && Math.abs(times[a]![b]! - times[b]![a]!) > times[a]![b]! / 10).length,
    detours: detours.length,
    worst: detours.reduce<LatencySummary['worst']>(
      (worst, one) => (one.saves > (worst?.saves ?? 0) ? one : worst),
      null,
    ),
  };
}

/**
 * Returns network links for nodes n1, n2, … placed at the `chosen` sites. Messages take up to 10% longer than measured.
 *
 * @throws UsageError if a site is unknown
 */
export function linksAt(
  latencies: Latencies,
  chosen: readonly string[],
): NonNullable<ScenarioInput['network']>['links'] {
  const rows = chosen.map((place) => {
    const row = latencies.places.indexOf(place);
    if (row < 0)
      throw new UsageError('record', `unknown site ${JSON.stringify(place)}`, nearest(place, latencies.places));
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
