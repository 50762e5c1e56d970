import type { Value } from '../../../engine/history.js';
import { sameValue, showValue } from '../../values.js';
import type { Findings } from '../anomaly.js';
import { INITIAL, NOBODY, type Dependencies, type ReadsFrom } from '../dependencies.js';
import { RW, WR, WW, type EdgeList } from '../../graph/edges.js';
import { RegisterVersions } from './register-versions.js';
import { atomOf, type Read, type Table, type Write } from '../table.js';

export interface RegisterOptions {
  /** Assume that each key is linearizable, so that real time also orders its versions. */
  readonly linearizableKeys: boolean;
}

const ASSUMPTIONS: readonly string[] = [
  'every key starts with its initial value (null by default), and that version precedes all others',
  'if a transaction reads a key and then writes it, its version follows the one it read',
];

const LINEARIZABLE_KEYS = 'every key is linearizable, so its versions are ordered by real time';

/**
 * Finds the register anomalies that can be detected without a graph, and adds the edges implied by the known version
 * order. A register does not reveal which value a write replaced, so this order is partial and fewer anomalies are
 * detected than with lists (Kingsbury and Alvaro, VLDB 2020, section 5).
 */
export function analyseRegisters(
  table: Table,
  edges: EdgeList,
  findings: Findings,
  options: RegisterOptions,
): Dependencies {
  seeWriters(table);
  const versions = new RegisterVersions(table, options.linearizableKeys, findings);
  for (const { reads } of table.keys) {
    for (const read of reads) findBadRead(table, read, findings);
    findLostUpdates(table, reads, findings);
  }
  for (const key of table.keys.keys()) addEdges(table, versions, key, edges);
  for (const t of table.transactions.keys()) findFractured(table, versions, t, findings);
  for (const t of table.returning) findInternal(table, t, findings);
  return {
    ...readsFrom(table),
    addVersions: (known) => {
      // Unless keys are linearizable, the order of two versions is known only when a transaction reads one and writes
      // the other. The wr edge already expresses that order, so there is nothing to add.
      if (!options.linearizableKeys) return;
      for (const key of table.keys.keys()) {
        for (const [from, to] of versions.successions(key)) if (from !== undefined) known.add(from.by, to.by, WW, key);
      }
    },
    explain: (from, to, kind, key) => explainEdge(table, versions, from, to, kind, key),
    assumptions: options.linearizableKeys ? [...ASSUMPTIONS, LINEARIZABLE_KEYS] : ASSUMPTIONS,
  };
}

/** Marks indeterminate transactions as having taken effect if one of their writes was read. */
function seeWriters(table: Table): void {
  for (const { reads, writes } of table.keys) {
    for (const read of reads) {
      const write = writes.get(atomOf(read.value));
      if (write !== undefined) table.see(write.by);
    }
  }
}

function readsFrom(table: Table): Omit<ReadsFrom, 'explain'> {
  return {
    sourceOf(read) {
      if (!read.external && isOwn(table, read)) return NOBODY;
      if (read.value === null) return INITIAL;
      const write = writeOf(table, read);
      return write !== undefined && write.by !== read.by && table.tookEffect(write.by) ? write.by : NOBODY;
    },
    // A register does not reveal which value a write replaced.
    addVersions: () => undefined,
  };
}

/** True if the read returned the transaction's own latest write. */
function isOwn(table: Table, read: Read): boolean {
  const own = (table.writesOf[read.by] as Write[]).findLast((w) => w.key === read.key && w.step < read.step);
  return own !== undefined && sameValue(own.value, read.value);
}

function writeOf(table: Table, read: Read): Write | undefined {
  return table.key(read.key).writes.get(atomOf(read.value));
}

function says(table: Table, read: Read): string {
  return `${table.nameOf(read.by)} read ${showValue(table.key(read.key).name)} = ${showValue(table.recorded(read))}`;
}

function findBadRead(table: Table, read: Read, findings: Findings): void {
  if (read.value === null) return;
  const key = table.key(read.key).name;
  const write = writeOf(table, read);
  if (write === undefined) {
    findings.add('garbage-read', [read.by], () => `${says(table, read)}, which was never written`, { key });
    return;
  }
  const writer = table.nameOf(write.by);
  const involved = [write.by, read.by];
  if (write.by === read.by) {
    if (write.step > read.step) {
      findings.add('future-read', [read.by], () => `${says(table, read)} before writing that value itself`, { key });
    }
    return;
  }
  if (table.fates[write.by] === 'aborted') {
    findings.add('G1a', involved, () => `${says(table, read)}, written by ${writer}, which aborted`, { key });
    const over = (table.writesOf[read.by] as Write[]).find((w) => w.key === read.key && w.final && w.step > read.step);
    if (over === undefined || !read.external) return;
    const value = showValue(over.value);
    findings.add(
      'dirty-update',
      involved,
      () => `${says(table, read)} from the aborted ${writer}, and overwrote it with ${value}`,
      { key },
    );
  } else if (!write.final) {
    findings.add('G1b', involved, () => `${says(table, read)}, an intermediate value that ${writer} itself overwrote`, {
      key,
    });
  }
}

