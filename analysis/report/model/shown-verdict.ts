import type { TraceFooter, RecordedViolation } from '../../../engine/index.js';
import type { RunReport } from '../json/reports.js';

/** Returns the sign for a recorded run. Its footer has the answer of `outcomeOf`. */
export function shownVerdict({ verdict, whyUndecided }: TraceFooter): TraceFooter['verdict'] {
  return whyUndecided === undefined ? verdict : 'undecided';
}

/**
 * Returns the name of a violation for a headline. If the message starts with a phrase such as `not linearizable (key
 * x)`, that phrase is used, because it is more informative than the property name.
 */
export function violationName({ property, message, part }: RunReport['violations'][number]): string {
  const name = /^not [\w-]+( \(key [^)]*\))?/.exec(message)?.[0] ?? property;
  return part === undefined || name.startsWith(`${part}/`) ? name : `${name} in ${part}`;
}

/** Returns the text of a badge: `not linearizable`, or `violation: Election Safety` if no phrase says that it failed. */
export function violationsText(violations: readonly RecordedViolation[]): string {
  const phrases = violations.map(({ property, message }) => /^not [\w-]+/.exec(message)?.[0] ?? property);
  const names = [...new Set(phrases)];
  const text = `${names.slice(0, 2).join(', ')}${names.length > 2 ? ' …' : ''}`;
  return violations.every(({ property }, i) => phrases[i] !== property) ? text : `violation: ${text}`;
}
