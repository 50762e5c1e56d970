import { bTree } from '../../protocols/b-tree/protocol.js';
import { bothAreServed, read, write } from '../caching/workload.js';
import { linearizableStore, mixedWorkload } from '../shared/key-value-workload.js';
import { scenariosOf } from '../shared/scenarios-of.js';
import { writeAmplification } from './experiments/write-amplification.js';
import { NO_ADDED_FAULTS } from '../shared/no-added-faults.js';

/** Writes one key per letter, each followed by a checkpoint, and reads them all at the end. */
function writing(keys: string) {
  return {
    nodes: 1,
    network: { latency: '1ms' },
    options: { checkpointAfter: 1, pageWriteMs: 16 },
    script: [
      ...[...keys].map((key, i) => write(100 * (i + 1), 'c1', 'n1', i + 1, key)),
      ...[...keys].map((key, i) => read(1_200 + 10 * i, 'c2', 'n1', key)),
    ],
    check: linearizableStore,
    until: '1500ms',
  };
}

export const scenarios = scenariosOf(bTree, [
  {
    ...writing('dbfaceghi'),
    name: 'b-tree/happy-path',
    summary: 'Nine keys go into pages of four entries. The root splits, and then a leaf.',
    teaches: 'An update is durable once it is in the log. A checkpoint later writes the changed pages in place.',
    swarm: NO_ADDED_FAULTS,
  },
  {
    ...writing('abcdefgh'),
    name: 'b-tree/torn-split',
    summary:
      'The power fails during a split: the parent is written, the old leaf is torn, and the new leaf is missing.',
    teaches:
      'Recovery restores all three pages from their images in the log. With --set options.fullPageWrites=false, the ' +
      'old leaf keeps the key g, which has moved to the new leaf.',
    faults: [{ do: 'crash', target: 'n1', when: { mark: 'split-page', nth: 2 }, after: '28ms', for: '200ms' }],
  },
  {
    ...writing('abcc'),
    name: 'b-tree/torn-update',
    summary: 'The power fails after a page’s header is written, but before the sector with the changed value is.',
    teaches:
      'The LSN of a torn page says nothing about its content. With --bug trusts-torn-lsn, the page looks up to date, ' +
      'and an acknowledged write of c is lost.',
    faults: [{ do: 'crash', target: 'n1', when: { mark: 'wrote-half-page', nth: 4 }, for: '200ms' }],
  },
  {
    nodes: 1,
    name: 'b-tree/stormy',
    summary: 'Random crashes, torn writes and network faults hit a tree with tiny pages and slow checkpoints.',
    teaches: 'The store stays linearizable wherever a checkpoint is interrupted, and executes a retried request once.',
    options: { pageSize: 3, checkpointAfter: 3, pageWriteMs: 20 },
    clients: {
      ...mixedWorkload,
      count: 3,
      keys: 40,
      operations: [
        { request: 'read', weight: 4 },
        { request: 'write', weight: 4 },
        { request: 'write', args: { key: '$key', value: null } },
        { request: 'cas' },
      ],
    },
    check: linearizableStore,
    progress: '1s',
    properties: bothAreServed('1s'),
    until: '3s',
    swarm: {},
  },
  writeAmplification,
]);
