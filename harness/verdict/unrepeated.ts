import { definedFields } from '../../base/maps.js';
import type { Violation, RecordedViolation } from '../../engine/index.js';

/** The property that is violated when two runs with the same plan and the same random choices differ. */
export const DETERMINISM = 'determinism';

const LIKELY_CAUSE =
  "The code probably keeps state outside the nodes, such as a module's variable, or uses the real clock or " +
  'Math.random. Keep all state in the nodes; `splitbrain verify` looks for the first difference';

/** Returns the failure of determinism for a violation that only some executions of one run have. */
export function unrepeated(seen: RecordedViolation): Violation {
  if (seen.property === DETERMINISM) return { ...seen, kind: 'determinism' };
  return {
    kind: 'determinism',
    property: DETERMINISM,
    message: `${seen.property} was violated (${seen.message}), but not in every repetition of the same run. ${LIKELY_CAUSE}`,
    cause: `unrepeated ${seen.property}`,
    ...definedFields(seen, ['stack']),
  };
}

/** Returns the violation in a node's step. Unlike a final check, it does not depend on where the run was meant to end. */
export function violationInStep({ violations }: { readonly violations: readonly Violation[] }): Violation | undefined {
  return violations.find(({ node }) => node !== undefined);
}
