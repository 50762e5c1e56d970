import { partOfNode, protocolOfNode } from '../../engine/layout/parts-of.js';
import { nodeKindOf, type NodeKind } from '../../engine/protocol/node-kind.js';
import { nodesOf } from '../schema/nodes-of.js';
import type { Scenario } from '../schema/scenario.js';

/**
 * Groups the nodes that may get faults. Services come first, as the others depend on them.
 * All nodes of one protocol of handlers run the same code.
 */
export function groupIntoTiers(scenario: Scenario): string[][] {
  const services = fallibleNodesOf(scenario).filter((node) => isService(scenario, node));
  return [...Map.groupBy([...services, ...serversOf(scenario)], (node) => codeOf(scenario, node)).values()];
}

/**
 * Returns the tiers without the services. Nodes with a program of their own become peers by the user's claim that any of
 * them may stay down.
 *
 * @param selected the nodes that `swarm.permanent` selects
 */
export function peersByCode(scenario: Scenario, selected: readonly string[] = []): string[][] {
  const servers = groupIntoTiers(scenario).filter((tier) => !isService(scenario, tier[0]!));
  const isClaimed = (tier: readonly string[]): boolean => tier.length === 1 && selected.includes(tier[0]!);
  const claimed = Map.groupBy(servers.filter(isClaimed).flat(), (node) => partOfNode(scenario.protocol, node)?.name);
  return [...servers.filter((tier) => !isClaimed(tier)), ...claimed.values()];
}

/** Returns the nodes that may get faults. */
export function fallibleNodesOf(scenario: Scenario): string[] {
  const isReliable = (node: string): boolean => kindAt(scenario, node).reliableNodes?.includes(node) === true;
  return nodesOf(scenario).filter((node) => !isReliable(node));
}

/** Returns the nodes that run the system under test, without services such as its database. */
export function serversOf(scenario: Scenario): string[] {
  return fallibleNodesOf(scenario).filter((node) => !isService(scenario, node));
}

function isService(scenario: Scenario, node: string): boolean {
  return kindAt(scenario, node).isService?.(node) === true;
}

export function kindAt({ protocol }: Scenario, node: string): NodeKind {
  return nodeKindOf(protocolOfNode(protocol, node));
}

export function codeOf(scenario: Scenario, node: string): string {
  return JSON.stringify([partOfNode(scenario.protocol, node)?.name, kindAt(scenario, node).codeOf?.(node)]);
}
