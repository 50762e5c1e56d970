import type { ScenarioRun } from '../../scenarios/index.js';

/**
 * A text that two runs share if they fail for the same cause: the property, and what is said of it without its names and numbers. So a
 * failure does not turn into another one of the same property while it shrinks. Null where nothing is broken.
 */
export function causeOf({ verdict, violations }: ScenarioRun): string | null {
  const [first] = violations;
  return verdict !== 'violation' || first === undefined ? null : causeIn(first.property, first.message);
}

export function causeIn(property: string, message: string): string {
  // Why the time began to count says nothing of why nothing succeeded.
  if (property === 'progress') return property;
  return `${property}: ${withoutNames(message)}`;
}

/**
 * A cause up to the word that follows its first name or number: `Convergence: # has`. Where something is missing in the end, the rest
 * describes a state, and a smaller run has a smaller one.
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
