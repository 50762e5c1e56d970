import type { Judgement } from '../../checkers/index.js';
import type { CheckCoverage, CheckResults } from './coverage.js';

/*
 * The reasons why a run without a violation is `undecided`. Each function returns null if its reason does not apply.
 */

/** True if convergence is the only undecided level, and the reason is that no client read late enough in the run. */
function lacksLateReads(judgement: Judgement | null): boolean {
  if (judgement?.kind !== 'levels') return false;
  return judgement.result.levels.every(
    ({ verdict, unjudged }) => verdict !== 'undecided' || unjudged === 'no-late-reads',
  );
}

function hasGivenUp(judgement: Judgement | null): boolean {
  return judgement !== null && judgement.open !== null && judgement.isUnanswered !== true && !lacksLateReads(judgement);
}

/**
 * Explains why the run or one of its checkers stopped before reaching a result. A checker that had no input is ignored.
 *
 * @param isComplete true if the run finished, or was ended because the system had recovered
 */
export function whyUnfinished(results: CheckResults, isComplete: boolean): string | null {
  const { result, judgement, boundaries, properties } = results;
  if (!isComplete) return result.endingMessage;
  if (hasGivenUp(judgement)) return judgement!.open;
  const boundary = boundaries.find((one) => one.isRequested && hasGivenUp(one.judgement));
  if (boundary !== undefined) return `at the boundary of ${boundary.copy}: ${boundary.judgement!.open}`;
  const stopped = properties.find(({ exhausted }) => exhausted !== undefined);
  return stopped === undefined ? null : `${stopped.property} could not be checked: ${stopped.says ?? ''}`;
}

/** Returns an explanation if a required check was skipped because it had no input. */
export function whyUnchecked(coverage: readonly CheckCoverage[]): string | null {
  const idle = coverage.find(({ isRequired, reason }) => isRequired && reason !== null);
  return idle === undefined ? null : `${idle.check} was not checked: ${idle.reason}`;
}
