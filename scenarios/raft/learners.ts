import type { ScenarioInput } from '../../harness/schema/schema.js';
import { dataCentre, mixedWorkload } from '../shared/key-value-workload.js';
import { fixedSchedule, standingAfter, write } from '../shared/scripted-workload.js';
import { administer, linearizableWithAdministration, never } from './workload.js';

/**
 * n1 keeps the default timeouts. A round trip to n4 exceeds the minimum election timeout, but is short enough that n4
 * does not appear to be down.
 */
const { n1: _usual, ...onlyFirstStands } = standingAfter(4, {});

export const slowNewcomer: ScenarioInput = {
  name: 'raft/slow-newcomer',
  summary:
    'A request to add a server fails because the link to that server is slow. A second request succeeds once the ' +
    'link has recovered.',
  teaches:
    'A lagging voter would delay every commit that needs it, so n4 must catch up first. It receives the log, then ' +
    'the entries written in the meantime, and so on, until a round takes less than an election timeout. After three ' +
    'slow rounds the leader rejects the request. The second request arrives just before the link recovers, and n4 ' +
    'catches up in two rounds.',
  nodes: 4,
  options: { voters: ['n1', 'n2', 'n3'], catchUpRoundsMax: 3 },
  nodeOptions: onlyFirstStands,
  until: '3500ms',
  network: { latency: '5ms' },
  clients: {
    count: 4,
    operations: [{ request: 'write' }],
    think: '5ms',
    target: { nodes: 'n1' },
    timeout: '2s',
    start: '900ms',
    stop: '3s',
  },
  script: [
    { ...administer('1s', 'addServer', { server: 'n4' }), target: 'n1', client: 'c8' },
    { ...administer('1950ms', 'addServer', { server: 'n4' }), target: 'n1' },
  ],
  faults: [{ do: 'link', to: 'n4', rule: { latency: '175ms' }, at: '900ms', for: '1200ms' }],
  check: { ...linearizableWithAdministration, requireInput: false },
  properties: [never('ok', 'c8'), never('fail', 'c9'), never('info')],
};

/**
 * The latency to the distant server. A round trip must take less than an election timeout, or the leader would never
 * consider that server caught up.
 */
const FAR = { uniform: ['40ms', '50ms'] } as const;

export const learner: ScenarioInput = {
  name: 'raft/learner',
  summary:
    'A distant server joins as a learner, is partitioned for a while, becomes a voter, and replaces another server.',
  teaches:
    'The leader sends a learner all entries but does not count it towards any majority, so a slow or partitioned ' +
    'learner delays no writes. Here the learner becomes a voter once it has caught up, and only then is n1 removed.',
  nodes: 4,
  options: { voters: ['n1', 'n2', 'n3'], preVote: true, checkQuorum: true, snapshotAfter: 50 },
  until: '8s',
  network: {
    ...dataCentre,
    links: [
      { from: 'n4', latency: FAR },
      { to: 'n4', latency: FAR },
    ],
  },
  clients: { ...mixedWorkload, target: { nodes: ['n1', 'n2', 'n3'] }, stop: '7500ms' },
  script: [
    administer('1s', 'addLearner', { server: 'n4' }),
    administer('4s', 'addServer', { server: 'n4' }),
    administer('5s', 'removeServer', { server: 'n1' }),
  ],
  faults: [
    { do: 'partition', shape: { isolate: 'n4' }, at: '2s', for: '1s' },
    { do: 'stop', target: 'n1', at: '6s' },
  ],
  check: linearizableWithAdministration,
  progress: '1500ms',
};

export const learnerIsNoReserve: ScenarioInput = {
  name: 'raft/learner-is-no-reserve',
  summary: 'Two of three voters crash permanently. Two learners have all committed entries but cannot elect a leader.',
  teaches:
    'Learners are non-voting replicas. Three of five servers are up, but only one of three voters. Promoting a ' +
    'learner requires a leader, so it has to be done before the crashes.',
  nodes: 5,
  options: { voters: ['n1', 'n2', 'n3'] },
  until: '6s',
  network: dataCentre,
  clients: { ...mixedWorkload, start: '2100ms', stop: '5500ms' },
  script: [
    administer('800ms', 'addLearner', { server: 'n4' }),
    administer('1200ms', 'addLearner', { server: 'n5' }),
    administer('1600ms', 'write', { key: 'x', value: 'known to all' }),
  ],
  faults: [{ do: 'crash', target: { random: 2, of: ['n1', 'n2', 'n3'] }, at: '2s' }],
  check: linearizableWithAdministration,
  progress: '2s',
  expects: { violation: 'progress' },
};

export const bugCountedLearner: ScenarioInput = {
  ...fixedSchedule,
  name: 'raft/bug-counted-learner',
  summary:
    'A leader is partitioned together with a learner and receives a write, while the other two voters elect a new ' +
    'leader.',
  teaches:
    'Two of four servers have the entry, but only one of the three voters does, so it is not committed. With --bug ' +
    'counts-learners, the leader acknowledges the write and the next leader does not have it.',
  nodes: 4,
  options: { ...fixedSchedule.options, voters: ['n1', 'n2', 'n3'] },
  nodeOptions: standingAfter(4, { n1: 150, n2: 400 }),
  until: '3s',
  script: [
    { at: '400ms', client: 'c9', request: 'addLearner', args: { server: 'n4' }, target: 'n1' },
    write('700ms', 'c1', 'n1', 1),
    write('1500ms', 'c2', 'n2', 2),
  ],
  faults: [
    {
      do: 'partition',
      shape: {
        groups: [
          ['n1', 'n4'],
          ['n2', 'n3'],
        ],
      },
      at: '600ms',
    },
  ],
  check: { ...linearizableWithAdministration, requireInput: false },
};
