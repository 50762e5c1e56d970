import type { ScenarioInput } from '../../harness/schema/schema.js';
import { happens, never, servedWithin } from '../shared/liveness-properties.js';
import { read, standingAfter, write } from '../shared/scripted-workload.js';
import { cutOff, fixedSchedule } from './workload.js';

// These scenarios check that state and messages from an earlier view have no effect in a later view.

const HELD = { hold: true } as const;

export const inheritedOperation: ScenarioInput = {
  ...fixedSchedule,
  name: 'viewstamped-replication/inherited-operation',
  summary:
    'The primary acknowledges a write and crashes. The next primary holds leases before it knows that the write is ' +
    'committed.',
  teaches:
    'A new primary must not serve lease reads until it has executed the log that it inherited. The first ' +
    'DOVIEWCHANGE is also lost here, and is retransmitted before the next timeout.',
  nodes: 3,
  options: { fastReads: true, leaseMs: 100 },
  nodeOptions: standingAfter(3, { n2: 200 }),
  until: '1500ms',
  script: [write('110ms', 'c1', 'n1', 1), read('600ms', 'c2', 'n2'), read('1s', 'c3', 'n2')],
  faults: [
    { do: 'crash', target: 'n1', at: '140ms' },
    cutOff('n3', 'n2', ['DoViewChange'], { lasts: '375ms' }),
    cutOff('n3', 'n2', ['PrepareOk'], { lasts: '700ms', rule: HELD }),
  ],
  properties: [
    never('one view change is enough', { mark: 'started-view-change', detail: { v: 2 } }),
    never('STARTVIEW brings n3 into the view', { mark: 'heard-of-later-view' }),
    happens('the last read is fast', { mark: 'fast-read' }, '400ms'),
    ...servedWithin('150ms', 'c1', 'c2', 'c3'),
  ],
};

export const latePrepareOk: ScenarioInput = {
  ...fixedSchedule,
  name: 'viewstamped-replication/late-prepare-ok',
  summary:
    'n1 is the primary of views 0 and 5. One PREPAREOK from view 0 arrives on time, and another arrives in view 5.',
  teaches:
    'A PREPAREOK counts only in its own view. View 2 dropped the operations that n2 prepared, and view 5 reuses ' +
    'their op-numbers. If n1 counted the late PREPAREOK from n2, it would commit a write that only two of five ' +
    'replicas have.',
  nodes: 5,
  nodeOptions: standingAfter(5, { n4: 200 }),
  until: '2200ms',
  clients: { count: 0, operations: [], retry: true, attemptTimeout: '1750ms', timeout: '2s' },
  script: [
    // c1 retries its write at n2. When n2 drops the write from its log, it must also remove it from its client-table.
    { ...write('110ms', 'c1', 'n1', 1), target: ['n1', 'n2'] },
    write('160ms', 'c2', 'n1', 2),
    write('1450ms', 'c3', 'n1', 3),
    read('2s', 'c4', 'n2'),
  ],
  faults: [
    { do: 'partition', shape: { isolate: ['n1', 'n2'] }, at: '90ms', for: '460ms' },
    cutOff('n2', 'n1', ['PrepareOk'], { at: '150ms', lasts: '1275ms', rule: HELD }),
    // n4 loses contact with the primary of view 2, and views 3 and 4 fail to start.
    cutOff('n3', 'n4', ['Commit'], { at: '725ms' }),
    cutOff(['n1', 'n2', 'n3'], ['n4', 'n5'], ['DoViewChange']),
    // Only n5 prepares the write in view 5, and view 6 starts without n1 and n5.
    { do: 'partition', shape: { isolate: ['n1', 'n5'] }, at: '1445ms' },
  ],
  properties: [
    happens('view 5 begins', { mark: 'started-view', detail: { v: 5 } }, '1ms'),
    ...servedWithin('600ms', 'c1', 'c4'),
  ],
};

export const lateDoViewChange: ScenarioInput = {
  ...fixedSchedule,
  name: 'viewstamped-replication/late-do-view-change',
  summary:
    'n2 fails to start view 1, and view 2 commits a write. In view 6, n2 has DOVIEWCHANGE messages from views 1 and ' +
    '6.',
  teaches:
    'A DOVIEWCHANGE counts only in its own view. The messages from view 1 predate the write, so a quorum that ' +
    'included one of them could start view 6 with a log that lacks the write.',
  nodes: 5,
  nodeOptions: standingAfter(5, { n2: 200 }),
  until: '1700ms',
  script: [write('480ms', 'c1', 'n3', 1), read('1500ms', 'c2', 'n2')],
  faults: [
    // n2 hears from no primary, so it starts a view change every 200 ms. n2 and n5 miss the write.
    cutOff('n1', 'n2', null),
    cutOff('n3', ['n2', 'n5'], ['StartView', 'Prepare', 'Commit']),
    // In view 1, n2 receives a DOVIEWCHANGE only from n3. In view 6, it receives one from n5, followed by all the
    // delayed DOVIEWCHANGE messages from n4.
    cutOff('n3', 'n2', ['DoViewChange'], { at: '390ms' }),
    cutOff('n5', 'n2', ['DoViewChange'], { lasts: '1190ms' }),
    cutOff('n4', 'n2', ['DoViewChange'], { lasts: '1245ms', rule: HELD }),
    // Views 3 to 5 fail to start.
    cutOff(['n1', 'n2', 'n3', 'n4', 'n5'], ['n4', 'n5', 'n1'], ['DoViewChange']),
  ],
  properties: servedWithin('100ms', 'c1', 'c2'),
};

export const startViewWithGap: ScenarioInput = {
  ...fixedSchedule,
  name: 'viewstamped-replication/start-view-with-gap',
  summary:
    'n3 lacks operations that were compacted and so are not in STARTVIEW. Its state transfer fails, and then it ' +
    'becomes the next primary.',
  teaches:
    'A replica enters a view only once it has that view’s complete log. Otherwise n3 would report view 1 with an ' +
    'empty log, which would take precedence over n1’s log from view 0.',
  nodes: 3,
  options: { checkpointAfter: 2 },
  nodeOptions: standingAfter(3, { n3: 400 }),
  until: '1300ms',
  script: [
    ...[1, 2, 3, 4, 5, 6].map((value) => write(`${40 * value}ms`, 'c1', 'n1', value)),
    read('1100ms', 'c2', 'n3'),
  ],
  faults: [
    cutOff('n1', 'n3', null, { lasts: '700ms' }),
    { do: 'partition', name: 'first', shape: { isolate: 'n1' }, at: '350ms', for: '350ms' },
    cutOff('n2', 'n3', ['NewState', 'Commit']),
    { do: 'partition', name: 'second', shape: { isolate: 'n2' }, at: '700ms' },
  ],
  properties: servedWithin('100ms', 'c1', 'c2'),
};
