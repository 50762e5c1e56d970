import { partitionedLog } from '../../../protocols/partitioned-log/protocol.js';
import type { ScenarioDefinition } from '../../schema/scenario.js';
import { acknowledges, afterSend, never, oneCourse, producers, send } from './workload.js';

export const laggingFollower: ScenarioDefinition = {
  ...oneCourse,
  protocol: partitionedLog,
  name: 'partitioned-log/lagging-follower',
  summary:
    'A follower is cut off from its leader and leaves the replicas in sync. It catches up, and takes over when the leader crashes.',
  teaches:
    'The controller still hears n2, so the leader must notice the lag. Meanwhile it deletes records that n2 lacks, and n2 restarts its log ' +
    'where the leader’s log starts.',
  options: { ...oneCourse.options, retainedMax: 10 },
  until: '3500ms',
  clients: { ...producers, think: { exponential: { mean: '5ms' } }, stop: '3400ms' },
  faults: [
    { do: 'partition', shape: { groups: [['n1'], ['n2']] }, at: '300ms', for: '1s' },
    // The leader's first request to remove n2 is lost.
    { do: 'partition', shape: { groups: [['n1'], ['ctrl']] }, at: '750ms', for: '100ms' },
    { do: 'crash', whom: 'n1', at: '2s' },
  ],
  progress: '1300ms',
  properties: [
    {
      name: 'n2 restarts its log',
      property: 'leadsTo',
      ...{ when: { event: 'start', node: 'n2' }, then: { mark: 'began-anew', node: 'n2' }, within: '1s' },
    },
    { name: 'n2 takes over', property: 'eventually', holds: { mark: 'became-leader', node: 'n2' }, within: '1s' },
    never('no producer is refused', { event: 'fail' }),
  ],
};

export const distantFollower: ScenarioDefinition = {
  ...oneCourse,
  protocol: partitionedLog,
  name: 'partitioned-log/distant-follower',
  summary: 'New records keep a distant follower behind the end of the log at all times. It stays in sync.',
  teaches: 'A follower counts as caught up if it has all records that the leader had at its previous fetch.',
  options: { ...oneCourse.options, acks: 'leader' },
  network: { ...oneCourse.network, links: [{ from: 'n1', to: 'n3', latency: '60ms' }] },
  until: '1200ms',
  clients: { ...producers, count: 2, think: '10ms' },
  properties: [never('all replicas stay in sync', { mark: 'changed-in-sync' })],
};

export const followerAhead: ScenarioDefinition = {
  ...oneCourse,
  protocol: partitionedLog,
  name: 'partitioned-log/follower-ahead',
  summary:
    'A follower has an uncommitted record that the next leader lacks. It truncates that record before it fetches.',
  teaches: 'Both logs end at offset 1, with different records. Only the leader epochs show that they differ (KIP-101).',
  until: '1900ms',
  script: [send('250ms', 'c1', 'n1', 'not at n2'), send('700ms', 'c2', 'n2', 'next')],
  faults: [
    { do: 'partition', shape: { groups: [['n1', 'n3'], ['n2']] }, at: '200ms', for: '600ms' },
    { do: 'crash', whom: 'n1', at: '280ms' },
  ],
  properties: [afterSend('c2', 'n3 truncates its log', { mark: 'truncated', node: 'n3' }), acknowledges('c2')],
};

export const deposedLeader: ScenarioDefinition = {
  ...oneCourse,
  protocol: partitionedLog,
  name: 'partitioned-log/deposed-leader',
  summary:
    'A producer waits at a leader that is deposed and elected again. Another record has taken its offset, and it gets no answer.',
  teaches:
    'A leader forgets its waiting producers with its epoch. Otherwise it would acknowledge a record that it has truncated.',
  until: '2200ms',
  script: [
    send('250ms', 'c1', 'n1', 'only n1'),
    send('600ms', 'c2', 'n2', 'everywhere'),
    send('1100ms', 'c3', 'n1', 'next'),
  ],
  faults: [
    { do: 'partition', shape: { isolate: 'n1' }, at: '200ms', for: '450ms' },
    { do: 'crash', whom: 'n2', at: '900ms', for: '5ms' },
  ],
  properties: [never('the truncated record is not acknowledged', { event: 'ok', node: 'c1' }), acknowledges('c3')],
};

export const controllerOutage: ScenarioDefinition = {
  ...oneCourse,
  protocol: partitionedLog,
  name: 'partitioned-log/controller-outage',
  summary:
    'The controller is cut off from all brokers. Later it is down when the leader crashes. Both times a leader is elected afterwards.',
  teaches:
    'A controller that hears no broker keeps the last replica in sync, and elects it when it is heard again. After a restart it gives every ' +
    'broker a whole session to report.',
  until: '3300ms',
  script: [send('1300ms', 'c1', 'n3', 'after the partition'), send('2200ms', 'c2', 'n1', 'after the crash')],
  faults: [
    { do: 'partition', shape: { isolate: 'ctrl' }, at: '225ms', for: '600ms' },
    { do: 'crash', whom: 'ctrl', at: '1500ms', for: '100ms' },
    { do: 'crash', whom: 'n3', at: '1550ms' },
  ],
  properties: [acknowledges('c1'), acknowledges('c2')],
};

