import { getOrInsert } from '../../../../base/maps.js';
import type { Fault, Micros, Trigger } from '../../../../engine/index.js';
import { protocolOfNode } from '../../../../engine/layout/parts-of.js';
import { allowedInPart, type Scenario } from '../../../../harness/search-entry.js';
import type { Tier } from './tiers.js';

/** One kind of event at which a fault can be aimed, such as "a web server sends BEGIN to the database". */
export interface Point {
  readonly event: Pick<Trigger, 'sent' | 'mark' | 'systemCall' | 'file'>;
  /** The tiers of the node and of a message's receiver. Clients have none. */
  readonly node: Tier | undefined;
  readonly peer: Tier | undefined;
  readonly isOnConnection: boolean;
  /** The times of the event in the first probe that showed it. */
  readonly times: readonly Micros[];
  /** True if the event recurs in a healthy system. Other events belong to the start, or to `outage`. */
  readonly isSteady: boolean;
  readonly outage: Fault | undefined;
}

export type Sighting = Pick<Point, 'event' | 'node' | 'peer' | 'isOnConnection'> & { readonly time: Micros };

/** The events of a probe run, and the outages that followed its healthy period. */
export interface Probe {
  readonly sightings: readonly Sighting[];
  readonly outages: readonly Fault[];
}

/** A program may put ids into its labels and marks. */
export const POINTS_MAX = 200;

/**
 * Returns the distinct points of the probes. An event such as a handshake makes two: one at the start, and one after an
 * outage, when other code handles it.
 *
 * @param settled a time by which the system has started
 */
export function pointsOf(probes: readonly Probe[], settled: Micros): Point[] {
  const points = new Map<string, Point & { times: Micros[]; isSteady: boolean; probe: number }>();
  for (const [probe, { sightings, outages }] of probes.entries())
    for (const { time, event, node, peer, isOnConnection } of sightings) {
      const outage = outages.findLast(({ at }) => at! <= time);
      const key = `${node?.nodes[0]} ${peer?.nodes[0]} ${event.sent} ${event.mark} ${event.systemCall} ${event.file}`;
      if (outage !== undefined && points.get(key)?.isSteady === true) continue;
      const point = getOrInsert(points, outage === undefined ? key : `${key} again`, () => ({
        event,
        node,
        peer,
        isOnConnection,
        outage,
        probe,
        times: [],
        isSteady: false,
      }));
      if (point.probe !== probe || point.outage !== outage) continue;
      point.times.push(time);
      point.isSteady = outage === undefined && time > settled && point.times.length > 1;
    }
  return [...points.values()].toSorted((a, b) => rankOf(a) - rankOf(b)).slice(0, POINTS_MAX);
}

/** A short campaign reaches only the first points, so the everyday traffic between nodes comes first. */
function rankOf({ isSteady, outage, node, peer }: Point): number {
  return (isSteady ? 0 : outage === undefined ? 4 : 2) + (node && peer ? 0 : 1);
}

/** True if the fault model lets the network duplicate the messages of a point. */
export function mayBeDuplicated(scenario: Scenario, { node, peer, isOnConnection }: Point): boolean {
  if (node === undefined || peer === undefined || isOnConnection) return false;
  const protocol = protocolOfNode(scenario.protocol, node.nodes[0]!);
  // Calls between parts are never duplicated.
  return (node === peer || protocol === scenario.protocol) && allowedInPart(scenario, protocol).duplicates;
}
