import { partitionedLog } from '../../../protocols/partitioned-log/protocol.js';
import { primaryBackup } from '../../../protocols/primary-backup/protocol.js';
import type { ScenarioDefinition } from '../../schema/scenario.js';
import type { ScenarioInput } from '../../schema/schema.js';
import { linearizableStore } from '../key-value-workload.js';
import { repaired } from './repaired.js';

/** Three clients that write x, and stop before the cut is over. A read after it shows which of their writes are left. */
function writersUntil(stop: string) {
  return {
    count: 3,
    operations: [{ request: 'write' }],
    think: { exponential: { mean: '1s' } },
    timeout: '2s',
    attemptTimeout: '500ms',
    retry: true,
    stop,
  } as const satisfies ScenarioInput['clients'];
}

function lastRead(at: string): NonNullable<ScenarioInput['script']> {
  return [{ at, client: 'c4', request: 'read', args: { key: 'x' } }];
}

const github2018: ScenarioDefinition = {
  protocol: primaryBackup,
  name: 'outages/github-2018',
  summary: 'A data centre is cut off for 43 seconds. Databases on the other coast take over without its last writes.',
  teaches:
    'Copies to the west coast were asynchronous. During the cut, the primary in the east went on answering clients in its own data centre, ' +
    'while the other nodes elected a primary in the west, which never got those writes. outages/github-2018-repaired does not fail over ' +
    'to another region.',
  published: {
    source: 'GitHub, October 21 post-incident analysis, 30 October 2018',
    url: 'https://github.blog/2018-10-30-oct21-post-incident-analysis/',
    events: [
      { at: '10s', says: '22:52 UTC: maintenance cuts the data centre on the east coast off from the network hub.' },
      {
        at: '13s',
        says: 'The managers of the databases on the west coast and in the public cloud are a quorum. They promote databases on the west coast.',
      },
      { at: '53s', says: 'The link is back after 43 seconds. Applications write to the west coast at once.' },
      { says: '23:13 UTC: either side has writes that the other one lacks, and neither can simply take over.' },
      { says: '22 October, 23:03 UTC: everything works again, after 24 hours and 11 minutes.' },
    ],
    assumed:
      'One database stands for many. Its nodes vote themselves, in place of the separate managers. They fail over after 3 to 4 seconds of ' +
      'silence.',
  },
  nodes: ['east', 'west', 'cloud'],
  options: {
    primary: 'east',
    witnesses: ['cloud'],
    mode: 'asynchronous',
    heartbeatMs: 1_000,
    electionTimeoutMsMin: 3_000,
    electionTimeoutMsMax: 4_000,
  },
  until: '60s',
  network: {
    regions: { east: 'virginia', cloud: 'virginia', west: 'oregon', c1: 'virginia', c2: 'virginia', c3: 'virginia' },
  },
  clients: writersUntil('50s'),
  script: lastRead('56s'),
  faults: [
    {
      do: 'partition',
      shape: {
        groups: [
          ['east', 'c1', 'c2', 'c3'],
          ['west', 'cloud'],
        ],
      },
      at: '10s',
      for: '43s',
    },
  ],
  check: linearizableStore,
  expects: { violation: 'linearizable' },
};

