import { familyOf } from '../../engine/faults/fault.js';
import type { AnyProtocol } from '../../engine/index.js';
import { protocolOfNode, protocolsOf } from '../../engine/layout/parts-of.js';
import { nodeKindOf } from '../../engine/protocol/node-kind.js';
import type { Path, Problem } from '../fields/problems.js';
import type { ScenarioData } from './schema.js';

/** Returns the database servers that replicate. */
export function replicasOf(protocol: AnyProtocol, nodes: readonly string[]): string[] {
  return protocolsOf(protocol).flatMap(
    (part) => nodeKindOf(part).replicas?.(nodes.filter((node) => protocolOfNode(protocol, node) === part)) ?? [],
  );
}

/** Finds the failovers and promotions that could have no effect, because their nodes do not replicate. */
export function failoverProblems(data: ScenarioData, protocol: AnyProtocol, nodes: readonly string[]): Problem[] {
  const uses: { path: Path; target?: unknown }[] = [
    ...(data.faults ?? []).flatMap((fault, i) =>
      familyOf(fault) === 'failover' && 'target' in fault ? { path: ['faults', i], target: fault.target } : [],
    ),
    ...(data.swarm?.kinds?.includes('failover') === true ? [{ path: ['swarm', 'kinds'] }] : []),
  ];
  if (uses.length === 0) return [];
  const replicas = replicasOf(protocol, nodes);
  return uses.flatMap(({ path, target }) => {
    if (replicas.length === 0) return { path, message: 'this fault needs a node that runs postgres with standbyOf' };
    const other = nodes.find((node) => [target].flat().includes(node) && !replicas.includes(node));
    if (other === undefined) return [];
    return { path, message: `expected a server that replicates (${replicas.join(', ')}) as the target, got ${other}` };
  });
}
