import { nodeId, type Backend, type DeepReadonly, type ValidOptions } from '../../engine/index.js';
import { hashRing, nodesFrom, positionOf, type HashRing } from '../parts/hash-ring.js';
import { hash32 } from '../parts/hash.js';
import { COUNT_FROM_0, NODE_NAME, SOME_NODE_NAMES } from '../parts/option-rules.js';

const PLACEMENTS = ['hash', 'modulo', 'range', 'directory', 'geographic'] as const;

/** The options that assign keys to shards before any split. */
export interface PlacementOptions {
  /** The rule that assigns a key to a shard. The README describes each one. Default `hash`. */
  placement: (typeof PLACEMENTS)[number];
  /** The number of tokens that each shard has on the hash ring. Default 64. */
  virtualNodes: number;
  /**
   * For `range`: the first key of each shard after the first, in ascending order, such as `[g, p]` for three shards.
   * Default `[]`.
   */
  boundaries: readonly string[];
  /** For `directory`: the shard of each listed key, such as `{ x: db2 }`. Default `{}`. */
  directory: Readonly<Record<string, string>>;
  /**
   * For `geographic`: the shards of each region, such as `{ eu: [db1, db2], us: [db3] }`. The key `eu/alice` belongs to
   * the region `eu`. Default `{}`.
   */
  regions: Readonly<Record<string, readonly string[]>>;
  /** The number of shards, at the end of the list, that own no keys until a split. Default 0. */
  spare: number;
}

type Options = DeepReadonly<PlacementOptions>;

export const DEFAULT_PLACEMENT: PlacementOptions = {
  placement: 'hash',
  virtualNodes: 64,
  boundaries: [],
  directory: {},
  regions: {},
  spare: 0,
};

export const VALID_PLACEMENT: ValidOptions<PlacementOptions> = {
  placement: PLACEMENTS,
  virtualNodes: { min: 1, max: 10_000, integer: true },
  boundaries: {
    expected: 'a list of keys in ascending order',
    accepts: (keys) =>
      Array.isArray(keys) &&
      keys.every((key, i) => typeof key === 'string' && (i === 0 || precedes(keys[i - 1] as string, key))),
  },
  directory: { expected: 'a map from keys to shard names', accepts: (value) => isMapOf(value, NODE_NAME) },
  regions: {
    expected: 'a map from regions to non-empty lists of shard names',
    accepts: (value) => isMapOf(value, SOME_NODE_NAMES),
  },
  spare: COUNT_FROM_0,
};

function isMapOf(value: unknown, rule: typeof NODE_NAME): boolean {
  const isMap = typeof value === 'object' && value !== null && !Array.isArray(value);
  return isMap && Object.values(value).every((item) => rule.accepts(item));
}

/** Returns a ring of the shards that own keys at the start. */
export function ringOf(options: Options, shards: readonly Pick<Backend, 'name'>[]): HashRing {
  const owners = shards.slice(0, shards.length - options.spare).map(({ name }) => nodeId(name));
  return hashRing(owners, options.virtualNodes);
}

/** Returns the shard that owns a key before any split. A key outside the directory or the regions goes on the ring. */
export function initialShard(
  options: Options,
  shards: readonly Pick<Backend, 'name'>[],
  ring: HashRing,
  key: string,
): string {
  const { placement, boundaries, directory, regions, spare } = options;
  if (placement === 'modulo') return shards[hash32(key) % (shards.length - spare)]!.name;
  if (placement === 'range') return shards[boundaries.filter((first) => !precedes(key, first)).length]!.name;
  if (placement === 'directory' && Object.hasOwn(directory, key)) return directory[key]!;
  if (placement === 'geographic') {
    const region = key.split('/')[0]!;
    if (Object.hasOwn(regions, region)) return regions[region]![hash32(key) % regions[region]!.length]!;
  }
  return nodesFrom(ring, positionOf(key), 1)[0]!;
}

/** Orders keys as strings, except that runs of digits compare as numbers, so `k9` precedes `k10`. */
export function precedes(key: string, other: string): boolean {
  return padded(key) < padded(other);
}

function padded(key: string): string {
  return key.replace(/\d+/g, (digits) => digits.padStart(20, '0'));
}

/** Checks the placement against the shards that the router is connected to. */
export function placementConflict(options: Options, shards: readonly Backend[]): string | null {
  const { placement, boundaries, directory, regions, spare } = options;
  const names = shards.map(({ name }) => name);
  const owners = names.length - spare;
  if (owners < 1) return `spare (${spare}) must be less than the number of shards (${names.length})`;
  if (placement === 'range' && boundaries.length !== owners - 1)
    return `boundaries must list the first key of each shard after the first (expected ${owners - 1}, got ${boundaries.length})`;
  if (placement === 'geographic' && Object.keys(regions).length === 0)
    return `the placement geographic needs regions, such as { eu: [${names[0]}] }`;
  for (const [option, listed] of Object.entries({ directory, regions })) {
    const unknown = Object.values<string | readonly string[]>(listed)
      .flat()
      .find((name) => !names.slice(0, owners).includes(name));
    if (unknown !== undefined)
      return `${option} names the shard ${JSON.stringify(unknown)} (expected one of ${names.slice(0, owners).join(', ')})`;
  }
  return null;
}