const github2012: ScenarioDefinition = {
  protocol: primaryBackup,
  name: 'outages/github-2012',
  summary: 'Switches forward nothing for 90 seconds. Both file servers of a pair take the other one for dead.',
  teaches:
    'Two servers cannot tell a dead partner from a cut network. Here both go on as the active one. In outages/github-2012-repaired a third ' +
    'machine has a vote, and only the server that it can reach is active.',
  published: {
    source: 'GitHub, Downtime last Saturday, 26 December 2012',
    url: 'https://github.blog/2012-12-26-downtime-last-saturday/',
    events: [
      {
        at: '10s',
        says: '22 December: after an upgrade, a failover between two switches blocks the network for 90 seconds.',
      },
      { at: '20s', says: 'Servers of many pairs miss the heartbeats of their partners, and tell these to power off.' },
      {
        at: '100s',
        says: 'The network is back. In some pairs both servers expect to be the active one; others are off.',
      },
      { says: 'It takes more than five hours to find out from logs which server of each pair was active last.' },
    ],
    assumed:
      'The command to power off never arrives. Clients reach both servers during the cut. A server counts as dead after 10 seconds.',
  },
  nodes: ['fs-a', 'fs-b', 'witness'],
  options: {
    primary: 'fs-a',
    witnesses: ['witness'],
    fencing: 'none',
    heartbeatMs: 2_000,
    electionTimeoutMsMin: 10_000,
    electionTimeoutMsMax: 10_000,
  },
  until: '110s',
  script: [
    { at: '5s', client: 'c1', request: 'write', args: { key: 'repository', value: 'first commit' }, target: 'fs-a' },
    { at: '40s', client: 'c1', request: 'write', args: { key: 'repository', value: 'second commit' }, target: 'fs-b' },
    { at: '50s', client: 'c2', request: 'read', args: { key: 'repository' }, target: 'fs-a' },
  ],
  faults: [{ do: 'partition', shape: { groups: [['fs-a'], ['fs-b']] }, at: '10s', for: '90s' }],
  check: linearizableStore,
  expects: { violation: 'linearizable' },
};

/** n1 and n2 on one side, as in both tests of Jepsen. Clients reach all nodes. */
const minorityWithThePrimary = {
  nodes: 5,
  options: {
    mode: 'asynchronous',
    heartbeatMs: 500,
    electionTimeoutMsMin: 3_000,
    electionTimeoutMsMax: 5_000,
  },
  until: '40s',
  faults: [
    {
      do: 'partition',
      shape: {
        groups: [
          ['n1', 'n2'],
          ['n3', 'n4', 'n5'],
        ],
      },
      at: '10s',
      for: '20s',
    },
  ],
  check: linearizableStore,
  expects: { violation: 'linearizable' },
} as const satisfies Partial<ScenarioInput>;

const redis2013: ScenarioDefinition = {
  ...minorityWithThePrimary,
  protocol: primaryBackup,
  name: 'outages/redis-sentinel-2013',
  summary: 'Redis with Sentinel is cut in two. Both sides have a primary, and one of them loses its writes afterwards.',
  teaches:
    'The majority elects a new primary, and the old one does not know it: it needs no other node to answer a write. When the cut ends, it ' +
    'takes over the state of the new one, and its own writes are gone. In outages/redis-sentinel-2013-repaired a write is answered when ' +
    'all copies have it.',
  published: {
    source: 'Kyle Kingsbury, Jepsen: Redis, 18 May 2013',
    url: 'https://aphyr.com/posts/283-jepsen-redis',
    events: [
      {
        at: '10s',
        says: 'n1, the primary, and n2 are cut off from the other three nodes. n1 goes on answering writes.',
      },
      { at: '14s', says: 'After some seconds the Sentinels of the majority promote another node.' },
      { at: '30s', says: 'The cut ends. Sentinel demotes n1, and its writes since the cut are lost.' },
      { says: 'Of 1,998 acknowledged writes 1,126 are lost, 56 %.' },
    ],
    assumed: 'The cut lasts 20 seconds. The nodes vote themselves, in place of Sentinel.',
  },
  clients: writersUntil('28s'),
  script: lastRead('36s'),
};

const mongodb2013: ScenarioDefinition = {
  ...minorityWithThePrimary,
  protocol: primaryBackup,
  name: 'outages/mongodb-2013',
  summary: 'MongoDB is cut in two. The old primary acknowledges writes that are rolled back afterwards.',
  teaches:
    'The election is safe, as a majority decides it. The writes are not: the primary acknowledged them before a majority had them, so that ' +
    'the next primary lacks them. In outages/mongodb-2013-repaired a write is answered when a majority has it (write concern MAJORITY).',
  published: {
    source: 'Kyle Kingsbury, Jepsen: MongoDB, 18 May 2013',
    url: 'https://aphyr.com/posts/284-jepsen-mongodb',
    events: [
      { at: '10s', says: 'n1, the primary, and n2 are cut off from the other three nodes.' },
      {
        at: '14s',
        says: 'The majority elects a new primary, which lacks the latest writes. n1 notices later that it has to step down.',
      },
      { at: '30s', says: 'The cut ends. n1 rolls back to the last state that it had in common with the others.' },
      { says: 'Of 5,900 writes that the primary had acknowledged (write concern SAFE) 2,208 are lost, 37 %.' },
    ],
    assumed: 'The cut lasts 20 seconds. The old primary steps down only when it hears of the new one.',
  },
  clients: {
    count: 3,
    operations: [
      {
        request: 'read',
        keep: 'found',
        then: [{ request: 'cas', args: { key: '$key', from: '$found', to: '$unique' } }],
      },
    ],
    think: { exponential: { mean: '500ms' } },
    target: 'random',
    timeout: '2s',
  },
};

