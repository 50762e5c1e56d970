import { valueAt } from '../../../../engine/trace/changes.js';
import { handlerKey, type RunRecord, type Step } from '../record/run-record.js';
import { isEmpty, isTimestamp } from '../words.js';
import { occasionOf } from '../../event-in-words.js';
import { suspectAt, type ProvenFact } from './proven-fact.js';

const STEPS_MAX = 4;
/** The number of other steps of a handler that are examined. */
const SAMPLE_MAX = 30;
const FIELDS_MAX = 2;

/**
 * Finds the steps that act on a message without reading one of its fields, as when a voter ignores the candidate's
 * `lastLogTerm`. A handler may need a field only in some cases, so no other step of it may have read the field either.
 */
export function unreadFields(record: RunRecord): ProvenFact[] {
  const { causes, unreadBy } = record;
  if (unreadBy === undefined) return [];
  return [...causes].slice(0, STEPS_MAX).flatMap(([step, paths]) => {
    const { event, received } = step;
    const writes = [...paths, ...(event.changes ?? []).map(({ path }) => path)].find((path) => !isTimestamp(path));
    if (received === undefined || writes === undefined) return [];
    let unread = unreadBy(step).filter((field) => !isTimestamp([field]) && !isEmpty(valueAt(received.body, [field])));
    for (const other of sampleLike(step, record))
      if (unread.length > 0) unread = unread.filter((field) => unreadBy(other).includes(field));
    if (unread.length === 0) return [];
    const fields = unread.slice(0, FIELDS_MAX).join(' and ');
    const says = `${occasionOf(event)} and changes ${writes[1]} without reading the message's ${fields}`;
    return { witnesses: [step], suspect: suspectAt(record, event, says, { writes }) };
  });
}

function sampleLike(step: Step, { steps }: RunRecord): Step[] {
  const alike = steps.filter((other) => handlerKey(other) === handlerKey(step));
  const stride = Math.ceil(alike.length / SAMPLE_MAX);
  return alike.filter((_, i) => i % stride === 0);
}
