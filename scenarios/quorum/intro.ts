import type { ScenarioInput } from '../../harness/schema/schema.js';
import { noBackgroundRepair, read, regularStore, write } from './workload.js';

export const intro: ScenarioInput = {
  name: 'quorum/intro',
  summary: 'One of three replicas misses a write, but a read of two replicas still finds the new value.',
  teaches:
    'With N = 3, W = 2 and R = 2, every read quorum shares a replica with every write quorum. The read returns the ' +
    'newer of the two values that it finds, and repairs the stale replica. With --set options.r=1, it returns the ' +
    'old value.',
  nodes: 3,
  options: { ...noBackgroundRepair, hintedHandoff: false, readRepair: true },
  network: { latency: '20ms' },
  clocks: 'true',
  until: '2s',
  script: [write('0ms', 'c1', 'n1', 1), write('85ms', 'c1', 'n1', 2), read('170ms', 'c2', 'n3')],
  faults: [{ do: 'crash', target: 'n3', at: '85ms', for: '80ms' }],
  check: { ...regularStore, requireInput: false },
};
