import { leases } from '../../../protocols/leases/protocol.js';
import type { ScenarioDefinition } from '../../schema/scenario.js';
import type { ScenarioInput } from '../../schema/schema.js';
import { aThenB, busy, CLUSTER, whenChecked } from './course.js';

export const clockJump: ScenarioDefinition = {
  protocol: leases,
  name: 'leases/clock-jump',
  summary: 'The lock service measures leases by its wall clock, which jumps ahead: two nodes have the lock at once.',
  teaches:
    'Wall clocks are set by administrators and by NTP. One jump, and a lease that was just granted is over for the service, and not ' +
    'for its holder. Both work, both write; the token lets only the later one through. Compare --bug checks-no-token.',
  nodes: CLUSTER,
  options: { clock: 'wall', workMs: 300, clocksKept: false },
  until: '3s',
  script: aThenB('20ms'),
  faults: [{ do: 'clock', whom: 'lock', jump: '1h', when: whenChecked }],
};

export const serviceRestart: ScenarioDefinition = {
  protocol: leases,
  name: 'leases/service-restart',
  summary:
    'The lock service restarts while a lease is out. It remembers no lease, and waits for as long as one may last.',
  teaches:
    'On its disk are two numbers: the longest term that it ever granted, and how many lives it has had. The first tells it how ' +
    'long to wait (--bug forgets-leases), the second makes all its new tokens higher than the old ones (--bug reuses-tokens).',
  nodes: CLUSTER,
  options: { fencing: false },
  until: '6s',
  // The holder has work all the time, and cannot extend its lease while the service does not know it.
  script: [...busy('a', 10, 120), ...busy('b', 550, 20)],
  faults: [{ do: 'crash', whom: 'lock', at: '600ms', for: '50ms' }],
};

export const delayedReply: ScenarioDefinition = {
  protocol: leases,
  name: 'leases/delayed-reply',
  summary: 'A granted lease is most of its term on its way to the holder.',
  teaches:
    'The service counts the term from when it grants the lease, and its answer may take any time. So a holder counts ' +
    'from when it asked, which is earlier. With --bug counts-from-reply it trusts a lease that another node has got ' +
    'meanwhile.',
  nodes: CLUSTER,
  options: { patienceMs: 900, fencing: false },
  until: '4s',
  network: { links: [{ from: 'lock', to: 'a', types: ['Granted'], latency: '800ms' }] },
  script: [...busy('a', 10, 70), ...busy('b', 1000, 10)],
};

/** `a` cannot extend its lease, and goes on for as long as its clock lets it; `b` waits for its turn. */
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

export const driftingClocks: ScenarioDefinition = {
  ...cutOffHolder,
  protocol: leases,
  name: 'leases/drifting-clocks',
  summary: 'The service’s clock is a tenth fast, the holder’s a tenth slow, and both allow for it.',
  teaches:
    'One second is 0.91 s for the one and 1.11 s for the other. So the service waits a tenth longer, and the holder ' +
    'stops a tenth earlier; then one lease is over before the next begins. With --bug ignores-drift both trust their ' +
    'clocks.',
  options: { driftPpmMax: 100_000, fencing: false },
  clocks: slowHolder(100_000),
};

export const driftBeyondBounds: ScenarioDefinition = {
  ...cutOffHolder,
  protocol: leases,
  name: 'leases/drift-beyond-bounds',
  summary: 'Clocks run a quarter fast and slow, where a tenth was allowed for: two nodes have the lock at once.',
  teaches:
    'A lease is as good as the assumption on clocks, and no node can notice that it is broken. Only the token still ' +
    'protects the storage: see leases/stormy, where clocks jump and drift as they like.',
  options: { driftPpmMax: 100_000, fencing: false },
  clocks: slowHolder(250_000),
  expects: { violation: 'one valid lease' },
};
