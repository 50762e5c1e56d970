import type { BudgetMeter } from '../../budget.js';
import { knownReads, type CausalOrder } from '../causal-order.js';
import { lastBelow } from '../client-history.js';
import type { CollectionHistory, Shown } from './collection-history.js';
import type { Finding, PatternName, FindingResult } from '../finding.js';

/** A lookup table of the updates that a read returned. It holds one read at a time. */
export class ShownUpdates {
  private readonly shownBy: Int32Array;
  private read = -1;

  constructor(private readonly history: CollectionHistory) {
    this.shownBy = new Int32Array(history.size).fill(-1);
  }

  /** Loads a read into the table. The other methods then refer to this read. */
  of(read: number): this {
    this.read = read;
    for (const update of (this.history.shown[read] as Shown).updates) this.shownBy[update] = read;
    return this;
  }

  /** True if the read's result contains the element that this update added or removed. */
  has(update: number): boolean {
    return this.shownBy[this.history.element[update] as number] === this.read;
  }

  /**
   * True if the read definitely did not see the update. A missing element does not prove this if the element was also
   * removed, because the read may have seen both the add and the remove.
   */
  hides(update: number): boolean {
    return !this.has(update) && !this.history.removed.has(this.history.element[update] as number);
  }

  /**
   * Looks through the first `until(s)` operations of each client s for an update that the read missed. Returns that
   * update, or -1 if there is none. Each scan stops at the first missing update, so the cost is bounded by the size of
   * the read's result.
   */
  firstMissing(until: (s: number) => number): number {
    const { history } = this;
    for (const list of history.scopeOf(this.read)) {
      const end = until(history.session[list[0] as number] as number);
      for (const update of list) {
        if ((history.position[update] as number) >= end) break;
        if (this.hides(update)) return update;
      }
    }
    return -1;
  }
}

/** The updates that one client or node has seen so far in its reads of one key. */
export class SeenSoFar {
  /** Maps each update to its index in `order`, which lists the updates in the order in which they were first seen. */
  private readonly places = new Map<number, number>();
  private readonly order: { readonly update: number; readonly read: number }[] = [];

  get size(): number {
    return this.order.length;
  }

  add(history: CollectionHistory, read: number): void {
    for (const update of (history.shown[read] as Shown).updates) {
      if (this.places.has(update)) continue;
      this.places.set(update, this.order.length);
      this.order.push({ update, read });
    }
  }

  /**
   * Looks through the first `count` updates seen so far for one that the current read missed. Returns that update
   * together with the earlier read that first saw it.
   */
  missedBy(shown: ShownUpdates, asks: number | undefined, count = this.size): SeenSoFar['order'][number] | undefined {
    if (asks === undefined) {
      for (let n = 0; n < count; n++)
        if (shown.hides((this.order[n] as { update: number }).update)) return this.order[n];
      return undefined;
    }
    const place = this.places.get(asks) ?? count;
    return place < count && shown.hides(asks) ? this.order[place] : undefined;
  }
}

/** Checks weak causal consistency: a read includes every update in its causal past. */
export function missingFromPast(
  history: CollectionHistory,
  { clock }: CausalOrder,
  pattern: PatternName,
): FindingResult {
  const k = history.sessions.length;
  return findMissing(
    history,
    pattern,
    'it causally depends on that update',
    (read) => (s) => clock[read * k + s] as number,
  );
}

/** Checks read-your-writes: a read includes its client's earlier updates. */
export function missingOwnUpdate(history: CollectionHistory): FindingResult {
  return findMissing(history, 'InitialAfterWrite', 'the client made that update itself', (read) => (s) => {
    return s === history.session[read] ? (history.position[read] as number) : 0;
  });
}

/**
 * Checks monotonic writes together with monotonic reads: once a client has seen an update, its later reads include that
 * update and all earlier updates by the same writer.
 */
