import type { ScenarioInput } from '../../harness/schema/schema.js';
import { phiAccrual } from '../../protocols/phi-accrual/protocol.js';
import { scenariosOf } from '../shared/scenarios-of.js';
import { thresholds } from './experiments/thresholds.js';
import type { SystemDefinition } from '../../harness/schema/scenario.js';
import { never } from '../shared/liveness-properties.js';
import { discoveryThrough, lookups } from '../shared/membership-workload.js';
import { listsItself } from '../shared/reply-checks.js';

const secondCrash: ScenarioInput = {
  name: 'phi-accrual/second-crash',
  summary: 'n3 is down for 5 s, restarts, and crashes again. Both crashes are detected within half a second.',
  teaches:
    'An outage must not count as an interval between heartbeats. With --bug learns-outages, it inflates the ' +
    'variance, and the second crash goes unnoticed for more than 6 s.',
  nodes: 3,
  options: { repairedAfterMs: 8_000 },
  faults: [
    { do: 'crash', target: 'n3', at: '2s', for: '5s' },
    { do: 'crash', target: 'n3', at: '8s' },
  ],
  until: '13s',
};

const earlyCrash: ScenarioInput = {
  name: 'phi-accrual/early-crash',
  summary: 'n3 crashes after its first heartbeat. The others suspect it, using a guess of the interval.',
  teaches: 'A detector that learns from samples needs a prior. With --bug needs-two-heartbeats, n3 is trusted forever.',
  nodes: 3,
  options: { repairedAfterMs: 500 },
  faults: [{ do: 'crash', target: 'n3', when: { sent: 'Heartbeat', node: 'n3' }, after: '20ms' }],
  until: '5s',
};

const noRemoval = never('no running member is removed', { mark: 'member-down' });

const growingJitter: ScenarioInput = {
  name: 'phi-accrual/growing-jitter',
  summary: 'The latency varies more and more, up to 200 ms. The timeouts grow with it, and nobody is suspected.',
  teaches: 'The detector starts with a timeout of about 310 ms, which some of the later heartbeats would exceed.',
  nodes: 3,
  options: { windowSize: 30 },
  faults: [50, 100, 150, 200].map((maxMs, i) => ({
    do: 'link',
    rule: { latency: { uniform: ['1ms', `${maxMs}ms`] } },
    at: `${6 + 4 * i}s`,
  })),
  properties: [noRemoval],
  until: '24s',
};

const suddenPause: ScenarioInput = {
  name: 'phi-accrual/sudden-pause',
  summary: 'After 10 s of regular heartbeats, n3 pauses for 400 ms, and is suspected although it has not crashed.',
  teaches:
    'φ = 8 promises one mistake in 10⁸ heartbeats only if the intervals are normally distributed. A pause for ' +
    'garbage collection is far more likely than that.',
  nodes: 3,
  faults: [{ do: 'pause', target: 'n3', at: '10s', for: '400ms' }],
  properties: [noRemoval],
  expects: { violation: noRemoval.name! },
  until: '11s',
};

const discovery: SystemDefinition = {
  ...discoveryThrough(phiAccrual),
  name: 'phi-accrual/discovery',
  summary: 'A resolver finds servers through φ accrual agents. A machine fails, and soon gets no more requests.',
  teaches: 'The crash is detected sooner than in swim/discovery, but every agent sends heartbeats to every other.',
};

const stormy: ScenarioInput = {
  ...lookups,
  name: 'phi-accrual/stormy',
  summary: 'Random faults hit four members. The threshold and the size of the window vary by seed.',
  teaches: 'Faults distort the samples, but a silent member is always suspected, and a running one is trusted again.',
  nodes: 4,
  options: { windowSize: 20, intervalMaxMs: 400, repairedAfterMs: 11_200 },
  progress: '4s',
  until: '14s',
  swarm: { options: { threshold: [3, 8], windowSize: [2, 5, 20] } },
  check: listsItself,
};

export const scenarios = scenariosOf(phiAccrual, [
  secondCrash,
  earlyCrash,
  growingJitter,
  suddenPause,
  discovery,
  stormy,
  thresholds,
]);
