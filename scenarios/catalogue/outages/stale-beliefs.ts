import { leases } from '../../../protocols/leases/protocol.js';
import { quorum } from '../../../protocols/quorum/protocol.js';
import { raft } from '../../../protocols/raft/protocol.js';
import { zab } from '../../../protocols/zab/protocol.js';
import type { ScenarioDefinition } from '../../schema/scenario.js';
import type { ScenarioInput } from '../../schema/schema.js';
import { linearizableStore } from '../key-value-workload.js';
import { oneCourse, read, standingAfter, write } from '../store-course.js';
import { repaired } from './repaired.js';

const hbaseLease: ScenarioDefinition = {
  protocol: leases,
  name: 'outages/hbase-lease',
  summary: 'A lock holder is frozen by a garbage collection. It wakes up and writes, though the lock has passed on.',
  teaches:
    'region-a looked at its lock right before the pause, and does not know how long the pause was. A later check by region-a would not help: ' +
    'the pause may come after that. In outages/hbase-lease-repaired each holder has a higher number than the last one, and the storage ' +
    'refuses lower ones.',
  published: {
    source: 'Martin Kleppmann, How to do distributed locking, 8 February 2016',
    url: 'https://martin.kleppmann.com/2016/02/08/how-to-do-distributed-locking.html',
    events: [
      {
        at: '6s',
        says: 'A garbage collection stops a client that holds a lock for a limited time. HBase had this problem.',
      },
      { at: '16s', says: 'The time is over. Another client gets the lock, and writes.' },
      { at: '66s', says: 'The first client goes on. It believes that it still has the lock, and writes, too.' },
      {
        says: 'Redlock has the same problem, as it gives its clients no number by which the storage could tell them apart.',
      },
    ],
    assumed: 'The lock lasts 10 seconds, and the pause a minute. The data is a count, to which each holder adds one.',
  },
  nodes: ['lock-service', 'storage', 'region-a', 'region-b'],
  options: { fencing: false, termMs: 10_000 },
  until: '80s',
  clients: {
    count: 2,
    operations: [{ request: 'add', args: {} }],
    target: { nodes: ['region-a', 'region-b'] },
    think: '2s',
    timeout: '15s',
  },
  faults: [
    { do: 'pause', whom: 'subject', when: { mark: 'checked-lease', node: 'region-a', from: '5s' }, for: '1min' },
  ],
  expects: { violation: 'no write is lost' },
};

const etcd2014: ScenarioDefinition = {
  ...oneCourse,
  protocol: raft,
  name: 'outages/etcd-2014',
  summary:
    'etcd answers a consistent read with an old value: the leader that is asked was replaced, and does not know it.',
  teaches:
    'A node that believes that it leads cannot know alone whether it still does. n1 answers from its own state. In outages/etcd-2014-repaired ' +
    'it first asks a majority, and gives no answer. After the report, etcd added reads that go through the log (quorum=true).',
  published: {
    source: 'Kyle Kingsbury, etcd issue 741, Consistent reads are not consistent, 18 April 2014',
    url: 'https://github.com/etcd-io/etcd/issues/741',
    events: [
      { at: '500ms', says: 'A client writes a value.' },
      { at: '1s', says: 'The leader changes, and the old one has not heard of it.' },
      { at: '1500ms', says: 'A client writes another value.' },
      { at: '1600ms', says: 'A read with consistent=true returns the first value.' },
    ],
    assumed: 'A cut of one second makes the leader change.',
  },
  nodes: 5,
  nodeOptions: standingAfter(5, { n1: 100, n2: 250 }),
  options: { ...oneCourse.options, readMode: 'local' },
  until: '3s',
  script: [write('500ms', 'c1', 'n1', 1), write('1500ms', 'c1', 'n2', 2), read('1600ms', 'c2', 'n1')],
  faults: [{ do: 'partition', shape: { isolate: 'n1' }, at: '1s', for: '1s' }],
  expects: { violation: 'linearizable' },
};

