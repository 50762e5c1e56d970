import { raft } from '../../../protocols/raft/protocol.js';
import type { ScenarioDefinition } from '../../schema/scenario.js';
import { dataCentre, mixedWorkload } from '../key-value-workload.js';
import { invariantsOnly, oneCourse, standingAfter, write } from '../store-course.js';
import { administer, firstAtTheEnd, linearizableWithAdministration, theLeaderStays } from './workload.js';

export const membershipChange: ScenarioDefinition = {
  protocol: raft,
  name: 'raft/membership-change',
  summary: 'Three servers become five and then three others, one server at a time, while clients go on working.',
  teaches:
    'A new server catches up before it gets a vote, and a configuration is in force as soon as it is in the log. ' +
    'Majorities of two configurations that differ by one server overlap, so a term never has two leaders. n1, often ' +
    'the leader, is removed too: it steps down when the configuration without it is committed.',
  nodes: 5,
  standby: ['n4', 'n5'],
  options: { voters: ['n1', 'n2', 'n3'], preVote: true, checkQuorum: true, snapshotAfter: 50 },
  until: '8s',
  network: dataCentre,
  clients: { ...mixedWorkload, stop: '7500ms' },
  script: [
    administer('1500ms', 'addServer', { server: 'n4' }),
    administer('2200ms', 'addServer', { server: 'n5' }),
    administer('3s', 'removeServer', { server: 'n1' }),
    administer('4s', 'removeServer', { server: 'n2' }),
  ],
  faults: [
    { do: 'start', whom: 'n4', at: '1s' },
    { do: 'start', whom: 'n5', at: '1s' },
    { do: 'stop', whom: ['n1', 'n2'], at: '5s' },
  ],
  check: linearizableWithAdministration,
  progress: '1500ms',
  swarm: { families: ['crash', 'partition', 'link', 'pause'], disk: true },
};

export const jointConsensus: ScenarioDefinition = {
  protocol: raft,
  name: 'raft/joint-consensus',
  summary: 'All three servers are replaced by three others in one change, while clients go on working.',
  teaches:
    'A majority of the old servers and a majority of the new ones need not have a server in common. So for a while ' +
    'both must agree: C_old,new. When that is committed, C_new follows, and the old servers can be switched off. The ' +
    'old leader still commits C_new, does not count itself, and steps down.',
  nodes: 6,
  options: { voters: ['n1', 'n2', 'n3'], preVote: true, checkQuorum: true, snapshotAfter: 50 },
  until: '8s',
  network: dataCentre,
  clients: { ...mixedWorkload, stop: '7500ms' },
  script: [administer('2s', 'changeMembers', { voters: ['n4', 'n5', 'n6'] })],
  faults: [{ do: 'stop', whom: ['n1', 'n2', 'n3'], at: '4s' }],
  check: linearizableWithAdministration,
  progress: '1500ms',
};

export const removedServer: ScenarioDefinition = {
  protocol: raft,
  name: 'raft/removed-server',
  summary: 'Two removed servers are not told, and stand for election again and again. The leader stays.',
  teaches:
    'The leader stops sending to a server that it removes, often before that server has learnt of it. So the server ' +
    'times out and asks for votes. The others hear a leader and refuse (thesis, 4.2.3). Without this rule each of ' +
    'these requests deposes a leader: try --set options.checkQuorum=false, and compare how often one is elected.',
  nodes: 5,
  options: { checkQuorum: true },
  until: '8s',
  network: dataCentre,
  clients: { ...mixedWorkload, stop: '7500ms' },
  script: [
    administer('1s', 'transferLeadership', { to: 'n1' }),
    administer('2s', 'removeServer', { server: 'n4' }),
    administer('3s', 'removeServer', { server: 'n5' }),
  ],
  check: linearizableWithAdministration,
  properties: [theLeaderStays('1500ms')],
  progress: '1500ms',
};

