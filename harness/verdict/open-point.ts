import type { NotChecked } from '../../engine/index.js';
import { checksNothing } from '../check/checks-nothing.js';
import type { GapSubject } from '../reach/gaps.js';
import { untestedAim } from './untested-aim.js';
import { isToDo } from '../check/to-do.js';

/** All that is known about one or more runs without a violation. The reports of the commands have these fields. */
export interface PassedEvidence {
  readonly notChecked?: readonly NotChecked[] | undefined;
  /** The checks of several runs. A single run may go without any, and omits this. */
  readonly checked?: readonly (string | { readonly check: string })[] | undefined;
  readonly warnings?: readonly { readonly isQuestion?: true | undefined }[] | undefined;
  readonly doubtedInvariants?: readonly { readonly violation?: string | undefined }[] | undefined;
  readonly outsideState?: object | undefined;
  readonly rarelyChecked?: readonly NotChecked[] | undefined;
}

/**
 * Returns the reason why runs without a violation get `?` and not ✓, or undefined if there is none. Every command, test
 * and page asks this function, and lists the line that would settle the point beside its answer.
 */
export function openPoint(evidence: PassedEvidence, subject: GapSubject): string | undefined {
  const { notChecked = [], checked, warnings = [], doubtedInvariants = [], rarelyChecked = [] } = evidence;
  if (doubtedInvariants.some(({ violation }) => violation !== undefined)) return 'an extra run had a violation';
  if (warnings.some(({ isQuestion }) => isQuestion)) return 'the scenario must answer a question';
  if (evidence.outsideState !== undefined) return 'state is kept outside the nodes';
  const untested = untestedAim(notChecked, subject);
  if (untested !== undefined) return untested;
  const names = checked?.map((entry) => (typeof entry === 'string' ? entry : entry.check));
  const isAccepted = notChecked.some((gap) => gap.check === 'results' && !isToDo(gap));
  if (names !== undefined && checksNothing(names) && !isAccepted)
    return 'nothing was checked; add a check, or a reason in notChecked.results';
  return rarelyChecked.length > 0 ? 'most runs skipped a final check' : undefined;
}
