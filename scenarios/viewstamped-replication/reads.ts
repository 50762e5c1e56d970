import type { ScenarioInput } from '../../harness/schema/schema.js';
import { leaseReaders, linearizableStore } from '../shared/key-value-workload.js';
import { read, standingAfter, write } from '../shared/scripted-workload.js';
import { cutOff, fixedSchedule } from './workload.js';

export const fastReads: ScenarioInput = {
  name: 'viewstamped-replication/fast-reads',
  summary:
    'A repeatedly partitioned primary serves reads under leases. Clocks drift by up to 4%, and the leases allow for ' +
    '5%.',
  teaches:
    'A backup that grants a lease takes no part in view changes until the lease expires, so the primary can serve ' +
    'reads locally. This is safe as long as clock drift stays within the assumed bound; see ' +
    'viewstamped-replication/fast-reads-broken.',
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

export const fastReadsBroken: ScenarioInput = {
  name: 'viewstamped-replication/fast-reads-broken',
  summary:
    'A primary with leases is partitioned while its clock runs at half speed, so it still serves reads after being ' +
    'replaced.',
  teaches:
    'Leases rely on clocks. The leases here allow for 1% drift, but the actual drift is 50%. The old primary ' +
    'trusts its leases long after they have expired, and returns stale values.',
  nodes: 3,
  options: { fastReads: true, leaseDriftMax: 0.01, electionTimeoutMsMax: 180 },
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

export const bugStaleRead: ScenarioInput = {
  ...fixedSchedule,
  name: 'viewstamped-replication/bug-stale-read',
  summary: 'A partitioned primary that does not know about a later view receives a read.',
  teaches:
    'A primary may have been replaced without knowing it, so a read must either go through the log or be covered by ' +
    'leases. With --bug reads-local, n1 returns a value that was overwritten before the read began.',
  nodes: 3,
  nodeOptions: standingAfter(3, { n2: 200 }),
  until: '1500ms',
  script: [write('620ms', 'c1', 'n2', 1), read('700ms', 'c2', 'n1')],
  faults: [{ do: 'partition', shape: { isolate: 'n1' }, at: '250ms', for: '550ms' }],
};

export const bugForgottenLease: ScenarioInput = {
  ...fixedSchedule,
  name: 'viewstamped-replication/bug-forgotten-lease',
  summary:
    'The two backups that granted the primary’s leases crash and recover, and a view change starts without the ' +
    'primary.',
  teaches:
    'A replica that crashes forgets the leases that it has granted. Before it joins a view change, a recovered ' +
    'replica must therefore wait for the maximum length of a lease. With --bug forgets-lease, view 1 starts while ' +
    'the primary of view 0 is still serving reads locally.',
  nodes: 5,
  options: { fastReads: true, leaseMs: 400 },
  nodeOptions: standingAfter(5, { n4: 520 }),
  until: '1500ms',
  script: [write('580ms', 'c1', 'n2', 1), read('640ms', 'c2', 'n1')],
  faults: [
    // Only n2 and n3 grant leases.
    cutOff('n1', ['n4', 'n5'], ['Commit']),
    cutOff('n1', ['n2', 'n3'], ['Commit'], { at: '430ms' }),
    { do: 'crash', target: ['n2', 'n3'], at: '440ms', for: '5ms' },
    // n1 is isolated but still holds its leases.
    { do: 'partition', shape: { isolate: 'n1' }, at: '510ms' },
  ],
};
