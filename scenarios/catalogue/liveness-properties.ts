import type { Condition, EventPattern } from '../schema/property-schema.js';
import type { ScenarioInput } from '../schema/schema.js';

/*
 * Any reply satisfies `progress`, so it holds in a store that serves reads but never acknowledges a write. These
 * properties require a specific event.
 */

type Property = NonNullable<ScenarioInput['properties']>[number];

/** Each kind of request succeeds within this time after the last fault. Clients must still be active then. */
export function succeedAfterFaults(within: string, ...requests: readonly string[]): Property[] {
  return requests.map((name) => ({
    name: `${name} succeeds`,
    property: 'eventually',
    holds: { event: 'ok', name },
    within,
  }));
}

/** Each kind of request succeeds at least once, for runs whose clients may stop before the faults do. */
export function succeedAtAll(within: string, ...requests: readonly string[]): Property[] {
  return requests.map((name) => happens(`${name} succeeds`, { event: 'ok', name }, within));
}

/** The event happens during the faults, or within this time after the last one. */
export function happens(name: string, event: EventPattern, within: string): Property {
  return { name, property: 'eventually', holds: hasHappened(event), within };
}

/**
 * Some node emits this mark after the first request, and no later than `within` after the last fault. Unlike with
 * `happens`, the mark still counts if that node crashes later.
 */
export function marksOnce(name: string, mark: string, within: string): Property {
  const beforeFirstRequest = { inside: { enter: { event: 'invoke' }, leave: { event: 'halt' }, max: 0 } } as const;
  return { name, property: 'leadsTo', when: beforeFirstRequest, then: { mark }, within };
}

/** A condition that holds from the event until the node where it happened crashes. */
function hasHappened(event: EventPattern): Condition {
  return { inside: { enter: event, leave: { event: 'halt' }, min: 1 } };
}

/** The event never happens. */
export function never(name: string, event: EventPattern): Property {
  return { name, property: 'always', holds: { not: event } };
}

/** The event no longer happens once this time has passed after the last fault. */
export function ceases(name: string, event: EventPattern, within: string): Property {
  return { name, property: 'eventuallyAlways', holds: { not: event }, within };
}

/** Each `when` event is followed by a `then` event within this time, counted from the last fault if that ends later. */
export function follows(name: string, when: EventPattern, then: Condition, within: string): Property {
  return { name, property: 'leadsTo', when, then, within };
}

/** Every request of each of these clients succeeds. */
export function servedWithin(within: string, ...clients: readonly string[]): Property[] {
  return clients.map((node) => follows(`${node} is served`, { event: 'invoke', node }, { event: 'ok', node }, within));
}
