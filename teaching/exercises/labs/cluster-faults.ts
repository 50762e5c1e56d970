import { leads } from '../election.js';
import type { Goal } from '../exercise.js';
import { repeated, stragglers } from '../random-faults.js';
import { between } from './workloads.js';

/*
 * Faults for labs 2 to 4. They know only the mark `became-leader` of a solution. Many wait for that mark instead of a
 * time, so that they keep pace with any election timeout.
 */

export type Faults = NonNullable<Goal['scenario']['faults']>;
type Partition = Extract<Faults[number], { readonly do: 'partition' }>;

/** The time by which all faults have ended. */
export const FAULTS_END_MS = 7000;

/** The length of a leader's isolation, which leaves the other nodes time to replace it. */
const OUTAGE_MS = 1500;
const elected = { ...leads, until: '5s' };
const firstElected = { ...leads, until: '3s' };
const everyLeader = { when: elected, times: 30 };
const anyFollower = { random: 1, of: { not: 'subject' } };
const thirdNode = { not: ['subject', 'n1'] };
const throughout = { at: 0, for: `${FAULTS_END_MS}ms` };
const every = (intervalMs: number) => repeated(500, FAULTS_END_MS, intervalMs);

/** Replaces all partitions some time after the nth election. The `subject` of a shape is that election's winner. */
function afterElection(nth: number, afterMs: number, ...shapes: readonly Partition['shape'][]): Faults {
  const timing = { when: { ...elected, nth }, after: `${afterMs}ms` };
  const partitions = shapes.map((shape) => ({ do: 'partition', shape, for: `${OUTAGE_MS}ms`, ...timing }) as const);
  return [{ do: 'heal', ...timing }, ...partitions];
}

export const twoLeadersCrash: Faults = [{ do: 'crash', target: 'subject', when: elected, after: '500ms', times: 2 }];

export const unreliableLinks: Faults = [
  { do: 'link', from: 'all', to: 'all', rule: { loss: 0.1, duplicate: 0.1 }, ...throughout },
  stragglers(25, 800, 0, FAULTS_END_MS - 800),
];

export const changingPartitions: Faults = [{ do: 'partition', shape: { halves: true }, for: '790ms', ...every(800) }];

/** The halves of four nodes would both lack a majority nearly all the time, so this leaves three together. */
export const changingOutsider: Faults = [
  { do: 'partition', shape: { isolate: { random: 1, of: 'all' } }, for: '790ms', ...every(800) },
];

/**
 * Isolates each leader some time after its election, and reconnects its predecessor at that moment. An isolated leader
 * still gets requests, so the logs diverge.
 *
 * With three nodes, the times 0, 0, 40 and 40 give Figure 8 of the Raft paper. Leader A alone has x, and then leader B alone
 * has y at the same index. A returns and copies x to C, but B can still be elected and overwrite it.
 *
 * @param tenuresMs the time for which each leader stays connected; the list repeats
 */
export function shortTenures(...tenuresMs: readonly number[]): Faults {
  return Array.from({ length: 16 }, (_, i) =>
    afterElection(i + 1, tenuresMs[i % tenuresMs.length]!, { isolate: 'subject' }),
  ).flat();
}

/** Leaves each leader of five nodes with one follower, whose replies arrive twice. */
export const leadersInMinority: Faults = [
  ...[1, 2, 3, 4, 5, 6].flatMap((nth) => afterElection(nth, 400, { isolate: ['subject', anyFollower] })),
  { do: 'link', from: 'all', to: 'subject', rule: { duplicate: 1 }, ...everyLeader, after: '400ms', for: '150ms' },
];

/** Lets the nth leader of three nodes collect requests alone, before the other two can replace it. */
function longLog(nth: number): Faults {
  return [
    ...afterElection(nth, 0, { groups: ['n1', 'n2', 'n3'] }),
    ...afterElection(nth, 1400, { isolate: 'subject' }),
  ];
}

/** The next leader overwrites the beginning of a long log, commits with that follower alone, and is then replaced. */
export const overwrittenLongLog: Faults = [1, 4].flatMap((nth) => [
  ...longLog(nth),
  // The first time, the long log meets an empty heartbeat, which shows no conflict.
  ...(nth === 1 ? afterElection(nth + 1, 0) : []),
  ...afterElection(nth + 1, 150, { isolate: anyFollower }),
  ...afterElection(nth + 1, 350, { isolate: 'subject' }),
  ...afterElection(nth + 2, 200, { isolate: 'subject' }),
]);

/** Leaves two of three nodes: the first leader with a long log, and a follower with a short log from a later term. */
export const outdatedLongLog: Faults = [
  ...longLog(1),
  { do: 'crash', target: 'subject', when: { ...elected, nth: 2 }, after: '200ms' },
  ...afterElection(2, 200),
  // Elections fail for a while, so that both nodes get to be candidates.
  {
    do: 'link',
    from: 'all',
    to: 'all',
    rule: { loss: 0.5 },
    when: { ...elected, nth: 2 },
    after: '200ms',
    for: '1500ms',
  },
];

