import { raft } from '../../../protocols/raft/protocol.js';
import type { ScenarioDefinition } from '../../schema/scenario.js';
import { leaseReaders, linearizableStore } from '../key-value-workload.js';
import { oneCourse, read, standingAfter, write } from '../store-course.js';
import {
  askedInTwoTerms,
  cutOffInTermThree,
  fourteenWrites,
  lateSnapshot,
  leadingByTurns,
} from './leading-by-turns.js';
import { administer, linearizableWithAdministration, never } from './workload.js';

export const lateAnswer: ScenarioDefinition = {
  ...leadingByTurns,
  name: 'raft/late-answer',
  summary: 'The answer to a heartbeat of term 1 reaches its leader when that leads again, in term 3.',
  teaches:
    'Rounds of heartbeats are numbered anew in each term. If n1 took the answer of term 1 for one of term 3, it would confirm a read ' +
    'that n1, cut off by then, answers with an overwritten value.',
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
    { do: 'pause', whom: 'n1', at: '420ms', for: '490ms' },
    ...cutOffInTermThree,
  ],
};

export const lateRefusal: ScenarioDefinition = {
  ...leadingByTurns,
  name: 'raft/late-refusal',
  summary: 'A snapshot of term 1 is refused in term 3. Its sender leads again, is cut off, and is asked for a value.',
  teaches:
    'n3 refuses the late snapshot with a reply of term 3, as it refuses a late heartbeat in raft/bug-late-heartbeat. Neither refusal ' +
    'says that n3 follows the leader of term 3, so neither may confirm a read.',
  options: { snapshotAfter: 10, checkQuorum: false },
  until: '4s',
  script: [
    ...fourteenWrites,
    // Begins the first round of term 1. Snapshots that are sent after it carry its number.
    read('690ms', 'c1', 'n1'),
    write('2700ms', 'c2', 'n2', 20),
    read('2800ms', 'c3', 'n1'),
  ],
  faults: [...lateSnapshot, { do: 'partition', shape: { isolate: 'n1' }, at: '1900ms' }],
};

