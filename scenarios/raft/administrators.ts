import type { ScenarioInput } from '../../harness/schema/schema.js';
import { dataCentre, mixedWorkload } from '../shared/key-value-workload.js';
import { administer, n1LeadsFirst, linearizableWithAdministration, never, theLeaderStays } from './workload.js';
import { NO_ADDED_FAULTS } from '../shared/no-added-faults.js';

/** Invalid requests: n9 does not exist, n5 is not a voter yet, and n1 is already a voter. */
const refused = [
  administer('600ms', 'transferLeadership', { to: 'n9' }),
  administer('650ms', 'transferLeadership', { to: 'n5' }),
  administer('700ms', 'addServer', { server: 'n9' }),
  administer('750ms', 'addLearner', { server: 'n9' }),
  administer('800ms', 'addLearner', { server: 'n1' }),
  administer('850ms', 'removeServer', { server: 'n9' }),
  administer('900ms', 'changeMembers', { voters: ['n1', 'n9'] }),
];

const changes = [
  administer('1s', 'transferLeadership', { to: 'n2' }),
  administer('1500ms', 'addLearner', { server: 'n4' }),
  administer('2s', 'addServer', { server: 'n4' }),
  administer('2500ms', 'transferLeadership', { to: 'n4' }),
  administer('3s', 'removeServer', { server: 'n1' }),
  administer('3500ms', 'changeMembers', { voters: ['n3', 'n4', 'n5'] }),
  administer('4s', 'transferLeadership', { to: 'n3' }),
  administer('4500ms', 'removeServer', { server: 'n5' }),
  administer('5s', 'addServer', { server: 'n5' }),
  // n6 never starts. While the leader, n3, is waiting for n6 to catch up, leadership passes to n4. n4 also waits for
  // n6, and finally aborts the change.
  administer('5500ms', 'addServer', { server: 'n6' }),
  { ...administer('5600ms', 'transferLeadership', { to: 'n4' }), client: 'c11' },
  // A single voter is a majority by itself.
  administer('6500ms', 'changeMembers', { voters: ['n4'] }),
  administer('7s', 'changeMembers', { voters: ['n3', 'n4', 'n5'] }),
];

export const quietAdministration: ScenarioInput = {
  name: 'raft/quiet-administration',
  summary: 'Membership and leadership change constantly, but there are no faults, so every request gets a reply.',
  teaches:
    'Without faults, no client has to retry, even during a leadership transfer. A leader that steps down redirects ' +
    'pending reads and replies to writes once they commit. Two administrators who request the same change both get a ' +
    'reply.',
  nodes: 6,
  standby: ['n6'],
  options: {
    voters: ['n1', 'n2', 'n3'],
    preVote: true,
    checkQuorum: true,
    snapshotAfter: 20,
    pipelineMax: 2,
    batchMs: 2,
  },
  until: '9s',
  network: dataCentre,
  clients: {
    ...mixedWorkload,
    retry: false,
    timeout: '2s',
    target: { nodes: ['n1', 'n2', 'n3', 'n4', 'n5'] },
    stop: '6900ms',
  },
  script: [...refused, ...changes].flatMap((change) => [change, { ...change, client: 'c10' }]),
  check: linearizableWithAdministration,
  properties: [
    theLeaderStays('7s'),
    { name: 'every request is answered', property: 'always', holds: { not: { event: 'info' } } },
  ],
  progress: '1s',
  swarm: NO_ADDED_FAULTS,
};

type Args = Readonly<Record<string, string | readonly string[]>>;

/** Returns a scripted request to n1. */
function ask(at: number, client: string, request: string, args: Args): ReturnType<typeof administer> {
  return { ...administer(`${at}ms`, request, args), client, target: 'n1' };
}

/** Invalid requests: n9 does not exist, n4 is not a voter, and n1 is already a voter. */
const impossible = [
  ask(600, 'c1', 'transferLeadership', { to: 'n9' }),
  ask(650, 'c1', 'transferLeadership', { to: 'n4' }),
  ask(700, 'c1', 'addServer', { server: 'n9' }),
  ask(750, 'c1', 'addLearner', { server: 'n9' }),
  ask(800, 'c1', 'addLearner', { server: 'n1' }),
  ask(850, 'c1', 'removeServer', { server: 'n9' }),
  ask(900, 'c1', 'changeMembers', { voters: ['n1', 'n9'] }),
  ask(950, 'c1', 'changeMembers', { voters: [] }),
];

/**
 * Each row holds a request that c2 and c3 both send. If the change takes several steps, the row also holds the
 * arguments of a conflicting request that c4 sends.
 */
const atOnce: readonly (readonly [request: string, wanted: Args, other?: Args])[] = [
  ['addLearner', { server: 'n4' }],
  ['addServer', { server: 'n5' }, { server: 'n4' }],
  ['addServer', { server: 'n4' }],
  ['removeServer', { server: 'n2' }],
  ['changeMembers', { voters: ['n1', 'n3', 'n4'] }, { voters: ['n1', 'n3'] }],
  ['transferLeadership', { to: 'n3' }, { to: 'n4' }],
];

export const administrators: ScenarioInput = {
  name: 'raft/administrators',
  summary:
    'Three administrators send concurrent requests. The two identical requests succeed, and the third is rejected.',
  teaches:
    'Membership changes and leadership transfers run one at a time. A second request for the change that is ' +
    'already in progress gets the same result. A request for a different change, or an invalid one, is rejected ' +
    'immediately.',
  nodes: 5,
  options: { voters: ['n1', 'n2', 'n3'], preVote: true, checkQuorum: true },
  nodeOptions: n1LeadsFirst,
  until: '4s',
  network: { latency: '5ms' },
  script: [
    ...impossible,
    // n1 is already the leader.
    ask(1000, 'c2', 'transferLeadership', { to: 'n1' }),
    // n3 has not yet received the entry for this request when the leader starts to transfer leadership to n3.
    ask(2099, 'c5', 'addLearner', { server: 'n2' }),
    ...atOnce.flatMap(([request, wanted, other], i) => [
      ask(1100 + 200 * i, 'c2', request, wanted),
      ask(1101 + 200 * i, 'c3', request, wanted),
      ...(other === undefined ? [] : [ask(1102 + 200 * i, 'c4', request, other)]),
      // Repeat the request after it has taken effect.
      ...(request === 'transferLeadership' ? [] : [ask(1200 + 200 * i, 'c2', request, wanted)]),
    ]),
  ],
  properties: [
    never('info'),
    never('ok', 'c1'),
    never('fail', 'c2'),
    never('fail', 'c3'),
    never('ok', 'c4'),
    { name: 'no transfer is given up', property: 'always', holds: { not: { mark: 'gave-up-transfer' } } },
    { name: 'n3 leads in the end', property: 'eventually', holds: { mark: 'became-leader', node: 'n3' }, within: '3s' },
  ],
  swarm: NO_ADDED_FAULTS,
};
