import { ms, type Distribution } from '../../engine/index.js';

/**
 * Round-trip times between AWS regions in milliseconds. Each row gives the times from one region to the regions listed
 * before it. The values are medians from January 2019, published with the Wittgenstein simulator
 * (github.com/ConsenSys/wittgenstein). Each city name is an alias for its region.
 */
const ROUND_TRIPS: readonly (readonly [region: string, city: string, toThoseAbove: readonly number[]])[] = [
  ['us-west-2', 'oregon', []],
  ['us-east-1', 'virginia', [81]],
  ['ap-south-1', 'mumbai', [216, 182]],
  ['ap-northeast-2', 'seoul', [126, 181, 152]],
  ['ap-southeast-1', 'singapore', [165, 232, 62, 97]],
  ['ap-southeast-2', 'sydney', [138, 195, 223, 133, 169]],
  ['ap-northeast-1', 'tokyo', [97, 167, 123, 35, 69, 105]],
  ['ca-central-1', 'montreal', [64, 13, 194, 184, 218, 210, 156]],
  ['eu-central-1', 'frankfurt', [164, 88, 111, 259, 162, 282, 235, 101]],
  ['eu-west-1', 'dublin', [131, 80, 122, 254, 174, 269, 222, 78, 24]],
  ['eu-west-2', 'london', [141, 75, 113, 264, 171, 271, 234, 87, 13, 12]],
];

/** The latency within a region. */
export const WITHIN_REGION: Distribution = { uniform: [ms(0.25), ms(1)] };
/** A message takes between 100% and 110% of half the round-trip time. */
const SPREAD = 1.1;

export const regionNames: readonly string[] = ROUND_TRIPS.flatMap(([region, city]) => [region, city]);

/** Returns the row of a region or city in the table, or -1. */
function placeOf(name: string): number {
  return ROUND_TRIPS.findIndex(([region, city]) => region === name || city === name.toLowerCase());
}

export function isRegion(name: string): boolean {
  return placeOf(name) >= 0;
}

/** Returns the one-way latency between two regions. */
export function latencyBetween(from: string, to: string): Distribution {
  const [above, below] = [placeOf(from), placeOf(to)].sort((a, b) => a - b) as [number, number];
  if (above === below) return WITHIN_REGION;
  const oneWay = ROUND_TRIPS[below]![2][above]! / 2;
  return { uniform: [ms(oneWay), ms(oneWay * SPREAD)] };
}

/** Returns a link for every pair of nodes and clients that have a region. */
export function linksBetween(
  regions: Readonly<Record<string, string>>,
): readonly { readonly from: string; readonly to: string; readonly latency: Distribution }[] {
  const placed = Object.entries(regions);
  return placed.flatMap(([from, here]) =>
    placed.filter(([to]) => to !== from).map(([to, there]) => ({ from, to, latency: latencyBetween(here, there) })),
  );
}
