import { appServer } from '../../protocols/app-server/protocol.js';
import { caching } from '../../protocols/caching/protocol.js';
import { gateway } from '../../protocols/gateway/protocol.js';
import { loadBalancer } from '../../protocols/load-balancer/protocol.js';
import { primaryBackup } from '../../protocols/primary-backup/protocol.js';
import { shardRouter } from '../../protocols/shard-router/protocol.js';
import type { PartDefinition, SystemDefinition } from '../../harness/schema/scenario.js';
import { repaired } from './repaired.js';
import { NO_ADDED_FAULTS } from '../shared/no-added-faults.js';

const overload = {
  network: { latency: { uniform: ['1ms', '2ms'] } },
  recovery: { within: '3s' },
  expects: { violation: 'recovery' },
} satisfies Partial<SystemDefinition>;

function vitessShards(readMode: 'local' | 'replica', cost: string): PartDefinition {
  const timing = { heartbeatMs: 500, electionTimeoutMsMin: 1_000, electionTimeoutMsMax: 2_000 };
  return { protocol: primaryBackup, copies: 3, nodes: 3, options: { readMode, ...timing }, cpu: { cost } };
}

const slack2022: SystemDefinition = {
  ...overload,
  name: 'outages/slack-2022',
  summary: 'Cache nodes come back empty at peak load. Each miss queries every shard, so the caches never fill again.',
  teaches:
    'The misses arrive faster than one primary can answer, and more shards would not help, because each miss goes to all of them. Once the ' +
    'queue is longer than the timeout, no answer arrives in time to fill a cache. A cheaper query that replicas can serve ' +
    '(outages/slack-2022-repaired) ends the loop, and at a lower load it never begins.',
  published: {
    source: 'Slack, Slack’s Incident on 2-22-22, 2022',
    url: 'https://slack.engineering/slacks-incident-on-2-22-22/',
    events: [
      { at: '13s', says: 'An upgrade restarts Consul agents. Mcrib replaces their Memcached nodes with empty ones.' },
      { at: '14s', says: 'Just after 6:00 Pacific Time: clients fail to boot, and one Vitess keyspace is overloaded.' },
      { at: '16s', says: 'A miss needs a query on every shard. The queries time out, so the caches do not refill.' },
      { says: 'Boots are throttled. The query is changed to read only the missing data, and to use replicas too.' },
    ],
    assumed:
      'Two of four caches restart empty; Consul and Mcrib are not modelled. A boot is one read, and clients do not retry. There are three ' +
      'shards with two replicas each. Reading only the missing data halves the cost of the query.',
  },
  parts: {
    mcrouter: { protocol: shardRouter, uses: { shards: 'memcached' } },
    memcached: {
      protocol: caching,
      copies: 4,
      uses: { store: 'scatter' },
      options: { ttlMs: 0, leases: false, connections: 1_000 },
    },
    scatter: {
      protocol: gateway,
      uses: { services: 'vitess' },
      options: { routes: [{ fanOut: 'vitess' }], timeoutMs: 300 },
    },
    vitess: vitessShards('local', '50ms'),
  },
  clients: { count: 4, rate: 120, keys: 120, warmUp: {}, start: '12s', operations: [{ request: 'read' }] },
  faults: [{ do: 'crash', target: ['memcached1', 'memcached2'], at: '13s', for: '50ms', rolling: '100ms' }],
  until: '20s',
};

function storageServers(renewMs: number, dependencyTimeoutMs: number): PartDefinition {
  return {
    protocol: appServer,
    nodes: 20,
    uses: { dependency: 'metadata' },
    options: { renewMs, dependencyTimeoutMs },
  };
}

function metadataService(cores: number): PartDefinition {
  return { protocol: appServer, options: { serviceMs: 0 }, cpu: { cores, cost: { uniform: ['100ms', '160ms'] } } };
}

