import type { ScenarioInput } from '../../harness/schema/schema.js';
import { linearizableStore } from './key-value-workload.js';

/*
 * A generic scenario is what a user writes on the first day: nodes, a plain workload, a consistency check, a progress
 * limit and `swarm: {}`. It has no faults, and no network or disk settings. It sets a protocol option only to tell a
 * liveness invariant when the faults have ended, or if the default gives up the guarantee that is checked.
 * Each protocol with planted bugs has one in `scenarios/NAME/generic.ts`. This file has the fields that several share.
 */

export type GenericFields = Omit<ScenarioInput, 'name' | 'summary' | 'swarm'>;
export type GenericSystemFields = Omit<GenericFields, 'nodes'> & Required<Pick<GenericFields, 'parts'>>;
type Clients = NonNullable<ScenarioInput['clients']>;

export function clients(operations: Clients['operations'], more: Partial<Clients> = {}): Clients {
  return { count: 3, keys: 3, operations, ...more };
}

export const readWrite = [{ request: 'read' }, { request: 'write' }];
export const addOne = [{ request: 'add', args: {} }];
export const cluster = { nodes: 5, until: '10s', progress: '2s' } as const;
/** The workload, check and limits of a key-value store, whether it is one protocol or a system of parts. */
export const storeWorkload = {
  until: '10s',
  progress: '2s',
  clients: clients(readWrite, { retry: true }),
  check: linearizableStore,
} as const;
export const store: GenericFields = { nodes: 5, ...storeWorkload };
export const atomicCommitment: GenericFields = {
  ...cluster,
  until: '12s',
  options: { repairedAfterMs: 9_600 },
  clients: clients([{ request: 'begin', args: {} }], { timeout: '500ms' }),
};
