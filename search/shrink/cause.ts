import type { ScenarioRun } from '../../scenarios/index.js';

/**
 * Returns a key that is equal for runs that fail for the same reason, or null if there is no violation. The key is the
 * property plus the message with names and numbers masked. It keeps the shrinker from drifting to a different failure
 * of the same property. It depends on wording, so it must never be stored.
 */
export function causeOf({ verdict, violations }: ScenarioRun): string | null {
  const [first] = violations;
  return verdict !== 'violation' || first === undefined ? null : causeIn(first.property, first.message);
}

/** Returns the cause key of a violation: its property, and its message with names and numbers masked. */
export function causeIn(property: string, message: string): string {
  // The message of a progress violation depends on what started the waiting period, which is irrelevant to the cause,
  // so use only the property.
  if (property === 'progress') return property;
  return `${property}: ${withoutNames(message)}`;
}

/**
 * Truncates a cause after the word that follows its first name or number, as in `Convergence: # has`. In a liveness
 * failure, the rest of the message describes a state, which changes as the run shrinks.
 */
export function beginningOf(cause: string): string {
  return /^[^#]*#\W*\w+/.exec(cause)?.[0] ?? cause;
}

function withoutNames(message: string): string {
  return message
    .replaceAll(/"[^"]*"|\[[^\]]*\]|\b(?:null|true|false|[a-z])\b|\d+(?:\.\d+)?/g, '#')
    .replaceAll(/[\w#]*#[\w#]*/g, '#')
    .replaceAll(/#(?:[\s,;:|{}[\]()→=]+#)+/g, '#');
}
