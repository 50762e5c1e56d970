import { lsmTree } from '../../protocols/lsm-tree/protocol.js';
import { shardRouter } from '../../protocols/shard-router/protocol.js';
import type { Experiment } from '../../harness/experiment/experiment.js';
import { amplification } from './experiments/amplification.js';
import type { ScenarioDefinition, SystemDefinition } from '../../harness/schema/scenario.js';
import { bothAreServed, read, write } from '../caching/workload.js';
import { linearizableStore, mixedWorkload } from '../shared/key-value-workload.js';
import { NO_ADDED_FAULTS } from '../shared/no-added-faults.js';

const oneStore = { protocol: lsmTree, nodes: 1, network: { latency: '1ms' }, check: linearizableStore } as const;

/** Writes one key per letter, 50 ms apart. */
function writeEach(fromMs: number, keys: string) {
  return [...keys].map((key, i) => write(fromMs + 50 * i, 'c1', 'n1', fromMs + 50 * i, key));
}

function readEach(fromMs: number, keys: string) {
  return [...keys].map((key, i) => read(fromMs + 10 * i, 'c2', 'n1', key));
}

export const scenarios: readonly (ScenarioDefinition | SystemDefinition | Experiment)[] = [
  {
    ...oneStore,
    name: 'lsm-tree/crash-during-flush',
    summary:
      'The store crashes after a flush has written its table, but before the manifest lists it. Nothing is lost.',
    teaches:
      'Recovery deletes the unlisted table, rebuilds the memtable from the log, and flushes it again. With --bug ' +
      'deletes-log-before-manifest, the log is already gone, and so are four acknowledged writes.',
    options: { memtableSize: 4, entryWriteMs: 20 },
    script: [...writeEach(100, 'abcde'), ...readEach(800, 'abcde')],
    faults: [{ do: 'crash', target: 'n1', when: { mark: 'flush-wrote-table' }, for: '200ms' }],
    until: '1s',
  },
  {
    ...oneStore,
    name: 'lsm-tree/crash-during-compaction',
    summary: 'The store crashes after a compaction has written one of its two tables. Nothing is lost.',
    teaches:
      'The manifest still lists the inputs, so recovery deletes the new table and starts the compaction again. The ' +
      'write of e arrived during the last flush, and exists only in the log. With --bug deletes-whole-log, it is lost.',
    options: { memtableSize: 2, sizeRatio: 2, entryWriteMs: 20 },
    script: [...writeEach(100, 'acbde'), ...readEach(800, 'abcde')],
    faults: [{ do: 'crash', target: 'n1', when: { mark: 'compaction-wrote-table' }, for: '200ms' }],
    until: '1s',
  },
  {
    ...oneStore,
    name: 'lsm-tree/deleted-key',
    summary: 'A key is deleted after its value has reached level 1. Its tombstone is kept until it meets that value.',
    teaches:
      'A delete only writes a tombstone, because tables are immutable. With --bug drops-tombstones-early, the ' +
      'compaction of level 0 drops the tombstone: a reads as absent at 0.35 s, and has its old value again at 0.7 s.',
    options: { compaction: 'size-tiered', memtableSize: 2, sizeRatio: 2, entryWriteMs: 5 },
    script: [
      ...writeEach(100, 'abcd'),
      { at: '300ms', client: 'c1', request: 'write', args: { key: 'a', value: null } },
      ...readEach(350, 'a'),
      ...writeEach(400, 'efg'),
      ...readEach(700, 'a'),
    ],
    until: '1s',
    swarm: NO_ADDED_FAULTS,
  },
  {
    protocol: lsmTree,
    nodes: 1,
    name: 'lsm-tree/write-stall',
    summary:
      'Clients write at a third of the speed of the disk. As the tree grows, writes stall and are then rejected.',
    teaches:
      'Compaction writes each entry several times, so the sustainable write rate is the speed of the disk divided by ' +
      'the write amplification. With --set options.compaction=size-tiered, writes still stall, but none is rejected.',
    options: { entryWriteMs: 3.3, sizeRatio: 8, stalledMax: 40 },
    clients: { count: 10, keys: 1_000, rate: 100, timeout: '2s', operations: [{ request: 'write' }] },
    properties: [{ property: 'always', name: 'no write is rejected', holds: { not: { event: 'fail' } } }],
    until: '3s',
    expects: { violation: 'no write is rejected' },
    swarm: NO_ADDED_FAULTS,
  },
  {
    name: 'lsm-tree/sharded',
    summary: 'Two stores serve as the shards behind a router. One loses power twice, with unsynced and torn writes.',
    teaches:
      'The store handles the same requests as the replicated stores, so it can be the backend of any component. It ' +
      'loses no acknowledged write, but its keys are unavailable while it is down.',
    parts: {
      route: { protocol: shardRouter, uses: { shards: 'db' } },
      db: { protocol: lsmTree, copies: 2, options: { memtableSize: 2, sizeRatio: 2 } },
    },
    disk: { syncLatency: '3ms', torn: 1 },
    clients: { ...mixedWorkload, keys: 12 },
    faults: [
      { do: 'crash', target: 'db1', when: { mark: 'flush-started', node: 'db1-1', nth: 4 }, for: '100ms', times: 2 },
    ],
    check: linearizableStore,
    until: '2500ms',
  },
  {
    protocol: lsmTree,
    nodes: 1,
    name: 'lsm-tree/stormy',
    summary: 'Random crashes, torn writes and network faults hit a tiny tree. The compaction strategy varies by seed.',
    teaches:
      'The store stays linearizable whichever step of a flush or a compaction is interrupted, and it executes a ' +
      'retried request only once.',
    // This disk absorbs about 75 updates per second, so a queue of 100 would outlast the time limits below.
    options: { memtableSize: 2, sizeRatio: 2, entryWriteMs: 3, stalledMax: 20 },
    clients: {
      ...mixedWorkload,
      count: 3,
      keys: 14,
      operations: [
        { request: 'read', weight: 6 },
        { request: 'write', weight: 4 },
        { request: 'write', args: { key: '$key', value: null } },
        { request: 'cas' },
      ],
    },
    check: linearizableStore,
    progress: '1s',
    properties: [
      ...bothAreServed('1s'),
      { property: 'eventually', name: 'a compaction ends', holds: { mark: 'compacted' }, within: '1s' },
    ],
    until: '3s',
    swarm: {
      options: { compaction: ['leveled', 'size-tiered'], bloomBitsPerKey: [0, 3, 10], stalledMax: [1, 20] },
    },
  },
  amplification,
];
