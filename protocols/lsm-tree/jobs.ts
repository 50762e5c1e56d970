import { ms } from '../../engine/index.js';
import { copySessions } from '../parts/sessions.js';
import { planCompaction, type Plan } from './compaction.js';
import type { Job, Levels, Store } from './shape.js';
import { buildTable, copyEntry, copyLevels, describeTable, sortedByKey } from './tables.js';
import { resumeUpdates } from './writes.js';

/*
 * Flushes and compactions run in the background, one at a time. Each writes its tables, one per step, then replaces the
 * manifest, and then deletes the files that are no longer needed. A crash can come between any two steps. Until the
 * manifest is replaced, the old files are complete and the new ones are ignored. Afterwards, the reverse is true.
 */

/** Starts a job if none is running. Compactions come first, so that a slow disk stalls writes instead of reads. */
export function startJob(node: Store): void {
  const { durable, volatile } = node;
  if (volatile.job !== null) return;
  const levels = copyLevels(durable.manifest.levels);
  const compaction = planCompaction(node, levels);
  if (compaction !== null) {
    node.mark('compaction-started', { tables: compaction.inputs.map(({ number }) => number) });
    begin(node, 'compaction', levels, compaction);
  } else if (volatile.frozen !== null) {
    node.mark('flush-started');
    const entries = sortedByKey(volatile.frozen.entries.values()).map(copyEntry);
    begin(node, 'flush', levels, { inputs: [], outputs: [entries], level: 0 });
  }
}

function begin(node: Store, kind: Job['kind'], before: Levels, { inputs, outputs, level }: Plan): void {
  const { nextTable } = node.durable.manifest;
  const unwritten = outputs.filter((entries) => entries.length > 0);
  const added = unwritten.map((entries, i) => describeTable(nextTable + i, entries));
  const levels = before.map((tables) => tables.filter((table) => !inputs.includes(table)));
  levels[level] = [...added, ...(levels[level] ?? [])];
  node.volatile.job = { kind, unwritten, levels, nextTable: nextTable + unwritten.length, isInstalled: false };
  scheduleStep(node, node.volatile.job);
}

/** Writing a table takes time in proportion to its size. Each other step takes as long as one entry. */
function scheduleStep(node: Store, { unwritten }: Job): void {
  node.setTimer('step', ms(node.options.entryWriteMs * (unwritten[0]?.length ?? 1)));
}

export function onStep(node: Store): void {
  const { volatile } = node;
  const job = volatile.job!;
  if (job.isInstalled) {
    deleteObsoleteFiles(node);
    if (job.kind === 'flush' && node.bug('deletes-whole-log')) node.durable.log = [];
    node.mark(job.kind === 'flush' ? 'flushed' : 'compacted');
    volatile.job = null;
    return startJob(node);
  }
  if (job.unwritten.length > 0) writeTable(node, job);
  else installManifest(node, job);
  scheduleStep(node, job);
}

function writeTable(node: Store, job: Job): void {
  const { durable, volatile } = node;
  const number = job.nextTable - job.unwritten.length;
  const table = buildTable(number, job.unwritten.shift()!.map(copyEntry), node.options.bloomBitsPerKey);
  volatile.counters.entriesWritten += table.entries.length;
  durable.tables.push(table);
  node.mark(job.kind === 'flush' ? 'flush-wrote-table' : 'compaction-wrote-table', { table: number });
  if (job.kind === 'flush' && node.bug('deletes-log-before-manifest')) deleteLog(node, volatile.frozen!.sequence);
}

function installManifest(node: Store, job: Job): void {
  const { manifest } = node.durable;
  const { volatile } = node;
  manifest.levels = copyLevels(job.levels);
  manifest.nextTable = job.nextTable;
  job.isInstalled = true;
  node.mark(job.kind === 'flush' ? 'flush-installed' : 'compaction-installed');
  if (job.kind === 'compaction') return;
  manifest.flushedSequence = volatile.frozen!.sequence;
  manifest.sessions = copySessions(volatile.frozen!.sessions);
  volatile.frozen = null;
  resumeUpdates(node);
}

/** Deletes the tables that the manifest does not list, and the log records that its tables have replaced. */
export function deleteObsoleteFiles(node: Store): void {
  const { durable } = node;
  const live = new Set<number>();
  for (const level of durable.manifest.levels) for (const { number } of level) live.add(number);
  if (durable.tables.length > live.size) durable.tables = durable.tables.filter(({ number }) => live.has(number));
  deleteLog(node, durable.manifest.flushedSequence);
}

function deleteLog({ durable }: Store, upTo: number): void {
  const count = durable.log.findLastIndex(({ sequence }) => sequence <= upTo) + 1;
  if (count > 0) durable.log.splice(0, count);
}
