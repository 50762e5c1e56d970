import type { Warning } from '../../../harness/search-entry.js';
import type { Repro } from '../../diagnosis/repro/repro.js';

/** The runs of a campaign that had a warning with one cause. The message and the repro are those of the first. */
export interface WarnedRuns extends Pick<Warning, 'kind' | 'message' | 'cause' | 'isQuestion'> {
  readonly runs: number;
  /** The seed of the first of these runs. */
  readonly first: string;
  readonly repro: Repro;
}

/** A campaign keeps this many causes, in case the errors of a program vary without end. */
const CAUSES_KEPT = 100;

export function addWarnedRuns(groups: Map<string, WarnedRuns>, added: readonly WarnedRuns[]): void {
  for (const some of added) {
    const known = groups.get(keyOfWarning(some));
    if (known !== undefined) groups.set(keyOfWarning(some), { ...known, runs: known.runs + some.runs });
    else if (groups.size < CAUSES_KEPT || some.isQuestion) groups.set(keyOfWarning(some), some);
  }
}

/** A question is asked once, whatever its symptoms. */
export function keyOfWarning({ kind, cause, isQuestion }: Pick<Warning, 'kind' | 'cause' | 'isQuestion'>): string {
  return `${isQuestion ? 'question' : kind} ${cause}`;
}
