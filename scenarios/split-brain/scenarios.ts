import type { ScenarioInput } from '../../harness/schema/schema.js';
import { twoAgainstThree } from '../shared/fault-plans.js';
import { marksOnce } from '../shared/liveness-properties.js';
import { CLUSTER, clients, partitioned } from './workload.js';
import { countsUp } from '../shared/reply-checks.js';

export const noQuorum = partitioned(
  {
    name: 'split-brain/no-quorum',
    summary: 'A partition splits the cluster, and each side has a leader. Both leaders write to the shared storage.',
    teaches:
      'A node cannot distinguish a partition from crashed peers. Both sides continue, and each overwrites writes ' +
      'that the other has acknowledged. This is split brain. Compare split-brain/quorum.',
    expects: { violation: 'no write is lost' },
  },
  { quorum: false, fencing: false },
);

export const quorum = partitioned(
  {
    name: 'split-brain/quorum',
    summary:
      'A partition splits the cluster, and a leader needs a majority. The old leader is slow to notice that it has ' +
      'lost its majority.',
    teaches:
      'Only one side can have a majority, so eventually there is one leader. However, the majority elects a new ' +
      'leader before the old leader steps down, and during that window both leaders write. Compare ' +
      'split-brain/quorum-and-fencing.',
    expects: { violation: 'no write is lost' },
  },
  { quorum: true, fencing: false },
);

export const quorumAndFencing = partitioned(
  {
    name: 'split-brain/quorum-and-fencing',
    summary: 'A partition splits the cluster. A majority elects the leader, and the storage rejects older epochs.',
    teaches:
      'A quorum decides which node leads, and fencing enforces that decision at the storage. Once the new leader has ' +
      'read from the storage, the old leader’s next write is rejected, and the old leader learns of the new epoch.',
  },
  { quorum: true, fencing: true },
);

export const evenSplit: ScenarioInput = {
  name: 'split-brain/even-split',
  summary:
    'Four nodes are partitioned into two halves. Neither is a majority, so there is no leader until the partition ' +
    'heals.',
  teaches:
    'A fourth node adds no fault tolerance: four nodes tolerate one failure, as three do, and an even split stops ' +
    'both sides. With --bug half-is-enough, each half elects a leader.',
  nodes: ['n1', 'n2', 'n3', 'n4', 'storage'],
  until: '5s',
  clients: { ...clients, target: { nodes: ['n1', 'n2', 'n3', 'n4'] }, count: 4, stop: '4500ms' },
  faults: [
    {
      do: 'partition',
      shape: {
        groups: [
          ['n1', 'n2'],
          ['n3', 'n4'],
        ],
      },
      at: '1s',
      for: '2s',
    },
  ],
  progress: '1500ms',
};

export const rivalCandidates: ScenarioInput = {
  name: 'split-brain/rival-candidates',
  summary: 'Leaders crash repeatedly and messages are slow, so several candidates run in the same election.',
  teaches:
    'Each node votes once per epoch and stores that vote on disk, so at most one candidate wins. With ' +
    '--bug votes-twice, two can win.',
  nodes: [...CLUSTER, 'storage'],
  network: { latency: { uniform: ['20ms', '60ms'] } },
  options: { electionMs: 200 },
  until: '20s',
  clients: { ...clients, count: 2, think: '30ms', stop: '19s' },
  faults: [{ do: 'crash', target: 'leader', at: '1s', for: '300ms', times: 14, every: '1200ms' }],
  progress: '2s',
};

export const idleSuccessor: ScenarioInput = {
  name: 'split-brain/idle-successor',
  summary: 'The new leader reads the storage and then stays idle for a while, while the old leader keeps writing.',
  teaches:
    'The storage must learn the new epoch when the new leader reads, not only when it writes. With ' +
    '--bug mounts-without-fencing, the old leader keeps writing, and the new leader’s first write overwrites those ' +
    'updates.',
  nodes: [...CLUSTER, 'storage'],
  nodeOptions: { n1: { electionMs: 60 } },
  until: '3s',
  clients: { ...clients, target: { nodes: ['n1', 'n2'] }, stop: '2500ms' },
  script: Array.from({ length: 4 }, (_, i) => ({
    at: `${1600 + 10 * i}ms`,
    client: `c${11 + i}`,
    request: 'add',
    args: {},
    target: `n${3 + (i % 3)}`,
  })),
  faults: [{ do: 'partition', shape: twoAgainstThree, at: '1s' }],
};

export const stormy: ScenarioInput = {
  name: 'split-brain/stormy',
  summary: 'With a quorum and fencing, no write is lost despite partitions, paused leaders, crashes and clock faults.',
  teaches: 'Neither the quorum nor fencing depends on timing, so clock faults and message delays cannot break safety.',
  nodes: [...CLUSTER, 'storage'],
  // Lost packets are retransmitted after 200 ms, which should not trigger an election.
  options: { heartbeatMs: 100, electionMs: 500, stepDownMs: 1500 },
  disk: { syncLatency: { uniform: ['100us', '3ms'] }, loseUnsynced: true, torn: 0.2 },
  until: '20s',
  clients: { ...clients, count: 3, think: '30ms', target: 'leader', stop: '19s' },
  faults: [
    { do: 'pause', target: 'leader', at: '800ms', for: '900ms', times: 4, every: '2100ms' },
    { do: 'partition', shape: { isolate: 'leader' }, at: '1500ms', for: '800ms', times: 4, every: '1900ms' },
    { do: 'crash', target: { random: 2 }, at: '600ms', for: '150ms', times: 8, every: '1100ms' },
  ],
  progress: '4s',
  properties: [marksOnce('a leader is elected', 'became-leader', '4s')],
  swarm: {
    families: ['crash', 'pause', 'partition', 'link', 'clock'],
    late: true,
    powerCutsAfter: ['became-leader'],
  },
  check: countsUp,
};

export const stormySmall: ScenarioInput = {
  ...stormy,
  name: 'split-brain/stormy-small',
  summary:
    'The same faults as split-brain/stormy, with four nodes. A partition can split them into two halves, neither of ' +
    'which has a quorum.',
  teaches:
    'A majority of four nodes is three. With an even number of nodes, both sides of a partition may be unavailable.',
  nodes: ['n1', 'n2', 'n3', 'n4', 'storage'],
};
