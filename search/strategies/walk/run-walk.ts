import { isEndless } from '../../../engine/faults/fault.js';
import type { Fault, Micros } from '../../../engine/index.js';
import { historyCheckOf } from '../../../harness/check/history/history-checks.js';
import { isLivenessViolation } from '../../../harness/check/liveness.js';
import type { ScenarioRun } from '../../../harness/index.js';
import { SERVICE_CAUSES } from '../../../harness/liveness/liveness-report.js';
import { patienceOf } from '../../../harness/liveness/recovery-period.js';
import type { SwarmPlan } from '../../../harness/swarm/swarm-plan.js';
import { forbids } from '../../../harness/warnings/warning.js';
import { sparingDesignedOutage } from '../designed-outage.js';
import { planOf } from '../plan-of.js';
import { lengthFor, runWithRecovery } from '../probes/run-aimed.js';
import { usualRefusals } from '../probes/usual-refusals.js';
import type { Attempt, AttemptOptions, SearchContext } from '../strategy.js';
import { healed, withEnding, type EndedWalk } from './endings.js';
import type { WalkPlan } from './walk-plan.js';

export interface WalkResult {
  readonly attempt: Attempt;
  /** True if the attempt decides the seed. */
  readonly isFinal: boolean;
  /** The ending of the walk, if it had one. */
  readonly ending?: string;
}

/** A walk has so many faults that they would excuse nearly every error, so it does not look for those warnings. */
const SHORT_RUN: AttemptOptions = { warnings: false, corruptions: false };

/** Runs a walk only until its last fault. */
export function runForSafety({ scenario, run }: SearchContext, { added, frame: { end } }: WalkPlan): WalkResult {
  const short = run(planOf(scenario, { ...added, until: end, explored: 'safety' }), { ...SHORT_RUN, liveness: false });
  if (!violatesSafety(short.run)) return { attempt: short, isFinal: false };
  // With a recovery period, the failure has an ordinary plan, which a corrected protocol passes in full.
  const whole = run(planOf(scenario, { ...added, ...lengthFor(scenario, end) }));
  const isFinal = violatesSafety(whole.run) || whole.run.verdict === 'undecided';
  return { attempt: isFinal ? whole : short, isFinal };
}

/** Runs a walk and its ending, until every subject is served. */
export function runWithEnding(context: SearchContext, walk: WalkPlan): WalkResult {
  const options = { ...SHORT_RUN, usualRefusals: usualRefusals(context) };
  // The fuzzer confirms the failure of a run that could have ended early, and then follows it to the end.
  const short: SearchContext = {
    ...context,
    run: (plan) => context.run(plan, { ...options, expectsStuck: plan.endOnRecoveryFrom !== undefined }),
  };
  const ended = withEnding(walk);
  const runOf = (plan: EndedWalk): Attempt => runEnded(short, plan, walk.frame.end + 1);
  const first = sparingDesignedOutage(short, runOf(ended));
  const judged = mayWaitForDeafNode(ended, first.run) ? runOf(avoidingDeafNode(ended)) : first;
  // Only a run that looks for all warnings applies `strict`.
  const isForbidden =
    judged.run.verdict === 'ok' && judged.run.warnings.some(({ kind }) => forbids(context.scenario, kind));
  const attempt = isForbidden ? context.run(judged.plan) : judged;
  return { attempt, isFinal: attempt.run.verdict === 'violation', ending: ended.ending };
}

/** Runs a walk that heals to the end of the scenario, for its final checks. */
export function runInFull(context: SearchContext, walk: WalkPlan): Attempt {
  return runEnded(context, healed(walk), undefined);
}

function runEnded({ scenario, run }: SearchContext, ended: EndedWalk, endOnRecoveryFrom: Micros | undefined): Attempt {
  const { added } = ended;
  const planFor = (faults: readonly Fault[], quiet: Micros): SwarmPlan => {
    if (added.clients?.stop !== undefined)
      return planOf(scenario, { ...added, faults, until: quiet + patienceOf(scenario) });
    // A run that has been given more time must not end before that time.
    const isExtended = endOnRecoveryFrom !== undefined && quiet > ended.quiet;
    return planOf(
      scenario,
      { ...added, faults, ...lengthFor(scenario, quiet) },
      isExtended ? quiet + 1 : endOnRecoveryFrom,
    );
  };
  return runWithRecovery(run, planFor, added.faults ?? [], ended.quiet);
}

/** Clients can spend the whole limit waiting for the deaf node, which is no fault of the others. */
function mayWaitForDeafNode({ deafNode }: EndedWalk, { violations, result }: ScenarioRun): boolean {
  return deafNode !== undefined && violations[0]?.cause === SERVICE_CAUSES.late && result.struckFaults.some(isEndless);
}

function avoidingDeafNode(ended: EndedWalk): EndedWalk {
  const { added, deafNode } = ended;
  if (added.clients?.target === undefined) return ended;
  return { ...ended, added: { ...added, clients: { ...added.clients, target: { nodes: { not: deafNode! } } } } };
}

/** Replicas that differ at the end of a walk have had no time to converge. */
function violatesSafety(run: ScenarioRun): boolean {
  const divergence = historyCheckOf(run.scenario)?.divergence;
  return run.violations.some((violation) => violation.property !== divergence && !isLivenessViolation(run, violation));
}
