import { enforcedChecks } from './consensus-checks.js';
import type { ProgramsDefinition } from './programs-definition.js';
import type { CheckedInputs } from './system/host.js';

/** Returns the values of the hooks that a definition's invariants read. The user's own may read any exposed field. */
export function checkedInputsOf({
  consensus,
  agreedLeader = false,
  invariants = [],
}: ProgramsDefinition): CheckedInputs {
  const checks = enforcedChecks(consensus ?? false);
  const state = invariants.length > 0;
  const comparesCommands = checks.includes('agreement') || checks.includes('durability');
  const comparesTerms = checks.includes('election') || checks.includes('term') || checks.includes('vote');
  return { state, commands: state || comparesCommands, elections: comparesTerms || agreedLeader !== false };
}
