import { protocolNamed } from '../../harness/built-in-protocols.js';
import { makeScenario, makeSystemScenario, type Scenario } from '../../harness/schema/scenario.js';
import type { ScenarioInput } from '../../harness/schema/schema.js';
import { generic as rateLimiter } from '../rate-limiter/generic.js';
import { generic as resilience } from '../resilience/generic.js';
import { generic as gateway } from '../gateway/generic.js';
import { generic as idempotency } from '../idempotency/generic.js';
import { generic as serviceRegistry } from '../service-registry/generic.js';
import { generic as resolver } from '../resolver/generic.js';
import { generic as shardRouter } from '../shard-router/generic.js';
import { generic as deployment } from '../deployment/generic.js';
import { generic as loadBalancer } from '../load-balancer/generic.js';
import { generic as cdn } from '../cdn/generic.js';
import { generic as pubSub } from '../pub-sub/generic.js';
import { generic as migration } from '../migration/generic.js';
import { generic as http } from '../http/generic.js';
import { generic as liveUpdates } from '../live-updates/generic.js';
import { generic as upload } from '../upload/generic.js';
import { generic as orchestrator } from '../orchestrator/generic.js';
import { generic as uniqueIds } from '../unique-ids/generic.js';
import { generic as multiSite } from '../multi-site/generic.js';
import { generic as gossip } from '../gossip/generic.js';
import { generic as swim } from '../swim/generic.js';
import { generic as phiAccrual } from '../phi-accrual/generic.js';
import { generic as lsmTree } from '../lsm-tree/generic.js';
import { generic as sessionRouter } from '../session-router/generic.js';
import { genericName, type FrontPart } from './front-parts.js';
import { linearizableStore } from './key-value-workload.js';
import { mixed, skewed } from '../transactions/workload.js';

/*
 * A generic scenario is what a user writes on the first day: nodes, a plain workload, a consistency check, a progress
 * limit and `swarm: {}`. It has no faults, and no network or disk settings. It sets a protocol option only to tell a
 * liveness invariant when the faults have ended, or if the default gives up the guarantee that is checked.
 */

type Fields = Omit<ScenarioInput, 'name' | 'summary' | 'swarm'>;
type SystemFields = Omit<Fields, 'nodes'> & Required<Pick<Fields, 'parts'>>;
type Clients = NonNullable<ScenarioInput['clients']>;

function clients(operations: Clients['operations'], more: Partial<Clients> = {}): Clients {
  return { count: 3, keys: 3, operations, ...more };
}

const readWrite = [{ request: 'read' }, { request: 'write' }];
const add = [{ request: 'add', args: {} }];
const cluster = { nodes: 5, until: '10s', progress: '2s' } as const;
const store: Fields = { ...cluster, clients: clients(readWrite, { retry: true }), check: linearizableStore };
const atomicCommitment: Fields = {
  ...cluster,
  until: '12s',
  options: { repairedAfterMs: 9_600 },
  clients: clients([{ request: 'begin', args: {} }], { timeout: '500ms' }),
};

