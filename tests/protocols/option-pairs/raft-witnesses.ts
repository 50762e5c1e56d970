import type { ScenarioInput } from '../../../harness/schema/schema.js';
import { administer, linearizableWithAdministration } from '../../../scenarios/raft/workload.js';
import { read, standingAfter, write } from '../../../scenarios/shared/scripted-workload.js';
import { adding, type Fault, type Witness } from './witness.js';

/** With these settings, a server denies its vote until it has heard from no leader for `electionTimeoutMsMin`. */
const PROTECTED_LEADER = ['preVote=true', 'checkQuorum=true', 'readMode=lease'];

/** A server that protects a leader for only 150 ms, but practically never times out, neither as a follower nor as a leader. */
const PATIENT = { electionTimeoutMsMin: 150, electionTimeoutMsMax: 3_600_000 };

/** Makes the servers that never campaign patient. In the scenarios, they would protect a leader for the whole run. */
function withPatientVoters({ nodeOptions = {} }: Pick<ScenarioInput, 'nodeOptions'>): Partial<ScenarioInput> {
  const entries = Object.entries(nodeOptions).map(([node, options]) => {
    const neverCampaigns = Number(options['electionTimeoutMsMin']) > 10_000;
    return [node, neverCampaigns ? PATIENT : options] as const;
  });
  return { nodeOptions: Object.fromEntries(entries) };
}

function delay(from: string, type: string, latency: string): Fault {
  return { do: 'link', from, types: [type], rule: { latency }, at: 0 };
}

/** n2 wins the first election and transfers the leadership to n1, which stays leader even without a majority. */
const PATIENT_LEADER = {
  ...withPatientVoters({ nodeOptions: standingAfter(3, { n2: 200 }) }),
  check: linearizableWithAdministration,
  until: '2s',
} satisfies Partial<ScenarioInput>;

const transferTo = (to: string, at: string): ReturnType<typeof administer> =>
  administer(at, 'transferLeadership', { to });

/** n1 leads terms 2 and 4. It is then isolated, and receives a read after n2 has overwritten the value. */
const READ_IN_TWO_TERMS = [
  transferTo('n1', '250ms'),
  write('300ms', 'c1', 'n1', 1),
  read('500ms', 'c1', 'n1'),
  transferTo('n2', '650ms'),
  transferTo('n1', '750ms'),
  write('1600ms', 'c2', 'n2', 2),
  read('1700ms', 'c3', 'n1'),
];

const WITHOUT_LEASE_OR_MAJORITY: readonly Fault[] = [
  // A lease expires, so that the first read starts a heartbeat round.
  { do: 'link', to: 'n1', types: ['AppendEntriesReply'], rule: { loss: 1 }, at: '320ms', for: '180ms' },
  { do: 'partition', shape: { isolate: 'n1' }, at: '1s' },
];

/** One write after the faults shows a lack of progress. Local reads would succeed anyway, and may be stale. */
const ONE_WRITER = {
  clients: { count: 1, operations: [{ request: 'write' }], think: '200ms', retry: true, start: '1600ms' },
  check: undefined,
} satisfies Partial<ScenarioInput>;

