import { isElectionRule } from '../engine/programs/election-rules.js';
import { CONSENSUS_CHECKS, type ConsensusCheck, type ProgramsDefinition } from './programs-definition.js';
import type { CheckedInputs } from './system/host.js';

/** Returns the checks of `consensus` whose violation ends a run. */
export function enforcedChecks(selected: NonNullable<ProgramsDefinition['consensus']>): readonly ConsensusCheck[] {
  if (selected === 'strict') return CONSENSUS_CHECKS;
  if (selected === true) return CONSENSUS_CHECKS.filter((name) => !isElectionRule(name));
  return selected === false ? [] : selected;
}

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
