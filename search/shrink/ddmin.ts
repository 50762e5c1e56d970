/** Tells the first of these that still fails for the same cause, -1 for none. */
export type FirstThatFails<T> = (candidates: readonly T[]) => Promise<number>;

/**
 * Delta debugging (Zeller and Hildebrandt, "Simplifying and isolating failure-inducing input", 2002): leaves out ever smaller parts of a
 * list for as long as the rest still fails. At the end no single item can be left out.
 *
 * Unlike the original it goes on behind a part that could be left out, and does not begin again: a few hundred runs fewer for long lists.
 *
 * @param finest the smallest parts that are tried
 */
export async function withoutNeedless<T>(
  items: readonly T[],
  first: FirstThatFails<readonly T[]>,
  finest = 1,
): Promise<readonly T[]> {
  let kept = items;
  if (kept.length > 0 && (await first([[]])) === 0) return [];
  let size = Math.ceil(kept.length / 2);
  while (kept.length > 0) {
    const before = kept.length;
    let at = 0;
    while (at < kept.length) {
      const starts: number[] = [];
      for (let start = at; start < kept.length; start += size) starts.push(start);
      const rest: readonly T[] = kept;
      const found = await first(starts.map((start) => rest.toSpliced(start, size)));
      if (found < 0) break;
      kept = kept.toSpliced(starts[found]!, size);
      at = starts[found]!;
    }
    if (size > finest) size = Math.ceil(size / 2);
    else if (kept.length === before) return kept;
  }
  return kept;
}