export function missingEarlierUpdate(history: CollectionHistory): FindingResult {
  const seen = history.sessions.map(() => new Int32Array(history.sessions.length));
  return findMissing(history, 'InitialAfterWrite', 'the client had seen a later update by the same writer', (read) => {
    const own = seen[history.session[read] as number] as Int32Array;
    for (let n = history.firstSource[read] as number; n < (history.firstSource[read + 1] as number); n++) {
      const source = history.sources[n] as number;
      const s = history.session[source] as number;
      own[s] = Math.max(own[s] as number, (history.position[source] as number) + 1);
    }
    return (s) => own[s] as number;
  });
}

function findMissing(
  history: CollectionHistory,
  pattern: PatternName,
  why: string,
  untilOf: (read: number) => (s: number) => number,
): Finding | undefined {
  const shown = new ShownUpdates(history);
  for (const ops of history.sessions) {
    for (const read of ops) {
      if (history.writes[read] === 1) continue;
      const update = shown.of(read).firstMissing(untilOf(read));
      if (update !== -1) return missingUpdate(history, pattern, update, read, why);
    }
  }
  return undefined;
}

export function missingUpdate(
  history: CollectionHistory,
  pattern: PatternName,
  update: number,
  read: number,
  why: string,
  involved: readonly number[] = [],
): Finding {
  const says = `${history.client(read)}'s ${history.text(read)} is missing ${history.text(update)}, although ${why}`;
  return { pattern, says, involved: [update, ...involved, read], steps: [] };
}

/**
 * Checks monotonic reads: a read includes everything that its client's earlier reads returned. If `order` is given,
 * also checks writes-follow-reads. For example, if p1 reads {a} and then adds b, any read that contains b must also
 * contain a.
 */
export function missingSeenUpdate(
  history: CollectionHistory,
  order: CausalOrder | undefined,
  meter: BudgetMeter,
): FindingResult {
  const k = history.sessions.length;
  const known = order === undefined ? undefined : knownReads(history, order);
  const exceeded = meter.take(order === undefined ? history.weight : history.weight * k, 48 * history.weight);
  if (exceeded !== undefined) return exceeded;
  const seen = history.sessions.map((ops) => seenBy(history, ops));
  const shown = new ShownUpdates(history);
  for (const [own, ops] of history.sessions.entries()) {
    for (const read of ops) {
      if (history.writes[read] === 1) continue;
      shown.of(read);
      for (let s = 0; s < k; s++) {
        const end = s === own ? (history.position[read] as number) : (known?.[read * k + s] ?? 0);
        const before = end === 0 ? undefined : (seen[s] as SeenByClient)(history.key[read] as number, end);
        const again = before?.seen.missedBy(shown, history.shown[read]?.asks, before.count);
        if (again === undefined) continue;
        const why =
          s === own
            ? 'the client had already seen that update'
            : `the client saw a write that ${history.client(again.read)} made after seeing that update`;
        return missingUpdate(history, 'InitialAfterWrite', again.update, read, why, [again.read]);
      }
    }
  }
  return undefined;
}

/** Returns the updates that a client had seen in its reads of a key before session position `end`. */
type SeenByClient = (key: number, end: number) => { readonly seen: SeenSoFar; readonly count: number } | undefined;

function seenBy(history: CollectionHistory, ops: readonly number[]): SeenByClient {
  const keys = new Map<
    number,
    { readonly seen: SeenSoFar; readonly reads: number[]; readonly counts: Map<number, number> }
  >();
  for (const i of ops) {
    if (history.writes[i] === 1) continue;
    const key = history.key[i] as number;
    let one = keys.get(key);
    if (one === undefined) keys.set(key, (one = { seen: new SeenSoFar(), reads: [], counts: new Map() }));
    one.seen.add(history, i);
    one.reads.push(i);
    one.counts.set(i, one.seen.size);
  }
  return (key, end) => {
    const one = keys.get(key);
    const last = one === undefined ? -1 : lastBelow(history, one.reads, end);
    return one === undefined || last === -1 ? undefined : { seen: one.seen, count: one.counts.get(last) as number };
  };
}
