import { raft } from '../../../protocols/raft/protocol.js';
import { splitBrain } from '../../../protocols/split-brain/protocol.js';
import type { ScenarioDefinition } from '../../schema/scenario.js';
import { linearizableStore } from '../key-value-workload.js';
import { repaired } from './repaired.js';

const cloudflare2020: ScenarioDefinition = {
  protocol: raft,
  name: 'outages/cloudflare-2020',
  summary:
    'A switch fails in part: one of three etcd nodes does not reach the leader. Elections go on until it recovers.',
  teaches:
    'node1 hears no leader, and stands for election again and again. It cannot win, but every time it raises the term, and node2 carries that ' +
    'term to the leader, which steps down. With pre-vote and quorum checks (outages/cloudflare-2020-repaired) node2 refuses, as it hears the leader.',
  published: {
    source: 'Cloudflare, A Byzantine failure in the real world, 27 November 2020',
    url: 'https://blog.cloudflare.com/a-byzantine-failure-in-the-real-world/',
    events: [
      { at: '2s', says: '14:43 UTC: a switch forwards only a part of the traffic.' },
      {
        at: '3s',
        says: '14:44: etcd has errors. Node 1 does not reach the leader, node 3, and calls elections; node 2 reaches both. etcd is read-only.',
      },
      { at: '4s', says: '14:45: two databases cannot tell etcd that they are well, and get new primaries.' },
      { at: '8s', says: '14:49: the switch recovers by itself.' },
      {
        says: '21:20: a database has rebuilt its replicas. API and dashboard had been slow for 6 hours and 33 minutes.',
      },
    ],
    assumed:
      'A minute of the report takes a second. The report does not state etcd’s time-outs and settings. Here there is no pre-vote, node1 stands ' +
      'for election more often than node3, and node2 never does, so that no election is won. The databases are left out.',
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
  summary: 'Two of three nodes do not reach each other, and the third one reaches both: there are two masters.',
  teaches:
    'Either master counts two nodes of three, itself and node1, which is what minimum_master_nodes asks for. But node1 supports both. A later ' +
    'epoch must end the earlier one wherever writes go: outages/elasticsearch-2012-repaired. After the report, Jepsen found lost documents ' +
    'in such partitions (June 2014), and Elasticsearch 1.4.0 fixed the election.',
  published: {
    source:
      'Elasticsearch issue 2488, minimum_master_nodes does not prevent split-brain if splits are intersecting, 2012',
    url: 'https://github.com/elastic/elasticsearch/issues/2488',
    events: [
      { at: '1s', says: 'Node 2, the master, and node 3 lose contact. Node 1 reaches both.' },
      { at: '1200ms', says: 'Node 3 holds an election and declares itself the master. Node 1 follows both masters.' },
    ],
    assumed: 'The cut lasts 3 seconds. Documents are one count on a storage that both masters reach.',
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

export const partialCuts: readonly ScenarioDefinition[] = [
  cloudflare2020,
  repaired(cloudflare2020, {
    summary: 'The same switch, with pre-vote and quorum checks: one leader stays, and writes go on.',
    teaches:
      'node1 first asks whether it could win. node2 hears the leader and says no, so that the term does not rise. Cloudflare’s report names other ' +
      'measures, for the databases.',
    options: { preVote: true, checkQuorum: true },
  }),
  elasticsearch2012,
  repaired(elasticsearch2012, {
    summary: 'The same cut, but the storage refuses the master of an earlier epoch: no write is lost.',
    teaches:
      'The two masters still depose each other, as node1 supports whoever asks last. Only one of them can write at any time.',
    options: { fencing: true },
  }),
];
