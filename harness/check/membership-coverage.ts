import type { RunResult } from '../../engine/index.js';
import { CONFIGURATION_RULES } from '../../engine/membership/configuration-rules.js';
import { MEMBERSHIP_MARKS } from '../../engine/membership/membership-config.js';
import { editAdvice } from '../wording/edit-advice.js';
import type { Scenario } from '../schema/scenario.js';
import type { CoverageEntry } from './coverage.js';
import { requestEntry } from './request-coverage.js';

const MEMBERSHIP_CHANGES = 'changes of membership';

/** The reasons why a scenario with `membership` kept its members. */
const UNCHANGED = {
  noVoters: { code: 'unchanged-members', reason: 'no node declared its voters, in "position" or through the hooks' },
  noEffect: { code: 'unchanged-members', reason: 'none took effect' },
  noRequest: {
    code: 'unrequested-change',
    reason: 'none was requested; fuzz requests changes, and so does the fault reconfigure',
  },
} as const;

/** Says whether a run has changed the membership, and which rules for configurations had their input. */
export function membershipCoverage(scenario: Scenario, result: RunResult): CoverageEntry[] {
  const { membership, swarm } = scenario;
  if (membership === undefined) {
    const advice = editAdvice(scenario, '; to change the members, declare "membership"');
    const reason = `the family "membership" only restarts nodes${advice}`;
    return swarm?.families?.includes('membership') === true ? [{ check: MEMBERSHIP_CHANGES, reason }] : [];
  }
  const rules = Object.entries(CONFIGURATION_RULES).map(([rule, field]) => {
    const isEnabled = result.configurationRules?.includes(rule) === true;
    return { check: rule, reason: isEnabled ? null : `no node declared "${field}"` };
  });
  const requests = Array.from(result.requestedChanges ?? [], ([change, tookEffect]) =>
    requestEntry(
      `for membership.${change}`,
      tookEffect ? null : `never took effect${editAdvice(scenario, ' (check its name and arguments)')}`,
    ),
  );
  return [
    ...rules,
    ...requests,
    { check: MEMBERSHIP_CHANGES, ...whyUnchanged(scenario, result) },
    {
      check: 'changes after the recovery',
      reason: 'changes are requested only while faults last, so a cluster that refuses all later changes passes',
    },
  ];
}

function whyUnchanged({ faults = [] }: Scenario, { marks, struckFaults }: RunResult): Omit<CoverageEntry, 'check'> {
  if (marks.has(MEMBERSHIP_MARKS.changed)) return { code: 'unchanged-members', reason: null };
  if (!marks.has(MEMBERSHIP_MARKS.adopted)) return UNCHANGED.noVoters;
  const isWanted = [...faults, ...struckFaults].some((fault) => fault.do === 'reconfigure');
  return isWanted ? UNCHANGED.noEffect : UNCHANGED.noRequest;
}
