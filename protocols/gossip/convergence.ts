import { invariant, ln, ms, type Invariant, type Micros, type NodeView, type World } from '../../engine/index.js';
import { sameValue, showValue } from '../parts/values.js';
import { isNewer, type Entry, type Gossip, type Version } from './shape.js';

/** The newest version of each key that has reached a disk, and the time at which it did. */
type Newest = Map<string, Version & { readonly since: Micros }>;

/**
 * Gossip has no worst case, so the limit is a number of rounds that it exceeds with a probability below one in a
 * million. Rounds in which a node picks a crashed partner are wasted.
 */
function settlingRounds(size: number, running: number): number {
  return Math.ceil(((20 + (2 * ln(size)) / Math.LN2) * size) / running);
}

/** Returns the keys that have had enough time to spread since their last write and the last fault. */
function settledKeys(newest: Newest, { nodes, now }: World<Gossip>): string[] {
  const running = nodes.filter(({ up }) => up);
  if (running.length < 2) return [];
  const { roundMs, repairedAfterMs } = running[0]!.options;
  const deadline = now - ms(roundMs) * settlingRounds(nodes.length, running.length);
  return [...newest].flatMap(([key, { since }]) => (Math.max(since, ms(repairedAfterMs!)) <= deadline ? [key] : []));
}

function entryOf({ durable }: NodeView<Gossip>, key: string): Entry | undefined {
  return durable.entries.get(key);
}

function holding(node: NodeView<Gossip>, key: string): string {
  const entry = entryOf(node, key);
  return entry === undefined ? `${node.id} has no ${key}` : `${node.id} has ${key}=${showValue(entry.value)}`;
}

export const convergence: Invariant<Gossip> = invariant({
  name: 'Convergence',
  says: 'Some time after the last write of a key and the last fault, every running node has the newest value.',
  source: 'Demers et al. 1987: all sites eventually hold the same value',
  memory: (): Newest => new Map(),
  disabled: ({ repairedAfterMs }) => (repairedAfterMs === null ? 'options.repairedAfterMs is not set' : null),
  vacuous: (newest, world) => (settledKeys(newest, world).length === 0 ? 'no write had enough time to spread' : null),
  afterStep(newest, node, { now }) {
    for (const [key, entry] of node.synced.entries) {
      if (isNewer(entry, newest.get(key)))
        newest.set(key, { timestamp: entry.timestamp, origin: entry.origin, since: now });
    }
    return null;
  },
  allowsEarlyEnd: true,
  atEnd(newest, world) {
    const [first, ...others] = world.nodes.filter(({ up }) => up);
    for (const key of settledKeys(newest, world)) {
      const entry = entryOf(first!, key);
      const differing = others.find((node) => !sameValue(entryOf(node, key), entry));
      if (differing !== undefined) return `${holding(first!, key)}, but ${holding(differing, key)}`;
      // A node that stays down may have the only copy of its last write.
      const version = newest.get(key)!;
      if (world.node(version.origin)!.up && isNewer(version, entry))
        return `${holding(first!, key)}, and the newer value that ${version.origin} stored is lost`;
    }
    return null;
  },
});
