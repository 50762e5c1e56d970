import type { AnyProtocol } from '../../engine/index.js';
import { zonesOfParts } from '../../engine/parts/parts-of.js';
import type { Problem } from './problems.js';
import type { ScenarioData } from './schema.js';
import { unknownName } from './unknown-name.js';

/** Validates the nodes that `swarm.permanent` selects. A role is no valid name, because plans are made before the run. */
export function permanentProblems(
  { swarm, zones }: ScenarioData,
  protocol: AnyProtocol,
  nodes: readonly string[],
): Problem[] {
  const permanent = swarm?.permanent;
  if (permanent === undefined || typeof permanent === 'boolean') return [];
  const path = ['swarm', 'permanent'];
  const isExclusion = typeof permanent === 'object' && 'not' in permanent;
  const names = [isExclusion ? permanent.not : permanent].flat();
  if (isExclusion && nodes.every((node) => names.includes(node)))
    return [{ path, message: 'this selects no node; to rule out permanent outages, write false' }];
  const known = [...new Set([...nodes, ...Object.keys({ ...zonesOfParts(protocol), ...zones })])];
  return names.flatMap((name) => unknownName(name, path, { what: 'node, zone or part', owner: 'the scenario', known }));
}
