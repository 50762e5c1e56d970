import { primaryBackup } from '../../../protocols/primary-backup/protocol.js';
import type { ScenarioDefinition } from '../../schema/scenario.js';
import { dataCentre } from '../key-value-workload.js';

const MINUTE_MS = 60_000;

/** Small as it stands; `import` gives it the nodes, the time and the failures of a record. */
export const fleet: ScenarioDefinition = {
  protocol: primaryBackup,
  name: 'primary-backup/fleet',
  summary:
    'A store in shards of three nodes, for runs of months: heartbeats every ten minutes, and a request now and then.',
  teaches:
    'A failure detector that is slow costs little and serves badly: after a crash, a shard waits for up to forty minutes until a ' +
    'backup takes over, or until the primary goes on without one.',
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
  faults: [{ do: 'crash', whom: { random: 1 }, at: '2h', every: '3h', times: 7, for: '1h' }],
  history: 'measured',
  budget: { events: 1_000_000_000_000 },
};
