/** The methods that `Map`, `WeakMap` and `ValueMap` have in common. */
interface Lookup<Key, Item> {
  get(key: Key): Item | undefined;
  set(key: Key, item: Item): unknown;
}

/** Returns the item for a key. If there is none, it is first made and stored. */
export function getOrInsert<Key, Item>(map: Lookup<Key, Item>, key: NoInfer<Key>, make: () => NoInfer<Item>): Item {
  let item = map.get(key);
  if (item === undefined) map.set(key, (item = make()));
  return item;
}

/** Appends an item to the list for a key, and returns the item's index in that list. */
export function append<Key, Item>(lists: Lookup<Key, Item[]>, key: NoInfer<Key>, item: NoInfer<Item>): number {
  const length = lists.get(key)?.push(item);
  if (length === undefined) lists.set(key, [item]);
  return (length ?? 1) - 1;
}

/** Counts how often each item occurs. The items are in the order of their first occurrences. */
export function countEach<Item>(items: Iterable<Item>): Map<Item, number> {
  const counts = new Map<Item, number>();
  for (const item of items) counts.set(item, (counts.get(item) ?? 0) + 1);
  return counts;
}

/** Copies the fields that are not undefined, in the order of `keys`. By default, every field is considered. */
export function definedFields<T extends object, Key extends keyof T = keyof T>(
  source: T,
  keys: readonly Key[] = Object.keys(source) as Key[],
): { [K in Key]?: Exclude<T[K], undefined> } {
  const fields: Partial<T> = {};
  for (const key of keys) if (source[key] !== undefined) fields[key] = source[key];
  return fields as never;
}
