/** Deletes the oldest entry of a map that has more than `max` entries. Call it after each insertion. */
export function forgetOldest<K, V>(memory: Map<K, V>, max: number): void {
  if (memory.size > max) memory.delete(memory.keys().next().value!);
}
