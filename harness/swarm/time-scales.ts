import type { Distribution, Fault, Micros } from '../../engine/index.js';
import { DEFAULT_LATENCY } from '../../engine/network/links.js';
import { copiesOf } from '../../engine/layout/parts-of.js';
import { compileDistribution } from '../../engine/random/distribution.js';
import type { Scenario } from '../schema/scenario.js';
import { namedBy } from '../faults/named-by.js';

/** The round trip time that is assumed for a network without latency. */
const ROUND_TRIP_MIN: Micros = 100;

/** Returns twice the median latency of the slowest link. */
export function slowestRoundTrip({ network = {} }: Scenario): Micros {
  const links = (network.links ?? []).flatMap(({ latency }) => latency ?? []);
  return Math.max(...[network.latency ?? DEFAULT_LATENCY, ...links].map(roundTripOf));
}

/** Returns the round trip times of the rules that may apply between these nodes. */
export function roundTripsAmong(scenario: Scenario, nodes: readonly string[]): Micros[] {
  const { latency: usual = DEFAULT_LATENCY, links = [] } = scenario.network ?? {};
  let latencies = [usual];
  for (const { from = 'all', to = 'all', types, latency } of links) {
    if (latency === undefined) continue;
    const ends = [from, to].map((target) => namedBy(scenario, target));
    if (!ends.every((end) => end === null || nodes.some((node) => end.has(node)))) continue;
    const replacesAll = types === undefined && ends.every((end) => nodes.every((node) => end?.has(node)));
    latencies = [...(replacesAll ? [] : latencies), latency];
  }
  return latencies.map(roundTripOf);
}

/**
 * Returns the time scale of a node's own work, such as a disk sync. It follows the fastest link, because one distant
 * client or replica says nothing about the timeouts of the others. It also stays far below the progress limit.
 */
export function workTimeAmong(scenario: Scenario, nodes: readonly string[]): Micros {
  const { until, progress = until / 5 } = scenario;
  return Math.min(...roundTripsAmong(scenario, nodes), Math.max(ROUND_TRIP_MIN, progress / 100));
}

/** All parts share one disk setting, so it must suit the fastest of them. */
export function shortestWorkTime(scenario: Scenario): Micros {
  return Math.min(...copiesOf(scenario).map(({ nodes }) => workTimeAmong(scenario, nodes)));
}

function roundTripOf(latency: Distribution): Micros {
  return Math.max(ROUND_TRIP_MIN, 2 * compileDistribution(latency).sample(0.5));
}

/** Returns the longest time for which a disk can hold its syncs without that counting as a stall. */
export function briefHoldMax(scenario: Scenario): Micros {
  return 10 * shortestWorkTime(scenario);
}

export function stallsDisk(scenario: Scenario, fault: Fault): boolean {
  return fault.do === 'hold-syncs' && (fault.for ?? Infinity) > briefHoldMax(scenario);
}