export const removedLeaderIsNeeded: ScenarioDefinition = {
  protocol: raft,
  name: 'raft/removed-leader-is-needed',
  summary: 'Of two servers the leader is to be removed, and restarts before the other one has heard of it.',
  teaches:
    'n1 has the new configuration in its log, and n2 does not. So n1 refuses its vote to n2, whose log is older, and n2 needs it. Only n1 ' +
    'can win: it stands for election although it is no voter any more, commits its own removal, and leaves.',
  nodes: 2,
  nodeOptions: firstAtTheEnd,
  until: '5s',
  network: dataCentre,
  clients: { ...mixedWorkload, start: '1500ms', stop: '4500ms' },
  script: [{ ...administer('1100ms', 'removeServer', { server: 'n1' }), target: 'n1' }],
  faults: [
    { do: 'partition', shape: { isolate: 'n1' }, at: '1s', for: '400ms' },
    { do: 'crash', whom: 'n1', at: '1300ms', for: '50ms' },
  ],
  check: linearizableWithAdministration,
  progress: '2s',
};

export const membersBySnapshot: ScenarioDefinition = {
  protocol: raft,
  name: 'raft/members-by-snapshot',
  summary: 'While n3 is cut off, n4 takes the place of n2. n3 learns of it from a snapshot, and must then lead.',
  teaches:
    'The entry with the new members has left the log by the time n3 is back. So a snapshot names the members, too. If n3 still counted n1, ' +
    'n2 and itself, it could win no election: n2 is gone, and n1 crashes.',
  nodes: 4,
  options: { voters: ['n1', 'n2', 'n3'], snapshotAfter: 1 },
  nodeOptions: standingAfter(4, { n1: 150, n3: 1200 }),
  until: '5s',
  network: dataCentre,
  // Only after the crash: the snapshot ends with the entry of the new members.
  clients: { ...mixedWorkload, start: '2600ms', stop: '4500ms' },
  script: [{ ...administer('1s', 'changeMembers', { voters: ['n1', 'n3', 'n4'] }), target: 'n1' }],
  faults: [
    { do: 'partition', shape: { isolate: 'n3' }, at: '900ms', for: '900ms' },
    { do: 'stop', whom: 'n2', at: '1900ms' },
    { do: 'crash', whom: 'n1', at: '2500ms' },
  ],
  check: linearizableWithAdministration,
  progress: '1500ms',
};

export const overwrittenMembers: ScenarioDefinition = {
  protocol: raft,
  name: 'raft/overwritten-members',
  summary: 'A leader that is cut off removes n2. The next leader overwrites that entry, and n2 is needed again.',
  teaches:
    'A configuration is in force while it is in the log. n1 drops the one without n2, and must go back to the one before. Otherwise it ' +
    'could not lead with the vote of n2, which is all that it gets when n3 has crashed.',
  nodes: 3,
  nodeOptions: standingAfter(3, { n1: 150, n2: 400 }),
  until: '6s',
  network: dataCentre,
  clients: { ...mixedWorkload, start: '2500ms', stop: '5500ms' },
  script: [{ ...administer('1050ms', 'removeServer', { server: 'n2' }), target: 'n1' }],
  faults: [
    { do: 'partition', shape: { isolate: 'n1' }, at: '1s', for: '1s' },
    { do: 'crash', whom: 'n3', at: '3s' },
    { do: 'crash', whom: 'n2', at: '3s', for: '50ms' },
  ],
  check: linearizableWithAdministration,
  progress: '1500ms',
};

/** Each of these requests has its own client, as none is answered. */
function ask(at: number, client: string, target: string, request: string, args: Parameters<typeof administer>[2]) {
  return { ...administer(`${at}ms`, request, args), client, target };
}

export const soleVoter: ScenarioDefinition = {
  ...oneCourse,
  protocol: raft,
  name: 'raft/sole-voter',
  summary: 'Two leaders are cut off one after the other, and each is asked to make itself the only voter.',
  teaches:
    'n1 is to remove n2 and n3 by joint consensus, and n2 is to remove n3 and n1 one by one. As the only voter, either would be a majority ' +
    'by itself, while the other two servers elect a leader as well. So each step must be committed before the next one is made, and for ' +
    'the first step a leader needs a majority of the old members.',
  nodes: 3,
  options: { snapshotAfter: 1 },
  nodeOptions: standingAfter(3, { n1: 150, n2: 400 }),
  network: { latency: '5ms' },
  until: '3s',
  script: [
    // Committed after C_old,new has been appended. That must not count as a commit of C_old,new.
    write('500ms', 'c1', 'n1', 1),
    ask(507, 'c2', 'n1', 'changeMembers', { voters: ['n1'] }),
    ask(2010, 'c3', 'n2', 'removeServer', { server: 'n3' }),
    ask(2020, 'c4', 'n2', 'removeServer', { server: 'n1' }),
  ],
  faults: [
    // n1 still hears the others.
    {
      do: 'partition',
      shape: { from: 'n1', to: { not: 'n1' } },
      when: { mark: 'appended-configuration', node: 'n1' },
      for: '1s',
    },
    { do: 'partition', shape: { isolate: 'n2' }, at: '2s' },
  ],
  check: { ...linearizableWithAdministration, requireInput: false },
};

