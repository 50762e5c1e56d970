import { UsageError } from '../../engine/index.js';
import { protocolsOf } from '../../engine/layout/parts-of.js';
import { nodeKindOf } from '../../engine/protocol/node-kind.js';
import { nodesOf } from '../../harness/schema/nodes-of.js';
import type { Scenario } from '../../harness/schema/scenario.js';

/** Each site costs a run, and adds clients to every run. */
const SITES_MAX = 16;

/**
 * Groups the nodes of a scenario into *sites*, which no partition divides. If clients call nodes in several zones, each
 * zone is a site. Otherwise the nodes whose names end in the same number share one, as `web2` and `db2` do.
 *
 * @param called the nodes that clients call
 * @throws UsageError if there are too few or too many sites
 */
export function sitesOf(scenario: Scenario, called: readonly string[]): string[][] {
  const { name, protocol, zones = {}, standby = [] } = scenario;
  const absent = [...standby, ...protocolsOf(protocol).flatMap((one) => nodeKindOf(one).reliableNodes ?? [])];
  const zoneOf = (node: string): string | undefined => Object.keys(zones).find((zone) => zones[zone]!.includes(node));
  const numberOf = (node: string): string | undefined => /\d+$/.exec(node)?.[0];
  const hasZones = new Set(called.flatMap((node) => zoneOf(node) ?? [])).size > 1;
  // If clients call both `eu1` and `us1`, the number does not stand for a location.
  const hasNumbers = new Set(called.map((node) => numberOf(node) ?? node)).size === called.length;
  const sites = new Map<string, string[]>();
  for (const node of nodesOf(scenario).filter((one) => !absent.includes(one))) {
    const site = (hasZones ? zoneOf(node) : hasNumbers ? numberOf(node) : undefined) ?? `node ${node}`;
    sites.set(site, [...(sites.get(site) ?? []), node]);
  }
  if (sites.size >= 2 && sites.size <= SITES_MAX) return [...sites.values()];
  throw new UsageError(
    'cap',
    `${name}: expected from 2 to ${SITES_MAX} sites to partition, got ${sites.size}`,
    'a site is a zone, or else the nodes whose names end in the same number',
  );
}
