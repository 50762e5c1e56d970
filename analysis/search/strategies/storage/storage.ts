import { FAILED_SYNC_MARK, RESTART_DELAY } from '../../../../engine/nodes/disk-syncs.js';
import {
  atFullLength,
  CRASH_EFFECTS,
  descriptionOf,
  hasSafetyTrial,
  isOnTrial,
  recoveryTimeOf,
  serversOf,
  syncsItself,
  withoutStorageFault,
  type Scenario,
  type ScenarioRun,
  type SwarmPlan,
  type TrialFault,
} from '../../../../harness/search-entry.js';
import type { ProfiledFrame } from '../profiled-frame.js';
import { planOf } from '../plan-of.js';
import type { PlanProposal } from '../proposal.js';
import { conditions } from '../recipes/additions.js';
import { byReactions, fewerNodes, muchOfTheRun } from '../recipes/frames.js';
import { LOADS } from '../recipes/loads.js';
import { withRecovery } from '../recipes/proposals.js';
import { follow, type Draft, type Recipe, type Schedule } from '../recipes/recipe.js';
import { seedsOf } from '../seeds-of.js';
import type { Proposals, SearchContext, Strategy } from '../strategy.js';
import { SEEDS_ON_REQUEST } from '../weights.js';
import { maintenanceOf } from './maintenance.js';
import { storageFaults } from './storage-faults.js';
import type { Fault } from '../../../../engine/index.js';

/** One turn in this many fails syncs. The number shares no factor with that of the other trials, so each keeps its turns. */
const TURNS_PER_FAILED_SYNC = 5;

/**
 * Cuts the power again and again while syncs are running, and stalls the disks. It is the only strategy that tries the
 * storage faults which nobody has claimed. It also wipes and upgrades nodes, so that a system without walks gets that too.
 */
export const storage: Strategy = {
  name: 'storage',
  weight(scenario) {
    if (hasStorageFaults(scenario) || failsSyncs(scenario)) return seedsOf('storage', scenario);
    return maintenanceOf(scenario).length > 0 ? SEEDS_ON_REQUEST.storage : 0;
  },
  obstacle(scenario) {
    if (hasStorageFaults(scenario) || failsSyncs(scenario) || maintenanceOf(scenario).length > 0) return undefined;
    return 'it needs handlers with onDisk, or a claim of wipes, of an upgrade or of failed syncs';
  },
  *propose(context) {
    const trial = trialOf(context);
    const proposal = storageProposal(context, trial);
    if (proposal === null) return;
    const { plan } = proposal;
    const { run } = yield proposal;
    if (trial && run.trial && isOnTrial(trial, context.scenario, plan))
      yield* milderPlans(context.scenario, trial, plan);
  },
};

/** True for handlers that decide when to sync, unless all storage faults are denied. `interrupt` serves programs. */
function hasStorageFaults(scenario: Scenario): boolean {
  const { lostWrites, slowSyncs } = descriptionOf(scenario).stances;
  return syncsItself(scenario) && (lostWrites !== 'none' || slowSyncs !== 'none');
}

function failsSyncs(scenario: Scenario): boolean {
  return descriptionOf(scenario).stances.failedSyncs !== 'none';
}

/** The unclaimed faults take turns with a run that has none of them. Failed syncs have their turns even if claimed. */
function trialOf({ scenario, turn }: SearchContext): TrialFault | undefined {
  const { stances } = descriptionOf(scenario);
  const hasOtherFaults = hasStorageFaults(scenario) || maintenanceOf(scenario).length > 0;
  if (failsSyncs(scenario) && (!hasOtherFaults || (turn + 1) % TURNS_PER_FAILED_SYNC === 0)) return 'failedSyncs';
  const trials = CRASH_EFFECTS.filter((fault) => stances[fault] === 'trial');
  return trials[turn % (trials.length + 1)];
}

/**
 * Returns null if there is no fault to draw.
 *
 * @param trial an unclaimed fault that the plan gets besides the required ones
 */
export function storageProposal(context: SearchContext, trial: TrialFault | undefined): PlanProposal | null {
  const recipe = storageRecipe((frame) => storageSchedule(frame, trial));
  return follow(recipe, context, `storage ${context.seed}`);
}

/** Returns the recipe of a long run under a busy load, which gives the nodes data to lose. */
export function storageRecipe(schedule: Recipe['schedule']): Recipe {
  return {
    frame: [fewerNodes, byReactions, muchOfTheRun],
    schedule,
    load: LOADS.busy,
    additions: [conditions],
    ending: withFixedEndInTrials,
  };
}

function storageSchedule(frame: ProfiledFrame, trial: TrialFault | undefined): Schedule | null {
  const { scenario, random, seen } = frame;
  const servers = frame.nodes.filter((node) => serversOf(scenario).includes(node));
  const hasEpisodes = (hasStorageFaults(scenario) || trial !== undefined) && servers.length > 0;
  const { faults: episodes = [], ...settings } = hasEpisodes
    ? storageFaults({ ...frame, nodes: servers }, seen.points, trial)
    : {};
  const kinds = maintenanceOf(scenario);
  const maintenance = kinds.length > 0 && (!hasEpisodes || random.chance(0.4)) ? random.pick(kinds)(frame) : [];
  const faults = [...episodes, ...maintenance];
  return faults.length === 0 ? null : { faults, settings };
}

/** A warning's repro is the failed run itself, and a repro cannot end as soon as the system has recovered. */
function withFixedEndInTrials(draft: Draft): PlanProposal {
  const { scenario } = draft.frame;
  const { plan } = withRecovery(draft);
  const { endOnRecoveryFrom, added } = plan;
  if (endOnRecoveryFrom === undefined || !hasSafetyTrial(scenario, plan)) return { plan };
  const until = Math.min(added.until ?? scenario.until, endOnRecoveryFrom + recoveryTimeOf(scenario));
  return { plan: { ...atFullLength(plan), added: { ...added, until } } };
}

/**
 * Looks for the same failure without the fault on trial. A crash without it draws other survivors, so the milder plan may
 * have passed for that reason alone. Here the crashes lose all unsynced writes, or none.
 */
function* milderPlans(scenario: Scenario, trial: TrialFault, plan: SwarmPlan): Proposals {
  if (trial === 'failedSyncs') {
    const { run } = yield { plan, checks: 'none', isExtra: true };
    yield { plan: withCrashesForFailures(scenario, plan, run), isExtra: true };
    return;
  }
  const milder = withoutStorageFault(trial, plan);
  for (const unsynced of ['lost', 'kept'] as const) {
    const faults = milder.added.faults!.map((fault) => (fault.do === 'crash' ? { ...fault, unsynced } : fault));
    yield { plan: { ...milder, added: { ...milder.added, faults } }, isExtra: true };
  }
}

/** Replaces each failed sync by a crash at the same moment, because the halt that follows it is a crash too. */
function withCrashesForFailures(scenario: Scenario, plan: SwarmPlan, { trial }: ScenarioRun): SwarmPlan {
  const events = trial?.run.result.trace?.events(['mark']) ?? [];
  const crashes = [...events]
    .filter(({ name }) => name === FAILED_SYNC_MARK)
    .map(({ node, time }): Fault => ({ do: 'crash', target: node!, at: time, for: RESTART_DELAY }));
  const { added } = withoutStorageFault('failedSyncs', plan);
  return planOf(scenario, { ...added, faults: [...(added.faults ?? []), ...crashes] });
}
