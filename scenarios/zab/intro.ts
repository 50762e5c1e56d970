import type { ScenarioInput } from '../../harness/schema/schema.js';
import { linearizableIfRead } from '../shared/key-value-workload.js';

export const intro: ScenarioInput = {
  name: 'zab/intro',
  summary: 'Three nodes elect a leader, agree on epoch 1 and its history, and broadcast writes in order.',
  teaches:
    'A new leader first gets a quorum to promise a new epoch (discovery) and to store its history ' +
    '(synchronization). After that, each write takes a proposal, a quorum of acknowledgements and a commit. Crash ' +
    'the leader to see epoch 2 begin.',
  nodes: 3,
  options: { tickMs: 200, syncLimit: 2, initLimit: 3, notificationMs: 200, finalizeWaitMs: 25 },
  network: { latency: '20ms' },
  clocks: 'true',
  until: '5s',
  clients: {
    count: 1,
    operations: [{ request: 'write' }],
    start: '135ms',
    // The first write goes straight to the new leader.
    opening: { until: '145ms', think: '1ms', target: { nodes: 'n3' } },
    think: '200ms',
    retry: true,
  },
  check: linearizableIfRead,
};
