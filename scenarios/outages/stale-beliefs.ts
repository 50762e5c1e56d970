import { leases } from '../../protocols/leases/protocol.js';
import { quorum } from '../../protocols/quorum/protocol.js';
import { raft } from '../../protocols/raft/protocol.js';
import { zab } from '../../protocols/zab/protocol.js';
import type { ScenarioDefinition } from '../../harness/schema/scenario.js';
import { linearizableStore } from '../shared/key-value-workload.js';
import { fixedSchedule, read, standingAfter, write, type ScriptedRequest } from '../shared/scripted-workload.js';
import { repaired } from './repaired.js';
import { NO_ADDED_FAULTS } from '../shared/no-added-faults.js';

const hbaseLease: ScenarioDefinition = {
  protocol: leases,
  name: 'outages/hbase-lease',
  summary:
    'A lock holder is paused by garbage collection. It resumes and writes after the lock has passed to another client.',
  teaches:
    'region-a checked its lock just before the pause and cannot tell how long the pause lasted. Checking again would not help, because ' +
    'the pause can happen after any check. In outages/hbase-lease-repaired, each holder gets a higher fencing token than the last, and the storage ' +
    'rejects lower tokens.',
  published: {
    source: 'Martin Kleppmann, How to do distributed locking, 8 February 2016',
    url: 'https://martin.kleppmann.com/2016/02/08/how-to-do-distributed-locking.html',
    events: [
      {
        at: '6s',
        says: 'Garbage collection pauses a client that holds a lease on a lock. HBase had this problem.',
      },
      { at: '16s', says: 'The lease expires. Another client acquires the lock and writes.' },
      { at: '66s', says: 'The first client resumes. It believes that it still holds the lock, and writes too.' },
      {
        says: 'Redlock has the same problem, because it does not give its clients fencing tokens.',
      },
    ],
    assumed:
      'The lease lasts 10 seconds and the pause lasts one minute. The data is a counter that each holder increments.',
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
    { do: 'pause', target: 'subject', when: { mark: 'checked-lease', node: 'region-a', from: '5s' }, for: '1min' },
  ],
  expects: { violation: 'no write is lost' },
};

const etcd2014: ScenarioDefinition = {
  ...fixedSchedule,
  protocol: raft,
  name: 'outages/etcd-2014',
  summary:
    'etcd returns a stale value for a consistent read, because the leader does not know that it has been deposed.',
  teaches:
    'A leader cannot tell on its own whether it is still the leader, yet n1 answers from its local state. In outages/etcd-2014-repaired, ' +
    'n1 must first contact a majority, so it does not answer. After the report, etcd added reads that go through the log (quorum=true).',
  published: {
    source: 'Kyle Kingsbury, etcd issue 741, Consistent reads are not consistent, 18 April 2014',
    url: 'https://github.com/etcd-io/etcd/issues/741',
    events: [
      { at: '500ms', says: 'A client writes a value.' },
      { at: '1s', says: 'A new leader is elected without the old leader’s knowledge.' },
      { at: '1500ms', says: 'A client writes another value.' },
      { at: '1600ms', says: 'A read with consistent=true returns the first value.' },
    ],
    assumed: 'A one-second partition causes the leader change.',
  },
  nodes: 5,
  nodeOptions: standingAfter(5, { n1: 100, n2: 250 }),
  options: { ...fixedSchedule.options, readMode: 'local' },
  until: '3s',
  script: [write('500ms', 'c1', 'n1', 1), write('1500ms', 'c1', 'n2', 2), read('1600ms', 'c2', 'n1')],
  faults: [{ do: 'partition', shape: { isolate: 'n1' }, at: '1s', for: '1s' }],
  expects: { violation: 'linearizable' },
};

