import type { ScenarioInput } from '../../harness/schema/schema.js';
import { acknowledges, afterSend, never, scriptedSetup, producers, send } from './workload.js';
import { NO_ADDED_FAULTS } from '../shared/no-added-faults.js';

export const laggingFollower: ScenarioInput = {
  ...scriptedSetup,
  name: 'partitioned-log/lagging-follower',
  summary:
    'A follower is partitioned from its leader and falls out of sync. It catches up, and takes over when the leader ' +
    'crashes.',
  teaches:
    'The controller still gets heartbeats from n2, so only the leader can detect the lag. Meanwhile retention ' +
    'deletes records that n2 is missing, and n2 restarts its log at the leader’s first offset.',
  options: { ...scriptedSetup.options, retainedMax: 10 },
  until: '3500ms',
  clients: { ...producers, think: { exponential: { mean: '5ms' } }, stop: '3400ms' },
  faults: [
    { do: 'partition', shape: { groups: [['n1'], ['n2']] }, at: '300ms', for: '1s' },
    // The leader's first request to remove n2 from the in-sync replicas is lost.
    { do: 'partition', shape: { groups: [['n1'], ['ctrl']] }, at: '750ms', for: '100ms' },
    { do: 'crash', target: 'n1', at: '2s' },
  ],
  progress: '1300ms',
  properties: [
    {
      name: 'n2 restarts its log',
      property: 'leadsTo',
      when: { event: 'start', node: 'n2' },
      then: { mark: 'began-anew', node: 'n2' },
      within: '1s',
    },
    { name: 'n2 takes over', property: 'eventually', holds: { mark: 'became-leader', node: 'n2' }, within: '1s' },
    never('no producer is refused', { event: 'fail' }),
  ],
};

export const distantFollower: ScenarioInput = {
  ...scriptedSetup,
  name: 'partitioned-log/distant-follower',
  summary:
    'A steady stream of new records keeps a distant follower behind the end of the log, but it still counts as in ' +
    'sync.',
  teaches:
    'A follower counts as caught up if it has every record that the leader had at the time of the follower’s ' +
    'previous fetch.',
  options: { ...scriptedSetup.options, acks: 'leader' },
  network: { ...scriptedSetup.network, links: [{ from: 'n1', to: 'n3', latency: '60ms' }] },
  until: '1200ms',
  clients: { ...producers, count: 2, think: '10ms' },
  properties: [never('all replicas stay in sync', { mark: 'changed-in-sync' })],
  swarm: NO_ADDED_FAULTS,
};

export const followerAhead: ScenarioInput = {
  ...scriptedSetup,
  name: 'partitioned-log/follower-ahead',
  summary:
    'A follower has an uncommitted record that the next leader lacks. It truncates that record before it fetches.',
  teaches:
    'Both logs end at offset 1 but contain different records. Only the leader epochs reveal the difference (KIP-101).',
  until: '1900ms',
  script: [send('250ms', 'c1', 'n1', 'not at n2'), send('700ms', 'c2', 'n2', 'next')],
  faults: [
    { do: 'partition', shape: { groups: [['n1', 'n3'], ['n2']] }, at: '200ms', for: '600ms' },
    { do: 'crash', target: 'n1', at: '280ms' },
  ],
  properties: [afterSend('c2', 'n3 truncates its log', { mark: 'truncated', node: 'n3' }), acknowledges('c2')],
};

export const deposedLeader: ScenarioInput = {
  ...scriptedSetup,
  name: 'partitioned-log/deposed-leader',
  summary:
    'While a producer waits, its leader is deposed and re-elected. The record is replaced by another, and the ' +
    'producer gets no reply.',
  teaches:
    'A leader drops its pending produce requests when its epoch ends. Otherwise, after being re-elected, it could ' +
    'acknowledge a record that it has since truncated from its log.',
  until: '2200ms',
  script: [
    send('250ms', 'c1', 'n1', 'only n1'),
    send('600ms', 'c2', 'n2', 'everywhere'),
    send('1100ms', 'c3', 'n1', 'next'),
  ],
  faults: [
    { do: 'partition', shape: { isolate: 'n1' }, at: '200ms', for: '450ms' },
    { do: 'crash', target: 'n2', at: '900ms', for: '5ms' },
  ],
  properties: [never('the truncated record is not acknowledged', { event: 'ok', node: 'c1' }), acknowledges('c3')],
};

export const controllerOutage: ScenarioInput = {
  ...scriptedSetup,
  name: 'partitioned-log/controller-outage',
  summary:
    'A leader is still elected after a partition isolates the controller, and after the controller and the leader ' +
    'both crash.',
  teaches:
    'If the controller loses contact with every broker, it keeps the last replica in the in-sync set and elects it ' +
    'once heartbeats resume. After a restart, the controller gives every broker a full session timeout to send a ' +
    'heartbeat.',
  until: '3300ms',
  script: [send('1300ms', 'c1', 'n3', 'after the partition'), send('2200ms', 'c2', 'n1', 'after the crash')],
  faults: [
    { do: 'partition', shape: { isolate: 'ctrl' }, at: '225ms', for: '600ms' },
    { do: 'crash', target: 'ctrl', at: '1500ms', for: '100ms' },
    { do: 'crash', target: 'n3', at: '1550ms' },
  ],
  properties: [acknowledges('c1'), acknowledges('c2')],
};