/** Makes n1 the leader of five nodes twice. In between, the entries that n2 has acknowledged to it are overwritten. */
export const returningLeader: Faults = [
  { do: 'partition', shape: { hub: 'n1' }, at: 0, for: '3s' },
  { do: 'partition', shape: { isolate: ['n4', 'n5'] }, at: 0, for: '3s' },
  ...afterElection(1, 0, { groups: [['n1', 'n2'], 'n3', 'n4', 'n5'] }),
  {
    do: 'link',
    from: 'n2',
    to: 'n1',
    rule: { latency: between(500, 2000) },
    when: firstElected,
    after: '700ms',
    for: '500ms',
  },
  {
    do: 'link',
    from: 'n2',
    to: 'n1',
    bothWays: true,
    rule: { loss: 1 },
    when: firstElected,
    after: '1200ms',
    for: '2800ms',
  },
  ...afterElection(1, 1200, { isolate: ['n1', 'n2'] }),
  ...afterElection(2, 0, { isolate: 'n2' }),
  ...afterElection(2, 150, { isolate: ['n2', 'subject'] }, { hub: 'n1' }),
  // With n4, and what n2 said in the first term, n1 would have a majority.
  ...afterElection(
    3,
    0,
    {
      groups: [
        ['n1', 'n4'],
        ['n3', 'n5'],
      ],
    },
    { groups: ['n2', 'n4'] },
  ),
];

/**
 * Makes each leader send n1 a snapshot that ends before n1's log does. The third node's replies commit the snapshot's
 * entries. Only then do the replies of n1 arrive and commit later entries, which the third node lacks.
 */
export const snapshotOfPrefix: Faults = (
  [
    { from: 'n1', to: 'subject', rule: { hold: true }, after: '100ms', for: '240ms' },
    { from: thirdNode, to: 'subject', rule: { hold: true }, after: '100ms', for: '170ms' },
    { from: 'subject', to: thirdNode, rule: { loss: 1 }, after: '200ms', for: '600ms' },
    { from: 'subject', to: 'n1', rule: { loss: 1 }, after: '335ms', for: '465ms' },
  ] as const
).map((link) => ({ do: 'link', ...link, ...everyLeader }));

export const powerCuts: Faults = [{ do: 'crash', target: 'all', for: '10ms', ...repeated(1200, FAULTS_END_MS, 1100) }];

export const quickRestarts: Faults = [{ do: 'crash', target: { random: 1 }, for: '1ms', ...every(250) }];

/** Each of three nodes misses many entries, and is needed for a majority as soon as it returns. */
export const longOutages: Faults = ['n1', 'n2', 'n3'].map((target, i) => ({
  do: 'crash',
  target,
  at: `${100 + 2300 * i}ms`,
  for: '2250ms',
}));

/** Cuts off a leader. The replies to its last messages arrive while its successor is already serving clients. */
function cutOff(trigger: Pick<Faults[number], 'when' | 'times'>, afterMs: number): Faults {
  const toLeader = { do: 'link', from: { not: 'subject' }, to: 'subject', ...trigger } as const;
  return [
    { ...toLeader, rule: { latency: between(400, 1200) }, after: `${afterMs - 100}ms`, for: '100ms' },
    { ...toLeader, rule: { loss: 1 }, bothWays: true, after: `${afterMs}ms`, for: '1200ms' },
  ];
}

/** Cuts off each leader in a way that it cannot notice: its clock slows down too, so no lease expires. */
export const unawareLeaders: Faults = [
  ...cutOff(everyLeader, 450),
  { do: 'link', from: 'clients', to: 'subject', rule: { loss: 1 }, ...everyLeader, after: '430ms', for: '330ms' },
  { do: 'clock', target: 'subject', driftPpm: -900_000, ...everyLeader, after: '350ms', for: '1300ms' },
  // A timer that was set on a slow clock must not delay the recovery.
  { do: 'restart', target: 'all', at: `${FAULTS_END_MS}ms` },
];

/** The last messages of a long term arrive in the next term, which may have the same leader. It is then isolated. */
export const messagesOfEarlierTerm: Faults = [
  {
    do: 'link',
    from: 'subject',
    to: 'all',
    rule: { latency: between(400, 1000) },
    when: firstElected,
    after: '2500ms',
    for: '100ms',
  },
  { do: 'restart', target: 'all', when: firstElected, after: '2600ms' },
  ...cutOff({ when: { ...elected, nth: 2 } }, 600),
];

export const lostReplies: Faults = [{ do: 'link', from: 'all', to: 'clients', rule: { loss: 0.3 }, ...throughout }];

const sometimesLate = {
  mixture: [
    { weight: 6, of: between(1, 10) },
    { weight: 1, of: between(200, 2000) },
  ],
};

export const lateRequests: Faults = [
  { do: 'link', from: 'clients', to: 'all', rule: { latency: sometimesLate }, at: 0, for: `${FAULTS_END_MS - 2000}ms` },
];