const zookeeper2845: ScenarioDefinition = {
  protocol: zab,
  name: 'outages/zookeeper-2845',
  summary: 'A deposed ZooKeeper leader rejoins the cluster and wrongly keeps a write that no other server has.',
  teaches:
    'n3 had the write in its log but had not yet applied it to its database. On rejoining, it reports the last transaction in its database, ' +
    'so the new leader does not learn of the write and does not truncate it. In outages/zookeeper-2845-repaired, n3 reports the last ' +
    'transaction in its log. Since version 3.4.12, ZooKeeper applies the log to the database before a server rejoins.',
  published: {
    source: 'Fangmin Lv, ZOOKEEPER-2845, Data inconsistency due to retain database in leader election, July 2017',
    url: 'https://github.com/apache/zookeeper/pull/310',
    events: [
      { at: '320ms', says: 'The leader writes a new znode to its own disk. No other server receives it.' },
      { at: '350ms', says: 'The other servers elect a new leader.' },
      { at: '800ms', says: 'The old leader rejoins. It has the new znode, and the other servers do not.' },
    ],
    assumed: 'A partition isolates the old leader. The defect is modelled by the planted bug keeps-uncommitted.',
  },
  nodes: 3,
  options: { synchronization: 'zookeeper' },
  bug: 'keeps-uncommitted',
  until: '1500ms',
  network: fixedSchedule.network,
  script: [write('200ms', 'c1', 'n3', 1), write('320ms', 'c1', 'n3', 2), write('1s', 'c2', 'n2', 3)],
  faults: [
    { do: 'link', from: 'n3', types: ['PROPOSE'], rule: { hold: true }, at: '300ms', for: '200ms' },
    { do: 'partition', shape: { isolate: 'n3' }, at: '350ms', for: '450ms' },
  ],
  check: { ...linearizableStore, requireInput: false },
  expects: { violation: 'Total Order' },
};

const get = (at: string, client: string, target: string): ScriptedRequest => ({
  at,
  client,
  target,
  request: 'get',
  args: { key: 'x' },
});

const put = (at: string, client: string, target: string, value: string): ScriptedRequest => ({
  at,
  client,
  target,
  request: 'put',
  args: { key: 'x', value, context: '$context' },
});

const riak2013: ScenarioDefinition = {
  protocol: quorum,
  name: 'outages/riak-2013',
  summary: 'Without any faults, two clients add to one set concurrently, and Riak keeps only the later write.',
  teaches:
    'Both clients read the set {1} and write it back with one more number. The later timestamp wins, so the other number is lost although ' +
    'its write was acknowledged. In outages/riak-2013-repaired, the store keeps both versions and a client merges them.',
  published: {
    source: 'Kyle Kingsbury, Jepsen: Riak, May 2013',
    url: 'https://aphyr.com/posts/285-call-me-maybe-riak',
    events: [
      { at: '200ms', says: 'Clients concurrently read a set, add a number, and write it back.' },
      { at: '300ms', says: 'Riak resolves concurrent versions by keeping the one with the latest timestamp.' },
      { says: '1,434 of 2,000 acknowledged writes (72%) are lost in a healthy cluster.' },
    ],
    assumed: 'Two writes stand in for the 2,000 writes of the original test.',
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
  swarm: NO_ADDED_FAULTS,
};

/** Outages in which nothing fails permanently, but a node or client acts on stale information. */
export const staleBeliefs: readonly ScenarioDefinition[] = [
  hbaseLease,
  repaired(hbaseLease, {
    summary: 'The same pause, but the storage rejects a write if it has already seen a higher fencing token.',
    teaches:
      'Kleppmann’s article recommends fencing tokens. region-a resumes and tries to write as before, but the storage rejects the write because region-b has held the ' +
      'lock in the meantime.',
    options: { fencing: true },
  }),
  etcd2014,
  repaired(etcd2014, {
    summary: 'The same read, but the old leader contacts a majority before answering, so no stale value is returned.',
    teaches: 'n1 cannot reach a majority, so it cannot answer. The client has to try another node.',
    options: { readMode: 'readIndex' },
  }),
  zookeeper2845,
  repaired(zookeeper2845, {
    summary: 'The same faults without the bug: the new leader makes the old one truncate its uncommitted write.',
    teaches:
      'The old leader reports a transaction that the new leader does not have. The new leader replies with TRUNC, which tells the old leader to truncate its log.',
  }),
  riak2013,
  repaired(riak2013, {
    summary: 'The same two clients, but the store keeps both versions and a third client merges them.',
    teaches:
      'Each version records which writes its client had seen. Neither client had seen the other’s write, so both versions are kept. Jepsen lost no writes when ' +
      'sets were merged in this way.',
    options: { versions: 'dotted' },
    script: [...riak2013.script!, put('600ms', 'c3', 'n3', '1 2 3'), get('800ms', 'c1', 'n1')],
  }),
];
