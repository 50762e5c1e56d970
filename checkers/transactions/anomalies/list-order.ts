import type { Value } from '../../../engine/history.js';
import { sameValue, showValue } from '../../values.js';
import type { Findings } from '../anomaly.js';
import { INITIAL, NOBODY } from '../dependencies.js';
import { atomOf, type Key, type Read, type Table, type Write } from '../table.js';
import { listOf, showRead } from '../transaction.js';

/** The version order of one list, taken from its longest read and compared with the other reads. */
export class ListOrder {
  /**
   * The appends in list order. An entry is undefined if the element is a duplicate, or if it was not written by a
   * transaction that took effect.
   */
  versions: readonly (Write | undefined)[] = [];
  /**
   * Appends that took effect but appear in no read. They come after all elements of the longest read, in an unknown
   * order.
   */
  unseen: readonly Write[] = [];
  private longest: Read | undefined;
  private readonly misfits = new Set<Read>();
  private readonly info: Key;
  /**
   * Marks the prefixes of the list that are intermediate versions. If the first n elements include some but not all of
   * a transaction's appends, entry n holds one of the included appends.
   */
  private partial: readonly (Write | undefined)[] = [];
  private looks = 0;

  constructor(
    private readonly table: Table,
    readonly key: number,
  ) {
    this.info = table.key(key);
    for (const read of this.info.reads) {
      if (this.longest === undefined || listOf(read.value).length > listOf(this.longest.value).length)
        this.longest = read;
    }
  }

  /**
   * Marks each append that some read returned, and reports reads that cannot be explained by any order of the appends.
   */
  observe(findings: Findings): void {
    if (this.longest === undefined) return;
    this.look(this.longest, findings);
    const list = listOf(this.longest.value);
    for (const read of this.info.reads) {
      if (isPrefix(listOf(read.value), list)) continue;
      this.misfits.add(read);
      this.look(read, findings);
      const longest = this.longest;
      findings.add(
        'incompatible-order',
        [longest.by, read.by],
        () =>
          `${this.table.nameOf(longest.by)} read ${this.name} = ${showRead(longest.value)} and ${this.table.nameOf(read.by)} read ${showRead(read.value)}, but neither is a prefix of the other`,
        { key: this.info.name },
      );
    }
  }

  private look(read: Read, findings: Findings): void {
    const reader = (): string => `${this.table.nameOf(read.by)} read ${this.name} = ${showRead(read.value)}`;
    const look = ++this.looks;
    for (const value of listOf(read.value)) {
      const write = this.info.writes.get(atomOf(value));
      if (write === undefined) {
        findings.add('garbage-read', [read.by], () => `${reader()}, but ${showValue(value)} was never appended`, {
          key: this.info.name,
        });
      } else if (write.look === look) {
        findings.add(
          'duplicate-append',
          [write.by, read.by],
          () => `${reader()}, but ${this.table.nameOf(write.by)} appended ${showValue(value)} only once`,
          { key: this.info.name },
        );
      } else {
        write.look = look;
        write.seen = true;
        this.table.see(write.by);
        this.checkOwnOrder(write, look, read, findings);
      }
    }
  }

  /** Checks that a transaction's appends appear in the list in program order. */
  private checkOwnOrder(write: Write, look: number, read: Read, findings: Findings): void {
    const { previous } = write;
    if (previous === undefined || previous.look === look) return;
    const { name, table } = this;
    findings.add(
      'incompatible-order',
      [write.by, read.by],
      () =>
        `${table.nameOf(read.by)} read ${name} = ${showRead(read.value)}, in which ${showValue(write.value)} is not preceded by ${showValue(previous.value)}, although ${table.nameOf(write.by)} appended that first`,
      { key: this.info.name },
    );
  }

  /**
   * Finalizes the version order once it is known which transactions took effect, and reports aborted and intermediate
   * reads.
   */
  settle(findings: Findings): void {
    const list = listOf(this.longest?.value ?? null);
    const all = list.map((value) => this.info.writes.get(atomOf(value)));
    this.versions = all.map((write, at) => {
      if (write === undefined || write.place !== -1 || !this.table.tookEffect(write.by)) return undefined;
      write.place = at;
      return write;
    });
    this.unseen = [...this.info.writes.values()].filter((w) => !w.seen && this.table.tookEffect(w.by));
    this.partial = partialLengths(all);
    this.findAborted(all, findings);
    for (const read of this.info.reads) this.findIntermediate(read, findings);
  }

  private findAborted(all: readonly (Write | undefined)[], findings: Findings): void {
    const at = all.findIndex((write) => write !== undefined && this.table.fates[write.by] === 'aborted');
    const aborted = all[at];
    if (aborted !== undefined) {
      const over = this.versions.find((write, i) => i > at && write !== undefined);
      if (over !== undefined) {
        findings.add(
          'dirty-update',
          [aborted.by, over.by],
          () =>
            `${this.table.nameOf(over.by)} appended ${showValue(over.value)} to ${this.name} on top of ${showValue(aborted.value)} from ${this.table.nameOf(aborted.by)}, which aborted`,
          { key: this.info.name },
        );
      }
    }
    for (const read of this.info.reads) {
      const dirty = this.misfits.has(read)
        ? this.abortedIn(read)
        : listOf(read.value).length > at
          ? aborted
          : undefined;
      if (dirty === undefined) continue;
      findings.add(
        'G1a',
        [dirty.by, read.by],
        () =>
          `${this.table.nameOf(read.by)} read ${this.name} = ${showRead(read.value)} with ${this.table.nameOf(dirty.by)}’s append of ${showValue(dirty.value)}, which was aborted`,
        { key: this.info.name },
      );
    }
  }

