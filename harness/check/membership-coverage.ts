import type { RunResult } from '../../engine/index.js';
import { CONFIGURATION_RULES } from '../../engine/membership/configuration-rules.js';
import { MEMBERSHIP_MARKS } from '../../engine/membership/membership-config.js';
import { editAdvice } from './edit-advice.js';
import type { Scenario } from '../schema/scenario.js';
import { requestCheck } from './request-coverage.js';

/** A check, and the reason why it was not performed. */
type Entry = readonly [check: string, reason: string | null];

const MEMBERSHIP_CHANGES = 'changes of membership';

/** Says whether a run has changed the membership, and which rules for configurations had their input. */
export function membershipCoverage(scenario: Scenario, result: RunResult): Entry[] {
  const { membership, swarm } = scenario;
  if (membership === undefined) {
    const advice = editAdvice(scenario, '; to change the members, declare "membership"');
    const reason = `the family "membership" only restarts nodes${advice}`;
    return swarm?.families?.includes('membership') === true ? [[MEMBERSHIP_CHANGES, reason]] : [];
  }
  const rules = Object.entries(CONFIGURATION_RULES).map(([rule, field]): Entry => {
    const isEnabled = result.configurationRules?.includes(rule) === true;
    return [rule, isEnabled ? null : `no node declared "${field}"`];
  });
  const requests = Array.from(result.requestedChanges ?? [], ([change, tookEffect]): Entry => [
    requestCheck(`for membership.${change}`),
    tookEffect ? null : `never took effect${editAdvice(scenario, ' (check its name and arguments)')}`,
  ]);
  return [
    ...rules,
    ...requests,
    [MEMBERSHIP_CHANGES, whyUnchanged(result)],
    [
      'changes after the recovery',
      'the operator stops with the faults, so a cluster that refuses all later changes passes',
    ],
  ];
}

function whyUnchanged({ marks, struckFaults }: RunResult): string | null {
  if (marks.has(MEMBERSHIP_MARKS.changed)) return null;
  if (!marks.has(MEMBERSHIP_MARKS.adopted)) return 'no node declared its voters, in "position" or through the hooks';
  // A campaign shows the reason that sorts first.
  return struckFaults.some((fault) => fault.do === 'reconfigure')
    ? 'none took effect'
    : 'the operator requested none; the walk of fuzz does, and so does the fault reconfigure';
}