export const damagedDisk: ScenarioDefinition = {
  ...oneCourse,
  protocol: partitionedLog,
  name: 'partitioned-log/damaged-disk',
  summary: 'A follower finds its disk damaged when it restarts, and halts. The other two replicas continue.',
  teaches:
    'The leader has counted on the records that this replica had synced. If it continued without them, it could be elected and lose them.',
  until: '2500ms',
  script: [send('100ms', 'c1', 'n1', 'everywhere'), send('1200ms', 'c2', 'n1', 'without n2')],
  faults: [
    { do: 'disk', whom: 'n2', how: 'corrupt', at: '300ms' },
    { do: 'crash', whom: 'n2', at: '400ms', for: '10ms' },
  ],
  properties: [afterSend('c1', 'n2 halts', { event: 'halt', node: 'n2' }), acknowledges('c2')],
};

export const highWatermark: ScenarioDefinition = {
  ...oneCourse,
  protocol: partitionedLog,
  name: 'partitioned-log/bug-high-watermark',
  summary: 'A follower restarts while it has a committed record above its own high watermark, and is elected at once.',
  teaches:
    'A follower learns the high watermark one question late. With --bug truncates-to-high-watermark it cuts off a record that is ' +
    'committed, finds its leader dead, and leads without it. This is why Kafka has leader epochs (KIP-101).',
  options: { ...oneCourse.options, brokers: 2 },
  nodes: ['ctrl', 'n1', 'n2'],
  until: '1500ms',
  script: [send('100ms', 'c1', 'n1', 'first'), send('210ms', 'c2', 'n1', 'second')],
  faults: [
    { do: 'crash', whom: 'n2', at: '235ms', for: '5ms' },
    { do: 'crash', whom: 'n1', at: '241ms', for: '1s' },
  ],
};

export const fastLeaderChanges: ScenarioDefinition = {
  ...oneCourse,
  protocol: partitionedLog,
  name: 'partitioned-log/bug-fast-leader-changes',
  summary: 'The leader changes twice, so fast that the first one leads again before it has heard of the second.',
  teaches:
    'n1 has records of epochs 1 1 3, n2 of 1 2. Asked where epoch 2 ends, n1 can only say where epoch 1 does. With --bug ' +
    'trusts-first-epoch-end n2 cuts nothing, keeps its record of epoch 2, and both logs differ for good (KIP-279).',
  until: '1s',
  script: [
    send('100ms', 'c1', 'n1', 'everywhere'),
    send('210ms', 'c2', 'n1', 'only n1'),
    send('350ms', 'c3', 'n2', 'only n2'),
    send('490ms', 'c4', 'n1', 'next'),
  ],
  faults: [
    // All reach the controller, which is in no group.
    { do: 'partition', shape: { groups: [['n1'], ['n2'], ['n3']] }, at: '200ms', for: '330ms' },
    { do: 'crash', whom: 'n1', at: '230ms', for: '5ms' },
    { do: 'crash', whom: 'n2', at: '370ms', for: '5ms' },
  ],
};

const alone = { ...oneCourse, protocol: partitionedLog, options: { ...oneCourse.options, minInSync: 1 } } as const;

export const earlyJoin: ScenarioDefinition = {
  ...alone,
  name: 'partitioned-log/bug-early-join',
  summary:
    'A new leader does not know yet that its last record is committed. A replica without that record comes back.',
  teaches:
    'The replica has all up to the high watermark that the new leader knows, which lags behind. With --bug joins-before-epoch-start it ' +
    'counts as in sync, leads when the leader crashes, and a committed record is gone.',
  nodes: ['ctrl', 'n1', 'n2', 'n3', 'n4'],
  options: { ...alone.options, brokers: 4 },
  until: '2500ms',
  script: [send('100ms', 'c1', 'n1', 'everywhere'), send('810ms', 'c2', 'n1', 'not at n3')],
  faults: [
    { do: 'partition', shape: { groups: [['n1', 'n2', 'n4'], ['n3']] }, at: '200ms', for: '620ms' },
    { do: 'crash', whom: 'n1', at: '830ms' },
    // n2 leads from about 1150 ms on. It hears n4 late, and so its high watermark stays behind; n3 gets no records from it.
    { do: 'link', from: 'n4', to: 'n2', rule: { latency: '200ms' }, at: '1s', for: '300ms' },
    { do: 'link', from: 'n2', to: 'n3', types: ['Records'], rule: { latency: '200ms' }, at: '1s', for: '300ms' },
    { do: 'crash', whom: 'n2', at: '1240ms' },
  ],
};

export const earlyDrop: ScenarioDefinition = {
  ...alone,
  name: 'partitioned-log/bug-early-drop',
  summary: 'A leader is cut off from all other nodes, and a producer that still reaches it sends a record.',
  teaches:
    'The leader asks the controller to leave out its silent followers, and commits nothing until that is recorded. With --bug ' +
    'drops-before-recorded it goes on alone, while the controller elects one of these followers (KIP-497).',
  until: '2s',
  script: [
    send('100ms', 'c1', 'n1', 'everywhere'),
    send('300ms', 'c2', 'n1', 'only n1'),
    send('900ms', 'c3', 'n1', 'only n1, too'),
  ],
  faults: [{ do: 'partition', shape: { isolate: 'n1' }, at: '200ms', for: '1s' }],
};