const zookeeper2845: ScenarioDefinition = {
  protocol: zab,
  name: 'outages/zookeeper-2845',
  summary: 'A ZooKeeper leader that was replaced comes back with a write that no other server has, and keeps it.',
  teaches:
    'n3 had the write in its log, but not yet in its database. When it comes back, it tells the new leader the last transaction of its database. ' +
    'So the new leader does not know of the write, and does not have it cut off. In outages/zookeeper-2845-repaired n3 tells the last ' +
    'transaction of its log. After the report, ZooKeeper 3.4.12 began to apply the log to the database before a server rejoins.',
  published: {
    source: 'Fangmin Lv, ZOOKEEPER-2845, Data inconsistency due to retain database in leader election, July 2017',
    url: 'https://github.com/apache/zookeeper/pull/310',
    events: [
      { at: '320ms', says: 'A leader writes a new node to its own disk. No other server gets it.' },
      { at: '350ms', says: 'The other servers elect a new leader.' },
      { at: '800ms', says: 'The old leader comes back. It has the new node, and the other servers do not.' },
    ],
    assumed: 'A cut separates the old leader. The mistake is a planted bug of the protocol, keeps-uncommitted.',
  },
  nodes: 3,
  options: { synchronization: 'zookeeper' },
  bug: 'keeps-uncommitted',
  until: '1500ms',
  network: oneCourse.network,
  script: [write('200ms', 'c1', 'n3', 1), write('320ms', 'c1', 'n3', 2), write('1s', 'c2', 'n2', 3)],
  faults: [
    { do: 'link', from: 'n3', types: ['PROPOSE'], rule: { hold: true }, at: '300ms', for: '200ms' },
    { do: 'partition', shape: { isolate: 'n3' }, at: '350ms', for: '450ms' },
  ],
  check: { ...linearizableStore, requireInput: false },
  expects: { violation: 'Total Order' },
};

type Scripted = NonNullable<ScenarioInput['script']>[number];

const get = (at: string, client: string, target: string): Scripted => ({
  ...{ at, client, target },
  ...{ request: 'get', args: { key: 'x' } },
});

const put = (at: string, client: string, target: string, value: string): Scripted => ({
  ...{ at, client, target },
  ...{ request: 'put', args: { key: 'x', value, context: '$context' } },
});

const riak2013: ScenarioDefinition = {
  protocol: quorum,
  name: 'outages/riak-2013',
  summary: 'Nothing fails. Two clients add to one set at the same time, and Riak keeps only what the later one wrote.',
  teaches:
    'Both clients have read the set {1}, and write it back with one number more. The later timestamp wins, and the other number is gone, though ' +
    'its write was acknowledged. In outages/riak-2013-repaired the store keeps both versions, and a client unites them.',
  published: {
    source: 'Kyle Kingsbury, Jepsen: Riak, May 2013',
    url: 'https://aphyr.com/posts/285-call-me-maybe-riak',
    events: [
      { at: '200ms', says: 'Clients read a set, add a number, and write it back, all at the same time.' },
      { at: '300ms', says: 'Of concurrent versions Riak keeps the one with the latest timestamp.' },
      { says: 'Of 2,000 acknowledged writes 1,434 are lost, 72 %, in a healthy cluster.' },
    ],
    assumed: 'Two writes stand for 2,000.',
  },
  nodes: 3,
  options: { versions: 'timestamps' },
  clocks: 'true',
  network: { latency: { uniform: ['1ms', '3ms'] } },
  until: '1s',
  script: [
    put('100ms', 'c1', 'n1', '1'),
    get('200ms', 'c1', 'n1'),
    get('200ms', 'c2', 'n2'),
    put('300ms', 'c1', 'n1', '1 2'),
    put('300ms', 'c2', 'n2', '1 3'),
    get('500ms', 'c3', 'n3'),
  ],
  expects: { violation: 'No Lost Write' },
};

/** No part fails for good: a node or a client relies on what was true a moment ago. */
export const staleBeliefs: readonly ScenarioDefinition[] = [
  hbaseLease,
  repaired(hbaseLease, {
    summary: 'The same pause, but the storage refuses a holder with a lower number than it has seen.',
    teaches:
      'Kleppmann’s article asks for such numbers, fencing tokens. region-a wakes up and writes as before; the storage knows that region-b had the ' +
      'lock after it.',
    options: { fencing: true },
  }),
  etcd2014,
  repaired(etcd2014, {
    summary: 'The same read, but the old leader asks a majority before it answers: there is no old value.',
    teaches: 'n1 reaches no majority, and so it cannot answer. The client has to ask another node.',
    options: { readMode: 'readIndex' },
  }),
  zookeeper2845,
  repaired(zookeeper2845, {
    summary: 'The same course without the mistake: the new leader has the write of the old one cut off.',
    teaches:
      'The new leader hears of a transaction that it does not have, and answers TRUNC: the follower must cut its log.',
  }),
  riak2013,
  repaired(riak2013, {
    summary: 'The same two clients, but the store keeps both of their versions, and a third client unites them.',
    teaches:
      'Each version tells what its writer had seen. Neither client had seen the other’s write, so both versions stay. Jepsen lost nothing with ' +
      'sets that are united in this way.',
    options: { versions: 'dotted' },
    script: [...riak2013.script!, put('600ms', 'c3', 'n3', '1 2 3'), get('800ms', 'c1', 'n1')],
  }),
];
