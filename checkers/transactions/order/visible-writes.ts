import type { ProcessId } from '../../../engine/history.js';
import type { BudgetMeter, Exhausted } from '../../budget.js';
import { WR, type EdgeList } from '../../graph/edges.js';
import type { Accesses, ReadFrom } from '../accesses.js';
import { INITIAL } from '../dependencies.js';
import type { Sees } from '../levels.js';
import type { Table } from '../table.js';

/** Comparing this many vector clock entries costs one step of the budget. */
const CLOCK_ENTRIES_PER_STEP = 16;

/**
 * A read that returned a key's initial value, although the reading transaction was required to see a write to that key.
 */
export interface Missed {
  readonly reader: number;
  readonly key: number;
  readonly write: number;
}

/**
 * A callback that receives an inferred edge from `before` to `after`. Both transactions wrote `key`. The edge exists
 * because `reader` read the value written by `after`, and was also required to see `before`.
 */
export type Infer = (before: number, after: number, key: number, reader: number) => void;

/**
 * Computes what each transaction must see, and the commit order that this implies. If t3 reads x from t1 and must see
 * t2, which also writes x, then t2 committed before t1 (Biswas and Enea, arXiv 1908.04509, Figure 2). As in AWDIT, most
 * transitively implied edges are skipped.
 */
export class VisibleWrites {
  initialMissed: Missed | undefined;
  private readonly reads: Accesses['reads'];
  private readonly written: Accesses['written'];
  private readonly session: Int32Array;
  private readonly place: Int32Array;
  private readonly sessions: number[][] = [];

  constructor(
    private readonly table: Table,
    { reads, written }: Accesses,
  ) {
    this.reads = reads;
    this.written = written;
    const n = table.transactions.length;
    this.session = new Int32Array(n).fill(-1);
    this.place = new Int32Array(n);
    const ids = new Map<ProcessId, number>();
    for (let t = 0; t < n; t++) {
      if (!table.tookEffect(t)) continue;
      const { process } = table.transaction(t);
      let s = ids.get(process);
      if (s === undefined) {
        ids.set(process, (s = ids.size));
        this.sessions.push([]);
      }
      this.session[t] = s;
      this.place[t] = (this.sessions[s] as number[]).push(t) - 1;
    }
  }

  addReadsFrom(edges: EdgeList): void {
    for (const [t, reads] of this.reads.entries()) {
      for (const { key, from } of reads) if (from !== INITIAL) edges.add(from, t, WR, key);
    }
  }

  /**
   * Reports the edges implied by a visibility rule, in a deterministic order. Session order and reads-from must be
   * acyclic.
   *
   * @param sessions whether a transaction must also see its session's earlier transactions.
   * @returns the exhausted resource if the inference is incomplete.
   */
  infer(sees: Sees, sessions: boolean, infer: Infer, meter: BudgetMeter): Exhausted | undefined {
    if (sees === 'read before') return this.readBefore(infer, meter);
    if (sees === 'read') return this.read(infer, meter) ?? (sessions ? this.done(infer, meter) : undefined);
    return sees === 'causes' ? this.causal(infer, meter) : undefined;
  }

  /**
   * Handles the case where transaction `t3` read `key` from transaction `from`, but must also see `seen`, another
   * writer of that key. It follows that `seen` committed before `from`.
   */
  private must(t3: number, { key, from }: ReadFrom, seen: number, infer: Infer): void {
    if (seen === from || seen === t3) return;
    if (from !== INITIAL) infer(seen, from, key, t3);
    else this.initialMissed ??= { reader: t3, key, write: seen };
  }

  /**
   * Infers the edges for monotonic atomic view: once transaction t3 has read from t2, its later reads must see all of
   * t2's writes.
   */
  private readBefore(infer: Infer, meter: BudgetMeter): Exhausted | undefined {
    for (const [t3, reads] of this.reads.entries()) {
      const missing = meter.take(1 + reads.length);
      if (missing !== undefined) return missing;
      const seen = new Set<number>();
      for (const [at, { from: t2 }] of reads.entries()) {
        if (t2 === INITIAL || seen.has(t2)) continue;
        seen.add(t2);
        meter.spend(reads.length - at);
        this.overlap(t3, reads.slice(at + 1), t2, infer);
      }
    }
    return undefined;
  }

  /** Infers the edges for read atomic: if transaction t3 reads from t2, all of its reads must see t2's writes. */
  private read(infer: Infer, meter: BudgetMeter): Exhausted | undefined {
    for (const [t3, reads] of this.reads.entries()) {
      const sources = new Set(reads.map(({ from }) => from));
      const missing = meter.take(1 + reads.length * (1 + sources.size));
      if (missing !== undefined) return missing;
      for (const t2 of sources) if (t2 !== INITIAL) this.overlap(t3, reads, t2, infer);
    }
    return undefined;
  }

