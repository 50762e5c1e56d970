import { nodeNames } from '../../engine/layout/node-names.js';

/** Returns the names of a scenario's nodes. */
export function nodesOf({ nodes }: { readonly nodes: number | readonly string[] }): readonly string[] {
  return nodeNames(nodes);
}
