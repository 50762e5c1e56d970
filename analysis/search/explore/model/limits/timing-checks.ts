import { isAboutService, warningKindOf, type Property, type Scenario } from '../../../../../harness/search-entry.js';

const TIMED_KINDS: readonly Property['property'][] = ['eventually', 'eventuallyAlways', 'leadsTo', 'short elections'];

/** Returns the names of the scenario's properties that ask for something to happen in time. */
export function timedPropertiesOf({ properties = [] }: Scenario): string[] {
  return properties
    .filter(({ property }) => TIMED_KINDS.includes(property))
    .map(({ name, property }) => name ?? property);
}

/**
 * True if a violation says only that something was late or unavailable. Exploration discards timing, so such a violation
 * does not decide its verdict.
 *
 * @param timed the result of `timedPropertiesOf`
 */
export function isAboutTiming(property: string, timed: readonly string[]): boolean {
  const isAboutClients = isAboutService(property) || property === 'availability';
  return isAboutClients || warningKindOf(property) !== undefined || timed.includes(property);
}
