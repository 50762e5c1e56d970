import { append } from '../../../base/maps.js';
import type { Value } from '../../../engine/history.js';
import type { Operation } from '../../history/operation.js';
import type { AnyModel } from '../../models/model.js';
import { ValueMap } from '../../value-map.js';
import { canonical } from '../../values.js';

/**
 * Derives the order that the reads of append-only lists reveal, so that the search need not guess it. If the longest
 * read is [a, b], then a was appended before b, a read of [a] lies between them, and every other append follows.
 *
 * @returns for the `id` of an operation, the ids of operations that precede it in every valid order
 */
export function orderOfLists(model: AnyModel, operations: readonly Operation[]): Map<number, number[]> {
  const after = new Map<number, number[]>();
  const possible = operations.filter(({ outcome }) => outcome !== 'failed');
  for (const ofKey of Map.groupBy(possible, ({ key }) => canonical(key)).values()) {
    const list = listHistory(model, ofKey);
    if (list === undefined) continue;
    const { appends, reads } = list;
    const longest = reads.reduce(
      (most, { shows }) => (shows.length > most.length ? shows : most),
      [] as readonly Value[],
    );
    const shown = longest.flatMap((value) => appends.get(value) ?? []);
    if (shown.length < longest.length) continue;
    const isShown = new Set(shown);
    const unread = [...appends.values()].filter((id) => !isShown.has(id));
    for (let i = 1; i < shown.length; i++) append(after, shown[i]!, shown[i - 1]!);
    for (const { id, shows } of reads) {
      if (shows.length > 0) append(after, id, shown[shows.length - 1]!);
      for (const later of shows.length < shown.length ? [shown[shows.length]!] : unread) append(after, later, id);
    }
  }
  return after;
}

interface ListHistory {
  /** The id of each value's append. */
  readonly appends: ValueMap<number>;
  readonly reads: { readonly id: number; readonly shows: readonly Value[] }[];
}

/** Returns undefined unless the operations only read a list, and append distinct values to it. */
function listHistory(model: AnyModel, operations: readonly Operation[]): ListHistory | undefined {
  const list: ListHistory = { appends: new ValueMap(), reads: [] };
  for (const operation of operations) {
    if (operation.outcome === 'unknown' && model.rule(operation.f)?.pure === true) continue;
    const gathered = model.gathers?.(operation);
    if (gathered === undefined) return undefined;
    if ('shows' in gathered && gathered.ordered) list.reads.push({ id: operation.id, shows: gathered.shows });
    else if (!('adds' in gathered) || !list.appends.add(gathered.adds, operation.id)) return undefined;
  }
  return list;
}
