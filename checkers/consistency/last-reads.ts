import type { ClientHistory } from './client-history.js';

/**
 * Returns each client's last read of each key, provided that the read was invoked after all updates of the key had been
 * acknowledged.
 *
 * @param asks returns the element that a membership query tests for. Such queries are tracked per element, so the
 *   result includes the client's last query for each element.
 */
export function lastReads(
  history: ClientHistory,
  asks: (read: number) => number | undefined = () => undefined,
): number[] {
  const quiet = history.keys.map((_, key) => {
    let latest = -1;
    for (const update of history.writersOf(key).flat()) {
      const end = history.operations[update]!.return;
      if (end !== Infinity && end > latest) latest = end;
    }
    return latest;
  });
  const found: number[] = [];
  const done = new Set<string>();
  for (let i = history.size - 1; i >= 0; i--) {
    if (history.writes[i] === 1 || history.operations[i]!.call < (quiet[history.key[i] as number] as number)) continue;
    const all = `${history.session[i] as number} ${history.key[i] as number}`;
    const asked = asks(i);
    const own = asked === undefined ? all : `${all} ${asked}`;
    if (done.has(all) || done.has(own)) continue;
    done.add(own);
    found.push(i);
  }
  return found.reverse();
}
