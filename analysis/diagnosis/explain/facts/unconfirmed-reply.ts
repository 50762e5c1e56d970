import { evidenceOf } from '../data-flow/operations.js';
import { servedOperations } from '../programs/served-operations.js';
import type { RunRecord } from '../record/run-record.js';
import { occasionOf } from '../../event-in-words.js';
import { suspectAt, type ProvenFact } from './proven-fact.js';

/** Finds the operations of a checker's evidence that a member of a consensus group has answered on its own. */
export function unconfirmedReplies(record: RunRecord): ProvenFact[] {
  const { log, failed, trace, last } = record;
  if (log === undefined || log.elections.length === 0) return [];
  const evidence = evidenceOf(failed);
  return servedOperations(trace, last)
    .toReversed()
    .flatMap(({ index, end }) => {
      if (!evidence.includes(index) || end?.kind !== 'ok') return [];
      const delivery = trace.event(end.cause);
      if (delivery.name !== 'reply:ok') return [];
      const event = trace.event(trace.event(delivery.cause).cause);
      if (event.name?.startsWith('request:') !== true) return [];
      const says = `${occasionOf(event)} and replies at once, without waiting for another node`;
      return { witnesses: [{ event }], suspect: suspectAt(record, event, says) };
    });
}
