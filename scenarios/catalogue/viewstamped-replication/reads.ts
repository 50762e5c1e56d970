import { viewstampedReplication } from '../../../protocols/viewstamped-replication/protocol.js';
import type { ScenarioDefinition } from '../../schema/scenario.js';
import { leaseReaders, linearizableStore } from '../key-value-workload.js';
import { read, standingAfter, write } from '../store-course.js';
import { cutOff, oneCourse } from './workload.js';

export const fastReads: ScenarioDefinition = {
  protocol: viewstampedReplication,
  name: 'viewstamped-replication/fast-reads',
  summary:
    'The primary answers reads by leases; clocks run up to 4 % wrong, and 5 % are allowed for. It is cut off again and again.',
  teaches:
    'A backup that grants a lease stays out of view changes until it is over, so that the primary may answer reads ' +
    'alone. That is safe as long as clocks keep to the assumed bounds; see viewstamped-replication/fast-reads-broken.',
  nodes: 3,
  options: { fastReads: true, leaseDriftMax: 0.05 },
  until: '6s',
  network: { latency: { uniform: ['1ms', '3ms'] } },
  clocks: { driftPpmMax: 40_000 },
  clients: leaseReaders,
  faults: [{ do: 'partition', shape: { isolate: 'leader' }, at: '1s', for: '700ms', times: 3, every: '1500ms' }],
  survivable: true,
  check: linearizableStore,
  progress: '1s',
  swarm: { families: ['crash', 'pause', 'partition', 'link', 'membership'] },
};

export const fastReadsBroken: ScenarioDefinition = {
  protocol: viewstampedReplication,
  name: 'viewstamped-replication/fast-reads-broken',
  summary:
    'A primary that reads by leases is cut off while its clock runs at half speed: it answers when another one leads already.',
  teaches:
    'Leases are a bet on clocks. 1 % of drift is allowed for here and 50 % happens: the old primary takes its leases for valid when ' +
    'they are long over, and answers with values that are overwritten.',
  nodes: 3,
  options: { fastReads: true, leaseDriftMax: 0.01, electionTimeoutMsMax: 180 },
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

export const bugStaleRead: ScenarioDefinition = {
  ...oneCourse,
  protocol: viewstampedReplication,
  name: 'viewstamped-replication/bug-stale-read',
  summary: 'A primary that was cut off, and does not know that there is a later view, is asked for a value.',
  teaches:
    'To be primary is not enough to answer a read: another one may lead by now. So a read goes through the log, or needs leases. With ' +
    '--bug reads-local, n1 answers with a value that was overwritten before the question was asked.',
  nodes: 3,
  nodeOptions: standingAfter(3, { n2: 200 }),
  until: '1500ms',
  script: [write('620ms', 'c1', 'n2', 1), read('700ms', 'c2', 'n1')],
  faults: [{ do: 'partition', shape: { isolate: 'n1' }, at: '250ms', for: '550ms' }],
};

export const bugForgottenLease: ScenarioDefinition = {
  ...oneCourse,
  protocol: viewstampedReplication,
  name: 'viewstamped-replication/bug-forgotten-lease',
  summary: 'The two backups whose leases the primary holds crash and recover, and the view changes without it.',
  teaches:
    'A lease is a promise too, and a crash forgets it: so a replica that has recovered waits for as long as a lease can last. With ' +
    '--bug forgets-lease view 1 begins while the primary of view 0 still answers reads alone.',
  nodes: 5,
  options: { fastReads: true, leaseMs: 400 },
  nodeOptions: standingAfter(5, { n4: 520 }),
  until: '1500ms',
  script: [write('580ms', 'c1', 'n2', 1), read('640ms', 'c2', 'n1')],
  faults: [
    // Leases come from n2 and n3 alone.
    cutOff('n1', ['n4', 'n5'], ['Commit']),
    cutOff('n1', ['n2', 'n3'], ['Commit'], { at: '430ms' }),
    { do: 'crash', whom: ['n2', 'n3'], at: '440ms', for: '5ms' },
    // n1 is alone, and still has its leases.
    { do: 'partition', shape: { isolate: 'n1' }, at: '510ms' },
  ],
};
