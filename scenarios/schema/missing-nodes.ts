import type { Problem } from './problems.js';
import type { ScenarioData } from './schema.js';

/** Where a scenario names nodes that not every seed has. */
export function missingNodes(data: ScenarioData): Problem[] {
  const { nodes, swarm } = data;
  const least = swarm?.nodesMin;
  if (least === undefined) return [];
  const path = ['swarm', 'nodesMin'];
  if (typeof nodes !== 'number')
    return [{ path, message: 'only a scenario that says how many nodes there are, and not their names, can have it' }];
  if (least > nodes) return [{ path, message: `at most ${nodes} was expected, as many as there are nodes` }];
  const { standby, zones, options, nodeOptions, network, clocks, clients, script, faults } = data;
  const parts = { standby, zones, options, nodeOptions, network, clocks, clients, script, faults };
  return namesIn(parts, []).flatMap(({ name, at }) =>
    Number(name.slice(1)) <= least
      ? []
      : [{ path: at, message: `a seed may have no ${name}, as swarm.nodesMin is ${least}` }],
  );
}

type Path = readonly (string | number)[];

/** Texts and keys that are names of nodes, such as n5. */
function namesIn(value: unknown, path: Path): { readonly name: string; readonly at: Path }[] {
  if (typeof value === 'string') return isNode(value) ? [{ name: value, at: path }] : [];
  if (typeof value !== 'object' || value === null) return [];
  if (Array.isArray(value)) return value.flatMap((item, i) => namesIn(item, [...path, i]));
  return Object.entries(value).flatMap(([key, item]) => [
    ...(isNode(key) ? [{ name: key, at: [...path, key] }] : []),
    ...namesIn(item, [...path, key]),
  ]);
}

function isNode(name: string): boolean {
  return /^n\d+$/.test(name);
}
