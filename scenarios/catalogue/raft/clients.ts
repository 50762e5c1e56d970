import { raft } from '../../../protocols/raft/protocol.js';
import type { ScenarioDefinition } from '../../schema/scenario.js';
import { dataCentre, linearizableStore } from '../key-value-workload.js';
import { oneCourse, read, standingAfter, write } from '../store-course.js';
import { never } from './workload.js';

const updates = {
  protocol: raft,
  nodes: 3,
  until: '5s',
  network: dataCentre,
  check: linearizableStore,
  properties: [{ property: 'no lost update', read: 'read' }],
} as const satisfies Partial<ScenarioDefinition>;

export const lostUpdate: ScenarioDefinition = {
  ...updates,
  name: 'raft/lost-update',
  summary: 'Clients read a value and then write the next one. Two do so at once, and one update is lost.',
  teaches:
    'A linearizable store keeps every single promise, and still loses an update: a read and the write that follows from it are two ' +
    'operations, and another client’s write may come between them. raft/compare-and-set and raft/locked-update show two ways out.',
  clients: { count: 3, operations: [{ request: 'read', then: [{ request: 'write' }] }] },
  expects: { violation: 'no lost update' },
};

export const compareAndSet: ScenarioDefinition = {
  ...updates,
  name: 'raft/compare-and-set',
  summary: 'Clients read a value, and replace it only if it is still there. No update is lost.',
  teaches:
    'A compare-and-set names the value that the client has read. If another client was quicker, it fails, and the client begins again ' +
    'with a read. Compare raft/lost-update and raft/locked-update.',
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
};

export const lockedUpdate: ScenarioDefinition = {
  ...updates,
  name: 'raft/locked-update',
  summary: 'Clients take a lock before they read and write, and give it back afterwards. No update is lost.',
  teaches:
    'A lock can be a key of the store: a compare-and-set takes it, a write gives it back, and a client that finds it taken begins again. ' +
    'A client that vanished would keep it for ever, and so real locks are leases: see leases/paused-holder.',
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
};

export const overload: ScenarioDefinition = {
  ...oneCourse,
  protocol: raft,
  name: 'raft/overload',
  summary: 'A leader that is cut off takes two writes and two reads, refuses more, and answers the first ones later.',
  teaches:
    'A leader without a majority can answer nobody. `pendingMax` keeps its log and its list of reads from growing meanwhile: a client ' +
    'that is refused knows at once that its write has not taken place.',
  nodes: 3,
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
