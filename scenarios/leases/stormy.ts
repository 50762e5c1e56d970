import type { ScenarioInput } from '../../harness/schema/schema.js';
import { marksOnce } from '../shared/liveness-properties.js';
import { adding } from './workload.js';
import { countsUp } from '../shared/reply-checks.js';

const holders = ['a', 'b', 'c'];

export const stormy: ScenarioInput = {
  name: 'leases/stormy',
  summary:
    'No write is lost although holders pause, crash and are partitioned, the lock service and the storage restart, ' +
    'and clocks drift.',
  teaches:
    'With fencing tokens checked at the storage, safety does not depend on timing. Clocks here also stay within the ' +
    'generous drift bound, so two nodes never hold the lease at the same time.',
  nodes: ['lock', 'storage', ...holders],
  // Swarm testing makes clocks drift by up to 20%. Lost packets are retransmitted after 200 ms, so the request timeout
  // must be longer than 200 ms.
  options: { driftPpmMax: 210_000, termMs: 1500, patienceMs: 500 },
  disk: { syncLatency: { uniform: ['100us', '3ms'] }, loseUnsynced: true, torn: 0.2 },
  until: '27s',
  clients: { ...adding, target: { nodes: holders }, stop: '26s' },
  faults: [
    { do: 'pause', target: 'leader', at: '700ms', for: '1500ms', times: 4, every: '3100ms' },
    { do: 'pause', target: 'subject', when: { mark: 'checked-lease', nth: 40 }, for: '2s', times: 3 },
    { do: 'crash', target: { random: 1 }, at: '1100ms', for: '80ms', times: 10, every: '1300ms' },
    { do: 'partition', shape: { isolate: 'leader' }, at: '2s', for: '1800ms', times: 3, every: '4s' },
  ],
  progress: '8s',
  properties: [marksOnce('a lease is granted', 'granted', '3s')],
  swarm: {
    families: ['crash', 'pause', 'partition', 'link', 'clock'],
    late: true,
    powerCutsAfter: ['granted'],
    permanent: holders,
  },
  check: countsUp,
};

export const stormyClocks: ScenarioInput = {
  ...stormy,
  name: 'leases/stormy-clocks',
  summary:
    'The same faults as leases/stormy, with every clock running up to 20% fast or slow throughout, close to the ' +
    'assumed drift bound.',
  teaches:
    'Underestimating drift causes a failure only if the service’s clock is fast, the holder’s clock is slow and the ' +
    'holder is cut off from the service. This is rare, so lease tests need clocks that drift as much as allowed.',
  clocks: { driftPpmMax: 200_000 },
};
