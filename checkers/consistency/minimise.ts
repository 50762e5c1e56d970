import type { Finding } from './finding.js';
import type { ClientHistory } from './client-history.js';

/** A sub-history that violates a level, and the violation found in it. */
export interface BrokenPart {
  readonly part: ClientHistory;
  readonly finding: Finding;
}

/**
 * Shrinks a history that violates a level, until removing any further operation would make the violation disappear.
 * When a write is removed, the reads that saw it are removed too. This is sound only for levels where removing
 * operations cannot introduce a violation.
 *
 * @param broken the full history and its violation.
 * @param check returns the violation in a sub-history, or undefined if there is none or the budget has run out.
 */
export function minimisePart(broken: BrokenPart, check: (part: ClientHistory) => Finding | undefined): BrokenPart {
  let now = broken;
  const isBroken = (part: ClientHistory): boolean => {
    const finding = part.size < now.part.size ? check(part) : undefined;
    if (finding !== undefined) now = { part, finding };
    return finding !== undefined;
  };
  for (const guess of guesses(broken)) if (isBroken(broken.part.part(guess))) break;
  for (let chunk = Math.ceil(now.part.size / 2), before = -1; chunk >= 1;) {
    before = now.part.size;
    for (let from = 0; from < now.part.size;) {
      const to = from + chunk;
      const { part } = now;
      if (!isBroken(part.part([...part.operations.keys()].filter((i) => i < from || i >= to)))) from = to;
    }
    if (chunk === 1 && before === now.part.size) break;
    chunk = Math.max(1, Math.floor(Math.min(chunk, now.part.size) / 2));
  }
  return now;
}

/**
 * Returns three candidate sub-histories, smallest first: (1) the operations involved in the violation; (2) all
 * operations by the same clients on the same keys; (3) all operations by the same clients.
 */
function guesses({ part: history, finding: { involved } }: BrokenPart): number[][] {
  const whole = new Set(involved);
  for (const i of involved)
    for (let n = history.firstSource[i] as number; n < (history.firstSource[i + 1] as number); n++)
      whole.add(history.sources[n] as number);
  const clients = new Set([...whole].map((i) => history.session[i]));
  const keys = new Set([...whole].map((i) => history.key[i]));
  const all = [...history.operations.keys()];
  return [
    [...whole],
    all.filter((i) => keys.has(history.key[i]) && clients.has(history.session[i])),
    all.filter((i) => clients.has(history.session[i])),
  ];
}

/**
 * Offers a shrinking list for removal in chunks of decreasing size, down to single items.
 *
 * @param remaining returns the items that are left.
 * @param tryRemoving may remove any of the chunk's items from the list.
 */
export function eachChunk<T>(remaining: () => readonly T[], tryRemoving: (chunk: ReadonlySet<T>) => void): void {
  let items = remaining();
  for (let size = items.length; size >= 1; size = Math.floor(size / 2)) {
    for (let from = 0; from < items.length;) {
      const before = items.length;
      tryRemoving(new Set(items.slice(from, from + size)));
      items = remaining();
      from += size - (before - items.length);
    }
  }
}
