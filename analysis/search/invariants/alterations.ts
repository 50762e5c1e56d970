import type { NodeId, World } from '../../../engine/index.js';
import type { PlanRandom } from '../../../harness/search-entry.js';
import { isContainer, valuesAt, withValueAt, type StatePath } from './state-path.js';
import { plainView, type AlteredNodes, type Read, type View } from './watched-world.js';

/** The number of items that are added to a collection to exceed a bound on its size. */
const CROWD = 128;
const NEW_ITEM = '′';

/** The sources of the alterations at one step. */
export interface Donors {
  readonly random: PlanRandom;
  readonly world: World<object>;
  /** Copies of nodes at earlier times. */
  readonly earlier: readonly View[];
  /** Returns some simple values that a field has had. */
  valuesOf(field: string): readonly unknown[];
}

/** Gives a node the whole state of another node, or an earlier state. */
export function withCopiedState(id: NodeId, donors: Donors): AlteredNodes {
  const { durable, synced, volatile } = drawDonor(donors);
  return new Map([[id, { ...plainView(donors.world.node(id)!), durable, synced, volatile }]]);
}

/** Changes one value that the invariant has read. Fields are equally likely, however many entries they have. */
export function withAlteredField(altered: AlteredNodes, reads: readonly Read[], donors: Donors): AlteredNodes {
  const { random, world } = donors;
  const ofState = reads.filter(({ path }) => path.length > 1 && path[0] !== 'options');
  if (ofState.length === 0) return altered;
  const read = random.pick(random.pick([...Map.groupBy(ofState, ({ pattern }) => pattern.join('.')).values()]));
  const value = drawValue(read, donors);
  // A write is lost only if no replica has it, so some alterations affect all nodes.
  const victims = random.chance(0.15) ? world.nodes.map(({ id }) => id) : [read.node];
  const views = victims.map((id) => [id, withField(altered.get(id) ?? world.node(id)!, read.path, value)] as const);
  return new Map([...altered, ...views]);
}

/** Returns a copy of a node with another value at a path. A node whose state was synced stays so. */
export function withField(node: View, path: StatePath, value: unknown): View {
  const before = plainView(node);
  const after = withValueAt(before, path, value) as View;
  const stored = path[0] === 'synced' ? after.synced : after.durable;
  return before.synced === before.durable ? { ...after, durable: stored, synced: stored } : after;
}

function drawDonor({ random, world, earlier }: Donors): View {
  const running = world.nodes.filter(({ up }) => up);
  return random.pick(earlier.length > 0 && random.chance(0.5) ? earlier : running);
}

function drawValue({ node, pattern, value }: Read, donors: Donors): unknown {
  const { random } = donors;
  const known = [...valuesAt(drawDonor(donors), pattern), ...donors.valuesOf(pattern.join('.'))];
  // A follower that names itself as the leader makes a split brain, although no correct run need have that value.
  if (donors.world.nodes.some(({ id }) => id === value)) known.push(node);
  const others = known.filter((other) => other !== value);
  const isEmpty = value === null || value === undefined;
  return others.length > 0 && (isEmpty || random.chance(0.5)) ? random.pick(others) : nearbyValue(value, random);
}

/**
 * Returns another value of the same type. A bound such as `balance >= 0` holds for every value of a correct run, so no
 * copied value can break it. A new string equals no literal, so it cannot hide a misspelling.
 */
function nearbyValue(value: unknown, random: PlanRandom): unknown {
  if (typeof value === 'number') return random.pick([value + 1, value + 1, value - 1, 0, -1, 2 * value + 1_000]);
  if (typeof value === 'bigint') return random.pick([value + 1n, value - 1n, -1n]);
  if (typeof value === 'boolean') return !value;
  if (typeof value === 'string') return value + NEW_ITEM;
  if (Array.isArray(value)) return alteredList(value, random);
  if (value instanceof Set) return new Set(alteredList([...value], random));
  if (value instanceof Map) return new Map(random.chance(0.8) ? withoutOne([...value], random) : crowded(value));
  return isContainer(value) && random.chance(0.3)
    ? Object.fromEntries(withoutOne(Object.entries(value), random))
    : value;
}

function alteredList(items: readonly unknown[], random: PlanRandom): unknown[] {
  if (items.length === 0) return [NEW_ITEM];
  return random.pick([
    () => [],
    () => withoutOne(items, random),
    () => items.toReversed(),
    () => [...items, ...items],
    () => [...items, ...Array.from({ length: CROWD }, () => items.at(-1))],
    () => [...items, nearbyValue(items.at(-1), random)],
  ])();
}

function crowded(map: ReadonlyMap<unknown, unknown>): [unknown, unknown][] {
  const [first = NEW_ITEM] = map.values();
  return [...map, ...Array.from({ length: CROWD }, (_, i): [unknown, unknown] => [`${NEW_ITEM}${i}`, first])];
}

function withoutOne<Item>(items: readonly Item[], random: PlanRandom): Item[] {
  return items.toSpliced(Math.floor(random.unit() * items.length), 1);
}
