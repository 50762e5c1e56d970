import type { ScenarioInput } from '../../harness/schema/schema.js';
import { dataCentre, linearizableStore } from '../shared/key-value-workload.js';
import { read, standingAfter, write } from '../shared/scripted-workload.js';
import { never, threeScriptedServers } from './workload.js';
import { NO_ADDED_FAULTS } from '../shared/no-added-faults.js';

const updates = {
  nodes: 3,
  until: '5s',
  network: dataCentre,
  check: linearizableStore,
  properties: [{ property: 'no lost update', read: 'read' }],
} as const satisfies Partial<ScenarioInput>;

export const lostUpdate: ScenarioInput = {
  ...updates,
  name: 'raft/lost-update',
  summary: 'Clients read a value and then write a new one. Two clients do so concurrently, and one update is lost.',
  teaches:
    'Linearizability does not prevent lost updates. A read and the write based on it are separate operations, and ' +
    'another client’s write can come between them. raft/compare-and-set and raft/locked-update show two solutions.',
  clients: { count: 3, operations: [{ request: 'read', then: [{ request: 'write' }] }] },
  expects: { violation: 'no lost update' },
  swarm: NO_ADDED_FAULTS,
};

export const compareAndSet: ScenarioInput = {
  ...updates,
  name: 'raft/compare-and-set',
  summary: 'Clients read a value and replace it only if it is unchanged, so no update is lost.',
  teaches:
    'A compare-and-set includes the value that the client read. It fails if another client has changed the value, ' +
    'and the client then starts again with a read. Compare raft/lost-update and raft/locked-update.',
  clients: {
    count: 3,
    operations: [
      {
        request: 'read',
        keep: 'found',
        then: [{ request: 'cas', args: { key: '$key', from: '$found', to: '$unique' } }],
      },
    ],
  },
  swarm: NO_ADDED_FAULTS,
};

export const lockedUpdate: ScenarioInput = {
  ...updates,
  name: 'raft/locked-update',
  summary: 'Clients acquire a lock before they read and write, and release it afterwards, so no update is lost.',
  teaches:
    'A key in the store can serve as a lock: a compare-and-set acquires it, a write releases it, and a client that ' +
    'finds it held retries. A client that crashed while holding the lock would never release it, which is why real ' +
    'locks are leases; see leases/paused-holder.',
  clients: {
    count: 3,
    operations: [
      {
        request: 'cas',
        args: { key: 'lock', from: null, to: 'taken' },
        then: [{ request: 'read' }, { request: 'write' }, { request: 'write', args: { key: 'lock', value: null } }],
      },
    ],
    think: '10ms',
  },
  swarm: NO_ADDED_FAULTS,
};

export const overload: ScenarioInput = {
  ...threeScriptedServers,
  name: 'raft/overload',
  summary:
    'A partitioned leader accepts two writes and two reads and rejects further requests. It completes the accepted ' +
    'ones later.',
  teaches:
    'A leader without a majority cannot complete any request. `pendingMax` bounds its log and its read queue in the ' +
    'meantime, and a rejected client knows immediately that its write had no effect.',
  options: { pendingMax: 2, checkQuorum: false },
  nodeOptions: standingAfter(3, { n1: 150 }),
  until: '3s',
  script: [
    write('1050ms', 'c1', 'n1', 1),
    write('1100ms', 'c2', 'n1', 2),
    write('1150ms', 'c3', 'n1', 3),
    read('1200ms', 'c4', 'n1'),
    read('1250ms', 'c5', 'n1'),
    read('1300ms', 'c6', 'n1'),
  ],
  faults: [{ do: 'partition', shape: { isolate: 'n1' }, at: '1s', for: '500ms' }],
  properties: [
    never('info'),
    ...['c1', 'c2', 'c4', 'c5'].map((client) => never('fail', client)),
    never('ok', 'c3'),
    never('ok', 'c6'),
  ],
};
