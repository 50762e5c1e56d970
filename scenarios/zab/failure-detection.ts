import type { ScenarioInput } from '../../harness/schema/schema.js';
import { follows, happens, never, servedWithin } from '../shared/liveness-properties.js';
import { fixedSchedule, read, write } from './workload.js';

export const scenarios: readonly ScenarioInput[] = [
  {
    ...fixedSchedule,
    name: 'zab/idle-leader',
    summary:
      'Clients are idle for seconds while one follower restarts and the other crashes permanently. The leader stays ' +
      'in place.',
    teaches:
      'Pings keep an idle leader and its followers connected. A restarted node joins the existing leader without a ' +
      'new epoch, and the leader plus one of its two followers is a quorum.',
    nodes: 3,
    until: '3500ms',
    script: [{ ...write('2800ms', 'c1', 'n1', 1), target: ['n1', 'n3'] }, read('3s', 'c2', 'n3')],
    faults: [
      { do: 'crash', target: 'n1', at: '1s', for: '100ms' },
      { do: 'crash', target: 'n2', at: '2s' },
    ],
    properties: [
      never('followers keep their leader', { mark: 'lost-leader' }),
      never('the leader stays', { mark: 'looking', node: 'n3', detail: { round: 2 } }),
      ...servedWithin('150ms', 'c1', 'c2'),
    ],
  },
  {
    ...fixedSchedule,
    name: 'zab/silent-leader',
    summary:
      'All messages to and from the leader are delayed for half a second, so its last proposal arrives in the next ' +
      'epoch.',
    teaches:
      'After `syncLimit` ticks of silence, the followers elect a new leader and the old one steps down. The ' +
      'followers ignore the delayed proposal, because they accept messages only from their current leader.',
    nodes: 3,
    options: { initLimit: 40 },
    until: '1500ms',
    script: [
      write('200ms', 'c1', 'n3', 1),
      write('320ms', 'c2', 'n3', 2),
      write('1s', 'c3', 'n2', 3),
      read('1100ms', 'c4', 'n2'),
    ],
    faults: [
      { do: 'link', from: 'n3', to: ['n1', 'n2'], bothWays: true, rule: { hold: true }, at: '300ms', for: '500ms' },
    ],
    properties: [
      happens('the old leader gives up', { mark: 'lost-quorum', node: 'n3' }, '1ms'),
      happens('n2 takes over', { mark: 'became-leader', node: 'n2' }, '1ms'),
      happens('the old leader follows', { mark: 'joined', node: 'n3' }, '200ms'),
      never('the new leader stays', { mark: 'became-leader', detail: { epoch: 3 } }),
      ...servedWithin('100ms', 'c1', 'c3', 'c4'),
    ],
  },
  {
    ...fixedSchedule,
    name: 'zab/connection-reset',
    summary:
      'A follower restarts and then the leader crashes. Timeouts are longer than the run, so only connection resets ' +
      'drive recovery.',
    teaches:
      'A connection reset tells a follower immediately that its leader is gone. A late follower’s ACK-LD also ' +
      'acknowledges the proposals in the history that it received, so the first write commits when n1 rejoins.',
    nodes: 3,
    options: { tickMs: 5_000 },
    // n1 finishes the election first, so its CEPOCH reaches a node that is still counting votes.
    nodeOptions: { n2: { finalizeWaitMs: 50 }, n3: { finalizeWaitMs: 50 } },
    until: '1500ms',
    script: [write('320ms', 'c1', 'n3', 1), write('1s', 'c2', 'n1', 2), read('1100ms', 'c3', 'n1')],
    faults: [
      { do: 'link', from: 'n3', to: 'n2', types: ['PROPOSE'], rule: { hold: true }, at: '300ms' },
      { do: 'crash', target: 'n1', at: '300ms', for: '100ms' },
      { do: 'crash', target: 'n3', at: '700ms' },
    ],
    properties: [
      follows('n1 joins', { event: 'start', node: 'n1' }, { mark: 'joined', node: 'n1' }, '1ms'),
      never('the first leader stays until it crashes', { mark: 'became-leader', detail: { epoch: 3 } }),
      ...servedWithin('100ms', 'c1', 'c2', 'c3'),
    ],
  },
  {
    ...fixedSchedule,
    name: 'zab/no-quorum',
    summary:
      'n3 is elected but receives no ACK-LD. It gives up after `initLimit` ticks, and the other two nodes continue ' +
      'without it.',
    teaches: 'Winning the election is not enough. A leader is established only once a quorum has stored its history.',
    nodes: 3,
    until: '1500ms',
    script: [write('1100ms', 'c1', 'n2', 1), read('1200ms', 'c2', 'n2')],
    faults: [
      { do: 'link', to: 'n3', types: ['ACK-LD'], rule: { hold: true }, at: 0 },
      { do: 'link', from: 'n3', types: ['Notification'], rule: { hold: true }, at: '200ms' },
    ],
    properties: [
      never('n3 is not established', { mark: 'became-leader', node: 'n3' }),
      happens('n3 gives up', { mark: 'no-quorum', node: 'n3' }, '500ms'),
      ...servedWithin('100ms', 'c1', 'c2'),
    ],
  },
];
