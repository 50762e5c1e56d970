import { formatSeconds } from '../../../../base/format-time.js';
import { plainEquals } from '../../../../engine/index.js';
import type { RunRecord, Step } from '../record/run-record.js';
import { isTimestamp } from '../words.js';
import { occasionOf } from '../../event-in-words.js';
import { suspectAt, type ProvenFact } from './proven-fact.js';

const STEPS_MAX = 12;

/** Finds the steps that change a field once more for a duplicated message, or for the answer to one. */
export function repeatedMessages(record: RunRecord): ProvenFact[] {
  return [...record.causes.keys()].slice(0, STEPS_MAX).flatMap((step) => {
    const first = record.steps.find((other) => other.event.id < step.event.id && isCopy(other, step, record));
    const fields = new Set(first?.event.changes?.map(({ path }) => path[1]));
    const path = step.event.changes?.find((change) => fields.has(change.path[1]) && !isTimestamp(change.path))?.path;
    if (first === undefined || path === undefined) return [];
    const says = `${occasionOf(step.event)} and changes ${path[1]}, as it did for the same message at ${formatSeconds(first.event.time)}`;
    return { witnesses: [step, first], suspect: suspectAt(record, step.event, says, { writes: path.slice(0, 2) }) };
  });
}

function isCopy({ received: first }: Step, { received: second }: Step, { trace }: RunRecord): boolean {
  if (first === undefined || second === undefined || first.peer !== second.peer) return false;
  if (first.id === second.id) return true;
  if (first.node !== second.node || first.cause === 0 || second.cause === 0) return false;
  const question = trace.event(first.cause);
  const isSameQuestion = question.kind === 'deliver' && question.cause === trace.event(second.cause).cause;
  return isSameQuestion && plainEquals(first.body, second.body);
}
