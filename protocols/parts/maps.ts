/** Deletes the oldest entry of a map that has more than `max` entries. Call it after each insertion. */
export function forgetOldest<K, V>(memory: Map<K, V>, max: number): void {
  if (memory.size > max) memory.delete(memory.keys().next().value!);
}

/** Sets an entry, and deletes the oldest entry if the map then has more than `max`. */
export function remember<K, V>(memory: Map<K, V>, key: K, value: V, max: number): void {
  forgetOldest(memory.set(key, value), max);
}

/** Returns the value of a key. If the key is new, the result of `make` is stored first, as by `remember`. */
export function getOrInsert<K, V>(memory: Map<K, V>, key: K, make: () => NoInfer<V>, max = Infinity): V {
  let value = memory.get(key);
  if (value === undefined) remember(memory, key, (value = make()), max);
  return value;
}
