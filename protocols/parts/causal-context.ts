/** Identifies one event at one actor. Counters start at 1, and an actor may keep a separate counter for each key. */
export interface Dot {
  readonly actor: string;
  readonly counter: number;
}

/**
 * The set of dots that a version's writer had seen. Each actor's counters are stored as ascending intervals: `[1, 4, 7,
 * 7]` means 1 to 4, and 7. A context without gaps is as compact as a version vector (Parker et al. 1983), but a context
 * can also represent gaps (dotted version vectors: Preguiça, Baquero, Almeida, Fonte, Gonçalves 2010).
 */
export type CausalContext = Readonly<Record<string, readonly number[]>>;

export const NOTHING_SEEN: CausalContext = {};

export function includes(context: CausalContext, { actor, counter }: Dot): boolean {
  // A context in durable state is a proxy, and copying its list is faster than reading its elements one by one.
  const intervals = context[actor]?.slice();
  if (intervals === undefined) return false;
  for (let i = 0; i < intervals.length; i += 2) {
    if (counter < intervals[i]!) return false;
    if (counter <= intervals[i + 1]!) return true;
  }
  return false;
}

export function withDot(context: CausalContext, { actor, counter }: Dot): CausalContext {
  const joined = copyOf(context);
  joined[actor] = joinIntervals(context[actor] ?? [], [counter, counter]);
  return joined;
}

export function union(a: CausalContext, b: CausalContext): CausalContext {
  const joined = copyOf(a);
  for (const actor in b) joined[actor] = joinIntervals(joined[actor] ?? [], b[actor]!);
  return joined;
}

/** Spread syntax would give each copy that gains a key its own V8 hidden class, which makes contexts slow to read. */
function copyOf(context: CausalContext): Record<string, readonly number[]> {
  return Object.assign({}, context);
}

function joinIntervals(a: readonly number[], b: readonly number[]): readonly number[] {
  const joined: number[] = [];
  let i = 0;
  let j = 0;
  while (i < a.length || j < b.length) {
    const fromA = j >= b.length || (i < a.length && a[i]! <= b[j]!);
    const from = fromA ? a[i]! : b[j]!;
    const to = fromA ? a[i + 1]! : b[j + 1]!;
    if (fromA) i += 2;
    else j += 2;
    const last = joined.length - 1;
    // Merge adjacent intervals too, such as 1 to 4 and 5 to 6.
    if (last > 0 && from <= joined[last]! + 1) joined[last] = Math.max(joined[last]!, to);
    else joined.push(from, to);
  }
  return joined;
}

/**
 * Returns an actor's highest counter, or 0 if there is none. This is the entry that a plain version vector would hold.
 */
export function latest(context: CausalContext, actor: string): number {
  return context[actor]?.at(-1) ?? 0;
}

/** True if `a` has seen everything in `b` when both are treated as plain version vectors, ignoring gaps. */
export function descends(a: CausalContext, b: CausalContext): boolean {
  return Object.keys(b).every((actor) => latest(a, actor) >= latest(b, actor));
}

/** An arbitrary total order, which is the same at every replica. */
export function compareDots(a: Dot, b: Dot): number {
  if (a.actor === b.actor) return a.counter - b.counter;
  return a.actor < b.actor ? -1 : 1;
}

export function sameDot(a: Dot, b: Dot): boolean {
  return a.counter === b.counter && a.actor === b.actor;
}

/** Formats a dot for display or for use as a map key. */
export function showDot({ actor, counter }: Dot): string {
  return `${actor}:${counter}`;
}
