import { zab } from '../../../protocols/zab/protocol.js';
import type { ScenarioDefinition } from '../../schema/scenario.js';
import { follows, happens, never, servedWithin } from '../liveness-properties.js';
import { oneCourse, read, write } from './course.js';

export const idleLeader: ScenarioDefinition = {
  ...oneCourse,
  protocol: zab,
  name: 'zab/idle-leader',
  summary: 'No client writes for seconds, one follower restarts and the other crashes for good: the leader stays.',
  teaches:
    'Pings keep an idle leader and its followers together. A restarted node joins the leader that a quorum follows, without a new ' +
    'epoch, and one follower of two is enough for a quorum.',
  nodes: 3,
  until: '3500ms',
  script: [{ ...write('2800ms', 'c1', 'n1', 1), target: ['n1', 'n3'] }, read('3s', 'c2', 'n3')],
  faults: [
    { do: 'crash', whom: 'n1', at: '1s', for: '100ms' },
    { do: 'crash', whom: 'n2', at: '2s' },
  ],
  properties: [
    never('followers keep their leader', { mark: 'lost-leader' }),
    never('the leader stays', { mark: 'looking', node: 'n3', detail: { round: 2 } }),
    ...servedWithin('150ms', 'c1', 'c2'),
  ],
};

export const silentLeader: ScenarioDefinition = {
  ...oneCourse,
  protocol: zab,
  name: 'zab/silent-leader',
  summary:
    'All messages to and from the leader are delayed for half a second; its last proposal arrives in the next epoch.',
  teaches:
    'After syncLimit ticks of silence the followers elect another leader, and the old one gives up. Followers ignore its late ' +
    'proposal, because they listen only to their current leader.',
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
};

export const connectionReset: ScenarioDefinition = {
  ...oneCourse,
  protocol: zab,
  name: 'zab/connection-reset',
  summary:
    'Time-outs are longer than the run. A follower restarts, then the leader crashes: resets alone drive the recovery.',
  teaches:
    'A reset connection tells a follower at once that its leader is gone. The ACK-LD of a late follower acknowledges the proposals ' +
    'that came with its history, so the first write is committed when n1 is back.',
  nodes: 3,
  options: { tickMs: 5_000 },
  // n1 leaves the elections first, so its CEPOCH reaches a node that is still counting votes.
  nodeOptions: { n2: { finalizeWaitMs: 50 }, n3: { finalizeWaitMs: 50 } },
  until: '1500ms',
  script: [write('320ms', 'c1', 'n3', 1), write('1s', 'c2', 'n1', 2), read('1100ms', 'c3', 'n1')],
  faults: [
    { do: 'link', from: 'n3', to: 'n2', types: ['PROPOSE'], rule: { hold: true }, at: '300ms' },
    { do: 'crash', whom: 'n1', at: '300ms', for: '100ms' },
    { do: 'crash', whom: 'n3', at: '700ms' },
  ],
  properties: [
    follows('n1 joins', { event: 'start', node: 'n1' }, { mark: 'joined', node: 'n1' }, '1ms'),
    never('the first leader stays until it crashes', { mark: 'became-leader', detail: { epoch: 3 } }),
    ...servedWithin('100ms', 'c1', 'c2', 'c3'),
  ],
};

export const noQuorum: ScenarioDefinition = {
  ...oneCourse,
  protocol: zab,
  name: 'zab/no-quorum',
  summary:
    'n3 is elected, but no ACK-LD reaches it. It gives up after initLimit ticks, and the other two go on without it.',
  teaches: 'An election does not make a leader. Only a quorum that has stored its history does.',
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
};