export const RAFT_WITNESSES: readonly Witness[] = [
  {
    bugs: [
      'commits-old-term-entries',
      'skips-log-check',
      'compares-length-only',
      'refuses-only-if-both-higher',
      'truncates-unconditionally',
      'credits-wrong-follower',
      'reads-before-own-term-commit',
      'changes-before-own-commit',
      'leaves-joint-early',
      'counts-learners',
      'truncates-corrupt-tail',
    ],
    settings: PROTECTED_LEADER,
    changes: withPatientVoters,
  },
  {
    bugs: ['keeps-conflicting-entry'],
    settings: PROTECTED_LEADER,
    changes: (written) => ({ ...withPatientVoters(written), ...ONE_WRITER }),
  },
  {
    bugs: ['counts-votes-not-voters'],
    settings: ['preVote=true'],
    changes: adding({ do: 'link', types: ['PreVoteReply'], rule: { duplicate: 1 }, at: 0 }),
  },
  {
    // n1 is down, so that it does not step down and depose n2 with a higher term.
    bugs: ['commits-past-new-entries'],
    settings: PROTECTED_LEADER,
    changes: (written) => ({
      ...withPatientVoters(written),
      ...adding({ do: 'crash', target: 'n1', at: '350ms', for: '450ms' })(written),
    }),
  },
  {
    // Both candidates pass the pre-vote. n3's request arrives when the restarted n2 no longer protects a lease.
    bugs: ['forgets-vote'],
    settings: PROTECTED_LEADER,
    changes: () => ({
      ...withPatientVoters({ nodeOptions: standingAfter(3, { n1: 300, n3: 300 }) }),
      network: { latency: '2ms' },
      faults: [
        { do: 'partition', shape: { groups: ['n1', 'n3'] }, at: 0 },
        { do: 'link', from: 'n1', types: ['AppendEntries'], rule: { loss: 1 }, at: 0 },
        delay('n3', 'RequestVote', '200ms'),
        { do: 'crash', target: 'n2', when: { mark: 'vote-granted', node: 'n2' }, for: '1ms' },
      ],
    }),
  },
  {
    // n1 handles n3's request after a pause, when it no longer protects n2 but has not campaigned again.
    bugs: ['clears-vote-on-step-down'],
    settings: PROTECTED_LEADER,
    changes: (written) => ({
      ...withPatientVoters(written),
      network: { latency: '2ms' },
      faults: [
        delay('n1', 'RequestVote', '30ms'),
        delay('n3', 'RequestVote', '100ms'),
        { do: 'link', from: 'n2', to: 'n1', types: ['AppendEntries'], rule: { loss: 1 }, at: 0, for: '200ms' },
        { do: 'link', from: 'n2', to: 'n1', rule: { loss: 1 }, when: { delivered: 'AppendEntries', node: 'n1' } },
        { do: 'pause', target: 'n1', when: { delivered: 'AppendEntries', node: 'n1' }, for: '200ms' },
      ],
    }),
  },
  {
    // The voters get one heartbeat from n1, and n5's requests arrive when they no longer protect n1.
    bugs: ['clears-vote-on-leader'],
    settings: PROTECTED_LEADER,
    changes: (written) => ({
      ...withPatientVoters(written),
      network: { latency: '2ms' },
      faults: [
        delay('n5', 'RequestVote', '260ms'),
        { do: 'partition', shape: { from: 'n1', to: 'n5' }, at: 0 },
        { do: 'link', from: 'n1', types: ['AppendEntries'], rule: { loss: 1 }, at: 0, for: '220ms' },
        { do: 'link', from: 'n1', rule: { loss: 1 }, when: { delivered: 'AppendEntries', node: 'n2' } },
      ],
    }),
  },
  {
    bugs: ['reads-local'],
    settings: PROTECTED_LEADER,
    changes: () => ({
      ...PATIENT_LEADER,
      script: [transferTo('n1', '250ms'), write('900ms', 'c1', 'n2', 1), read('1s', 'c2', 'n1')],
      faults: [{ do: 'partition', shape: { isolate: 'n1' }, at: '350ms' }],
    }),
  },
  {
    bugs: ['counts-outdated-heartbeats'],
    settings: PROTECTED_LEADER,
    changes: () => ({
      ...PATIENT_LEADER,
      script: READ_IN_TWO_TERMS,
      faults: [
        ...WITHOUT_LEASE_OR_MAJORITY,
        { do: 'link', from: 'n1', to: 'n3', rule: { latency: '400ms' }, at: '500ms', for: '10ms' },
      ],
    }),
  },
  {
    // The rejection also confirms a heartbeat round. `refillsWipedFollowers` lets n3 catch up, but the read is stale.
    bugs: ['credits-refused-snapshot'],
    settings: [...PROTECTED_LEADER, 'refillsWipedFollowers=true'],
    changes: () => ({
      ...PATIENT_LEADER,
      options: { snapshotAfter: 2 },
      clients: undefined,
      progress: undefined,
      script: READ_IN_TWO_TERMS,
      faults: [
        ...WITHOUT_LEASE_OR_MAJORITY,
        { do: 'partition', shape: { isolate: 'n3' }, at: 0, for: '490ms' },
        delay('n1', 'InstallSnapshot', '350ms'),
      ],
    }),
  },
  {
    // Without `checkQuorum`, only a restart makes the leader step down.
    bugs: ['refuses-former-leader'],
    settings: ['checkQuorum=false', 'readMode=local'],
    changes: () => ({
      ...ONE_WRITER,
      faults: [
        { do: 'crash', target: 'n3', at: '800ms' },
        { do: 'crash', target: 'n1', at: '1s', for: '10ms' },
      ],
    }),
  },
  { bugs: ['keeps-old-vote'], settings: ['readMode=local'], changes: () => ONE_WRITER },
  {
    // The leader loses power as it appends C_new, whose majority needs both voters. The bug's own scenario takes seconds.
    bugs: ['cuts-log-with-snapshot'],
    settings: [...PROTECTED_LEADER, 'readMode=local', 'readMode=log', 'refillsWipedFollowers=true'],
    seed: '18',
    changes: () => ({
      ...ONE_WRITER,
      ...withPatientVoters({ nodeOptions: standingAfter(3, { n1: 150 }) }),
      until: '4s',
      script: [administer('500ms', 'changeMembers', { voters: ['n1', 'n2'] })],
      faults: [
        { do: 'crash', target: 'n1', when: { mark: 'appended-configuration', node: 'n1', nth: 2 }, for: '10ms' },
      ],
    }),
  },
];
