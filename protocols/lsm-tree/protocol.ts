import { defineProtocol, type RequestRef, type Session } from '../../engine/index.js';
import { commandHandlers, keyValueRequests, linearizableKeyValue, type KeyValueCommand } from '../parts/key-value.js';
import { COUNT_FROM_0, COUNT_FROM_1, POSITIVE } from '../parts/option-rules.js';
import { invariants } from './invariants.js';
import { onStep, startJob } from './jobs.js';
import { lookUp } from './reads.js';
import { recover } from './recovery.js';
import type { LsmTree, Store } from './shape.js';
import { onUpdate } from './writes.js';

export type { LsmTree } from './shape.js';

/** A key-value store on one disk, organized as a log-structured merge tree. Writing null deletes a key. */
export const lsmTree = defineProtocol<LsmTree>({
  name: 'lsm-tree',
  source: "O'Neil, Cheng, Gawlick, O'Neil 1996; LevelDB's implementation notes",
  summary: 'A storage engine with a write-ahead log, SSTables, Bloom filters, and leveled or size-tiered compaction.',
  faultModel: { disk: true, permanent: false },
  options: {
    compaction: 'leveled',
    memtableSize: 8,
    sizeRatio: 4,
    bloomBitsPerKey: 10,
    entryWriteMs: 0.1,
    stalledMax: 100,
    sessionsMax: 1_000,
  },
  validOptions: {
    compaction: ['leveled', 'size-tiered'],
    memtableSize: COUNT_FROM_1,
    sizeRatio: { min: 2, integer: true },
    bloomBitsPerKey: { min: 0, max: 64, integer: true },
    entryWriteMs: POSITIVE,
    stalledMax: COUNT_FROM_0,
    sessionsMax: COUNT_FROM_0,
  },
  optionsToTry: [{ memtableSize: [1, 2], sizeRatio: [2, 3] }, { compaction: ['size-tiered'] }],
  durable: () => ({
    log: [],
    tables: [],
    manifest: { levels: [[]], nextTable: 1, flushedSequence: 0, sessions: new Map() },
  }),
  volatile: () => ({
    sequence: 0,
    memtable: new Map(),
    frozen: null,
    sessions: new Map(),
    job: null,
    compactedUpTo: new Map(),
    stalled: [],
    counters: { updates: 0, entriesWritten: 0, lookups: 0, filtersTested: 0, tablesRead: 0, falsePositives: 0 },
  }),
  onStart: recover,
  onTimer: { step: onStep },
  // The nodes do not replicate, so several of them are separate stores.
  guarantee: ({ sessionsMax }, nodes) => (nodes === 1 ? linearizableKeyValue(sessionsMax) : null),
  requests: keyValueRequests,
  onRequest: commandHandlers(serve),
  queueLength: ({ volatile }) => volatile.stalled.length,
  marks: [
    'compacted',
    'compaction-installed',
    'compaction-started',
    'compaction-wrote-table',
    'dropped-tombstone',
    'dropped-torn-record',
    'flush-installed',
    'flush-started',
    'flush-wrote-table',
    'flushed',
    'kept-tombstone',
    'recovered',
    'stalled',
  ],
  invariants,
  bugs: {
    'deletes-log-before-manifest': {
      summary: 'A flush deletes its log records once the table is written, before the manifest lists that table.',
      property: 'linearizable',
      source: 'skyzh/mini-lsm, issue 124',
      scenario: 'lsm-tree/crash-during-flush',
    },
    'deletes-whole-log': {
      summary: 'A flush deletes the whole log, including the records of the updates that arrived during the flush.',
      property: 'linearizable',
      source: 'whuanle/lsm, issue 6',
      scenario: 'lsm-tree/crash-during-compaction',
    },
    'drops-tombstones-early': {
      summary: 'Every compaction drops tombstones, even if a deeper level still has an older value of the key.',
      property: 'linearizable',
      source: 'justrach/turbodb, issue 94',
      scenario: 'lsm-tree/deleted-key',
    },
  },
});

/** The store is not replicated. With several nodes, the first holds the data and the others redirect to it. */
function serve(node: Store, ref: RequestRef<LsmTree>, command: KeyValueCommand, session: Session | null): void {
  if (node.id !== node.members[0]) return node.redirect(ref, node.members[0]!);
  if (command.op === 'read') return node.reply(ref, lookUp(node, command.key));
  onUpdate(node, { ref, command, session });
  if (node.volatile.frozen !== null) startJob(node);
}
