import type { Judgement } from '../../checkers/index.js';
import type { History, RunResult } from '../../engine/index.js';
import type { CheckCoverage } from './coverage.js';

/*
 * The reasons why a run without a violation is `undecided`.
 */

/** True if convergence is the only undecided level, and the reason is that no client read late enough in the run. */
function lacksLateReads(judgement: Judgement | null): boolean {
  if (judgement?.kind !== 'levels') return false;
  return judgement.result.levels.every(
    ({ verdict, unjudged }) => verdict !== 'undecided' || unjudged === 'no-late-reads',
  );
}

/** Explains why a checker stopped before reaching a result. A checker that had no input is ignored. */
export function whyGivenUp(judgement: Judgement | null): string | undefined {
  if (judgement === null || judgement.isUnanswered === true || lacksLateReads(judgement)) return undefined;
  return judgement.open ?? undefined;
}

/** Explains why a history was not checked, or returns null if it was. */
export function whyHistoryUnchecked(judgement: Judgement | null, history: History): string | null {
  if (judgement === null) return 'the history has no operation to check';
  // The reason follows the name of the check, which `open` would repeat.
  if (judgement.kind === 'workload' && judgement.isUnanswered === true) return judgement.result.open ?? judgement.open;
  if (judgement.verdict !== 'ok') return judgement.open;
  // A scripted request has no arguments unless it specifies `args` or the protocol declares `requests`. If writes carry
  // no value, the checker cannot detect a lost write.
  const writes = history.filter(({ type, f }) => type === 'invoke' && f === 'write');
  const areEmpty = writes.length > 0 && writes.every(({ key, value }) => key === undefined && value === null);
  return areEmpty
    ? 'no write has a key or a value; give "args" in the script, or declare "requests" in the protocol'
    : null;
}

/** Returns an explanation if a required check was skipped because it had no input. */
export function whyUnchecked(coverage: readonly CheckCoverage[]): string | null {
  const idle = coverage.find(({ isRequired, reason }) => isRequired && reason !== null);
  return idle === undefined ? null : `${idle.check} was not checked: ${idle.reason}`;
}

/** True if a run has ended because of the limits on its events. */
export function hasExhaustedEvents({ ending }: RunResult): boolean {
  return ending === 'events-exhausted' || ending === 'queue-full';
}