export const clockSkewLease: ScenarioDefinition = {
  protocol: raft,
  name: 'raft/clock-skew-lease',
  summary: 'A leader that answers reads by lease is cut off. Clocks run up to 4 % wrong, and the lease allows for 5 %.',
  teaches:
    'A lease saves a round of messages for each read, because no other leader can be elected before it runs out. This ' +
    'is safe as long as clocks drift no more than the lease allows for. raft/clock-skew-lease-broken shows what ' +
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

export const clockSkewLeaseBroken: ScenarioDefinition = {
  protocol: raft,
  name: 'raft/clock-skew-lease-broken',
  summary:
    'A leader with a lease is cut off while its clock runs at half speed: it still answers when a new one has been ' +
    'elected.',
  teaches:
    'A lease relies on clocks. This one allows for 1 % of drift, and the clock is 50 % slow. So the old leader trusts ' +
    'its lease long after the others have elected a new leader, and returns values that have been overwritten.',
  nodes: 3,
  options: { readMode: 'lease', leaseDriftMax: 0.01 },
  until: '6s',
  network: { latency: { uniform: ['1ms', '3ms'] } },
  clients: leaseReaders,
  faults: [1000, 2500, 4000].flatMap((at) => [
    { do: 'clock' as const, whom: 'leader', driftPpm: -500_000, at: `${at - 200}ms`, for: '1s' },
    { do: 'clock' as const, whom: { not: 'leader' }, driftPpm: 500_000, at: `${at - 200}ms`, for: '1s' },
    { do: 'partition' as const, shape: { isolate: 'leader' }, at: `${at}ms`, for: '700ms' },
  ]),
  check: linearizableStore,
  expects: { violation: 'linearizable' },
};

/** n1 leads with a lease of half a second. If n3 no longer hears n1, it stands for election 600 ms later. */
const leaseOfN1 = {
  ...oneCourse,
  protocol: raft,
  nodes: 3,
  options: { readMode: 'lease' },
  nodeOptions: standingAfter(3, { n1: 500, n2: 900, n3: 600 }),
  clocks: true,
  until: '4s',
} as const satisfies Partial<ScenarioDefinition>;

export const leaseRestart = {
  ...leaseOfN1,
  name: 'raft/lease-restart',
  summary: 'A follower confirms the lease of its leader, restarts, and is asked at once to vote for another server.',
  teaches:
    'n2 has answered n1, and so owes it the lease, but no disk keeps that promise. After a restart it therefore refuses its vote for as ' +
    'long as a lease can last. Otherwise n3 would lead and overwrite x, while n1 still answers reads from its own data.',
  script: [write('1s', 'c1', 'n1', 1), write('1850ms', 'c2', 'n3', 2), read('1950ms', 'c3', 'n1')],
  faults: [
    // The log of n3 is complete, or n2 would refuse its vote for that.
    { do: 'partition', shape: { groups: ['n1', 'n3'] }, at: '1200ms', for: '1500ms' },
    { do: 'partition', shape: { isolate: 'n1' }, at: '1700ms', for: '1s' },
    { do: 'crash', whom: 'n2', at: '1700ms', for: '1ms' },
  ],
  // n1 is cut off, and still answers.
  properties: [never('info', 'c3')],
} as const satisfies ScenarioDefinition;

export const noLease: ScenarioDefinition = {
  ...leaseOfN1,
  name: 'raft/no-lease',
  summary: 'A follower that hears its leader votes for another server, and the old leader is asked for a value.',
  teaches:
    'Only with `readMode: lease` do followers refuse their votes while they hear a leader. Otherwise n2 may vote for n3 at any time, so n1 ' +
    'must ask a majority before it answers a read, however lately it was heard.',
  options: { readMode: 'readIndex' },
  script: leaseRestart.script,
  faults: leaseRestart.faults.slice(0, 2),
};

export const leaseTransfer: ScenarioDefinition = {
  ...leaseOfN1,
  name: 'raft/lease-transfer',
  summary: 'A leader with a lease hands leadership over, and does not hear that it has been replaced.',
  teaches:
    'When n1 asks n3 to take over, n2 may vote for n3 although it hears n1. So the lease of n1 ends when it asks. Otherwise n1 would go ' +
    'on answering reads from its own data, while n3 overwrites x.',
  script: [
    write('1s', 'c1', 'n1', 1),
    { ...administer('1510ms', 'transferLeadership', { to: 'n3' }), target: 'n1' },
    write('1600ms', 'c2', 'n3', 2),
    read('1700ms', 'c3', 'n1'),
  ],
  faults: [{ do: 'partition', shape: { from: { not: 'n1' }, to: 'n1' }, at: '1500ms', for: '1s' }],
  check: { ...linearizableWithAdministration, requireInput: false },
  // n1 gives the transfer up, and says so.
  properties: [never('info', 'c9')],
};

export const lateTransfer: ScenarioDefinition = {
  ...leaseOfN1,
  name: 'raft/late-transfer',
  summary: 'A leader asks n3 to take over. The message arrives in the next term, when the leader has a new lease.',
  teaches:
    'n1 gives the transfer up after half a second, takes writes again, and leads once more after a restart. In this term it has asked ' +
    'nobody to take over, so it trusts its lease. n3 must ignore what it was asked in term 1. Otherwise it would be elected at once, and ' +
    'overwrite x, while n1 still answers reads.',
  until: '5s',
  script: [
    { ...administer('1s', 'transferLeadership', { to: 'n3' }), target: 'n1' },
    write('1700ms', 'c1', 'n1', 1),
    write('3600ms', 'c2', 'n3', 2),
    read('3700ms', 'c3', 'n1'),
  ],
  faults: [
    { do: 'link', types: ['TimeoutNow'], rule: { latency: '2500ms' }, at: '900ms', for: '200ms' },
    { do: 'crash', whom: 'n1', at: '2750ms', for: '1ms' },
    { do: 'partition', shape: { from: { not: 'n1' }, to: 'n1' }, at: '3450ms', for: '1s' },
  ],
  check: linearizableWithAdministration,
  properties: [never('fail', 'c1'), never('info', 'c1'), never('info', 'c3')],
};

export const bugStaleRead: ScenarioDefinition = {
  ...oneCourse,
  protocol: raft,
  name: 'raft/bug-stale-read',
  summary: 'A leader that was cut off, and does not know of the new leader, is asked for a value.',
  teaches:
    'A leader may have been replaced without knowing it. So before it answers a read, it asks a majority whether they ' +
    'still follow it. With --bug reads-local, n1 returns a value that had been overwritten before the read began.',
  nodes: 3,
  nodeOptions: standingAfter(3, { n1: 150, n2: 300 }),
  until: '1500ms',
  script: [write('600ms', 'c1', 'n2', 1), read('700ms', 'c2', 'n1')],
  faults: [{ do: 'partition', shape: { isolate: 'n1' }, at: '250ms', for: '550ms' }],
};

/** n1 acknowledges a write and crashes before the others learn that it is committed; n2's first messages are lost. */
export const bugEarlyReadIndex: ScenarioDefinition = {
  ...oneCourse,
  protocol: raft,
  name: 'raft/bug-early-read-index',
  summary: 'A new leader is asked for a value before it knows what its predecessor has committed.',
  teaches:
    'A new leader has every committed entry in its log, but does not know yet which entries are committed. It answers ' +
    'reads only after it has committed an entry of its own term. With --bug reads-before-own-term-commit, its answer ' +
    'misses an acknowledged write.',
  nodes: 3,
  nodeOptions: standingAfter(3, { n1: 150, n2: 300 }),
  until: '1500ms',
  script: [write('250ms', 'c1', 'n1', 1), read('400ms', 'c2', 'n2')],
  faults: [
    { do: 'crash', whom: 'n1', when: { delivered: 'AppendEntriesReply', node: 'n1', from: '250ms' } },
    { do: 'partition', shape: { isolate: 'n2' }, when: { mark: 'became-leader', node: 'n2' }, for: '8ms' },
  ],
};

export const bugLateHeartbeat: ScenarioDefinition = {
  ...leadingByTurns,
  name: 'raft/bug-late-heartbeat',
  summary: 'A heartbeat of term 1 reaches n3 in term 3. Its sender leads again, is cut off, and is asked for a value.',
  teaches:
    'A read must be confirmed by answers to heartbeats of the leader’s present term. n3 refuses the late heartbeat, ' +
    'and its refusal is of term 3. With --bug counts-outdated-heartbeats it confirms a read of term 3, and n1 returns ' +
    'a value that had been overwritten before the read began.',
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
    { do: 'pause', whom: 'n1', at: '410ms', for: '500ms' },
    ...cutOffInTermThree,
  ],
};
