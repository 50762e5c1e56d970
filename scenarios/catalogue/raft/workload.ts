import type { ScenarioInput } from '../../schema/schema.js';
import { linearizableStore } from '../key-value-workload.js';

type Clients = NonNullable<ScenarioInput['clients']>;
type Requests = NonNullable<NonNullable<ScenarioInput['swarm']>['requests']>;

/** A slow disk, which at a crash loses or tears what it has not synced. */
export const slowDisk = {
  syncLatency: { uniform: ['10ms', '60ms'] },
  torn: 0.5,
} as const satisfies ScenarioInput['disk'];

/** Short pauses and many writes, so that there is always one on its way to the disk. */
export const busyWriters = {
  count: 9,
  keys: 3,
  operations: [{ request: 'read' }, { request: 'write', weight: 3 }],
  think: { exponential: { mean: '10ms' } },
  retry: true,
  stop: '7500ms',
} as const satisfies Clients;

/** The power of all servers fails six times. */
export const blackouts = [
  { do: 'crash', whom: 'all', at: '1s', for: '200ms', times: 6, every: '1100ms' },
] as const satisfies ScenarioInput['faults'];

/** Twice as many, so that with any seed an acknowledged write is lost. */
export const manyBlackouts = {
  until: '15s',
  clients: { ...busyWriters, stop: '14500ms' },
  faults: [{ ...blackouts[0], times: 12 }],
} as const satisfies Partial<ScenarioInput>;

/** The link between the leader and one follower breaks and heals. */
export const flapping = [
  {
    do: 'partition',
    shape: { groups: ['leader', { random: 1, of: { not: 'leader' } }] },
    at: '1s',
    for: '350ms',
    times: 10,
    every: '500ms',
  },
] as const satisfies ScenarioInput['faults'];

type Scripted = NonNullable<ScenarioInput['script']>[number];

/** A request of an administrator, which every server redirects to the leader. */
export function administer(at: string, request: string, args: Scripted['args']): Scripted {
  return { at, client: 'c9', request, args };
}

/** Clients that read and write one key at any server, so that some ask an old leader while others ask the new one. */
export const readersOfOneKey = {
  count: 6,
  operations: [{ request: 'read', weight: 3 }, { request: 'write' }],
  think: '2ms',
  target: 'random',
  retry: true,
} as const satisfies Clients;

/** Requests of an administrator that fit any storm, as they do not change the members. */
export const transfers: Requests = [{ request: 'transferLeadership', args: { to: '$node' } }];

/** Judges the history of the store without the requests of administrators. */
export const linearizableWithAdministration = {
  ...linearizableStore,
  leaveOut: ['addServer', 'addLearner', 'removeServer', 'changeMembers', 'transferLeadership'],
} as const satisfies ScenarioInput['check'];

/** From some time on there is one leader, and always the same. */
export function theLeaderStays(within: string): NonNullable<ScenarioInput['properties']>[number] {
  const leading = { enter: { mark: 'became-leader' }, leave: { mark: 'stepped-down' }, min: 1, max: 1 };
  return { name: 'the leader stays', property: 'eventuallyAlways', holds: { inside: leading }, within };
}

/** This client, or any, never gets such an answer: `info` is none at all. */
export function never(
  event: 'ok' | 'fail' | 'info',
  client?: string,
): NonNullable<ScenarioInput['properties']>[number] {
  const holds = { not: client === undefined ? { event } : { event, node: client } };
  return { name: `never ${event}${client === undefined ? '' : ` for ${client}`}`, property: 'always', holds };
}

/** n1 and n3 do not hear each other, for good: n1 – n2 – n3. */
export const parted = [
  { do: 'partition', shape: { chain: true }, at: '1500ms' },
] as const satisfies ScenarioInput['faults'];

/** The first leader is n1. */
export const firstAtTheEnd = { n1: { electionTimeoutMsMin: 120, electionTimeoutMsMax: 140 } };