const dynamodb2015: SystemDefinition = {
  ...overload,
  name: 'outages/dynamodb-2015',
  summary:
    'After a brief network fault, storage servers overload the metadata service, and take themselves out of service.',
  teaches:
    'A server without a membership asks again after every timeout, about seven times as often as a healthy one. The metadata service falls ' +
    'behind, so the renewals of servers that the fault never touched time out too. More capacity, rarer renewals and a longer timeout ' +
    '(outages/dynamodb-2015-repaired) let the backlog drain.',
  published: {
    source: 'AWS, Summary of the Amazon DynamoDB Service Disruption, September 2015',
    url: 'https://aws.amazon.com/message/5467D2/',
    events: [
      { at: '2s', says: '2:19 PDT: a brief network disruption affects some of the storage servers.' },
      {
        at: '5s',
        says: 'The servers request their memberships, which indexes have enlarged. Those that time out retry, and stop accepting requests.',
      },
      { at: '8s', says: '2:37: healthy servers have failed their renewals too, and about 55% of requests fail.' },
      {
        says: '5:06: requests to the metadata service are paused, so that capacity can be added. Service is back at 7:10.',
      },
    ],
    assumed:
      'Twelve of 20 storage servers lose the metadata service for three seconds. That service is one node with one queue, and all memberships ' +
      'have about the same size, so every server ends up out of service, while the real error rate stayed near 55%.',
  },
  parts: { storage: storageServers(2_000, 300), metadata: metadataService(2) },
  clients: { count: 4, rate: 40, target: 'random', operations: [{ request: 'work' }] },
  faults: [{ do: 'partition', shape: { groups: [{ random: 12, of: 'storage' }, 'metadata'] }, at: '2s', for: '3s' }],
  until: '14s',
};

function webServers(homePageCost: string): PartDefinition {
  const homePage = { at: '2s', cost: homePageCost };
  const costs = [
    { key: 'home', ...homePage },
    { request: 'health', ...homePage },
  ];
  return { protocol: appServer, nodes: 3, options: { serviceMs: 0 }, cpu: { cores: 8, cost: '10ms', costs } };
}

const stackExchange2016: SystemDefinition = {
  ...overload,
  name: 'outages/stack-exchange-2016',
  summary:
    'One post makes the home page slow. The load balancer checks that page, so it takes every server out of rotation.',
  teaches:
    'The servers have enough CPU for all other pages, but the load balancer fails closed. Without its health check ' +
    '(--set parts.balancer.options.healthIntervalMs=0), only the home page fails. Trimming in linear time ' +
    '(outages/stack-exchange-2016-repaired) removes the cause.',
  published: {
    source: 'Stack Exchange, Outage Postmortem, 20 July 2016',
    url: 'https://stackstatus.net/post/147710624694/outage-postmortem-july-20-2016',
    events: [
      {
        at: '2s',
        says: '14:44 UTC: a post with about 20,000 spaces in a row is on the home page. A regular expression takes quadratic time on it at every view.',
      },
      { at: '3s', says: 'The home page is the health check, so the load balancer takes the servers out of rotation.' },
      { says: '34 minutes later, a substring function has replaced the expression, and the site is back.' },
    ],
    assumed:
      'There are three servers with eight cores each. One request in 25 is for the home page, which costs 1.2 seconds of CPU time with the ' +
      'post, or 11 ms after the fix. A health check costs the same.',
  },
  parts: {
    balancer: {
      protocol: loadBalancer,
      uses: { backends: 'web' },
      options: { onAllExcluded: 'refuse', ejectAfter: 0 },
    },
    web: webServers('1200ms'),
  },
  clients: {
    count: 4,
    rate: 60,
    keys: 100,
    operations: [
      { request: 'work', weight: 24 },
      { request: 'work', args: { key: 'home' } },
    ],
  },
  until: '10s',
  swarm: NO_ADDED_FAULTS,
};

export const overloads: readonly SystemDefinition[] = [
  slack2022,
  repaired(slack2022, {
    summary: 'The same caches come back empty, but the query reads only the missing data, and replicas serve it too.',
    teaches: 'The shards answer the misses in time, so each miss fills an entry, and the load on the shards falls.',
    parts: { ...slack2022.parts, vitess: vitessShards('replica', '25ms') },
  }),
  dynamodb2015,
  repaired(dynamodb2015, {
    summary: 'The same network fault, with a larger metadata service, rarer renewals and a longer timeout.',
    teaches: 'Even if every server retries, the metadata service now answers faster than the requests arrive.',
    parts: { storage: storageServers(3_000, 1_000), metadata: metadataService(4) },
  }),
  stackExchange2016,
  repaired(stackExchange2016, {
    summary: 'The same post reaches the home page, but a substring function trims it in linear time.',
    teaches: 'The home page stays cheap, so the health checks pass.',
    parts: { ...stackExchange2016.parts, web: webServers('11ms') },
  }),
];
