import { listOf } from '../../base/lists.js';

/** Returns the list of node names unchanged, or generates `n1`, `n2`, … if `nodes` is a count. */
export function nodeNames(nodes: number | readonly string[]): readonly string[] {
  return typeof nodes === 'number' ? listOf(nodes, (i) => `n${i + 1}`) : nodes;
}

/** True for the names that a count gives. */
export function areCounted(names: readonly string[]): boolean {
  return nodeNames(names.length).every((name, i) => name === names[i]);
}

/** In a large system, each name is used too seldom to be worth interning. */
const INTERNED_MAX = 256;

/**
 * Returns the same names as strings that V8 has interned, which it does for the keys of an object. Handlers compare
 * names and use them as keys all the time, and V8 can then compare their addresses instead of their characters.
 */
export function interned(names: readonly string[]): string[] {
  return names.map((name, i) => (i < INTERNED_MAX ? Object.keys({ [name]: true })[0]! : name));
}
