import { getOrInsert } from '../../../../base/maps.js';
import { UsageError } from '../../../../engine/index.js';
import { claimsOf, type Claim, type Scenario } from '../../../../harness/search-entry.js';
import { mayTryAsWritten } from './may-try-as-written.js';
import { obstacleTo } from './obstacles.js';

const searchable = new WeakMap<Scenario, readonly Claim[]>();

/** Returns the claims for which the search can plan runs. */
export function searchableClaims(scenario: Scenario): readonly Claim[] {
  return getOrInsert(searchable, scenario, () =>
    claimsOf(scenario).filter((claim) => obstacleTo(claim, scenario) === undefined),
  );
}

/** Returns the settings of the claims that can take effect. */
function possibleClaims(scenario: Scenario): string[] {
  return claimsOf(scenario)
    .filter((claim) => searchableClaims(scenario).includes(claim) || mayTryAsWritten(claim, scenario))
    .map(({ setting }) => setting);
}

/** Returns the settings of the claims that were possible before `--set` removed them, or ruled them out. */
export function ruledOutClaims(scenario: Scenario): string[] {
  const { beforeSettings } = scenario;
  if (beforeSettings === undefined) return [];
  const earlier = [...possibleClaims(beforeSettings), ...ruledOutClaims(beforeSettings)];
  return [...new Set(earlier).difference(new Set(possibleClaims(scenario)))];
}

/**
 * Refuses a scenario before a campaign, which could never pass.
 *
 * @throws UsageError if a claim cannot take effect, unless only `--set` has ruled it out
 */
export function refuseIdleClaims(scenario: Scenario): void {
  const accepted = [...possibleClaims(scenario), ...ruledOutClaims(scenario)];
  const idle = claimsOf(scenario).find(({ setting }) => !accepted.includes(setting));
  if (idle === undefined) return;
  const problem = `${lineOf(idle, scenario)} cannot take effect: ${obstacleTo(idle, scenario)}`;
  const hint = 'change the scenario so that it can, or remove the claim';
  throw new UsageError('idle-claim', `${scenario.file ?? scenario.name}: ${problem}`, hint);
}

/** Quotes a claim, such as `swarm.wipes: ["n1"]` or `reset in swarm.kinds`. */
function lineOf(claim: Claim, scenario: Scenario): string {
  const path = claim.setting.split('.');
  if (claim.kind !== 'assumption' && claim.kind !== 'disk') return `${claim.name} in ${path.slice(0, 2).join('.')}`;
  const value = path.reduce<unknown>((parent, key) => (parent as Record<string, unknown>)[key], scenario);
  return `${claim.setting}: ${JSON.stringify(value)}`;
}
