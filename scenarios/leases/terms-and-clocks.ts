import type { ScenarioInput } from '../../harness/schema/schema.js';
import { aThenB, busy, CLUSTER, whenChecked } from './workload.js';
import { NO_ADDED_FAULTS } from '../shared/no-added-faults.js';

export const clockJump: ScenarioInput = {
  name: 'leases/clock-jump',
  summary:
    'The lock service measures leases with its wall clock, which jumps forward, so two nodes hold the lock at the ' +
    'same time.',
  teaches:
    'Administrators and NTP can step a wall clock. After a jump, the service considers a new lease expired, but the ' +
    'holder does not. Two nodes then try to write, and fencing tokens let only the later holder succeed. Compare ' +
    '--bug checks-no-token.',
  nodes: CLUSTER,
  options: { clock: 'wall', workMs: 300, clocksKept: false },
  until: '3s',
  script: aThenB('20ms'),
  faults: [{ do: 'clock', target: 'lock', jump: '1h', when: whenChecked }],
};

export const serviceRestart: ScenarioInput = {
  name: 'leases/service-restart',
  summary:
    'The lock service restarts and forgets a lease, so it waits for the longest lease term before granting another.',
  teaches:
    'The service stores two numbers on disk. The longest term ever granted determines how long it waits after a ' +
    'restart (see --bug forgets-leases). A restart counter makes new fencing tokens higher than all old ones (see ' +
    '--bug reuses-tokens).',
  nodes: CLUSTER,
  options: { fencing: false },
  until: '6s',
  // The holder is always busy, and cannot extend a lease that the service has forgotten.
  script: [...busy('a', 10, 120), ...busy('b', 550, 20)],
  faults: [{ do: 'crash', target: 'lock', at: '600ms', for: '50ms' }],
};

export const delayedReply: ScenarioInput = {
  name: 'leases/delayed-reply',
  summary: 'The reply that grants a lease is delayed for most of the lease term.',
  teaches:
    'The service starts the term when it grants the lease, but its reply can be delayed for any length of time. ' +
    'The holder therefore measures the term from when it sent its request. With --bug counts-from-reply, it starts ' +
    'counting when the reply arrives, and keeps using a lease that has already passed to another node.',
  nodes: CLUSTER,
  options: { patienceMs: 900, fencing: false },
  until: '4s',
  network: { links: [{ from: 'lock', to: 'a', types: ['Granted'], latency: '800ms' }] },
  script: [...busy('a', 10, 70), ...busy('b', 1000, 10)],
  swarm: NO_ADDED_FAULTS,
};

/**
 * Holder `a` cannot extend its lease and keeps working until its clock says that the lease has expired. Meanwhile `b`
 * waits for the lock.
 */
const cutOffHolder = {
  nodes: CLUSTER,
  until: '6s',
  script: [...busy('a', 10, 80), ...busy('b', 500, 20)],
  faults: [
    { do: 'partition', shape: { groups: [['a'], ['lock']] }, when: { delivered: 'Granted', node: 'a' }, for: '2s' },
  ],
} as const satisfies Partial<ScenarioInput>;

const slowHolder = (ppm: number): ScenarioInput['clocks'] => ({
  driftPpmMax: 0,
  perNode: { lock: { driftPpm: ppm }, a: { driftPpm: -ppm }, b: { driftPpm: -ppm } },
});

export const driftingClocks: ScenarioInput = {
  ...cutOffHolder,
  name: 'leases/drifting-clocks',
  summary: 'The service’s clock runs 10% fast and the holder’s runs 10% slow, and both allow for that drift.',
  teaches:
    'A one-second term really lasts 0.91 s at the service and 1.11 s at the holder. The service waits 10% longer and ' +
    'the holder stops 10% earlier, so each lease ends before the next begins. With --bug ignores-drift, both trust ' +
    'their clocks and the leases overlap.',
  options: { driftPpmMax: 100_000, fencing: false },
  clocks: slowHolder(100_000),
};

export const driftBeyondBounds: ScenarioInput = {
  ...cutOffHolder,
  name: 'leases/drift-beyond-bounds',
  summary: 'Clocks drift by 25% when the assumed bound is 10%, so two nodes hold the lock at the same time.',
  teaches:
    'Leases are safe only while clock drift stays within the assumed bound, and no node can detect when it does ' +
    'not. Beyond that bound, only fencing tokens can protect the storage; see leases/clock-jump.',
  options: { driftPpmMax: 100_000, fencing: false },
  clocks: slowHolder(250_000),
  expects: { violation: 'one valid lease' },
};
