import type { BudgetMeter, Exhausted } from '../../budget.js';
import { EdgeList, NODE_BYTES, PROCESS, RW, WR, WW } from '../../graph/edges.js';
import { cameBefore } from './causal.js';
import { CLOCK_ENTRIES_PER_STEP } from '../causal-order.js';
import { findCycle, type Finding, type PatternName, type FindingResult } from '../finding.js';
import { lastBelow } from '../client-history.js';
import { INITIAL, type RegisterHistory } from './register-history.js';

/**
 * A view is a subset of the operations that must have one consistent order. Each read in `judged` must return the
 * latest write in that order.
 */
export interface View {
  /** The view's operations for each client, in session order. */
  readonly chains: readonly (readonly number[])[];
  readonly judged: readonly number[];
  /**
   * Whether to also order each read before the writes that overwrite its value. This is needed when reads of several
   * clients are checked.
   */
  readonly readsBeforeOverwrites: boolean;
  readonly cycle: PatternName;
  readonly initial: PatternName;
}

/**
 * Derives the ordering constraints implied by a view's reads, repeating until no new ones appear. This is the
 * happened-before relation hb_o of Bouajjani et al., POPL 2017; see also Zennou, Bouajjani, Enea and Erradi, *Gradual
 * Consistency Checking*, CAV 2019. The rule is that if write w precedes a read of the same key that returns w′, then w
 * precedes w′. The view is invalid if the constraints form a cycle, or if a read returns the initial value after a
 * write.
 */
export class Saturation {
  private readonly edges: EdgeList;
  private readonly members: number[];
  private readonly k: number;
  /**
   * Vector clocks: `clock[i × k + s]` is the length of the prefix of client s's session that precedes or equals
   * operation i.
   */
  clock: Int32Array = new Int32Array(0);
  private readonly present: Uint8Array;
  private readonly comparisons: number;

  constructor(
    private readonly history: RegisterHistory,
    private readonly view: View,
    private readonly meter: BudgetMeter,
  ) {
    this.edges = new EdgeList(meter.memory);
    this.k = history.sessions.length;
    this.members = view.chains.flat();
    this.present = new Uint8Array(history.size);
    for (const i of this.members) this.present[i] = 1;
    const compared = view.readsBeforeOverwrites ? this.members : view.judged;
    this.comparisons = compared.reduce((sum, i) => sum + history.writersOf(history.key[i] as number).length, 0);
    for (const chain of view.chains) {
      for (let n = 1; n < chain.length; n++) this.edges.add(chain[n - 1] as number, chain[n] as number, PROCESS, -1);
    }
    for (const i of this.members) {
      const source = history.from[i] as number;
      if (history.writes[i] === 0 && source >= 0) this.edges.add(source, i, WR, -1);
    }
  }

  /** Derives constraints until no new ones appear. Returns undefined if they contain no violation. */
  run(): FindingResult {
    const { history, meter } = this;
    const missing = meter.take(history.size, history.size * (4 * this.k + NODE_BYTES));
    if (missing !== undefined) return missing;
    for (let before = -1; before !== this.edges.size;) {
      before = this.edges.size;
      const exceeded = meter.take(this.roundSteps());
      if (exceeded !== undefined) return exceeded;
      if (this.edges.truncated) return 'memory';
      if (!this.count()) return this.cycle();
      const found = this.derive();
      if (found !== undefined) return found;
    }
    return undefined;
  }

  /**
   * The cost of one round, which visits each edge and operation once and compares each operation with every client that
   * wrote its key.
   */
  private roundSteps(): number {
    return this.comparisons + this.members.length + Math.ceil(this.k / CLOCK_ENTRIES_PER_STEP) * this.edges.size;
  }

  /** Returns the ordering constraints derived so far. */
  graph(): ReturnType<EdgeList['graph']> {
    return this.edges.graph(this.history.size);
  }

  private cycle(): Finding | Exhausted {
    const { history, view } = this;
    const says = (kind: number, from: number, to: number, because: number): string => {
      if (kind === RW)
        return `${history.client(from)}'s ${history.text(from)} precedes ${history.text(to)}, which overwrote the value it read`;
      return cameBefore(history, from, to, because);
    };
    return findCycle(history, this.edges, history.size, view.cycle, this.meter, says) ?? 'steps';
  }

