import type { ScenarioInput } from '../../harness/schema/schema.js';
import { happens, never, servedWithin } from '../shared/liveness-properties.js';
import { read, write } from '../shared/scripted-workload.js';
import { administer, cutOff, linearizableWithAdministration, fixedSchedule } from './workload.js';
import { NO_ADDED_FAULTS } from '../shared/no-added-faults.js';

const noViewChange = never('the view stays', { mark: 'started-view-change' });

export const scenarios: readonly ScenarioInput[] = [
  {
    ...fixedSchedule,
    name: 'viewstamped-replication/lost-messages',
    summary:
      'One of two backups is down. Three messages to or from the other are lost: the first of two PREPAREs, a ' +
      'PREPAREOK, and a single PREPARE.',
    teaches:
      'One backup is enough when f = 1. The primary retransmits its last PREPARE, and the backup requests any ' +
      'earlier operations. COMMIT messages stop the backup from starting a view change while clients are idle.',
    nodes: 3,
    until: '2s',
    script: [
      write('110ms', 'c1', 'n1', 1),
      write('130ms', 'c2', 'n1', 2),
      write('410ms', 'c1', 'n1', 3),
      write('710ms', 'c1', 'n1', 4),
      { ...read('1500ms', 'c3', 'n2'), target: ['n2', 'n1'] },
    ],
    faults: [
      { do: 'crash', target: 'n3', at: 0 },
      cutOff('n1', 'n2', ['Prepare'], { at: '100ms', lasts: '25ms' }),
      cutOff('n2', 'n1', ['PrepareOk'], { at: '400ms', lasts: '40ms' }),
      cutOff('n1', 'n2', ['Prepare'], { at: '700ms', lasts: '25ms' }),
    ],
    properties: [
      noViewChange,
      never('no request times out', { event: 'info' }),
      ...servedWithin('200ms', 'c1', 'c2', 'c3'),
    ],
  },
  {
    ...fixedSchedule,
    name: 'viewstamped-replication/lost-reply',
    summary: 'The reply to a compare-and-set is lost, and the client retries the request.',
    teaches:
      'The client-table stores each client’s last result, and the primary resends it. Executing the request twice ' +
      'would report a mismatch for a compare-and-set that had succeeded.',
    nodes: 3,
    until: '1s',
    clients: {
      count: 1,
      operations: [{ request: 'cas', args: { key: 'x', from: null, to: 1 } }],
      operationsMax: 1,
      target: { nodes: 'n1' },
      think: '10ms',
      retry: true,
    },
    script: [read('600ms', 'c2', 'n1')],
    faults: [cutOff('n1', 'c1', null, { lasts: '100ms' })],
    properties: servedWithin('300ms', 'c1', 'c2'),
  },
  {
    ...fixedSchedule,
    name: 'viewstamped-replication/refusals',
    summary:
      'The primary refuses two invalid reconfigurations, a write that overflows its window, and a write that ' +
      'arrives as an epoch ends.',
    teaches:
      'The primary explicitly rejects requests that it cannot accept, so clients know immediately that those ' +
      'requests had no effect.',
    nodes: 3,
    options: { windowMax: 1 },
    network: { latency: '5ms' },
    until: '1s',
    script: [
      write('100ms', 'c1', 'n1', 1),
      write('102ms', 'c2', 'n1', 2),
      { ...administer('200ms', [], 'n1'), client: 'c3' },
      { ...administer('200ms', ['n1', 'n1', 'n2'], 'n1'), client: 'c4' },
      administer('300ms', ['n1', 'n3', 'n2'], 'n1'),
      write('302ms', 'c5', 'n1', 3),
      read('500ms', 'c1', 'n1'),
    ],
    check: linearizableWithAdministration,
    properties: [
      ...['c2', 'c3', 'c4'].map((node) => happens(`${node} is refused`, { event: 'fail', node }, '300ms')),
      ...servedWithin('150ms', 'c1', 'c5', 'c9'),
    ],
    swarm: NO_ADDED_FAULTS,
  },
  {
    ...fixedSchedule,
    name: 'viewstamped-replication/catch-up',
    summary:
      'n4 misses the last of six writes, and n5 misses all six. A COMMIT message shows both replicas that they are ' +
      'behind.',
    teaches:
      'A replica takes a checkpoint every `checkpointAfter` operations and keeps the log back to the previous ' +
      'checkpoint. n4 is therefore sent the rest of the log, while n5 is sent a checkpoint.',
    nodes: 5,
    options: { checkpointAfter: 2 },
    until: '1s',
    script: [
      ...[1, 2, 3, 4, 5, 6].map((value) => write(`${50 * value}ms`, 'c1', 'n1', value)),
      read('800ms', 'c1', 'n1'),
    ],
    faults: [
      cutOff('n1', 'n4', ['Prepare'], { at: '290ms', lasts: '110ms' }),
      cutOff('n1', 'n5', ['Prepare'], { lasts: '400ms' }),
      cutOff('n5', ['n1', 'n2', 'n3', 'n4'], ['GetState'], { lasts: '400ms' }),
    ],
    properties: [
      noViewChange,
      never('checkpoints are two operations apart', { mark: 'took-checkpoint', node: 'n1', detail: { opNumber: 3 } }),
      never('n4 needs no checkpoint', { mark: 'installed-checkpoint', node: 'n4' }),
      happens('n4 executes all writes', { mark: 'took-checkpoint', node: 'n4', detail: { opNumber: 6 } }, '200ms'),
      happens('n5 gets a checkpoint', { mark: 'installed-checkpoint', node: 'n5', detail: { opNumber: 6 } }, '200ms'),
    ],
  },
];
