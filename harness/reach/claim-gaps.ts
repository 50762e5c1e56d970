import type { NotChecked } from '../../engine/index.js';
import { CLAIM_SEEDS, type Asked } from '../verdict/outcome.js';
import type { Reach } from './reach.js';

/** Lists the claims of a scenario whose faults the engine has not injected. Campaigns before release 3.0 recorded none. */
export function claimGaps(reach: Reach | undefined, { triesClaims }: Asked): NotChecked[] {
  const { claims = [], ruledOutClaims = [] } = reach?.possible ?? {};
  const untried = claims.filter((setting) => reach?.done.claims?.includes(setting) !== true);
  const reason = triesClaims
    ? 'no run had it; change the scenario so that it can happen, or remove the claim'
    : `no run had it; a campaign of ${CLAIM_SEEDS} seeds tries every claim`;
  return [
    ...untried.map((setting): NotChecked => ({ check: `the claim ${setting}`, reason, code: 'claim' })),
    ...ruledOutClaims.map((setting) => ({ check: `the claim ${setting}`, reason: '--set has ruled it out' })),
  ];
}
