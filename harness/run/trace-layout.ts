import type { TraceLayout, TracePart } from '../../engine/index.js';
import { entryOf, isComposed, partsOf } from '../../engine/layout/parts-of.js';
import type { Scenario } from '../schema/scenario.js';
import { twinName } from '../../engine/layout/twin-names.js';

/** Describes the parts of a scenario as plain data. Returns undefined if the scenario has no parts. */
export function traceLayout(scenario: Scenario, byzantine: readonly string[] = []): TraceLayout | undefined {
  if (!isComposed(scenario.protocol)) return undefined;
  const parts = partsOf(scenario).map(({ name, protocol, copies, ports }): TracePart => {
    const uses = Object.entries(ports).map(([port, backends]) => [
      port,
      [...new Set(backends.map(({ part }) => part))],
    ]);
    return {
      name,
      protocol: protocol.name,
      ...(protocol.forkOf !== undefined && { forkOf: protocol.forkOf }),
      copies: copies.map((copy) => ({ name: copy.name, nodes: withTwins(copy.nodes, byzantine) })),
      uses: Object.fromEntries(uses) as TracePart['uses'],
      ...(protocol.termName !== undefined && { termName: protocol.termName }),
    };
  });
  const entry = entryOf(scenario).name;
  return { entry, parts: inRequestOrder(parts, entry) };
}

/** Lists the nodes, each followed by its twin if that has run. */
export function withTwins(nodes: readonly string[], byzantine: readonly string[] = []): string[] {
  return nodes.flatMap((node) => (byzantine.includes(twinName(node)) ? [node, twinName(node)] : node));
}

/**
 * Sorts parts topologically by depth-first search, ignoring the calls that close a cycle. Parts that requests to
 * `entry` never reach come last.
 */
function inRequestOrder(parts: readonly TracePart[], entry: string): TracePart[] {
  const unvisited = new Map(parts.map((part) => [part.name, part]));
  const visit = (name: string): TracePart[] => {
    const part = unvisited.get(name);
    if (part === undefined) return [];
    unvisited.delete(name);
    return [part, ...Object.values(part.uses).flat().toReversed().map(visit).toReversed().flat()];
  };
  return [entry, ...unvisited.keys()].flatMap(visit);
}
