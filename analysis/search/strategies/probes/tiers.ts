import { familyOf } from '../../../../engine/faults/fault.js';
import type { Action, FaultFamily, NodeSelector } from '../../../../engine/index.js';
import { copiesOf, protocolOfNode, protocolsOf } from '../../../../engine/layout/parts-of.js';
import { nodeKindOf } from '../../../../engine/protocol/node-kind.js';
import { allowedInPart, descriptionOf, FEW_NODES, type Scenario } from '../../../../harness/search-entry.js';

/** Nodes that do the same job, such as `web1` and `web2`. A fault at one of them stands for a fault at any. */
export interface Tier {
  readonly nodes: readonly string[];
  readonly families: readonly FaultFamily[];
}

export function tiersOf(scenario: Scenario): Tier[] {
  return descriptionOf(scenario).tiers.map((nodes) => ({
    nodes,
    families: nodes.map((node) => familiesAt(scenario, node)).reduce((a, b) => a.filter((one) => b.includes(one))),
  }));
}

function familiesAt(scenario: Scenario, node: string): readonly FaultFamily[] {
  return allowedInPart(scenario, protocolOfNode(scenario.protocol, node)).families;
}

/** Returns the allowed ways to make a node unavailable. Its peers notice the first at once, and the others by silence. */
export function outagesOf(scenario: Scenario, node: string): Action[] {
  const actions: Action[] = [
    crashOf(scenario, node, 'process'),
    { do: 'partition', shape: { isolate: node } },
    crashOf(scenario, node, 'machine'),
    { do: 'link', to: node, rule: { hold: true } },
    { do: 'pause', target: node },
  ];
  return actions.filter((action) => familiesAt(scenario, node).includes(familyOf(action)));
}

/** Returns a crash with the preferred scope, unless the scenario's programs have a `crashScope`. */
export function crashOf({ protocol }: Scenario, target: NodeSelector, scope: 'process' | 'machine'): Action {
  const isFree =
    nodeKindOf(protocol).boot !== undefined &&
    protocolsOf(protocol).every((one) => nodeKindOf(one).crashScope === undefined);
  return { do: 'crash', target, ...(isFree && { scope }) };
}

/** Returns the sets of nodes that may have a leader, and may lose it. */
export function clustersOf(scenario: Scenario): Tier[] {
  if (scenario.swarm?.faultsMax !== undefined || scenario.groupSize !== undefined) return [];
  const tiers = tiersOf(scenario);
  const large = tiers.filter(({ nodes }) => nodes.length >= FEW_NODES);
  // The members of a cluster may be a tier each, for example if each has its own main file.
  const isUniform = large.length === 0 && copiesOf(scenario).length === 1 && tiers.length >= FEW_NODES;
  const clusters = isUniform ? [{ ...tiers[0]!, nodes: tiers.flatMap(({ nodes }) => nodes) }] : large;
  return clusters.filter(({ families }) => families.includes('crash') || families.includes('partition'));
}
