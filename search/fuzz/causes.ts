import type { SeedOutcome } from './fuzz-seed.js';
import { causeIn } from '../shrink/cause.js';

/** Failures with the same cause together, in the order in which the causes were found. */
export function byCause<Failure extends Pick<SeedOutcome, 'property' | 'message'>>(
  failures: readonly Failure[],
): (readonly [Failure, ...Failure[]])[] {
  const causes = new Map<string, [Failure, ...Failure[]]>();
  for (const failure of failures) {
    const cause = causeIn(failure.property ?? '', failure.message ?? '');
    const known = causes.get(cause);
    if (known === undefined) causes.set(cause, [failure]);
    else known.push(failure);
  }
  return [...causes.values()];
}
