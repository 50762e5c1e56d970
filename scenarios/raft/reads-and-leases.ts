import type { ScenarioInput } from '../../harness/schema/schema.js';
import { leaseReaders, linearizableStore } from '../shared/key-value-workload.js';
import { fixedSchedule, read, standingAfter, write } from '../shared/scripted-workload.js';
import {
  askedInTwoTerms,
  cutOffInTermThree,
  fourteenWrites,
  lateSnapshot,
  leadingByTurns,
} from './leading-by-turns.js';
import { administer, linearizableWithAdministration, never, threeScriptedServers } from './workload.js';

export const lateAnswer: ScenarioInput = {
  ...leadingByTurns,
  name: 'raft/late-answer',
  summary:
    'A leader sends a heartbeat in term 1, but the reply arrives only after that leader has been re-elected in term 3.',
  teaches:
    'Heartbeat round numbers restart in each term. If n1 counted the reply from term 1 in term 3, it ' +
    'would confirm a read while partitioned and return an overwritten value.',
  until: '3s',
  script: askedInTwoTerms,
  faults: [
    {
      do: 'link',
      from: 'n3',
      to: 'n1',
      types: ['AppendEntriesReply'],
      rule: { latency: '800ms' },
      at: '400ms',
      for: '30ms',
    },
    { do: 'pause', target: 'n1', at: '420ms', for: '490ms' },
    ...cutOffInTermThree,
  ],
};

export const lateRefusal: ScenarioInput = {
  ...leadingByTurns,
  name: 'raft/late-refusal',
  summary:
    'A leader’s snapshot from term 1 is rejected in term 3. By then the sender leads again; it is partitioned and ' +
    'receives a read.',
  teaches:
    'n3 rejects the delayed snapshot with a reply from term 3, just as it rejects a delayed heartbeat in ' +
    'raft/bug-late-heartbeat. Neither rejection shows that n3 follows the leader of term 3, so neither may confirm a ' +
    'read.',
  options: { snapshotAfter: 10, checkQuorum: false },
  until: '4s',
  script: [
    ...fourteenWrites,
    // This read starts the first heartbeat round of term 1. Snapshots sent later in the term carry the number of that
    // round.
    read('690ms', 'c1', 'n1'),
    write('2700ms', 'c2', 'n2', 20),
    read('2800ms', 'c3', 'n1'),
  ],
  faults: [...lateSnapshot, { do: 'partition', shape: { isolate: 'n1' }, at: '1900ms' }],
};

export const clockSkewLease: ScenarioInput = {
  name: 'raft/clock-skew-lease',
  summary:
    'A leader that serves reads under a lease is partitioned. Clocks drift by up to 4%, and the lease allows for 5%.',
  teaches:
    'A lease saves a round trip on each read, because no other leader can be elected before the lease expires. ' +
    'This is safe as long as clock drift stays within the assumed bound. raft/clock-skew-lease-broken shows what ' +
    'happens otherwise.',
  nodes: 3,
  options: { readMode: 'lease', leaseDriftMax: 0.05 },
  until: '6s',
  network: { latency: { uniform: ['1ms', '3ms'] } },
  clocks: { driftPpmMax: 40_000 },
  clients: leaseReaders,
  faults: [{ do: 'partition', shape: { isolate: 'leader' }, at: '1s', for: '700ms', times: 3, every: '1500ms' }],
  check: linearizableStore,
  progress: '1s',
  swarm: { families: ['crash', 'pause', 'partition', 'link'], disk: true },
};

