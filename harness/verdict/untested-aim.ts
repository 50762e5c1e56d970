import type { NotChecked } from '../../engine/index.js';
import { isUnmeasuredCheck } from '../check/unmeasured-checks.js';
import { isDisabledBug } from '../check/disabled-bug.js';
import { isIgnoredField } from '../check/ignored-fields.js';
import { isUnchangedMembership } from '../check/membership-coverage.js';
import { isUnknownOptionNode } from '../check/option-nodes.js';
import { isWritten } from '../check/written-faults.js';
import type { GapSubject } from '../reach/gaps.js';

/** Something that a user sets out to test. */
interface Aim {
  /** True if this entry of `notChecked` shows that it never took place. */
  readonly isMissedIn: (gap: NotChecked, subject: GapSubject) => boolean;
  readonly says: (gap: NotChecked) => string;
}

const AIMS: readonly Aim[] = [
  { isMissedIn: isDisabledBug, says: () => 'the planted bug is disabled' },
  { isMissedIn: isUnknownOptionNode, says: () => 'an option names an unknown node' },
  { isMissedIn: isUnchangedMembership, says: () => 'the members never changed' },
  { isMissedIn: isIgnoredField, says: ({ check }) => `${check} has no effect` },
  { isMissedIn: isWritten, says: ({ check }) => `${check} never took effect` },
  { isMissedIn: isUnmeasuredCheck, says: ({ check }) => `${check} needs a history, but history is "measured"` },
];

/** Returns the reason for a `?`, if the very thing that the user set out to test never took place. */
export function untestedAim(notChecked: readonly NotChecked[], subject: GapSubject): string | undefined {
  for (const { isMissedIn, says } of AIMS) {
    const gap = notChecked.find((entry) => isMissedIn(entry, subject));
    if (gap !== undefined) return says(gap);
  }
  return undefined;
}

/** True if this gap alone keeps a result from getting a ✓. */
export function isUntestedAim(gap: NotChecked, subject: GapSubject): boolean {
  return untestedAim([gap], subject) !== undefined;
}
