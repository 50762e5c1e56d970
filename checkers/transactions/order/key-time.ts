import type { Accesses } from '../accesses.js';
import { INITIAL } from '../dependencies.js';
import type { Table } from '../table.js';

/**
 * A constraint that transaction `from` commits before transaction `to`. It is derived from two transactions that both
 * accessed `key`, where the first (`returned`) completed before the second (`called`) began.
 */
export interface KeyTime {
  readonly from: number;
  readonly to: number;
  readonly key: number;
  readonly returned: number;
  readonly called: number;
}

/**
 * True if two transactions access a common key in a way that determines their order. Two reads of the same version do
 * not determine an order.
 */
export function meetAtKey({ reads, written }: Accesses, a: number, b: number): boolean {
  const [readsOfA, readsOfB] = [reads[a] ?? [], reads[b] ?? []];
  const [writtenByA, writtenByB] = [written[a] ?? [], written[b] ?? []];
  return (
    writtenByA.some((key) => writtenByB.includes(key) || readsOfB.some((read) => read.key === key)) ||
    readsOfA.some(
      ({ key, from }) => writtenByB.includes(key) || readsOfB.some((read) => read.key === key && read.from !== from),
    )
  );
}

/**
 * One transaction's access to a key. `found` is the version before the access, and `left` is the version after it. Each
 * version is identified by the transaction that wrote it.
 */
interface Use {
  readonly t: number;
  readonly found: number;
  readonly left: number;
}

/**
 * Derives commit-order constraints for linearizable keys. If T1 completed before T2 began, T2 cannot see a version
 * older than the one that T1 last read or wrote. Only the most recently completed predecessors of T2 need a constraint,
 * because the rest follow by transitivity.
 */
export function timeOfKeys(table: Table, accesses: Accesses): KeyTime[] {
  const uses: Use[][] = table.keys.map(() => []);
  for (const t of table.transactions.keys()) {
    const written = accesses.written[t] as readonly number[];
    const reads = accesses.reads[t] as (typeof accesses.reads)[number];
    for (const key of written) {
      const from = reads.find((read) => read.key === key)?.from ?? t;
      (uses[key] as Use[]).push({ t, found: from, left: t });
    }
    for (const { key, from } of reads) {
      if (!written.includes(key)) (uses[key] as Use[]).push({ t, found: from, left: from });
    }
  }
  return uses.flatMap((of, key) => pairsOf(table, key, of));
}

function pairsOf(table: Table, key: number, uses: readonly Use[]): KeyTime[] {
  const returned = uses.filter(({ t }) => table.transaction(t).return !== Infinity);
  returned.sort((a, b) => table.transaction(a.t).return - table.transaction(b.t).return);
  const pairs: KeyTime[] = [];
  const before = new Map<Use, readonly Use[]>();
  let latest: readonly Use[] = [];
  let next = 0;
  for (const use of uses) {
    const { call } = table.transaction(use.t);
    for (; next < returned.length; next++) {
      const one = returned[next] as Use;
      if (table.transaction(one.t).return >= call) break;
      const old = before.get(one) ?? [];
      latest = [...latest.filter((other) => !old.includes(other)), one];
    }
    before.set(use, latest);
    for (const one of latest) {
      const isSame = one.left === use.found;
      // Two cases contradict real time. Either this transaction read the initial value although its predecessor saw a
      // write, or the predecessor read a version that this transaction had not written yet. In both cases, add an edge
      // that closes a cycle.
      const isBack = use.found === INITIAL || (isSame && use.found === use.t);
      if (one.left === INITIAL || (isSame && !isBack)) continue;
      const [from, to] = isBack ? [one.t, use.t] : [one.left, use.found];
      pairs.push({ from, to, key, returned: one.t, called: use.t });
    }
  }
  return pairs;
}
