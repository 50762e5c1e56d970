import type { ScenarioInput } from '../../harness/schema/schema.js';
import { adding, aThenB, CLUSTER, whenChecked } from './workload.js';
import { NO_ADDED_FAULTS } from '../shared/no-added-faults.js';

export const happyPath: ScenarioInput = {
  name: 'leases/happy-path',
  summary: 'Three nodes take turns holding a lock and incrementing a shared counter, with no faults.',
  teaches:
    'A lease is a lock that expires. The holder reads, works and writes, extends the lease while it has work, and ' +
    'then releases it. Each new holder gets a higher fencing token. With --bug refuses-equal-token, a holder can use ' +
    'its token only once.',
  nodes: ['lock', 'storage', 'a', 'b', 'c'],
  until: '6s',
  clients: { ...adding, target: { nodes: ['a', 'b', 'c'] }, stop: '5s' },
  properties: [{ property: 'mutual exclusion', enter: whenChecked, leave: { mark: 'left-section' } }],
  progress: '2s',
  swarm: NO_ADDED_FAULTS,
};

export const pausedHolder: ScenarioInput = {
  name: 'leases/paused-holder',
  summary: 'A holder checks its lease, pauses for three seconds, and then writes. The storage rejects its stale token.',
  teaches:
    'A node can pause for any length of time between its lease check and its write, for example during garbage ' +
    'collection or a VM migration. No clock can prevent this, so the storage rejects tokens lower than the highest ' +
    'it has seen. With --bug checks-no-token, the late write is accepted and overwrites newer writes.',
  nodes: CLUSTER,
  until: '8s',
  clients: { ...adding, timeout: '1s', stop: '7s' },
  faults: [{ do: 'pause', target: 'subject', when: whenChecked, for: '3s' }],
  progress: '2s',
};

export const delayedWrite: ScenarioInput = {
  name: 'leases/delayed-write',
  summary: 'A write is delayed for two seconds and arrives long after its lease has expired.',
  teaches:
    'No node pauses and every clock is correct, but the network can delay a write indefinitely. The storage checks ' +
    'the fencing token on arrival, so the delay is harmless. Use --bug checks-no-token to skip this check.',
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

export const withoutFencing: ScenarioInput = {
  name: 'leases/without-fencing',
  summary:
    'Fencing tokens are not checked. Nodes crash but never pause, and clock drift and delays stay within their ' +
    'bounds.',
  teaches:
    'A lease alone is safe only if clock drift stays within its bound and every write arrives within the safety ' +
    'margin. leases/paused-holder, delayed-write and clock-jump each break one of these assumptions.',
  nodes: ['lock', 'storage', 'a', 'b', 'c'],
  options: { fencing: false },
  network: { latency: { uniform: ['1ms', '40ms'] } },
  clocks: { driftPpmMax: 1000 },
  until: '15s',
  clients: { ...adding, target: { nodes: ['a', 'b', 'c'] }, stop: '14s' },
  faults: [
    { do: 'crash', target: 'leader', at: '800ms', for: '100ms', times: 6, every: '1100ms' },
    { do: 'crash', target: 'lock', at: '2500ms', for: '200ms', times: 2, every: '3s' },
  ],
  progress: '5s',
  swarm: { families: ['crash'], disk: true, permanent: ['a', 'b', 'c'] },
};

export const lateWriterMeetsReader: ScenarioInput = {
  name: 'leases/late-writer-meets-reader',
  summary:
    'A paused lease holder resumes and writes after the next holder has read the data, but before it has written.',
  teaches:
    'The storage must see the new token before the new holder relies on its read, so reads carry the token too. With ' +
    '--bug reads-without-token, the late write is accepted, and the successor overwrites it without having seen it.',
  nodes: CLUSTER,
  options: { workMs: 400 },
  until: '4s',
  script: aThenB('1300ms'),
  faults: [{ do: 'pause', target: 'subject', when: whenChecked, for: '1500ms' }],
};

export const storageRestart: ScenarioInput = {
  name: 'leases/storage-restart',
  summary: 'The storage restarts just before a stale write arrives, and must still reject that write.',
  teaches:
    'The highest fencing token must be as durable as the data. With --bug storage-forgets-token, the storage ' +
    'forgets the token on restart and accepts a write from a former holder that was paused for three seconds.',
  nodes: CLUSTER,
  until: '5s',
  // With a connection-based transport, the holder would notice the restart before its write was delivered.
  network: { transport: 'datagram' },
  script: aThenB('1500ms'),
  faults: [
    { do: 'pause', target: 'subject', when: whenChecked, for: '3s' },
    { do: 'crash', target: 'storage', when: whenChecked, after: '2500ms', for: '100ms' },
  ],
};
