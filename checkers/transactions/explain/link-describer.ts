import { PROCESS, REALTIME, RW, WR, WW } from '../../graph/edges.js';
import { sameValue, showValue } from '../../values.js';
import type { Analysis } from '../analysis.js';
import type { CycleStep } from '../anomaly.js';
import { explainAppendOrder } from './append-order.js';
import type { Link } from './order-proof.js';
import type { Table } from '../table.js';
import { showRead, type MicroOperation, type Transaction } from '../transaction.js';

/**
 * Describes the steps (links) of an `OrderProof`. The proof is about a sub-history, but the descriptions use the values
 * of the original transactions.
 */
export class LinkDescriber {
  private readonly part: Table;

  /**
   * @param analysis the analysis of the sub-history.
   * @param kept maps each transaction of the sub-history to its index in the full history.
   */
  constructor(
    private readonly whole: Table,
    private readonly analysis: Analysis,
    private readonly kept: readonly number[],
  ) {
    this.part = analysis.table;
  }

  stepOf(link: Link): CycleStep {
    const common = { from: this.idOf(link.from), to: this.idOf(link.to), says: this.says(link) };
    if (link.kind === PROCESS) return { ...common, type: 'process' };
    if (link.kind === REALTIME) return { ...common, type: 'realtime' };
    const type = link.kind === WR ? 'wr' : link.kind === RW ? 'rw' : 'ww';
    return { ...common, type, key: this.part.key(link.key).name };
  }

  /** Describes an assumption, such as `T0 committed before T2`. */
  assumed({ from, to }: Link): string {
    return `${this.nameOf(from)} committed before ${this.nameOf(to)}`;
  }

  /** Returns all transactions that appear in a cycle, or in the justification of one of its links. */
  involvedIn(links: readonly Link[]): number[] {
    const found = new Set<number>();
    const add = (link: Link): void => {
      found.add(this.kept[link.from] as number).add(this.kept[link.to] as number);
      if (link.why !== 'assumed') link.why.forEach(add);
    };
    links.forEach(add);
    return [...found];
  }

  private says(link: Link): string {
    const { from, to, kind, why } = link;
    const [a, b] = [this.nameOf(from), this.nameOf(to)];
    if (kind === PROCESS) return `process ${this.transaction(from).process} ran ${a} before ${b}`;
    if (kind === REALTIME) return `${a} completed before ${b} began`;
    if (kind === WR) return `${this.read(to, link)} with ${a}’s ${this.wrote(from, link)}`;
    if (kind === WW && why.length === 0) return this.versionOrder(link);
    const reasons = why === 'assumed' ? [] : why.filter((one) => one.why !== 'assumed').map((one) => this.says(one));
    const assumption = why === 'assumed' ? ', as assumed' : '';
    const because = reasons.length === 0 ? assumption : `: ${reasons.join('; and ')}`;
    if (kind === RW) return `${this.read(from, link)} without ${b}’s ${this.wrote(to, link)}${because}`;
    return `${a}’s ${this.wrote(from, link)} to ${this.keyOf(link)} preceded ${b}’s ${this.wrote(to, link)}${because}`;
  }

  /** Explains an order of two writes that the history shows directly. */
  private versionOrder({ from, to, key }: Link): string {
    if (this.analysis.kind === 'rw-register') return this.analysis.dependencies.explain(from, to, WW, key);
    // The lists of the sub-history lack the appends of the other transactions.
    const { name } = this.part.key(key);
    const wholeKey = this.whole.keys.findIndex((one) => sameValue(one.name, name));
    return explainAppendOrder(this.whole, this.kept[from] as number, this.kept[to] as number, wholeKey) as string;
  }

  private read(t: number, link: Link): string {
    const read = this.operationsOn(t, link).find(({ f }) => f === 'r');
    return `${this.nameOf(t)} read ${this.keyOf(link)} = ${showRead(read?.recorded ?? read?.value ?? null)}`;
  }

  private wrote(t: number, link: Link): string {
    const write = this.operationsOn(t, link).findLast(({ f }) => f !== 'r');
    return `${write?.f === 'append' ? 'append' : 'write'} of ${showValue(write?.value)}`;
  }

  private operationsOn(t: number, { key }: Link): readonly MicroOperation[] {
    const { name } = this.part.key(key);
    return this.transaction(t).operations.filter((one) => sameValue(one.key, name));
  }

  private keyOf({ key }: Link): string {
    return showValue(this.part.key(key).name);
  }

  private nameOf(t: number): string {
    return this.whole.nameOf(this.kept[t] as number);
  }

  private idOf(t: number): number {
    return this.transaction(t).id;
  }

  private transaction(t: number): Transaction {
    return this.whole.transaction(this.kept[t] as number);
  }
}
