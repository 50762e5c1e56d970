import type { ScenarioInput } from '../../harness/schema/schema.js';
import { linearizableStore, mixedWorkload, mostlyQuick } from './key-value-workload.js';

/** The settings shared by every store's disk-fault scenario, which combines frequent crashes with failing disks. */
export const damagedDisks = {
  summary: 'Nodes restart constantly while disks sync late, tear writes, corrupt data, fill up or become unreadable.',
  nodes: 5,
  until: '10500ms',
  network: { latency: mostlyQuick, loss: 0.03, duplicate: 0.03 },
  disk: { syncLatency: { uniform: ['0ms', '10ms'] }, torn: 0.5 },
  clients: { ...mixedWorkload, stop: '10s' },
  faults: [
    { do: 'crash', target: { random: 1 }, at: '300ms', for: '4ms', times: 60, every: '110ms' },
    { do: 'crash', target: 'leader', at: '700ms', for: '100ms', times: 8, every: '900ms' },
    { do: 'disk', target: { random: 1 }, how: 'corrupt', at: '2s' },
    { do: 'disk', target: 'leader', how: 'slow', at: '3s', for: '500ms', times: 3, every: '1s' },
  ],
  survivable: true,
  check: linearizableStore,
  progress: '2500ms',
  swarm: { families: ['crash', 'pause', 'partition', 'link', 'clock', 'disk', 'membership'] },
} as const satisfies Partial<ScenarioInput>;
