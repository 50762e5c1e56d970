import type { Value } from '../../../../engine/history.js';
import { withTargetKey } from '../../../../engine/faults/earlier-key.js';

/** Parses a Jepsen map from node names to nemesis actions or results. Returns undefined for any other value. */
export function perNode(value: Value): ReadonlyMap<string, Value> | undefined {
  if (typeof value !== 'object' || value === null || Array.isArray(value) || '#set' in value) return undefined;
  const pairs = (value as { '#map'?: readonly (readonly [Value, Value])[] })['#map'] ?? Object.entries(value);
  return new Map(pairs.map(([node, what]) => [String(node), what]));
}

/** Parses a list or set of names. Returns undefined for any other value. */
export function namesIn(value: Value): readonly string[] | undefined {
  const items = typeof value === 'object' && value !== null && '#set' in value ? value['#set'] : value;
  if (!Array.isArray(items) || !items.every((item) => typeof item === 'string')) return undefined;
  return items as readonly string[];
}

/** Returns the names in a list, a set or a single name. The keywords for choosing nodes, such as `:all`, name none. */
export function nodesIn(value: Value): readonly string[] {
  if (typeof value === 'string') return NODE_NAME.test(value) ? [value] : [];
  return namesIn(value) ?? [];
}

/** A keyword is read as a string too, so only a digit or a dot tells `"n4"` from `:no-nodes-available-to-add`. */
const NODE_NAME = /^(?=.*[\d.])[\w.:-]+$/;

/**
 * Extracts the fault from a nemesis event written by splitbrain, whose value contains both the fault and its
 * description. Returns undefined for events written by Jepsen.
 */
export function ownFault(value: Value): Value | undefined {
  return typeof value === 'object' && value !== null && 'says' in value
    ? withTargetKey(value['fault'] ?? null)
    : undefined;
}

/** Matches the result of an operation that ends all partitions. */
export const HEALED = /healed|fully.connected/;

const STATUS = /^(killed|paused|resumed|started|restarted|stopped)$/;

/** Maps each node to the nodes whose messages it drops. Jepsen calls this a grudge. */
export type Grudge = ReadonlyMap<string, readonly string[]>;

/**
 * Parses a grudge in any of three forms: `[:isolated {"n1" #{"n2"}}]`, the map on its own, or the text used in old
 * histories and logs, `Cut off {:n1 #{:n2}}`.
 */
export function grudgeOf(value: Value): Grudge | undefined {
  if (typeof value === 'string') {
    const pairs = [...value.matchAll(/[:"]?([\w.-]+)"?\s+#\{([^}]*)\}/g)];
    const grudge = pairs.map(([, node, others]) => [node!, others!.match(/[\w.-]+/g) ?? []] as const);
    return pairs.length === 0 ? undefined : new Map(grudge);
  }
  const map = perNode(Array.isArray(value) && value[0] === 'isolated' ? (value[1] as Value) : value);
  if (map === undefined || map.size === 0) return undefined;
  const grudge = new Map<string, readonly string[]>();
  for (const [node, others] of map) {
    const names = namesIn(others);
    // `{"n1" [:killed "java"]}` is a process status, not a list of nodes.
    if (names === undefined || STATUS.test(names[0] ?? '')) return undefined;
    grudge.set(node, names);
  }
  return grudge;
}