const GENERIC: Readonly<Record<string, Fields | SystemFields>> = {
  raft: store,
  paxos: {
    ...cluster,
    // After a long outage, a proposer backs off for up to 6.4 s.
    progress: '7s',
    until: '21s',
    clients: clients([{ request: 'propose', args: { value: '$unique' } }], { target: 'random', retry: true }),
  },
  'multi-paxos': store,
  'primary-backup': store,
  abd: { ...store, clients: clients(readWrite, { target: 'random' }) },
  quorum: {
    ...cluster,
    until: '30s',
    // The default, last writer wins, loses acknowledged writes by design when clocks differ.
    options: { versions: 'dotted', settledAfterMs: 24_000 },
    clients: clients(
      [
        { request: 'get' },
        { request: 'put' },
        { request: 'put', args: { key: '$key', context: '$context', value: null } },
      ],
      { target: 'random', stop: '22s' },
    ),
  },
  'viewstamped-replication': { ...store, survivable: true },
  zab: store,
  // The termination invariant allows 2.6 s for a decision, so the run must last longer than that after the repair.
  'two-phase-commit': { ...atomicCommitment, until: '22s', options: { repairedAfterMs: 17_600 } },
  'three-phase-commit': atomicCommitment,
  transactions: {
    ...cluster,
    nodes: 1,
    clients: clients([...mixed, ...skewed].map((steps) => ({ request: 'txn', args: steps.map((step) => [...step]) }))),
    check: { isolation: 'strict-serializable' },
  },
  'message-queue': {
    ...cluster,
    nodes: ['queue', 'a', 'b'],
    until: '20s',
    clients: clients([{ request: 'send', args: { value: '$unique' } }], {
      target: { nodes: 'queue' },
      retry: true,
      stop: '12s',
    }),
  },
  'partitioned-log': {
    ...cluster,
    nodes: ['ctrl', 'n1', 'n2', 'n3', 'a', 'b'],
    // Retention deletes records that a lagging consumer has not read, by design.
    options: { retainedMax: 100_000 },
    clients: clients([{ request: 'send' }], { retry: true }),
  },
  caching: {
    ...store,
    nodes: ['cache', 'store', 'a', 'b'],
    clients: clients(readWrite, { target: { nodes: ['a', 'b'] }, retry: true }),
  },
  sagas: {
    ...cluster,
    nodes: ['orders', 'payment', 'stock', 'view'],
    until: '15s',
    clients: clients(
      ['order', 'read'].map((request) => ({ request, args: { item: '$key' } })),
      { target: { nodes: ['orders', 'view'] }, retry: true, stop: '10s' },
    ),
  },
  leases: {
    nodes: ['lock', 'storage', 'a', 'b', 'c'],
    until: '20s',
    progress: '5s',
    clients: clients(add, { target: { nodes: ['a', 'b', 'c'] } }),
  },
  'split-brain': { ...cluster, nodes: ['n1', 'n2', 'n3', 'n4', 'storage'], progress: '4s', clients: clients(add) },
  'rate-limiter': rateLimiter,
  resilience,
  gateway,
  idempotency,
  'service-registry': serviceRegistry,
  resolver,
  'shard-router': shardRouter,
  deployment,
  'load-balancer': loadBalancer,
  cdn,
  'pub-sub': pubSub,
  migration,
  http,
  'live-updates': liveUpdates,
  upload,
  orchestrator,
  'unique-ids': uniqueIds,
  'multi-site': multiSite,
  gossip,
  swim,
  'phi-accrual': phiAccrual,
  'lsm-tree': lsmTree,
  'session-router': sessionRouter,
  bully: { nodes: 5, until: '10s', options: { repairedAfterMs: 8_000 } },
  'chang-roberts': { nodes: 5, until: '10s' },
  lcr: { nodes: 5, until: '10s' },
  'flood-max': { nodes: 5, until: '10s' },
};

/**
 * Returns the generic scenario of a built-in protocol, or null if the protocol has none because it has no planted bugs.
 *
 * @param swarm replaces `swarm: {}`, for example to select a planner version
 * @param behind a component to put between the clients and the protocol. The result is null if `whyNotBehind` objects.
 */
export function genericScenario(
  protocol: string,
  swarm: ScenarioInput['swarm'] = {},
  behind?: FrontPart,
): Scenario | null {
  if (!Object.hasOwn(GENERIC, protocol)) return null;
  if (behind !== undefined && whyNotBehind(protocol, behind) !== undefined) return null;
  const about = { name: genericName(protocol, behind), summary: 'A plain workload with the default swarm.' };
  const fields = behind === undefined ? GENERIC[protocol]! : withFront(protocol, behind);
  const input = { ...about, ...fields, swarm };
  if (!('nodes' in input)) return makeSystemScenario(input, { partProtocols: protocolNamed });
  return makeScenario(input, { protocol: protocolNamed(protocol) });
}

/** Returns what a protocol's generic scenario needs and the component cannot provide, or undefined if they fit. */
export function whyNotBehind(protocol: string, front: FrontPart): string | undefined {
  const fields = GENERIC[protocol]!;
  if (!('nodes' in fields)) return 'a system of its own';
  if (fields.clients === undefined) return 'a run without clients';
  if (typeof fields.nodes !== 'number') return 'nodes with different jobs';
  const sendsTransactions = fields.clients.operations.some(({ request }) => request === 'txn');
  return front === 'shard-router' && sendsTransactions ? 'txn requests, which the router does not forward' : undefined;
}

/** Keeps the size, workload, checks and limits of the generic scenario. Behind a router, there are two shards. */
function withFront(protocol: string, front: FrontPart): SystemFields {
  const { nodes, options, survivable: _, ...fields } = GENERIC[protocol] as Fields;
  const isRouter = front === 'shard-router';
  return {
    ...fields,
    parts: {
      front: { protocol: front, uses: { [isRouter ? 'shards' : 'backends']: 'db' } },
      db: { protocol, nodes, copies: isRouter ? 2 : 1, ...(options && { options }) },
    },
  };
}