export const damagedDisk: ScenarioInput = {
  ...scriptedSetup,
  name: 'partitioned-log/damaged-disk',
  summary: 'A follower finds its disk damaged when it restarts, and halts. The other two replicas continue.',
  teaches:
    'The leader assumes that a follower still has every record that it synced. If the damaged follower continued ' +
    'without those records and was later elected leader, they would be lost.',
  until: '2500ms',
  script: [send('100ms', 'c1', 'n1', 'everywhere'), send('1200ms', 'c2', 'n1', 'without n2')],
  faults: [
    { do: 'disk', target: 'n2', how: 'corrupt', at: '300ms' },
    { do: 'crash', target: 'n2', at: '400ms', for: '10ms' },
  ],
  properties: [afterSend('c1', 'n2 halts', { event: 'halt', node: 'n2' }), acknowledges('c2')],
};

export const highWatermark: ScenarioInput = {
  ...scriptedSetup,
  name: 'partitioned-log/bug-high-watermark',
  summary:
    'A follower restarts while it has a committed record above its own high watermark, and is then elected leader.',
  teaches:
    'A follower’s high watermark lags the leader’s by one fetch. With --bug truncates-to-high-watermark, the ' +
    'follower truncates a committed record, finds that its leader has died, and becomes leader without that record. ' +
    'Kafka introduced leader epochs to fix this (KIP-101).',
  options: { ...scriptedSetup.options, brokers: 2 },
  nodes: ['ctrl', 'n1', 'n2'],
  until: '1500ms',
  script: [send('100ms', 'c1', 'n1', 'first'), send('210ms', 'c2', 'n1', 'second')],
  faults: [
    { do: 'crash', target: 'n2', at: '235ms', for: '5ms' },
    { do: 'crash', target: 'n1', at: '241ms', for: '1s' },
  ],
};

export const fastLeaderChanges: ScenarioInput = {
  ...scriptedSetup,
  name: 'partitioned-log/bug-fast-leader-changes',
  summary:
    'Leadership changes twice so quickly that the first leader is re-elected before it has fetched from the second.',
  teaches:
    'The log of n1 has records from epochs 1, 1 and 3, and the log of n2 from epochs 1 and 2. When n2 asks where ' +
    'epoch 2 ends, n1 can only report where epoch 1 ends. With --bug trusts-first-epoch-end, n2 truncates nothing ' +
    'and keeps its record from epoch 2, so the logs diverge permanently (KIP-279).',
  until: '1s',
  script: [
    send('100ms', 'c1', 'n1', 'everywhere'),
    send('210ms', 'c2', 'n1', 'only n1'),
    send('350ms', 'c3', 'n2', 'only n2'),
    send('490ms', 'c4', 'n1', 'next'),
  ],
  faults: [
    // The controller is not in any of these groups, so every broker can still reach it.
    { do: 'partition', shape: { groups: [['n1'], ['n2'], ['n3']] }, at: '200ms', for: '330ms' },
    { do: 'crash', target: 'n1', at: '230ms', for: '5ms' },
    { do: 'crash', target: 'n2', at: '370ms', for: '5ms' },
  ],
};

const alone = {
  ...scriptedSetup,
  options: { ...scriptedSetup.options, minInSync: 1 },
} as const;

export const earlyJoin: ScenarioInput = {
  ...alone,
  name: 'partitioned-log/bug-early-join',
  summary:
    'A new leader does not know yet that its last record is committed, and a replica without that record reconnects.',
  teaches:
    'The replica has every record up to the new leader’s high watermark, but that high watermark is stale. With ' +
    '--bug joins-before-epoch-start, the replica counts as in sync and is elected when the leader crashes, so a ' +
    'committed record is lost.',
  nodes: ['ctrl', 'n1', 'n2', 'n3', 'n4'],
  options: { ...alone.options, brokers: 4 },
  until: '2500ms',
  script: [send('100ms', 'c1', 'n1', 'everywhere'), send('810ms', 'c2', 'n1', 'not at n3')],
  faults: [
    { do: 'partition', shape: { groups: [['n1', 'n2', 'n4'], ['n3']] }, at: '200ms', for: '620ms' },
    { do: 'crash', target: 'n1', at: '830ms' },
    // n2 becomes leader at about 1150 ms. Fetches from n4 are delayed, which holds back n2's high watermark, and n2's
    // records do not reach n3.
    { do: 'link', from: 'n4', to: 'n2', rule: { latency: '200ms' }, at: '1s', for: '300ms' },
    { do: 'link', from: 'n2', to: 'n3', types: ['Records'], rule: { latency: '200ms' }, at: '1s', for: '300ms' },
    { do: 'crash', target: 'n2', at: '1240ms' },
  ],
};

export const earlyDrop: ScenarioInput = {
  ...alone,
  name: 'partitioned-log/bug-early-drop',
  summary: 'A leader is partitioned from all other nodes, but a producer can still reach it and sends a record.',
  teaches:
    'The leader asks the controller to remove its unresponsive followers, and commits nothing until the change is ' +
    'recorded. With --bug drops-before-recorded, it commits records alone while the controller elects a follower ' +
    '(KIP-497).',
  until: '2s',
  script: [
    send('100ms', 'c1', 'n1', 'everywhere'),
    send('300ms', 'c2', 'n1', 'only n1'),
    send('900ms', 'c3', 'n1', 'only n1, too'),
  ],
  faults: [{ do: 'partition', shape: { isolate: 'n1' }, at: '200ms', for: '1s' }],
};
