/**
 * Selects the targets of a fault. A string is one of:
 *
 * - the name of a node, a client or a zone
 * - a role, such as `leader`, which selects every running node that currently has that role
 * - in a composed system, the name of a part or a copy, alone or with a role: `db`, `db2`, `db2/leader`
 * - `all` for all nodes, or `clients` for all clients
 * - `subject` or `peer`, the two ends of the event that triggered the fault
 *
 * A list selects the union of its items, and `{ not }` selects all other nodes.
 */
export type NodeSelector =
  | string
  | readonly NodeSelector[]
  | { readonly role: string }
  | { readonly zone: string }
  /** This many nodes, chosen at random from `of` (default: all running nodes). */
  | { readonly random: number; readonly of?: NodeSelector }
  | { readonly not: NodeSelector };

export const ANY_NODE: NodeSelector = { random: 1 };

/** Returns a selector for these names: a string for one name, otherwise the list. */
export function selectorOf(names: readonly string[]): NodeSelector {
  return names.length === 1 ? names[0]! : names;
}
