import { primaryBackup } from '../../../protocols/primary-backup/protocol.js';
import type { ScenarioDefinition } from '../../schema/scenario.js';
import type { ScenarioInput } from '../../schema/schema.js';
import { linearizableStore, mixedWorkload, mostlyQuick } from '../key-value-workload.js';
import { marksOnce, succeedAfterFaults, succeedAtAll } from '../liveness-properties.js';
import { shortElections } from '../short-elections.js';
import { threeAndTwoWitnesses } from './configurations.js';

/** A primary that drops all of its backups from the in-sync set would still serve clients. */
const backupsCatchUp = marksOnce('a backup catches up', 'installed-state', '3s');
const served = [...succeedAfterFaults('3s', 'read', 'write'), backupsCatchUp];

const weather = {
  ...threeAndTwoWitnesses,
  until: '12s',
  network: { latency: mostlyQuick, loss: 0.05, duplicate: 0.05 },
  disk: { syncLatency: { uniform: ['100us', '5ms'] }, torn: 0.3 },
  faults: [
    { do: 'crash', whom: { random: 1 }, at: '300ms', for: '4ms', times: 40, every: '170ms' },
    { do: 'crash', whom: { role: 'primary' }, at: '700ms', for: '300ms', times: 7, every: '1100ms' },
    { do: 'partition', shape: { isolate: { role: 'primary' } }, at: '1300ms', for: '400ms', times: 7, every: '1100ms' },
  ],
  progress: '2500ms',
  properties: [...shortElections('primary-backup', 'usual'), ...served],
  swarm: { late: true, powerCutsAfter: ['changed-in-sync', 'took-over'] },
} as const satisfies Partial<ScenarioInput>;

export const stormy: ScenarioDefinition = {
  ...weather,
  protocol: primaryBackup,
  name: 'primary-backup/stormy',
  summary:
    'Nodes restart all the time, primaries crash or are cut off, messages are late, doubled or lost: no write is lost.',
  teaches:
    'All backups in sync have a write before it is answered, a majority says which ones are in sync, and only one of those may take ' +
    'over. This configuration promises a linearizable store; fuzz it with --bug.',
  clients: { ...mixedWorkload, stop: '11500ms' },
  check: linearizableStore,
};

export const stormySmall: ScenarioDefinition = {
  ...stormy,
  name: 'primary-backup/stormy-small',
  summary:
    'The storm of primary-backup/stormy with options of its own for each seed, such as one write under way at a time.',
  teaches:
    'Where backups get one update after the other, each fault meets one that is half copied. Fuzz it: without a swarm it is primary-backup/stormy.',
  options: threeAndTwoWitnesses.options,
  properties: [...shortElections('primary-backup', 'long'), ...served],
  swarm: { ...weather.swarm, options: true },
};

const dataNodes = ['n1', 'n2', 'n3'];
const keys = ['x', 'y', 'z'];

/**
 * Clients go on long after the scenario's own faults, so that progress is judged after those of a swarm, too. The last writes of each
 * key come when all are over. Then each node with data is asked for each key.
 */
const readers = {
  ...weather,
  until: '24s',
  properties: [...shortElections('primary-backup', 'usual'), ...succeedAtAll('3s', 'read', 'write'), backupsCatchUp],
  clients: {
    count: 10,
    keys: keys.length,
    operations: [{ request: 'read', weight: 2 }, { request: 'write' }],
    think: { exponential: { mean: '50ms' } },
    retry: true,
    stop: '18500ms',
  },
  script: keys.flatMap((key, i) => [
    ...[18_800, 19_100, 19_400, 19_700].map((at, j) => ({
      at: `${at}ms`,
      client: `c${11 + 4 * i + j}`,
      request: 'write',
      args: { key, value: 1_000_000 + 4 * i + j },
    })),
    ...dataNodes.map((target, j) => ({
      at: `${23_200 + 10 * i}ms`,
      client: `c${31 + dataNodes.length * i + j}`,
      request: 'read',
      args: { key },
      target,
    })),
  ]),
} as const satisfies Partial<ScenarioInput>;

export const stormyLocal: ScenarioDefinition = {
  ...readers,
  protocol: primaryBackup,
  name: 'primary-backup/stormy-local',
  summary:
    'The storm of primary-backup/stormy where primaries answer reads by themselves: they may be old, and no node ever goes back in time.',
  teaches:
    'A primary that was deposed and does not know it answers with old values, but only with those that every later ' +
    'primary has, too. So the answers of one node never go back in time (strong eventual consistency).',
  options: { ...threeAndTwoWitnesses.options, readMode: 'local' },
  check: { consistency: 'strong-eventual', model: 'kv', settle: '2500ms' },
};

export const stormyReplica: ScenarioDefinition = {
  ...readers,
  protocol: primaryBackup,
  name: 'primary-backup/stormy-replica',
  summary:
    'The storm of primary-backup/stormy where every replica answers reads from its own copy. When all is over, all have the same.',
  teaches:
    'A replica answers from the copies that it has received, old or not yet safe, so the reads of one client may come ' +
    'in any order. Once writing has stopped, every replica ends up with one value of each key.',
  options: { ...threeAndTwoWitnesses.options, readMode: 'replica' },
  clients: { ...readers.clients, target: 'random' },
  check: { consistency: 'eventual', model: 'kv', settle: '2500ms' },
};
