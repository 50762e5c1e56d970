import type { HistoryEvent, ObservedEvent } from '../../engine/index.js';
import type { LaggingReplica } from '../../engine/nodes/replica-positions.js';
import type { Scenario } from '../schema/scenario.js';
import { endsExempt } from './exemptions.js';
import { keyTextsOf } from './key-texts.js';
import type { ServiceLog } from './service-log.js';
import type { ServiceRecord } from './service-record.js';
import type { UnservedSubject } from './unserved-subject.js';
import { isWorkloadRequest } from './is-workload-request.js';

/** A subject that has recovered is in doubt again after this many failures in a row. */
const RELAPSE_FAILURES = 3;
/** If this many probes have missed a subject, the workload no longer asks for it. */
export const MISSING_PROBES_MAX = 200;
const OUTCOMES: ReadonlySet<ObservedEvent['kind']> = new Set(['ok', 'fail', 'info']);

export interface RequestSubject {
  readonly request: string;
  readonly key?: string;
  readonly record: ServiceRecord;
}

/**
 * Returns the workload's kinds of request, each followed by its keys, unless they are exempt. A key that was used once
 * is probably unique.
 */
export function requestSubjectsOf(scenario: Scenario, log: ServiceLog): RequestSubject[] {
  const subjects = [...log.kinds].flatMap(([request, ofKind]) => {
    const keys = Array.from(log.keysOf(request), ([key, record]) => ({ request, key, record }));
    const reused = keys.filter(({ record }) => record.operations.length > 1);
    return isWorkloadRequest(scenario, request) ? [{ request, record: ofKind }, ...reused] : [];
  });
  return subjects.filter(({ request, record }) => !endsExempt(scenario, request, record));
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

/** True if an event belongs to a subject. A subject without a request is the whole service. */
export function concerns(
  event: HistoryEvent,
  { request = event.f, key }: Pick<UnservedSubject, 'request' | 'key'>,
): boolean {
  return event.f === request && (key === undefined || keyTextsOf(event).includes(key));
}

/** Returns the end of an operation, if the event is one. */
export function outcomeIn({ kind, body }: ObservedEvent): HistoryEvent | undefined {
  return OUTCOMES.has(kind) ? (body as unknown as HistoryEvent) : undefined;
}
