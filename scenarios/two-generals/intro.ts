import { twoGenerals } from '../../protocols/two-generals/protocol.js';
import type { ScenarioDefinition } from '../../harness/schema/scenario.js';

export const intro: ScenarioDefinition = {
  protocol: twoGenerals,
  name: 'two-generals/intro',
  summary: 'Two messengers arrive, the third is captured, and one general attacks alone.',
  teaches:
    'General a sees the same messages whether or not his last messenger arrives, so he attacks in both cases. ' +
    'General b waits for that messenger and retreats. Whatever the number of acknowledgements, one of them is the last.',
  nodes: ['a', 'b'],
  options: { acknowledgements: 2, dawnMs: 120 },
  network: { latency: '20ms' },
  clocks: 'true',
  until: '200ms',
  // The third messenger leaves at 40 ms, and is captured on the way.
  faults: [{ do: 'partition', shape: { isolate: 'b' }, at: '50ms', for: '20ms' }],
  expects: { violation: 'coordinated attack' },
};