  /** Propagates vector clocks along the edges. Returns false if there is a cycle. */
  private count(): boolean {
    const { k, members } = this;
    const graph = this.edges.graph(this.history.size);
    const missing = new Int32Array(this.history.size);
    for (const i of members) {
      for (let at = graph.start[i] as number; at < (graph.start[i + 1] as number); at++)
        missing[graph.to[at] as number]!++;
    }
    this.clock = new Int32Array(this.history.size * k);
    const ready = members.filter((i) => missing[i] === 0);
    let done = 0;
    while (ready.length > 0) {
      const i = ready.pop() as number;
      done++;
      const s = this.history.session[i] as number;
      this.clock[i * k + s] = (this.history.position[i] as number) + 1;
      for (let at = graph.start[i] as number; at < (graph.start[i + 1] as number); at++) {
        const to = graph.to[at] as number;
        for (let other = 0; other < k; other++) {
          const seen = this.clock[i * k + other] as number;
          if (seen > (this.clock[to * k + other] as number)) this.clock[to * k + other] = seen;
        }
        if (--missing[to]! === 0) ready.push(to);
      }
    }
    return done === members.length;
  }

  private before(a: number, b: number): boolean {
    return (
      (this.clock[b * this.k + (this.history.session[a] as number)] as number) > (this.history.position[a] as number)
    );
  }

  private derive(): Finding | undefined {
    const { history, view, k } = this;
    for (const read of view.judged) {
      const source = history.from[read] as number;
      for (const list of history.writersOf(history.key[read] as number)) {
        const s = history.session[list[0] as number] as number;
        const write = this.lastPresent(list, this.clock[read * k + s] as number);
        if (write === -1 || write === source) continue;
        if (source === INITIAL) {
          const says = `${history.client(read)}'s ${history.text(read)} returned the initial value, although ${history.text(write)} precedes it`;
          return { pattern: view.initial, says, involved: [write, read], steps: [] };
        }
        if (!this.before(write, source)) this.edges.add(write, source, WW, read);
      }
    }
    if (view.readsBeforeOverwrites) this.deriveOverwrites();
    return undefined;
  }

  private lastPresent(list: readonly number[], end: number): number {
    const write = lastBelow(this.history, list, end);
    return write !== -1 && this.present[write] === 1 ? write : -1;
  }

  /**
   * If write w precedes write w′ of the same key, every read that returned w must also precede w′. This method adds
   * such an edge from each client's last read of w.
   */
  private deriveOverwrites(): void {
    const { history, k } = this;
    const readers = this.lastReaders();
    for (const write of this.members) {
      if (history.writes[write] === 0) continue;
      for (const reader of readers.initial[history.key[write] as number] ?? []) {
        if (!this.before(reader, write)) this.edges.add(reader, write, RW, reader);
      }
      for (const list of history.writersOf(history.key[write] as number)) {
        const s = history.session[list[0] as number] as number;
        const own = s === history.session[write];
        const end = own ? (history.position[write] as number) : (this.clock[write * k + s] as number);
        const earlier = lastBelow(history, list, end);
        if (earlier === -1) continue;
        for (const reader of readers.of.get(earlier) ?? []) {
          if (!this.before(reader, write)) this.edges.add(reader, write, RW, reader);
        }
      }
    }
  }

  private readonly readersFound: { of: Map<number, number[]>; initial: number[][] }[] = [];

  private lastReaders(): { of: Map<number, number[]>; initial: number[][] } {
    const known = this.readersFound[0];
    if (known !== undefined) return known;
    const { history } = this;
    const of = new Map<number, number[]>();
    const initial: number[][] = history.keys.map(() => []);
    for (const chain of this.view.chains) {
      const last = new Map<string, number>();
      for (const i of chain) {
        if (history.writes[i] === 0) last.set(`${history.key[i] as number} ${history.from[i] as number}`, i);
      }
      for (const i of last.values()) {
        const source = history.from[i] as number;
        if (source < 0) (initial[history.key[i] as number] as number[]).push(i);
        else of.set(source, [...(of.get(source) ?? []), i]);
      }
    }
    const found = { of, initial };
    this.readersFound.push(found);
    return found;
  }
}
