import { groupBy } from '../../collections/maps.js';
import { partOfNode, protocolOfNode } from '../../engine/parts/parts-of.js';
import { nodeKindOf } from '../../engine/protocol/node-kind.js';
import { nodesOf, type Scenario } from '../schema/scenario.js';

/**
 * Groups the nodes that do the same job: those that run the same program, or else whose names differ only in a number.
 * A master is alone in its group. Services and nodes that never fail are left out.
 */
export function peerGroupsOf(scenario: Scenario): string[][] {
  const { protocol } = scenario;
  const kindAt = (node: string) => nodeKindOf(protocolOfNode(protocol, node));
  const servers = nodesOf(scenario).filter(
    (node) => kindAt(node).isService?.(node) !== true && kindAt(node).reliableNodes?.includes(node) !== true,
  );
  const programOf = (node: string): string =>
    JSON.stringify([partOfNode(protocol, node)?.name, kindAt(node).codeOf?.(node) ?? node]);
  const byProgram = [...groupBy(servers, programOf).values()];
  const others = byProgram.filter(({ length }) => length === 1).flat();
  return [...byProgram.filter(({ length }) => length > 1), ...groupBy(others, withoutNumbers).values()];
}

export function withoutNumbers(node: string): string {
  return node.replaceAll(/\d+/g, '');
}
