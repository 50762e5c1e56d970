import type { ScenarioInput } from '../../harness/schema/schema.js';
import { dataCentre, mixedWorkload } from '../shared/key-value-workload.js';
import { invariantsOnly, standingAfter, write } from '../shared/scripted-workload.js';
import {
  administer,
  fiveBusyServers,
  linearizableWithAdministration,
  n1LeadsFirst,
  theLeaderStays,
  threeScriptedServers,
} from './workload.js';
import { NO_ADDED_FAULTS } from '../shared/no-added-faults.js';

/** Each request needs its own client, because none of them gets a reply. */
function ask(at: number, client: string, target: string, request: string, args: Parameters<typeof administer>[2]) {
  return { ...administer(`${at}ms`, request, args), client, target };
}

const administratorAtN1 = { client: 'c1', target: 'n1' };

const twoSides = {
  groups: [
    ['n1', 'n4', 'n5'],
    ['n2', 'n3'],
  ],
};

export const scenarios: readonly ScenarioInput[] = [
  {
    ...fiveBusyServers,
    name: 'raft/membership-change',
    summary:
      'The cluster grows from three servers to five and shrinks back to three, one server at a time, under client ' +
      'load.',
    teaches:
      'A new server catches up before it becomes a voter, and a configuration takes effect as soon as it is in the ' +
      'log. Majorities of two configurations that differ by one server overlap, so a term never has two leaders. n1, ' +
      'often the leader, is also removed; it steps down once the configuration without it is committed.',
    standby: ['n4', 'n5'],
    options: { voters: ['n1', 'n2', 'n3'], preVote: true, checkQuorum: true, snapshotAfter: 50 },
    script: [
      administer('1500ms', 'addServer', { server: 'n4' }),
      administer('2200ms', 'addServer', { server: 'n5' }),
      administer('3s', 'removeServer', { server: 'n1' }),
      administer('4s', 'removeServer', { server: 'n2' }),
    ],
    faults: [
      { do: 'start', target: 'n4', at: '1s' },
      { do: 'start', target: 'n5', at: '1s' },
      { do: 'stop', target: ['n1', 'n2'], at: '5s' },
    ],
    check: linearizableWithAdministration,
    swarm: { families: ['crash', 'partition', 'link', 'pause'], disk: true },
  },
  {
    name: 'raft/joint-consensus',
    summary: 'All three servers are replaced by three others in a single change, while clients keep working.',
    teaches:
      'A majority of the old servers and a majority of the new ones need not overlap, so for a while both must agree ' +
      '(the joint configuration C_old,new). Once the joint configuration is committed, the leader appends C_new, ' +
      'after which the old servers can be shut down. The old leader commits C_new without counting itself, and then ' +
      'steps down.',
    nodes: 6,
    options: { voters: ['n1', 'n2', 'n3'], preVote: true, checkQuorum: true, snapshotAfter: 50 },
    until: '8s',
    network: dataCentre,
    clients: { ...mixedWorkload, stop: '7500ms' },
    script: [administer('2s', 'changeMembers', { voters: ['n4', 'n5', 'n6'] })],
    faults: [{ do: 'stop', target: ['n1', 'n2', 'n3'], at: '4s' }],
    check: linearizableWithAdministration,
    progress: '1500ms',
  },
  {
    ...fiveBusyServers,
    name: 'raft/removed-server',
    summary:
      'Two servers never learn that they were removed and keep starting elections, but the leader stays in place.',
    teaches:
      'The leader stops replicating to a removed server, often before that server has learned of its removal. The ' +
      'server then times out and requests votes, which the others deny because they have a leader (thesis, 4.2.3). ' +
      'Without this rule, every such request deposes the leader: try --set options.checkQuorum=false and compare the ' +
      'number of elections.',
    options: { checkQuorum: true },
    script: [
      administer('1s', 'transferLeadership', { to: 'n1' }),
      administer('2s', 'removeServer', { server: 'n4' }),
      administer('3s', 'removeServer', { server: 'n5' }),
    ],
    check: linearizableWithAdministration,
    properties: [theLeaderStays('1500ms')],
    swarm: NO_ADDED_FAULTS,
  },
  {
    name: 'raft/removed-leader-is-needed',
    summary:
      'In a two-server cluster, the leader starts to remove itself, but restarts before the other server has ' +
      'received the change.',
    teaches:
      'n1 has the new configuration in its log and n2 does not. n2 needs n1’s vote, but n1 denies it because n2’s ' +
      'log is behind. Only n1 can win, so it campaigns although it is no longer a voter, commits its own removal, ' +
      'and steps down.',
    nodes: 2,
    nodeOptions: n1LeadsFirst,
    until: '5s',
    network: dataCentre,
    clients: { ...mixedWorkload, start: '1500ms', stop: '4500ms' },
    script: [{ ...administer('1100ms', 'removeServer', { server: 'n1' }), target: 'n1' }],
    faults: [
      { do: 'partition', shape: { isolate: 'n1' }, at: '1s', for: '400ms' },
      { do: 'crash', target: 'n1', at: '1300ms', for: '50ms' },
    ],
    check: linearizableWithAdministration,
    progress: '2s',
  },
  {
    name: 'raft/members-by-snapshot',
    summary:
      'n4 replaces n2 while n3 is partitioned. n3 learns of the change from a snapshot and must then become leader.',
    teaches:
      'The configuration entry has been compacted by the time n3 reconnects, so a snapshot must include the ' +
      'membership. If n3 still believed that the voters were n1, n2 and itself, it could not win an election, ' +
      'because n2 has been shut down and n1 crashes.',
    nodes: 4,
    options: { voters: ['n1', 'n2', 'n3'], snapshotAfter: 1 },
    nodeOptions: standingAfter(4, { n1: 150, n3: 1200 }),
    until: '5s',
    network: dataCentre,
    // Clients start after the crash, so that the snapshot ends with the configuration entry.
    clients: { ...mixedWorkload, start: '2600ms', stop: '4500ms' },
    script: [{ ...administer('1s', 'changeMembers', { voters: ['n1', 'n3', 'n4'] }), target: 'n1' }],
    faults: [
      { do: 'partition', shape: { isolate: 'n3' }, at: '900ms', for: '900ms' },
      { do: 'stop', target: 'n2', at: '1900ms' },
      { do: 'crash', target: 'n1', at: '2500ms' },
    ],
    check: linearizableWithAdministration,
    progress: '1500ms',
  },
  {
    name: 'raft/overwritten-members',
    summary:
      'A partitioned leader appends an entry that removes n2. The next leader overwrites the entry, so n2 remains a ' +
      'voter.',
    teaches:
      'A configuration is in effect only while its entry is in the log. When n1 deletes the entry that removed n2, ' +
      'it must revert to the previous configuration. Otherwise n1 would not count n2’s vote, which it needs to be ' +
      'elected after n3 crashes.',
    nodes: 3,
    nodeOptions: standingAfter(3, { n1: 150, n2: 400 }),
    until: '6s',
    network: dataCentre,
    clients: { ...mixedWorkload, start: '2500ms', stop: '5500ms' },
    script: [{ ...administer('1050ms', 'removeServer', { server: 'n2' }), target: 'n1' }],
    faults: [
      { do: 'partition', shape: { isolate: 'n1' }, at: '1s', for: '1s' },
      { do: 'crash', target: 'n3', at: '3s' },
      { do: 'crash', target: 'n2', at: '3s', for: '50ms' },
    ],
    check: linearizableWithAdministration,
    progress: '1500ms',
  },
  {
    ...threeScriptedServers,
    name: 'raft/sole-voter',
    summary: 'Two successive leaders are partitioned, and each is asked to make itself the only voter.',
    teaches:
      'n1 is asked to remove n2 and n3 by joint consensus, and n2 is asked to remove n3 and n1 one at a time. As the ' +
      'only voter, either leader would be a majority by itself while the other two servers elect their own leader. ' +
      'Each step must therefore commit before the next one starts, and the first step needs a majority of the old ' +
      'members.',
    options: { snapshotAfter: 1 },
    nodeOptions: standingAfter(3, { n1: 150, n2: 400 }),
    network: { latency: '5ms' },
    until: '3s',
    script: [
      // This write commits after the joint configuration C_old,new has been appended. The leader must not conclude from
      // this commit that C_old,new is committed too.
      write('500ms', 'c1', 'n1', 1),
      ask(507, 'c2', 'n1', 'changeMembers', { voters: ['n1'] }),
      ask(2010, 'c3', 'n2', 'removeServer', { server: 'n3' }),
      ask(2020, 'c4', 'n2', 'removeServer', { server: 'n1' }),
    ],
    faults: [
      // A one-way partition: n1 still receives messages.
      {
        do: 'partition',
        shape: { from: 'n1', to: { not: 'n1' } },
        when: { mark: 'appended-configuration', node: 'n1' },
        for: '1s',
      },
      { do: 'partition', shape: { isolate: 'n2' }, at: '2s' },
    ],
    check: { ...linearizableWithAdministration, requireInput: false },
  },
];