  /**
   * Infers the edges for sessions: a transaction must see the earlier writes of its session. Only the session's last
   * write of each key needs an edge, because the earlier writes precede it.
   */
  private done(infer: Infer, meter: BudgetMeter): Exhausted | undefined {
    for (const list of this.sessions) {
      const missing = meter.take(list.length);
      if (missing !== undefined) return missing;
      const last = new Map<number, number>();
      for (const t3 of list) {
        for (const read of this.reads[t3] as readonly ReadFrom[]) {
          const t2 = last.get(read.key);
          if (t2 !== undefined) this.must(t3, read, t2, infer);
        }
        for (const key of this.written[t3] as readonly number[]) last.set(key, t3);
      }
    }
    return undefined;
  }

  /** Calls `must` for each of the given reads whose key was written by transaction `t2`. */
  private overlap(t3: number, reads: readonly ReadFrom[], t2: number, infer: Infer): void {
    const keys = this.written[t2] as number[];
    if (keys.length <= 4) {
      for (const read of reads) if (keys.includes(read.key)) this.must(t3, read, t2, infer);
      return;
    }
    const byKey = new Set(keys);
    for (const read of reads) if (byKey.has(read.key)) this.must(t3, read, t2, infer);
  }

  /**
   * Infers the edges for causal consistency: a transaction must see its causal past, which is a prefix of each session.
   * Only the last writer of a key in each prefix needs an edge, because the earlier writers precede it.
   */
  private causal(infer: Infer, meter: BudgetMeter): Exhausted | undefined {
    const k = this.sessions.length;
    const n = this.table.transactions.length;
    const clockBytes = 4 * n * k;
    const exceeded = meter.take(n, clockBytes);
    if (exceeded !== undefined) return exceeded;
    const missing = this.causalPast(k, infer, meter);
    meter.memory.give(clockBytes);
    return missing;
  }

  private causalPast(k: number, infer: Infer, meter: BudgetMeter): Exhausted | undefined {
    const n = this.table.transactions.length;
    // Vector clocks: `clock[t × k + s]` is the number of transactions of session s that precede or equal t.
    const clock = new Int32Array(n * k);
    const writers = this.writersBySession();
    for (const t of this.causalOrder()) {
      const missing = meter.take(
        (this.reads[t] as readonly ReadFrom[]).length * (1 + Math.ceil(k / CLOCK_ENTRIES_PER_STEP)),
      );
      if (missing !== undefined) return missing;
      const at = t * k;
      const place = this.place[t] as number;
      const list = this.sessions[this.session[t] as number] as number[];
      if (place > 0) clock.copyWithin(at, (list[place - 1] as number) * k, (list[place - 1] as number) * k + k);
      for (const { from } of this.reads[t] as readonly ReadFrom[]) {
        if (from === INITIAL) continue;
        for (let s = 0; s < k; s++) {
          const seen = clock[from * k + s] as number;
          if (seen > (clock[at + s] as number)) clock[at + s] = seen;
        }
      }
      for (const read of this.reads[t] as readonly ReadFrom[]) {
        for (const { session, list: of } of writers[read.key] as KeyWriters[]) {
          meter.spend(1);
          const t2 = this.lastBelow(of, clock[at + session] as number);
          if (t2 === -1 || t2 === read.from) continue;
          const known =
            read.from !== INITIAL && (clock[read.from * k + session] as number) > (this.place[t2] as number);
          if (!known) this.must(t, read, t2, infer);
        }
      }
      clock[at + (this.session[t] as number)] = place + 1;
    }
    return undefined;
  }

  private writersBySession(): KeyWriters[][] {
    const found: KeyWriters[][] = this.table.keys.map(() => []);
    for (const [session, list] of this.sessions.entries()) {
      for (const t of list) {
        for (const key of this.written[t] as number[]) {
          const of = found[key] as KeyWriters[];
          const last = of.at(-1);
          if (last?.session === session) last.list.push(t);
          else of.push({ session, list: [t] });
        }
      }
    }
    return found;
  }

  private lastBelow(list: readonly number[], end: number): number {
    let low = 0;
    let high = list.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.place[list[middle] as number] as number) < end) low = middle + 1;
      else high = middle;
    }
    return low === 0 ? -1 : (list[low - 1] as number);
  }

  /** Yields the transactions that took effect, in a topological order of session order and reads-from. */
  private *causalOrder(): Generator<number, void> {
    const next = this.sessions.map(() => 0);
    const done = new Uint8Array(this.table.transactions.length);
    const waiting = new Map<number, number[]>();
    const ready = [...this.sessions.keys()];
    while (ready.length > 0) {
      const s = ready.pop() as number;
      const list = this.sessions[s] as number[];
      while ((next[s] as number) < list.length) {
        const t = list[next[s] as number] as number;
        const missing = (this.reads[t] as readonly ReadFrom[]).find(({ from }) => from !== INITIAL && done[from] === 0);
        if (missing !== undefined) {
          waiting.set(missing.from, [...(waiting.get(missing.from) ?? []), s]);
          break;
        }
        yield t;
        done[t] = 1;
        next[s]!++;
        ready.push(...(waiting.get(t) ?? []));
        waiting.delete(t);
      }
    }
  }
}

interface KeyWriters {
  readonly session: number;
  readonly list: number[];
}
