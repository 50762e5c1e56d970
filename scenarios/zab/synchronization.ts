import type { ScenarioInput } from '../../harness/schema/schema.js';
import { happens, never, servedWithin } from '../shared/liveness-properties.js';
import { fixedSchedule, read, write } from './workload.js';

export const refusedEpoch: ScenarioInput = {
  ...fixedSchedule,
  name: 'zab/refused-epoch',
  summary:
    'Only n3 accepts epochs 1 and 2, so it later refuses another leader of epoch 1. When n1 crashes, n2 and n3 ' +
    'start epoch 3.',
  teaches:
    'A node never follows an epoch lower than the one that it has accepted (step f.1.2), so n3 stays out until the ' +
    'next election. The next leader chooses an epoch higher than any accepted by its quorum (step ℓ.1.1).',
  nodes: 3,
  options: { yieldsToHigherEpoch: false },
  until: '1500ms',
  script: [write('400ms', 'c1', 'n2', 1), read('1100ms', 'c2', 'n2')],
  faults: [
    // n3 is elected twice. Both times, it crashes before any follower has received its NEWEPOCH message.
    { do: 'link', from: 'n3', types: ['NEWEPOCH'], rule: { hold: true }, at: 0 },
    { do: 'crash', target: 'n3', at: '100ms', for: '2ms' },
    { do: 'crash', target: 'n3', at: '200ms', for: '400ms' },
    { do: 'crash', target: 'n1', at: '700ms' },
  ],
  properties: [
    happens('n3 refuses epoch 1', { mark: 'refused-epoch', node: 'n3' }, '1ms'),
    ...servedWithin('100ms', 'c1', 'c2'),
  ],
};

/**
 * Only n3 has the second write. n3 is down while the others elect n2, and then restarts and sends the ACK-E that
 * completes n2's quorum.
 */
const followerAhead = {
  ...fixedSchedule,
  nodes: 3,
  until: '1500ms',
  script: [write('200ms', 'c1', 'n3', 1), write('320ms', 'c2', 'n3', 2)],
  faults: [
    { do: 'link', from: 'n3', types: ['PROPOSE'], rule: { hold: true }, at: '300ms', for: '150ms' },
    { do: 'crash', target: 'n3', at: '350ms', for: '200ms' },
    { do: 'link', from: 'n1', to: 'n2', types: ['ACK-E'], rule: { hold: true }, at: '350ms', for: '350ms' },
  ],
} satisfies Partial<ScenarioInput>;

export const adoptedHistory: ScenarioInput = {
  ...followerAhead,
  name: 'zab/adopted-history',
  summary: 'A follower reports a more recent history than the elected leader’s, and the leader adopts it.',
  teaches:
    'An epoch’s initial history is the most recent one in a quorum (step ℓ.1.2), whichever node won the election. ' +
    'The write that only n3 had is therefore delivered in epoch 2.',
  options: { marksDeliveries: true },
  script: [...followerAhead.script, read('1s', 'c3', 'n2')],
  properties: [
    happens('n2 adopts the history', { mark: 'adopted-history', node: 'n2' }, '100ms'),
    happens('n1 delivers 1.2', { mark: 'delivered', node: 'n1', detail: { zxid: '1.2' } }, '100ms'),
    never('whole histories are sent', { mark: 'sent-diff' }),
    ...servedWithin('100ms', 'c3'),
  ],
};

export const notMostRecent: ScenarioInput = {
  ...followerAhead,
  name: 'zab/zookeeper/not-most-recent',
  summary:
    'The faults of zab/adopted-history, but followers are synchronized as in ZooKeeper, so the elected leader has ' +
    'to give up.',
  teaches:
    'Followers send only zxids, so a leader cannot adopt a follower’s history. It starts another election, which the ' +
    'most up-to-date node wins.',
  options: { synchronization: 'zookeeper' },
  script: [...followerAhead.script, read('1200ms', 'c3', 'n3')],
  properties: [
    happens('n2 gives up', { mark: 'not-most-recent', node: 'n2' }, '100ms'),
    ...servedWithin('100ms', 'c3'),
  ],
};

export const catchUp: ScenarioInput = {
  ...fixedSchedule,
  name: 'zab/zookeeper/catch-up',
  summary: 'n1 misses two writes, n2 misses nine, and n5 restarts with a write that the next epoch has dropped.',
  teaches:
    'n1 gets a DIFF. n2 gets a SNAP, because the leader has compacted the writes that it is missing. n5 also gets a ' +
    'SNAP, because a TRUNC would cross an epoch boundary.',
  nodes: 5,
  options: { synchronization: 'zookeeper', snapshotAfter: 4 },
  until: '2s',
  script: [
    ...[1, 2, 3, 4, 5, 6, 7, 8, 9].map((value) => write(`${150 + 50 * value}ms`, 'c1', 'n5', value)),
    write('920ms', 'c2', 'n5', 10),
    write('1200ms', 'c3', 'n4', 11),
    read('1600ms', 'c3', 'n4'),
  ],
  faults: [
    { do: 'crash', target: 'n2', at: '1ms', for: '750ms' },
    { do: 'crash', target: 'n1', at: '540ms', for: '110ms' },
    { do: 'link', from: 'n5', types: ['PROPOSE'], rule: { hold: true }, at: '900ms', for: '200ms' },
    { do: 'crash', target: 'n5', at: '950ms', for: '350ms' },
  ],
  properties: [
    never('n1 gets no SNAP', { mark: 'sent-snap', detail: { to: 'n1' } }),
    never('n2 gets no DIFF', { mark: 'sent-diff', detail: { to: 'n2' } }),
    never('n3 gets no DIFF', { mark: 'sent-diff', detail: { to: 'n3' } }),
    never('no TRUNC is sent', { mark: 'sent-trunc' }),
    happens('n5 gets a SNAP', { mark: 'sent-snap', detail: { to: 'n5' } }, '200ms'),
    ...servedWithin('100ms', 'c1', 'c3'),
  ],
};