export const clockSkewLeaseBroken: ScenarioInput = {
  name: 'raft/clock-skew-lease-broken',
  summary:
    'A leader with a lease is partitioned while its clock runs at half speed, so it still serves reads after being ' +
    'replaced.',
  teaches:
    'A lease relies on clocks. This one allows for 1% drift, but the leader’s clock is 50% slow. The old leader ' +
    'trusts its lease long after the others have elected a new leader, and returns stale values.',
  nodes: 3,
  options: { readMode: 'lease', leaseDriftMax: 0.01 },
  until: '6s',
  network: { latency: { uniform: ['1ms', '3ms'] } },
  clients: leaseReaders,
  faults: [1000, 2500, 4000].flatMap((at) => [
    { do: 'clock' as const, target: 'leader', driftPpm: -500_000, at: `${at - 200}ms`, for: '1s' },
    { do: 'clock' as const, target: { not: 'leader' }, driftPpm: 500_000, at: `${at - 200}ms`, for: '1s' },
    { do: 'partition' as const, shape: { isolate: 'leader' }, at: `${at}ms`, for: '700ms' },
  ]),
  check: linearizableStore,
  expects: { violation: 'linearizable' },
};

/** n1 leads with a 500 ms lease. n3 starts an election 600 ms after it last hears from n1. */
const leaseOfN1 = {
  ...fixedSchedule,
  nodes: 3,
  options: { readMode: 'lease' },
  nodeOptions: standingAfter(3, { n1: 500, n2: 900, n3: 600 }),
  clocks: true,
  until: '4s',
} as const satisfies Partial<ScenarioInput>;

export const leaseRestart = {
  ...leaseOfN1,
  name: 'raft/lease-restart',
  summary: 'A follower renews its leader’s lease, restarts, and is immediately asked to vote for another server.',
  teaches:
    'By acknowledging n1, n2 has promised to honour the lease, but the promise is not stored on disk. After a ' +
    'restart, n2 therefore denies votes for the maximum length of a lease. Otherwise n3 would be elected and ' +
    'overwrite x while n1 still serves reads locally.',
  script: [write('1s', 'c1', 'n1', 1), write('1850ms', 'c2', 'n3', 2), read('1950ms', 'c3', 'n1')],
  faults: [
    // n3's log must be up to date. Otherwise n2 would refuse to vote for n3 because of its log, and the lease would not
    // be tested.
    { do: 'partition', shape: { groups: ['n1', 'n3'] }, at: '1200ms', for: '1500ms' },
    { do: 'partition', shape: { isolate: 'n1' }, at: '1700ms', for: '1s' },
    { do: 'crash', target: 'n2', at: '1700ms', for: '1ms' },
  ],
  // n1 must still serve the read while partitioned.
  properties: [never('info', 'c3')],
} as const satisfies ScenarioInput;

export const noLease: ScenarioInput = {
  ...leaseOfN1,
  name: 'raft/no-lease',
  summary: 'A follower votes for another server while it still has a leader, and the old leader then receives a read.',
  teaches:
    'Followers with an active leader deny votes if `readMode` is `lease`, but not by default. Here n2 may vote for ' +
    'n3 at any time, so n1 must contact a majority before serving a read, no matter how recent its last heartbeat ' +
    'was.',
  options: { readMode: 'readIndex' },
  script: leaseRestart.script,
  faults: leaseRestart.faults.slice(0, 2),
};

export const leaseTransfer: ScenarioInput = {
  ...leaseOfN1,
  name: 'raft/lease-transfer',
  summary: 'A leader with a lease transfers leadership but never learns that it has been replaced.',
  teaches:
    'Once n1 asks n3 to take over, n2 may vote for n3 despite hearing from n1, so n1 must give up its lease at that ' +
    'moment. Otherwise n1 would keep serving reads locally while n3 overwrites x.',
  script: [
    write('1s', 'c1', 'n1', 1),
    { ...administer('1510ms', 'transferLeadership', { to: 'n3' }), target: 'n1' },
    write('1600ms', 'c2', 'n3', 2),
    read('1700ms', 'c3', 'n1'),
  ],
  faults: [{ do: 'partition', shape: { from: { not: 'n1' }, to: 'n1' }, at: '1500ms', for: '1s' }],
  check: { ...linearizableWithAdministration, requireInput: false },
  // n1 must abort the transfer and report the failure.
  properties: [never('info', 'c9')],
};

