import { leases } from '../../../protocols/leases/protocol.js';
import type { ScenarioDefinition } from '../../schema/scenario.js';
import { adding, aThenB, CLUSTER, whenChecked } from './course.js';

export const happyPath: ScenarioDefinition = {
  protocol: leases,
  name: 'leases/happy-path',
  summary: 'Three nodes take turns at a lock, and add to a count in a storage. Nothing fails.',
  teaches:
    'A lease is a lock that ends by itself. Its holder reads, works, writes, extends the lease while there is work, ' +
    'and gives it back. Each new holder has a higher token. With --bug refuses-equal-token a holder can use its own ' +
    'only once.',
  nodes: ['lock', 'storage', 'a', 'b', 'c'],
  until: '6s',
  clients: { ...adding, target: { nodes: ['a', 'b', 'c'] }, stop: '5s' },
  properties: [{ property: 'mutual exclusion', enter: whenChecked, leave: { mark: 'left-section' } }],
  progress: '2s',
};

export const pausedHolder: ScenarioDefinition = {
  protocol: leases,
  name: 'leases/paused-holder',
  summary: 'A holder checks its lease, is frozen for three seconds, and then writes: the token gives it away.',
  teaches:
    'Between the check of the lease and the write a node may stop for any time: a garbage collection, a virtual ' +
    'machine that is moved. No clock helps. The storage refuses tokens lower than the highest that it has seen. With ' +
    '--bug checks-no-token the write gets through, and what others wrote meanwhile is lost.',
  nodes: CLUSTER,
  until: '8s',
  clients: { ...adding, timeout: '1s', stop: '7s' },
  faults: [{ do: 'pause', whom: 'subject', when: whenChecked, for: '3s' }],
  progress: '2s',
};

export const delayedWrite: ScenarioDefinition = {
  protocol: leases,
  name: 'leases/delayed-write',
  summary: 'A write is two seconds on its way, and arrives when its lease is long over.',
  teaches:
    'No node is frozen and every clock is right, but an asynchronous network promises no time of arrival. The storage ' +
    'checks the token when the write arrives, so the delay does not matter. Compare --bug checks-no-token.',
  nodes: CLUSTER,
  until: '8s',
  clients: { ...adding, timeout: '1s', stop: '7s' },
  faults: [
    {
      do: 'link',
      from: 'a',
      types: ['Write'],
      rule: { latency: '2s' },
      when: { sent: 'Read', node: 'a' },
      for: '100ms',
    },
  ],
  progress: '4s',
};

export const withoutFencing: ScenarioDefinition = {
  protocol: leases,
  name: 'leases/without-fencing',
  summary:
    'The storage checks no tokens, but clocks and messages keep to their bounds, and no node is frozen. Nodes may ' +
    'crash.',
  teaches:
    'The lease alone is enough where every assumption holds: no clock drifts by more than the allowance, and a write arrives ' +
    'within the margin. Each of leases/paused-holder, delayed-write and clock-jump breaks one of them.',
  nodes: ['lock', 'storage', 'a', 'b', 'c'],
  options: { fencing: false },
  network: { latency: { uniform: ['1ms', '40ms'] } },
  clocks: { driftPpmMax: 1000 },
  until: '15s',
  clients: { ...adding, target: { nodes: ['a', 'b', 'c'] }, stop: '14s' },
  faults: [
    { do: 'crash', whom: 'leader', at: '800ms', for: '100ms', times: 6, every: '1100ms' },
    { do: 'crash', whom: 'lock', at: '2500ms', for: '200ms', times: 2, every: '3s' },
  ],
  progress: '5s',
  swarm: { families: ['crash'], disk: true },
};

export const lateWriterMeetsReader: ScenarioDefinition = {
  protocol: leases,
  name: 'leases/late-writer-meets-reader',
  summary: 'A holder that was frozen wakes when its successor has read, and has not written yet.',
  teaches:
    'The storage must learn of the new token before the new holder relies on its read. So reads carry the token too. ' +
    'With --bug reads-without-token the late write is taken, and the successor overwrites it without having seen it.',
  nodes: CLUSTER,
  options: { workMs: 400 },
  until: '4s',
  script: aThenB('1300ms'),
  faults: [{ do: 'pause', whom: 'subject', when: whenChecked, for: '1500ms' }],
};

export const storageRestart: ScenarioDefinition = {
  protocol: leases,
  name: 'leases/storage-restart',
  summary: 'The storage restarts just before a write arrives that it should refuse.',
  teaches:
    'The storage must keep the highest token as safely as its data. With --bug storage-forgets-token it begins anew, ' +
    'and takes the write of a holder that was frozen for three seconds.',
  nodes: CLUSTER,
  until: '5s',
  // Over a connection the holder would first hear that the storage it knew is gone.
  network: { transport: 'datagram' },
  script: aThenB('1500ms'),
  faults: [
    { do: 'pause', whom: 'subject', when: whenChecked, for: '3s' },
    { do: 'crash', whom: 'storage', when: whenChecked, after: '2500ms', for: '100ms' },
  ],
};
