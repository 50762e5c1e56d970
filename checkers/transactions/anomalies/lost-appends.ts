import { showValue } from '../../values.js';
import { LOST_APPEND, type CycleStep, type Findings } from '../anomaly.js';
import { appendsIn, citeRead } from '../explain/append-order.js';
import type { Read, Table, Write } from '../table.js';

/** An acknowledged append that a list has gone on without. */
export interface LostAppend {
  readonly lost: Write;
  /** A read that lacks the append, as do all reads after it. */
  readonly read: Read;
  /** An append in that read that began after the acknowledgement, so the read is not merely stale. */
  readonly later: Write;
}

/** Returns the first lost append of each list that has one. */
export function findLostAppends(table: Table): LostAppend[] {
  return table.keys.flatMap((_, key) => firstLostAppend(table, key) ?? []);
}

function firstLostAppend(table: Table, key: number): LostAppend | undefined {
  // Both are in the order of their invocations.
  const { reads, writes } = table.key(key);
  const last = reads.at(-1);
  if (last === undefined) return undefined;
  const returnOf = ({ by }: Read | Write): number => table.transaction(by).return;
  const callOf = ({ by }: Read | Write): number => table.transaction(by).call;
  const final = reads.filter((read) => returnOf(read) > callOf(last));
  const kept = new Set(final.flatMap((read) => appendsIn(table, read)));
  let lost: Write | undefined;
  for (const write of writes.values()) {
    const isMissing = table.fates[write.by] === 'committed' && !kept.has(write);
    if (isMissing && (lost === undefined || returnOf(write) < returnOf(lost))) lost = write;
  }
  if (lost === undefined) return undefined;
  const acknowledged = returnOf(lost);
  const laterIn = (read: Read): Write | undefined =>
    appendsIn(table, read).find((write) => write && table.tookEffect(write.by) && callOf(write) > acknowledged);
  if (laterIn(last) === undefined) return undefined;
  const lastSeen = reads.findLastIndex((read) => appendsIn(table, read).includes(lost));
  const read = reads.find((one, i) => i > lastSeen && callOf(one) > acknowledged && laterIn(one) !== undefined);
  return read && { lost, read, later: laterIn(read) as Write };
}

/**
 * Reports a lost append as a cycle of two writers. The lost one completed before the later one began, but the read
 * places it after that one, if anywhere.
 */
export function reportLostAppend(table: Table, { lost, read, later }: LostAppend, findings: Findings): void {
  const { name } = table.key(lost.key);
  const writer = table.nameOf(lost.by);
  const successor = table.nameOf(later.by);
  const value = showValue(lost.value);
  const cited = citeRead(table, read, [appendsIn(table, read).indexOf(later)]);
  const evidence = `${cited}, which lacks ${value} but has ${successor}’s later ${showValue(later.value)}`;
  const from = table.transaction(lost.by).id;
  const to = table.transaction(later.by).id;
  const cycle: CycleStep[] = [
    { from, to, type: 'realtime', says: `${writer} completed before ${successor} began` },
    { from: to, to: from, type: 'ww', key: name, says: evidence },
  ];
  // Read uncommitted lets a read show a transaction whose outcome is unknown, even if it has aborted.
  const level = table.fates[later.by] === 'committed' ? 'strong-read-uncommitted' : 'strong-read-committed';
  findings.add(
    'G0-realtime',
    [lost.by, later.by, read.by],
    () => `${writer}’s append of ${value} to ${showValue(name)} was acknowledged; then ${evidence}`,
    { key: name, cycle, alias: LOST_APPEND, refutes: [level] },
  );
}
