import type { Fault } from '../../../../engine/index.js';
import type { StorageFault } from '../../../../engine/protocol/fault-model.js';
import {
  hasTakenEffect,
  permanentCrashesIn,
  stallsDisk,
  worstEffectOfDisk,
  type AssumptionName,
  type Claim,
  type SwarmPlan,
} from '../../../../harness/search-entry.js';
import { densePlan } from '../dense/dense-plan.js';
import type { ProfiledFrame } from '../profiled-frame.js';
import type { PlanProposal } from '../proposal.js';
import { follow, type Recipe } from '../recipes/recipe.js';
import { RECIPES } from '../recipes/recipes.js';
import { rollingUpgrade, wipes } from '../storage/maintenance.js';
import { storageRecipe } from '../storage/storage.js';
import type { SearchContext } from '../strategy.js';
import { claimedStorageFaults } from './claimed-storage-faults.js';

export type FaultClaim = Exclude<Claim, { kind: 'strategy' }>;

/** The usual plans that can have a claimed fault. */
interface PlanSource {
  /** @param key determines the plan */
  readonly draw: (context: SearchContext, key: string) => PlanProposal | null;
  readonly hasFault: (plan: SwarmPlan, context: SearchContext) => boolean;
}

/** The rarest fault is in about one plan of ten. A plan costs far less than its run. */
const DRAWS_MAX = 200;

const OF_ASSUMPTIONS: Readonly<Record<AssumptionName, PlanSource>> = {
  permanentOutages: {
    draw: drawDense,
    hasFault: ({ added }, { scenario }) => permanentCrashesIn(added.faults ?? [], scenario).length > 0,
  },
  lostWrites: ofStorage('lostWrites', 'crash'),
  tornWrites: ofStorage('tornWrites', 'crash'),
  reorderedWrites: ofStorage('reorderedWrites', 'crash'),
  slowSyncs: {
    ...ofStorage('slowSyncs', 'hold-syncs'),
    hasFault: ({ added }, { scenario }) => added.faults?.some((fault) => stallsDisk(scenario, fault)) === true,
  },
  failedSyncs: ofStorage('failedSyncs', 'fsync'),
  splitWrites: { draw: drawDense, hasFault: () => true },
  wipedDisks: ofMaintenance(wipes, (fault) => fault.do === 'crash'),
  mixedVersions: ofMaintenance(rollingUpgrade, (fault) => fault.do === 'upgrade'),
  rollbacks: ofMaintenance(rollingUpgrade, (fault) => fault.do === 'upgrade' && fault.rollback === true),
};

/**
 * Draws plans as the strategies do, until one has the claimed fault. Such a plan keeps every limit of the scenario, such
 * as `faultsMax` and the fault models of its parts. Returns null if no plan has the fault.
 */
export function claimProposal(claim: FaultClaim, context: SearchContext): PlanProposal | null {
  const { draw, hasFault } = sourceOf(claim, context);
  for (let i = 0; i < DRAWS_MAX; i++) {
    const proposal = draw(context, `${claim.setting} ${context.turn}.${i} of ${context.seed}`);
    if (proposal !== null && hasFault(proposal.plan, context)) return proposal;
  }
  return null;
}

function sourceOf(claim: FaultClaim, { scenario }: SearchContext): PlanSource {
  switch (claim.kind) {
    case 'assumption':
      return OF_ASSUMPTIONS[claim.name];
    case 'disk':
      return OF_ASSUMPTIONS[worstEffectOfDisk(scenario)];
    case 'fault':
      return { draw: drawDense, hasFault: having((fault) => fault.do === claim.name) };
    case 'ending':
      return {
        draw: following(RECIPES.walk),
        hasFault: ({ added }) =>
          hasTakenEffect(claim, scenario, { faults: added.faults ?? [], assumptions: [], added }),
      };
  }
}

function drawDense({ scenario }: SearchContext, key: string): PlanProposal {
  return { plan: densePlan(scenario, key) };
}

function following(recipe: Recipe): PlanSource['draw'] {
  return (context, key) => follow(recipe, context, key);
}

function having(isClaimed: (fault: Fault) => boolean): PlanSource['hasFault'] {
  return ({ added }) => added.faults?.some(isClaimed) === true;
}

function ofMaintenance(draw: (frame: ProfiledFrame) => Fault[], isClaimed: (fault: Fault) => boolean): PlanSource {
  return { draw: following(storageRecipe((frame) => ({ faults: draw(frame) }))), hasFault: having(isClaimed) };
}

function ofStorage(claimed: StorageFault, kind: Fault['do']): PlanSource {
  const recipe = storageRecipe((frame) => claimedStorageFaults(frame, claimed));
  return { draw: following(recipe), hasFault: having((fault) => fault.do === kind) };
}