  private abortedIn(read: Read): Write | undefined {
    const writes = listOf(read.value).map((value) => this.info.writes.get(atomOf(value)));
    return writes.find((write) => write !== undefined && this.table.fates[write.by] === 'aborted');
  }

  private findIntermediate(read: Read, findings: Findings): void {
    const list = listOf(read.value);
    const partial = this.misfits.has(read)
      ? partialLengths(list.map((value) => this.info.writes.get(atomOf(value))))
      : this.partial;
    const write = partial[list.length];
    if (write === undefined || write.by === read.by) return;
    findings.add(
      'G1b',
      [write.by, read.by],
      () =>
        `${this.table.nameOf(read.by)} read ${this.name} = ${showRead(list)} with ${this.table.nameOf(write.by)}’s append of ${showValue(write.value)}, but without that transaction’s later appends`,
      { key: this.info.name },
    );
  }

  /** True if the read is a prefix of the longest read. */
  fits(read: Read): boolean {
    return !this.misfits.has(read);
  }

  /** Returns the last append in the read. Undefined if the list is empty or ends with the reader's own append. */
  writerRead(read: Read): Write | undefined {
    const list = listOf(read.value);
    if (this.misfits.has(read)) {
      const last = list.length === 0 ? undefined : this.info.writes.get(atomOf(list[list.length - 1] as Value));
      return last !== undefined && this.table.tookEffect(last.by) && last.by !== read.by ? last : undefined;
    }
    let at = list.length - 1;
    while (at >= 0 && this.versions[at] === undefined) at--;
    const last = this.versions[at];
    return last?.by === read.by ? undefined : last;
  }

  /** Returns the writer of the version that was read, ignoring the reader's own appends. */
  sourceOf(read: Read): number {
    const list = listOf(read.value);
    if (list.length === 0) return INITIAL;
    if (this.misfits.has(read)) return NOBODY;
    let at = list.length - 1;
    if (!read.external) while (at >= 0 && this.versions[at]?.by === read.by) at--;
    return at < 0 ? INITIAL : (this.versions[at]?.by ?? NOBODY);
  }

  /**
   * Returns the first append that the read missed. If the read returned the longest list, any of the appends that were
   * never read could have come next, so all of them are returned. The result is empty if the next append was made by
   * the reading transaction itself.
   */
  firstMissed(read: Read): readonly Write[] {
    if (this.misfits.has(read)) return [];
    const from = listOf(read.value).length;
    const partOf = this.writerRead(read)?.by;
    for (let at = from; at < this.versions.length; at++) {
      const next = this.versions[at];
      // If the read saw only some of a transaction's appends, skip the remaining ones. That case is reported as an
      // intermediate read (G1b), and does not create an anti-dependency.
      if (next === undefined || next.by === partOf) continue;
      return next.by === read.by ? [] : [next];
    }
    return this.unseen.filter((write) => write.by !== read.by && write.by !== partOf);
  }

  /** Returns the given transaction's append to this key if the read definitely missed it, or undefined. */
  misses(read: Read, by: number): Write | undefined {
    if (this.misfits.has(read)) return undefined;
    const own = (this.table.writesOf[by] as Write[]).find((write) => write.key === this.key);
    if (own === undefined) return undefined;
    if (!own.seen) return own;
    return own.place >= listOf(read.value).length ? own : undefined;
  }

  private get name(): string {
    return showValue(this.info.name);
  }
}

function isPrefix(short: readonly Value[], long: readonly Value[]): boolean {
  for (let i = 0; i < short.length; i++) {
    const [a, b] = [short[i] as Value, long[i] as Value];
    if (a !== b && !sameValue(a, b)) return false;
  }
  return true;
}

/**
 * Finds the prefixes of a list that are intermediate versions. For example, if T1 appends 1 and then 2, the prefix [1]
 * is intermediate, so entry 1 of the result is the append of 1.
 */
function partialLengths(all: readonly (Write | undefined)[]): (Write | undefined)[] {
  const partial: (Write | undefined)[] = [];
  if (all.every((write) => write === undefined || write.final)) return partial;
  const finals = new Map<number, number>();
  for (const [at, write] of all.entries()) if (write?.final === true) finals.set(write.by, at);
  let marked = 0;
  for (const [at, write] of all.entries()) {
    if (write === undefined || write.final) continue;
    const until = finals.get(write.by) ?? all.length;
    for (let length = Math.max(at + 1, marked + 1); length <= until; length++) partial[length] = write;
    marked = Math.max(marked, until);
  }
  return partial;
}