const kafka2013: ScenarioDefinition = {
  protocol: partitionedLog,
  name: 'outages/kafka-2013',
  summary:
    'A Kafka leader goes on without its cut-off followers. When it is gone, one of them leads without its records.',
  teaches:
    'The leader waits for all replicas in sync, and leaves out those that are silent. So in the end it waits for none, and has the only copy. ' +
    'Then a replica that lacks the records may lead all the same. In outages/kafka-2013-repaired only a replica in sync may. ' +
    'After the report, Kafka 0.11 made that the default.',
  published: {
    source: 'Kyle Kingsbury, Jepsen: Kafka, 24 September 2013',
    url: 'https://aphyr.com/posts/293-jepsen-kafka',
    events: [
      { at: '1s', says: 'The leader is cut off from its followers, and drops them from the set of replicas in sync.' },
      { at: '2s', says: 'It goes on acknowledging writes, which only it has.' },
      { at: '4s', says: 'The leader is lost, too. A follower that is behind becomes the leader.' },
      { says: 'Of 987 acknowledged writes 520 are lost.' },
    ],
    assumed: 'Three brokers. The leader crashes after three seconds, and comes back two seconds later.',
  },
  nodes: ['controller', 'n1', 'n2', 'n3'],
  options: { partitions: 1, minInSync: 1, uncleanElection: true },
  until: '8s',
  clients: {
    count: 3,
    operations: [{ request: 'send' }],
    think: { exponential: { mean: '200ms' } },
    retry: true,
    stop: '7s',
  },
  faults: [
    { do: 'partition', shape: { groups: [['n1'], ['n2', 'n3']] }, at: '1s', for: '3s' },
    { do: 'crash', whom: 'n1', at: '4s', for: '2s' },
  ],
  expects: { violation: 'Acknowledged Records Survive' },
};

export const failovers: readonly ScenarioDefinition[] = [
  github2018,
  repaired(github2018, {
    summary: 'The same cut without a failover to another region: the east keeps its primary, and all of its writes.',
    teaches:
      'GitHub’s first measure: primaries are not promoted across regions. In return, nobody outside of the data centre can write during the cut.',
    options: { failover: 'manual' },
  }),
  github2012,
  repaired(github2012, {
    summary: 'The same 90 seconds with a witness: only the file server that reaches it is active.',
    teaches:
      'Two votes of three are needed to take over, and to go on without the partner. GitHub’s report names no such measure.',
    options: { fencing: 'witnesses' },
  }),
  redis2013,
  repaired(redis2013, {
    summary: 'The same cut, but a write is answered when all copies have it: the old primary can acknowledge no more.',
    teaches: 'Synchronous copies cost a round trip for every write, and lose none.',
    options: { mode: 'synchronous' },
  }),
  mongodb2013,
  repaired(mongodb2013, {
    summary: 'The same cut with write concern MAJORITY: what was acknowledged is there after the election.',
    teaches:
      'Two of four backups and the primary are a majority, and so is every quorum that elects. So the next primary has the write. MongoDB 2.4.3 ' +
      'had a mistake here, and lost a few writes all the same.',
    options: { mode: 'semi-synchronous', acknowledgements: 2 },
  }),
  kafka2013,
  repaired(kafka2013, {
    summary:
      'The same course, but no replica leads that lacks records: the partition waits until the old leader is back.',
    teaches:
      'Kafka calls the other choice an unclean election. With min.insync.replicas=2 the leader would not even have gone on alone.',
    options: { uncleanElection: false },
  }),
];