export const bugScenarios: readonly ScenarioInput[] = [
  // Ongaro's example from July 2015: four servers, and two leaders that each make a single-server change.
  {
    ...invariantsOnly,
    name: 'raft/bug-early-change',
    summary:
      'A leader adds a server, and the two are cut off from the rest. The next leader removes the first leader, ' +
      'which then returns.',
    teaches:
      'If one leader adds a server and another removes one, the majorities of the two new configurations need not ' +
      'overlap: here {n1 n4 n5} out of five and {n2 n3} out of three. A leader must therefore commit an entry from ' +
      'its own term before it changes the configuration. With --bug changes-before-own-commit, n2 skips this step.',
    nodes: 5,
    options: { voters: ['n1', 'n2', 'n3', 'n4'] },
    nodeOptions: standingAfter(5, { n1: 150, n2: 400 }),
    until: '3s',
    script: [
      { at: '400ms', request: 'addServer', args: { server: 'n5' }, ...administratorAtN1 },
      { at: '1s', client: 'c2', request: 'removeServer', args: { server: 'n1' }, target: 'n2' },
    ],
    faults: [
      // n1, the leader of term 1, has appended the configuration {n1 … n5} and can reach only n5.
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
      // n2 leads term 2. It is asked to remove n1 and can reach only n3.
      { do: 'link', from: 'n2', to: 'n4', types: ['AppendEntries'], rule: { loss: 1 }, at: '500ms' },
      // n1 is re-elected with votes from n4 and n5. Including its own vote, it has three of the five voters in its
      // configuration.
      { do: 'crash', target: 'n1', at: '1300ms', for: '10ms' },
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
  },
  // Two of three servers are replaced, and the leader is re-elected while C_old,new is in effect.
  {
    ...invariantsOnly,
    name: 'raft/bug-early-leave',
    summary:
      'While the voters are changing from {n1 n2 n3} to {n1 n4 n5}, n1 restarts, is re-elected, and is cut off with ' +
      'n4 and n5.',
    teaches:
      'Until C_old,new is committed, the old servers may not know about it and can elect a leader among themselves. ' +
      'A new leader that finds C_old,new in its log must therefore commit it with both majorities first. With --bug ' +
      'leaves-joint-early, n1 appends C_new immediately.',
    nodes: 5,
    options: { voters: ['n1', 'n2', 'n3'] },
    nodeOptions: standingAfter(5, { n1: 150, n2: 500 }),
    until: '2500ms',
    script: [
      { at: '400ms', client: 'c1', request: 'changeMembers', args: { voters: ['n1', 'n4', 'n5'] }, target: 'n1' },
    ],
    faults: [
      // C_old,new reaches only n4 and n5.
      { do: 'partition', shape: twoSides, when: { mark: 'appended-configuration', node: 'n1' }, for: '60ms' },
      { do: 'crash', target: 'n1', when: { mark: 'appended-configuration', node: 'n1' }, after: '40ms', for: '10ms' },
      // n1 is re-elected with a vote from n2 or n3. The two sides are then partitioned permanently.
      { do: 'partition', shape: twoSides, when: { mark: 'became-leader', node: 'n1', nth: 2 } },
    ],
  },
];