const administratorAtN1 = { client: 'c1', target: 'n1' };

/** Ongaro's example of July 2015: four servers, and two leaders that each change the membership by one. */
export const bugEarlyChange: ScenarioDefinition = {
  ...invariantsOnly,
  protocol: raft,
  name: 'raft/bug-early-change',
  summary:
    'A leader adds a server and is cut off with it; the next leader removes the first leader, which then comes back.',
  teaches:
    'One leader adds a server, another one removes a server, and the majorities of the two new configurations need ' +
    'not overlap: {n1 n4 n5} of five, and {n2 n3} of three. So a leader must commit an entry of its own term before ' +
    'it changes the configuration. With --bug changes-before-own-commit, n2 does not.',
  nodes: 5,
  options: { voters: ['n1', 'n2', 'n3', 'n4'] },
  nodeOptions: standingAfter(5, { n1: 150, n2: 400 }),
  until: '3s',
  script: [
    { at: '400ms', request: 'addServer', args: { server: 'n5' }, ...administratorAtN1 },
    { at: '1s', client: 'c2', request: 'removeServer', args: { server: 'n1' }, target: 'n2' },
  ],
  faults: [
    // n1, leader of term 1, has appended {n1 … n5} and reaches n5 only.
    {
      do: 'partition',
      name: 'first',
      shape: {
        groups: [
          ['n1', 'n5'],
          ['n2', 'n3', 'n4'],
        ],
      },
      when: { mark: 'appended-configuration', node: 'n1' },
    },
    // n2 leads term 2. It is asked to remove n1, and reaches n3 only.
    { do: 'link', from: 'n2', to: 'n4', types: ['AppendEntries'], rule: { loss: 1 }, at: '500ms' },
    // n1 stands with the votes of n4 and n5: three of its five.
    { do: 'crash', whom: 'n1', at: '1300ms', for: '10ms' },
    { do: 'heal', name: 'first', at: '1300ms' },
    {
      do: 'partition',
      shape: {
        groups: [
          ['n1', 'n4', 'n5'],
          ['n2', 'n3'],
        ],
      },
      at: '1300ms',
    },
  ],
};

const twoSides = {
  groups: [
    ['n1', 'n4', 'n5'],
    ['n2', 'n3'],
  ],
};

/** Two of three servers are replaced, and the leader is elected again while C_old,new is in force. */
export const bugEarlyLeave: ScenarioDefinition = {
  ...invariantsOnly,
  protocol: raft,
  name: 'raft/bug-early-leave',
  summary: 'While {n1 n4 n5} replace {n1 n2 n3}, n1 restarts, is elected again, and is cut off with n4 and n5.',
  teaches:
    'As long as C_old,new is not committed, the old servers may not know of it, and may elect a leader among ' +
    'themselves. So a new leader that finds C_old,new in its log must first commit it, by both majorities. With --bug ' +
    'leaves-joint-early, n1 appends C_new at once.',
  nodes: 5,
  options: { voters: ['n1', 'n2', 'n3'] },
  nodeOptions: standingAfter(5, { n1: 150, n2: 500 }),
  until: '2500ms',
  script: [{ at: '400ms', client: 'c1', request: 'changeMembers', args: { voters: ['n1', 'n4', 'n5'] }, target: 'n1' }],
  faults: [
    // C_old,new reaches n4 and n5 only.
    { do: 'partition', shape: twoSides, when: { mark: 'appended-configuration', node: 'n1' }, for: '60ms' },
    { do: 'crash', whom: 'n1', when: { mark: 'appended-configuration', node: 'n1' }, after: '40ms', for: '10ms' },
    // n1 stands again, and n2 or n3 votes for it as well; then the two sides are cut off from each other for good.
    { do: 'partition', shape: twoSides, when: { mark: 'became-leader', node: 'n1', nth: 2 } },
  ],
};