export const lateTransfer: ScenarioInput = {
  ...leaseOfN1,
  name: 'raft/late-transfer',
  summary: 'A leader asks n3 to take over, but the message arrives in the next term, when the leader has a new lease.',
  teaches:
    'n1 aborts the transfer after half a second, accepts writes again, and is re-elected after a restart. It has ' +
    'started no transfer in the new term, so it trusts its lease. n3 must ignore the TimeoutNow from term 1. ' +
    'Otherwise it would be elected immediately and overwrite x while n1 still serves reads.',
  until: '5s',
  script: [
    { ...administer('1s', 'transferLeadership', { to: 'n3' }), target: 'n1' },
    write('1700ms', 'c1', 'n1', 1),
    write('3600ms', 'c2', 'n3', 2),
    read('3700ms', 'c3', 'n1'),
  ],
  faults: [
    { do: 'link', types: ['TimeoutNow'], rule: { latency: '2500ms' }, at: '900ms', for: '200ms' },
    { do: 'crash', target: 'n1', at: '2750ms', for: '1ms' },
    { do: 'partition', shape: { from: { not: 'n1' }, to: 'n1' }, at: '3450ms', for: '1s' },
  ],
  check: linearizableWithAdministration,
  properties: [never('fail', 'c1'), never('info', 'c1'), never('info', 'c3')],
};

export const bugStaleRead: ScenarioInput = {
  ...threeScriptedServers,
  name: 'raft/bug-stale-read',
  summary: 'A partitioned leader that does not know it has been replaced receives a read.',
  teaches:
    'A leader may have been replaced without knowing it, so it must confirm its leadership with a majority before ' +
    'serving a read. With --bug reads-local, n1 returns a value that was overwritten before the read began.',
  nodeOptions: standingAfter(3, { n1: 150, n2: 300 }),
  until: '1500ms',
  script: [write('600ms', 'c1', 'n2', 1), read('700ms', 'c2', 'n1')],
  faults: [{ do: 'partition', shape: { isolate: 'n1' }, at: '250ms', for: '550ms' }],
};

/**
 * n1 acknowledges a write and crashes before the others learn that it is committed. n2's first messages as leader are
 * lost.
 */
export const bugEarlyReadIndex: ScenarioInput = {
  ...threeScriptedServers,
  name: 'raft/bug-early-read-index',
  summary: 'A new leader receives a read before it knows what its predecessor committed.',
  teaches:
    'A new leader has every committed entry in its log, but does not yet know which entries are committed. It serves ' +
    'reads only after committing an entry from its own term. With --bug reads-before-own-term-commit, the read ' +
    'misses an acknowledged write.',
  nodeOptions: standingAfter(3, { n1: 150, n2: 300 }),
  until: '1500ms',
  script: [write('250ms', 'c1', 'n1', 1), read('400ms', 'c2', 'n2')],
  faults: [
    { do: 'crash', target: 'n1', when: { delivered: 'AppendEntriesReply', node: 'n1', from: '250ms' } },
    { do: 'partition', shape: { isolate: 'n2' }, when: { mark: 'became-leader', node: 'n2' }, for: '8ms' },
  ],
};

export const bugLateHeartbeat: ScenarioInput = {
  ...leadingByTurns,
  name: 'raft/bug-late-heartbeat',
  summary:
    'A heartbeat from term 1 reaches n3 in term 3. By then the sender leads again; it is partitioned and receives ' +
    'a read.',
  teaches:
    'Only replies to heartbeats from the leader’s current term may confirm a read. n3 rejects the delayed heartbeat, ' +
    'but its rejection carries term 3. With --bug counts-outdated-heartbeats, the rejection confirms a read, and n1 ' +
    'returns a value that was overwritten before the read began.',
  until: '3s',
  script: askedInTwoTerms,
  faults: [
    {
      do: 'link',
      from: 'n1',
      to: 'n3',
      types: ['AppendEntries'],
      rule: { latency: '700ms' },
      at: '400ms',
      for: '10ms',
    },
    { do: 'pause', target: 'n1', at: '410ms', for: '500ms' },
    ...cutOffInTermThree,
  ],
};
