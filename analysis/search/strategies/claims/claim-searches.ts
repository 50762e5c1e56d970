import { nodeKindOf } from '../../../../engine/protocol/node-kind.js';
import { atFullLength, claimsOf, experimentsOf, type Claim, type Scenario } from '../../../../harness/search-entry.js';
import { seedIndex } from '../../fuzz/seed-index.js';
import { strategyNamed } from '../portfolio.js';
import type { SearchContext, Strategy } from '../strategy.js';
import { claimProposal, type FaultClaim } from './claim-proposal.js';
import { searchableClaims } from './idle-claims.js';

/** Each claim is due at one seed in this many, so 20 consecutive seeds have two chances to try it. */
const SEEDS_PER_TURN = 10;
/** A fault can miss, as a crash does that finds no unsynced write. A seed makes up to this many runs for a claim. */
const ATTEMPTS_MAX = { cheap: 16, costly: 8 } as const;

/** Returns the claims that a seed must try. They are spread over the seeds, and the first seed has the first claim. */
export function dueClaims(scenario: Scenario, seed: string): readonly Claim[] {
  if (claimsOf(scenario).length === 0 || experimentsOf(scenario) !== undefined) return [];
  return searchableClaims(scenario).filter((_, i) => i % SEEDS_PER_TURN === seedIndex(seed) % SEEDS_PER_TURN);
}

/**
 * Yields the searches for a seed's claims, until each has taken effect. The caller must make a search before it asks for
 * the next one.
 *
 * A fault gets one run even if the seed's own runs have had it. Those may end as soon as a request is served, before the
 * system has noticed that a node is gone.
 */
export function* claimSearches(context: SearchContext): Generator<readonly [Strategy, SearchContext]> {
  const { scenario, seed, reach } = context;
  const firstTurn = Math.floor(seedIndex(seed) / SEEDS_PER_TURN);
  const attemptsMax = ATTEMPTS_MAX[nodeKindOf(scenario.protocol).isCostly === true ? 'costly' : 'cheap'];
  for (const claim of dueClaims(scenario, seed)) {
    const search = claim.kind === 'strategy' ? strategyNamed(claim.name) : searchFor(claim);
    const attemptsMin = claim.kind === 'strategy' ? 0 : 1;
    for (let attempt = 0; attempt < (reach.hasTried(claim) ? attemptsMin : attemptsMax); attempt++)
      yield [search, { ...context, turn: firstTurn + attempt }];
  }
}

function searchFor(claim: FaultClaim): Strategy {
  return {
    name: 'claims',
    *propose(context) {
      const proposal = claimProposal(claim, context);
      if (proposal !== null) yield { ...proposal, plan: atFullLength(proposal.plan) };
    },
  };
}
