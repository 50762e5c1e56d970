import { DEFAULT_TIMEOUT } from '../../../../engine/clients/client-phase.js';
import { targeted } from '../../../../engine/faults/target-key.js';
import type { OpeningPhase } from '../../../../engine/index.js';
import { FAILED_SYNC_MARK, RESTART_DELAY } from '../../../../engine/nodes/disk-syncs.js';
import { serversOf } from '../../../../harness/description/peers.js';
import { descriptionOf } from '../../../../harness/description/system-description.js';
import type { Scenario, ScenarioRun } from '../../../../harness/index.js';
import {
  CRASH_EFFECTS,
  hasSafetyTrial,
  isOnTrial,
  withoutStorageFault,
  type TrialFault,
} from '../../../../harness/judge/storage-trials.js';
import { nodesOf } from '../../../../harness/schema/scenario.js';
import { syncsItself } from '../../../../harness/swarm/allowed-faults.js';
import { faultPeriodOf, recoveryTimeOf } from '../../../../harness/swarm/plan-frame.js';
import { PlanRandom } from '../../../../harness/swarm/plan-random.js';
import { atFullLength, type SwarmPlan } from '../../../../harness/swarm/swarm-plan.js';
import { planOf } from '../plan-of.js';
import { aimedPlan, horizonOf } from '../probes/aimed-plan.js';
import { observe } from '../probes/observe.js';
import { drawTimeout } from '../probes/reaction-times.js';
import { mostlyReads } from '../request-weights.js';
import { drawSmallEnvironment } from '../small-environment.js';
import type { Proposals, SearchContext, Strategy } from '../strategy.js';
import { weightFor } from '../weight-for.js';
import { maintenanceOf } from './maintenance.js';
import { storageFaults } from './storage-faults.js';
import type { StorageFrame } from './storage-frame.js';

/** One turn in this many fails syncs. The number shares no factor with that of the other trials, so each keeps its turns. */
const TURNS_PER_FAILED_SYNC = 5;

/**
 * Cuts the power again and again while syncs are running, and stalls the disks. It is the only strategy that tries the
 * storage faults which nobody has claimed. It also wipes and upgrades nodes, so that a system without walks gets that too.
 */
export const storage: Strategy = {
  name: 'storage',
  weight(scenario) {
    if (hasStorageFaults(scenario) || failsSyncs(scenario))
      return weightFor(scenario, { handlers: 12, programs: 2, peers: 2, cluster: 10 });
    return maintenanceOf(scenario).length > 0 ? 3 : 0;
  },
  *propose(context) {
    const trial = trialOf(context);
    const plan = storagePlan(context, trial);
    if (plan === null) return;
    const { run } = yield { plan };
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
export function storagePlan(context: SearchContext, trial: TrialFault | undefined): SwarmPlan | null {
  const { scenario, seed } = context;
  const random = new PlanRandom(`storage ${seed}`);
  const environment = drawSmallEnvironment(context, seed, random);
  const frame = drawFrame(context, random, nodesOf(scenario).slice(0, environment.nodes));
  const servers = frame.nodes.filter((node) => serversOf(scenario).includes(node));
  const hasEpisodes = (hasStorageFaults(scenario) || trial !== undefined) && servers.length > 0;
  const { faults: episodes = [], ...settings } = hasEpisodes
    ? storageFaults({ ...frame, nodes: servers }, observe(context).points, trial)
    : {};
  const kinds = maintenanceOf(scenario);
  const maintenance = kinds.length > 0 && (!hasEpisodes || random.chance(0.4)) ? random.pick(kinds)(frame) : [];
  const faults = [...episodes, ...maintenance];
  if (faults.length === 0) return null;
  const plan = aimedPlan(context, faults, frame.end, drawLoad(frame), { ...environment, ...settings });
  return hasSafetyTrial(scenario, plan) ? withFixedEnd(scenario, plan) : plan;
}

function drawFrame(context: SearchContext, random: PlanRandom, nodes: readonly string[]): StorageFrame {
  const { scenario } = context;
  const { begin, roundTrip } = observe(context);
  const { limit, last } = faultPeriodOf(scenario);
  const timeout = Math.max(4 * roundTrip, drawTimeout(context, random, limit));
  const length = Math.max(random.logUniform((last - begin) / 3, last - begin), 6 * timeout);
  const end = Math.max(begin + 1, Math.min(horizonOf(scenario), begin + length));
  return { scenario, random, nodes, begin, end, timeout, roundTrip };
}

/** Batches and logs fill only under a high load, but a lost write shows only if a read comes before the next write. */
function drawLoad({ scenario, random, timeout, roundTrip }: StorageFrame): Omit<OpeningPhase, 'until'> {
  const { timeout: usualTimeout = DEFAULT_TIMEOUT, retry = false } = scenario.clients ?? {};
  const weights = random.chance(0.5) ? mostlyReads(scenario) : undefined;
  // A client that does not retry would wait for a crashed node through several episodes.
  const patience = Math.min(usualTimeout, Math.max(8 * roundTrip, timeout / 2));
  return {
    think: { exponential: { mean: random.logUniform(roundTrip, Math.max(2 * roundTrip, timeout / 4)) } },
    ...(!retry && random.chance(0.7) && { timeout: Math.ceil(patience) }),
    ...(random.chance(0.3) && { extraClients: 3 }),
    ...(weights && { weights }),
  };
}

/** A warning's repro is the failed run itself, and a repro cannot end as soon as the system has recovered. */
function withFixedEnd(scenario: Scenario, plan: SwarmPlan): SwarmPlan {
  const { endOnRecoveryFrom, added } = plan;
  if (endOnRecoveryFrom === undefined) return plan;
  const until = Math.min(added.until ?? scenario.until, endOnRecoveryFrom + recoveryTimeOf(scenario));
  return { ...atFullLength(plan), added: { ...added, until } };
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
    .map(({ node, time }) => targeted({ do: 'crash', target: node!, at: time, for: RESTART_DELAY }));
  const { added } = withoutStorageFault('failedSyncs', plan);
  return planOf(scenario, { ...added, faults: [...(added.faults ?? []), ...crashes] });
}
