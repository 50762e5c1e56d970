import type { AnyProtocol, ObservedEvent } from '../../../engine/index.js';
import { balancesIn, matches, ConditionEvaluator, UpdateEvents } from './property-events.js';
import type { Condition, EventPattern, Property } from '../../schema/property-schema.js';

type Events = readonly ObservedEvent[];
type Marks = AnyProtocol['marks'];

/**
 * Detects a property that held vacuously. Mutual exclusion, for example, holds in every run in which no node enters the
 * critical section, and also if the scenario misspells the `enter` mark.
 *
 * @param marks the marks that the protocol declares, if any.
 * @returns a description of the missing input, or null if the property was exercised.
 */
export function missingInput(property: Property, events: Events, marks: Marks): string | null {
  switch (property.property) {
    case 'always':
    case 'eventually':
    case 'eventuallyAlways':
      return whyConstant(property.holds, events, marks);
    case 'leadsTo':
      return everHolds(property.when, events) ? null : 'its "when" condition never held';
    case 'one leader a term':
      return whyAbsent(property.leads, events);
    case 'short elections':
      return whyAbsent(property.leads, events);
    case 'atomic commitment': {
      const { votesYes, commits, aborts } = property;
      const [noVote, noCommit, noAbort] = [votesYes, commits, aborts].map((one) => whyAbsent(one, events));
      return noVote ?? (noAbort === null ? null : noCommit!);
    }
    case 'mutual exclusion':
      return whyAbsent(property.enter, events);
    case 'at least once':
      return whyAbsent(property.sent, events);
    case 'at most once':
    case 'exactly once':
      return whyAbsent(property.delivered, events);
    case 'no lost update': {
      const converter = new UpdateEvents(property);
      const updates = events.flatMap((event) => converter.see(event)?.type ?? []);
      const firstRead = updates.indexOf('read');
      return firstRead >= 0 && updates.includes('write', firstRead) ? null : `no update followed a ${property.read}`;
    }
    case 'conservation':
      return events.some((event) => balancesIn(property, event) !== undefined)
        ? null
        : `no ${property.request} returned all balances`;
    default:
      return whyAbsent(property.deliver, events);
  }
}

function whyAbsent(pattern: EventPattern, events: Events): string | null {
  return events.some((event) => matches(pattern, event)) ? null : `there was no ${described(pattern)}`;
}

/**
 * Explains why a condition could never have changed during the run, or returns null if it could have. A property such
 * as "this event never happens" is meaningful even if no event matches, as long as the event was possible. An event is
 * impossible if it is a mark that the protocol does not declare, or if it is the outcome of a request that no client
 * sent.
 */
function whyConstant(condition: Condition, events: Events, marks: Marks): string | null {
  if ('not' in condition) return whyConstant(condition.not, events, marks);
  if ('inside' in condition) {
    const { enter, max } = condition.inside;
    return max === 0 ? whyConstant(enter, events, marks) : whyAbsent(enter, events);
  }
  if (events.some((event) => matches(condition, event))) return null;
  const { mark, event } = condition;
  if (mark !== undefined) return marks?.includes(mark) === false ? `the protocol has no mark "${mark}"` : null;
  const isOutcome = event === 'ok' || event === 'fail' || event === 'info';
  return isOutcome ? whyAbsent({ ...condition, event: 'invoke' }, events) : null;
}

function everHolds(condition: Condition, events: Events): boolean {
  const truth = new ConditionEvaluator(condition);
  return truth.now || events.some((event) => truth.at(event) || truth.now);
}

export function described({ mark, event, name, node, detail }: EventPattern): string {
  const kind = mark === undefined ? `"${event}" event${name === undefined ? '' : ` of ${name}`}` : `mark "${mark}"`;
  return `${kind}${node === undefined ? '' : ` at ${node}`}${detail === undefined ? '' : ` with ${JSON.stringify(detail)}`}`;
}
