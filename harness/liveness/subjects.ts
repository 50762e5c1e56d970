import { requestsOf } from '../../engine/clients/requests-of.js';
import type { LaggingReplica } from '../../engine/nodes/replica-positions.js';
import type { Scenario } from '../schema/scenario.js';
import type { ServiceLog } from './service-log.js';
import type { ServiceRecord } from './service-record.js';

/** A subject that has recovered is in doubt again after this many failures in a row. */
const RELAPSE_FAILURES = 3;

export interface RequestSubject {
  readonly request: string;
  readonly key?: string;
  readonly record: ServiceRecord;
}

/** Returns the workload's kinds of request, each followed by its keys. A key that was used once is probably unique. */
export function requestSubjectsOf({ clients }: Scenario, log: ServiceLog): RequestSubject[] {
  const requests = new Set(requestsOf(clients?.operations).map(({ request }) => request));
  return [...log.kinds].flatMap(([request, ofKind]) => {
    const keys = Array.from(log.keysOf(request), ([key, record]) => ({ request, key, record }));
    const reused = keys.filter(({ record }) => record.operations.length > 1);
    return requests.has(request) ? [{ request, record: ofKind }, ...reused] : [];
  });
}

export function hasRelapsed({ failures }: ServiceRecord): boolean {
  return failures.length >= RELAPSE_FAILURES;
}

/**
 * True if a replica lacks something that the furthest one had once every kind of request had been served again. The
 * start of the recovery period would be too early: a replica may be up to date then, and never get another entry.
 */
export function isBehind({ currentAsOf }: LaggingReplica, log: ServiceLog): boolean {
  const recoveries = Array.from(log.kinds.values(), ({ recoveredAt = 0 }) => recoveredAt);
  return currentAsOf < Math.max(log.from + 1, ...recoveries);
}
