import type { TraceFooter, RecordedViolation } from '../../../engine/index.js';
import type { PageRecord } from '../embed/embed-run.js';
import type { RunReport } from '../json/reports.js';

/** The sign that a page gives a run. */
export interface ShownOutcome {
  readonly verdict: TraceFooter['verdict'];
  /** Present if the run has no violation, and yet is not simply a pass. */
  readonly reason?: string;
}

/**
 * Returns the sign that the command gives a recorded run. A run without its scenario's expected violation fails, unless
 * an intervention or a repro's plan has changed it.
 *
 * @param isVariation true if the run has other changes, after which its scenario's expectation does not hold
 */
export function shownOutcome(
  { header, footer, about }: Pick<PageRecord, 'header' | 'footer' | 'about'>,
  isVariation = false,
): ShownOutcome {
  const { verdict, whyUndecided, missingViolation } = footer;
  if (about?.replayOutcome !== undefined) return about.replayOutcome;
  const isChanged = isVariation || (header.plan ?? header.added) !== undefined;
  if (missingViolation !== undefined && !isChanged)
    return { verdict: 'violation', reason: `expected a violation of ${missingViolation}, but it did not occur` };
  if (whyUndecided !== undefined) return { verdict: 'undecided', reason: whyUndecided };
  if (missingViolation === undefined) return { verdict };
  return { verdict, reason: 'this changed run lacks the expected violation' };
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
