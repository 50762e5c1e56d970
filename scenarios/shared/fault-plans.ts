import type { ScenarioInput } from '../../harness/schema/schema.js';
import { mixedWorkload } from './key-value-workload.js';

/** A partition of five nodes into a minority that includes n1, and a majority. */
export const twoAgainstThree = {
  groups: [
    ['n1', 'n2'],
    ['n3', 'n4', 'n5'],
  ],
};

/** Five nodes that restart constantly, while leaders crash or are isolated in turn. */
export const leaderStorm = {
  nodes: 5,
  until: '11s',
  clients: { ...mixedWorkload, stop: '10500ms' },
  faults: [
    { do: 'crash', target: { random: 1 }, at: '300ms', for: '4ms', times: 60, every: '110ms' },
    { do: 'crash', target: 'leader', at: '700ms', for: '300ms', times: 8, every: '900ms' },
    { do: 'partition', shape: { isolate: 'leader' }, at: '1200ms', for: '400ms', times: 8, every: '900ms' },
  ],
} as const satisfies Partial<ScenarioInput>;

/** Three nodes that lose power together five times, under clients that mostly write. */
export const powerFailures = {
  nodes: 3,
  until: '8s',
  clients: {
    count: 6,
    keys: 3,
    operations: [{ request: 'read' }, { request: 'write', weight: 3 }],
    think: { exponential: { mean: '10ms' } },
    retry: true,
    stop: '7500ms',
  },
  faults: [{ do: 'crash', target: 'all', at: '1s', for: '200ms', times: 5, every: '1100ms' }],
} as const satisfies Partial<ScenarioInput>;
