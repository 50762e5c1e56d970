import type { ScenarioInput } from '../../harness/schema/schema.js';
import { dataCentre } from '../shared/key-value-workload.js';

const MINUTE_MS = 60_000;

/**
 * This scenario is small by default. The `import` command replaces its nodes, duration and faults with those from a
 * failure log.
 */
export const fleet: ScenarioInput = {
  name: 'primary-backup/fleet',
  summary:
    'A store with three-node shards, tuned to simulate months: heartbeats are ten minutes apart and requests are rare.',
  teaches:
    'A slow failure detector is cheap but hurts availability. After a crash, a shard waits up to forty minutes for a ' +
    'backup to take over, or for the primary to continue without the failed backup.',
  nodes: 12,
  groupSize: 3,
  until: '1d',
  network: dataCentre,
  options: {
    heartbeatMs: 10 * MINUTE_MS,
    electionTimeoutMsMin: 30 * MINUTE_MS,
    electionTimeoutMsMax: 40 * MINUTE_MS,
  },
  clients: {
    count: 4,
    keys: 10,
    rate: 0.01,
    operations: [{ request: 'read', weight: 2 }, { request: 'write' }],
    retry: true,
    attemptTimeout: '2s',
    timeout: '10s',
  },
  faults: [{ do: 'crash', target: { random: 1 }, at: '2h', every: '3h', times: 7, for: '1h' }],
  history: 'measured',
  budget: { events: 1_000_000_000_000 },
};