function addEdges(table: Table, versions: RegisterVersions, key: number, edges: EdgeList): void {
  for (const [from, to] of versions.successions(key)) {
    if (from !== undefined) edges.add(from.by, to.by, WW, key);
    for (const read of versions.readersOf(key, from)) {
      if (edges.truncated) return;
      edges.add(read.by, to.by, RW, key);
    }
  }
  for (const read of table.key(key).reads) {
    const write = writeOf(table, read);
    if (read.external && write !== undefined && table.tookEffect(write.by)) edges.add(write.by, read.by, WR, key);
  }
}

function findLostUpdates(table: Table, reads: readonly Read[], findings: Findings): void {
  const firsts = new Map<unknown, Read>();
  for (const read of reads) {
    if (!read.external) continue;
    const own = (table.writesOf[read.by] as Write[]).some((write) => write.key === read.key);
    if (!own || writeOf(table, read)?.by === read.by) continue;
    const first = firsts.get(atomOf(read.value));
    if (first === undefined) firsts.set(atomOf(read.value), read);
    else if (first.by !== read.by) {
      findings.add(
        'lost-update',
        [first.by, read.by],
        () =>
          `${table.nameOf(first.by)} and ${table.nameOf(read.by)} both read ${showValue(table.key(read.key).name)} = ${showValue(table.recorded(read))} and then wrote that key, so one of the updates was lost`,
        { key: table.key(read.key).name },
      );
    }
  }
}

function findFractured(table: Table, versions: RegisterVersions, t: number, findings: Findings): void {
  const reads = (table.readsOf[t] as Read[]).filter((read) => read.external);
  if (reads.length < 2) return;
  for (const seen of reads) {
    const writer = writeOf(table, seen)?.by;
    if (writer === undefined || writer === t || !table.tookEffect(writer)) continue;
    for (const missing of reads) {
      if (missing.key === seen.key) continue;
      const missed = (table.writesOf[writer] as Write[]).find((w) => w.key === missing.key && w.final);
      if (missed === undefined || !versions.isBefore(missing, missed)) continue;
      const later = missing.step > seen.step;
      const name = showValue(table.key(missing.key).name);
      findings.add(
        'fractured-read',
        [writer, t],
        () =>
          `${says(table, seen)} from ${table.nameOf(writer)}, but ${name} = ${showValue(table.recorded(missing))}, which is older than that transaction’s write of ${showValue(missed.value)}`,
        { key: table.key(missing.key).name, refutes: later ? ['monotonic-atomic-view'] : ['read-atomic'] },
      );
    }
  }
}

/**
 * Checks internal consistency: after its first access to a key, a transaction must read the value it last read or
 * wrote.
 */
function findInternal(table: Table, t: number, findings: Findings): void {
  const known = new Map<number, { value: Value; recorded: Value; own: boolean }>();
  const steps = [...(table.writesOf[t] as Write[]), ...(table.readsOf[t] as Read[])].sort((a, b) => a.step - b.step);
  for (const step of steps) {
    const read = 'external' in step ? step : undefined;
    const before = known.get(step.key);
    if (read !== undefined && before !== undefined && !sameValue(before.value, read.value)) {
      findings.add(
        'internal',
        [t],
        () => `${says(table, read)}, but its own earlier steps imply ${showValue(before.recorded)}`,
        { key: table.key(read.key).name, ...(!before.own && { phenomena: [before.recorded === null ? 'P3' : 'P2'] }) },
      );
    }
    known.set(step.key, { value: step.value, recorded: table.recorded(step), own: read === undefined });
  }
}

function explainEdge(
  table: Table,
  versions: RegisterVersions,
  from: number,
  to: number,
  kind: number,
  key: number,
): string {
  if (kind === WR) return explainRead(table, from, to, key);
  const name = showValue(table.key(key).name);
  const [a, b] = [table.nameOf(from), table.nameOf(to)];
  for (const [first, second, why] of versions.successions(key)) {
    if (second.by !== to) continue;
    const value = showValue(second.value);
    if (kind === WW && first?.by === from)
      return `${b} wrote ${name} = ${value} after ${a}’s ${showValue(first.value)}: ${why(first, second)}`;
    if (kind !== RW) continue;
    const read = versions.readersOf(key, first).find((r) => r.by === from);
    if (read !== undefined)
      return `${a} read ${name} = ${showValue(table.recorded(read))} without ${b}’s write of ${value}: ${why(first, second)}`;
  }
  return `${a} precedes ${b} on key ${name}`;
}

function explainRead(table: Table, from: number, to: number, key: number): string {
  const read = (table.readsOf[to] as Read[]).find((r) => r.key === key && writeOf(table, r)?.by === from) as Read;
  return `${says(table, read)}, which ${table.nameOf(from)} wrote`;
}
