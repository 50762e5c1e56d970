import { toBytes } from './environment.js';
import type { Address } from './replica-link.js';

export const VERSION = '7.0.15';
export const DATABASE_COUNT = 16;

/** The configuration with which a server starts. */
export interface Settings {
  readonly port: number;
  readonly password?: string | undefined;
  readonly replicaOf?: Address | undefined;
  readonly promoteAfterMs?: number | undefined;
  readonly appendFsync?: 'always' | 'everysec' | undefined;
}

/** Returns the parameters that CONFIG GET reports. */
export function initialConfig({ port, password = '', appendFsync }: Settings): Map<string, string> {
  return new Map([
    ['appendfsync', appendFsync ?? 'everysec'],
    ['appendonly', appendFsync === undefined ? 'no' : 'yes'],
    ['cluster-enabled', 'no'],
    ['databases', String(DATABASE_COUNT)],
    ['masterauth', toBytes(password)],
    ['maxclients', '10000'],
    ['maxmemory', '0'],
    ['maxmemory-policy', 'noeviction'],
    ['min-replicas-max-lag', '10'],
    ['min-replicas-to-write', '0'],
    ['notify-keyspace-events', ''],
    ['port', String(port)],
    ['replica-read-only', 'yes'],
    ['requirepass', toBytes(password)],
    ['save', ''],
    ['timeout', '0'],
  ]);
}
