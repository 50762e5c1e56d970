import { raft } from '../../protocols/raft/protocol.js';
import { splitBrain } from '../../protocols/split-brain/protocol.js';
import type { ScenarioDefinition } from '../../harness/schema/scenario.js';
import { linearizableStore } from '../shared/key-value-workload.js';
import { repaired } from './repaired.js';

const cloudflare2020: ScenarioDefinition = {
  protocol: raft,
  name: 'outages/cloudflare-2020',
  summary:
    'A partial switch failure separates one of three etcd nodes from the leader. Elections repeat until the switch recovers.',
  teaches:
    'node1 receives no heartbeats and starts one election after another. It cannot win, but each attempt raises the term, and node2 passes that ' +
    'term to the leader, which steps down. With PreVote and CheckQuorum (outages/cloudflare-2020-repaired), node2 ignores node1 while it hears from the leader.',
  published: {
    source: 'Cloudflare, A Byzantine failure in the real world, 27 November 2020',
    url: 'https://blog.cloudflare.com/a-byzantine-failure-in-the-real-world/',
    events: [
      { at: '2s', says: '14:43 UTC: a switch starts forwarding only part of its traffic.' },
      {
        at: '3s',
        says: '14:44: etcd reports errors. Node 1 cannot reach the leader (node 3) and starts elections; node 2 can reach both. etcd becomes read-only.',
      },
      { at: '4s', says: '14:45: two databases cannot report their health to etcd, so new primaries are promoted.' },
      { at: '8s', says: '14:49: the switch recovers on its own.' },
      {
        says: '21:20: a database finishes rebuilding its replicas. The API and dashboard were degraded for 6 hours and 33 minutes.',
      },
    ],
    assumed:
      'One minute of the incident is simulated as one second. The report does not give etcd’s timeouts or settings. Here PreVote is off, node1 starts ' +
      'elections more often than node3, and node2 never starts one, so no election succeeds. The databases are not modelled.',
  },
  nodes: ['node1', 'node2', 'node3'],
  nodeOptions: {
    node1: { electionTimeoutMsMin: 120, electionTimeoutMsMax: 130 },
    node2: { electionTimeoutMsMin: 60_000, electionTimeoutMsMax: 60_000 },
    node3: { electionTimeoutMsMin: 300, electionTimeoutMsMax: 320 },
  },
  until: '10s',
  clients: {
    count: 4,
    operations: [{ request: 'write' }],
    think: { exponential: { mean: '100ms' } },
    retry: true,
    stop: '9s',
  },
  script: [{ at: '1s', client: 'c5', request: 'transferLeadership', args: { to: 'node3' } }],
  faults: [{ do: 'partition', shape: { groups: [['node1'], ['node3']] }, at: '2s', for: '6s' }],
  check: { ...linearizableStore, leaveOut: ['transferLeadership'], requireInput: false },
  properties: [
    {
      name: 'node3 stays the leader',
      property: 'always',
      holds: { not: { mark: 'stepped-down', node: 'node3', detail: { from: 'leader' } } },
    },
  ],
  expects: { violation: 'node3 stays the leader' },
};

const elasticsearch2012: ScenarioDefinition = {
  protocol: splitBrain,
  name: 'outages/elasticsearch-2012',
  summary:
    'Two of three nodes cannot reach each other, but both can reach the third. The cluster ends up with two masters.',
  teaches:
    'node1 supports both masters, so each master counts two nodes and satisfies minimum_master_nodes = 2. To be safe, ' +
    'the storage must reject writes from a master with an older epoch, as in outages/elasticsearch-2012-repaired. ' +
    'Jepsen later found lost documents in such partitions (June 2014), and Elasticsearch 1.4.0 fixed the election.',
  published: {
    source:
      'Elasticsearch issue 2488, minimum_master_nodes does not prevent split-brain if splits are intersecting, 2012',
    url: 'https://github.com/elastic/elasticsearch/issues/2488',
    events: [
      { at: '1s', says: 'Node 2 (the master) and node 3 lose contact. Node 1 can reach both.' },
      { at: '1200ms', says: 'Node 3 holds an election and declares itself master. Node 1 follows both masters.' },
    ],
    assumed:
      'The partition lasts 3 seconds. The documents are modelled as one counter on a storage node that both masters can reach.',
  },
  nodes: ['node1', 'node2', 'node3', 'storage'],
  nodeOptions: { node2: { electionMs: 60 }, node1: { electionMs: 5_000 } },
  options: { quorum: true, fencing: false, stepDownMs: 60_000 },
  until: '5s',
  clients: {
    count: 4,
    operations: [{ request: 'add', args: {} }],
    target: { nodes: ['node2', 'node3'] },
    think: { exponential: { mean: '50ms' } },
    timeout: '500ms',
    stop: '4500ms',
  },
  faults: [{ do: 'partition', shape: { groups: [['node2'], ['node3']] }, at: '1s', for: '3s' }],
  expects: { violation: 'no write is lost' },
};

export const partialPartitions: readonly ScenarioDefinition[] = [
  cloudflare2020,
  repaired(cloudflare2020, {
    summary: 'The same switch failure with PreVote and CheckQuorum: the leader stays in place and writes continue.',
    teaches:
      'node1 first asks whether it could win an election. node2 still hears from the leader and says no, so ' +
      'the term does not increase. Cloudflare’s report lists different remedies, which concern the databases.',
    options: { preVote: true, checkQuorum: true },
  }),
  elasticsearch2012,
  repaired(elasticsearch2012, {
    summary: 'The same partition, but the storage rejects masters from earlier epochs, so no write is lost.',
    teaches:
      'The two masters still keep deposing each other, because node1 supports whichever one asked for its vote most recently. However, only one of them can write at a time.',
    options: { fencing: true },
  }),
];
