import { definedFields } from '../../../collections/maps.js';
import { isEndless } from '../../../engine/faults/fault.js';
import { seconds, type Fault, type Micros, type NotChecked, type OpeningPhase } from '../../../engine/index.js';
import { nodeKindOf } from '../../../engine/protocol/node-kind.js';
import { isLivenessViolation } from '../../../harness/check/liveness.js';
import type { Added, Scenario } from '../../../harness/index.js';
import { SERVICE_CAUSES } from '../../../harness/liveness/liveness-report.js';
import { STUCK } from '../../../harness/warnings/warning.js';
import { withConditions } from '../../../harness/swarm/conditions.js';
import { checksFinalState } from '../../../harness/swarm/dense-plan.js';
import { isUnlimited } from '../../../harness/swarm/opening-phase.js';
import { faultPeriodOf, hasOwnTimeline } from '../../../harness/swarm/plan-frame.js';
import { planOf, withinFaultsMax } from '../plan-of.js';
import type { Attempt, SearchContext } from '../strategy.js';
import type { SwarmPlan } from '../../../harness/swarm/swarm-plan.js';

/** The most that a run of programs is made longer. It outlasts the common timeouts of one and two minutes. */
const EXTENSION_MAX = seconds(150);

/** The arguments of `runAimed`. */
export interface AimedPlan {
  readonly faults: readonly Fault[];
  readonly end: Micros;
  readonly load?: Omit<OpeningPhase, 'until'>;
}

/** True if a plan may give the clients an opening phase. */
export function mayVaryLoad(scenario: Scenario): boolean {
  const { clients } = scenario;
  return clients !== undefined && !hasOwnTimeline(scenario) && isUnlimited(clients) && clients.opening === undefined;
}

/** Returns the time by which aimed faults must have ended. It is after `until` if a run may be made longer. */
export function horizonOf(scenario: Scenario): Micros {
  const { clients, protocol, availability, recovery, budget } = scenario;
  const hasFixedLength =
    hasOwnTimeline(scenario) ||
    (clients?.stop ?? availability ?? recovery ?? budget) !== undefined ||
    (clients !== undefined && !isUnlimited(clients)) ||
    // The options of such an invariant often say when the faults have ended.
    (nodeKindOf(protocol).hasUserHandlers && protocol.invariants?.some(({ atEnd }) => atEnd !== undefined) === true);
  // The author of a protocol knows its timers and chooses `until` to suit, unlike the user of a library.
  const extension = nodeKindOf(protocol).hasUserHandlers ? scenario.until : EXTENSION_MAX;
  return faultPeriodOf(scenario).last + (hasFixedLength ? 0 : extension);
}

/**
 * Runs faults that have all ended at `end`, and leaves the scenario's usual time for recovery after them.
 *
 * @param load the behaviour of the clients until then, if the scenario lets it vary
 */
export function runAimed(
  { scenario, seed, run }: SearchContext,
  faults: readonly Fault[],
  end: Micros,
  load?: Omit<OpeningPhase, 'until'>,
): Attempt {
  const { clients, swarm, protocol } = scenario;
  const isFree = clients !== undefined && !hasOwnTimeline(scenario);
  const planFor = (all: readonly Fault[], quiet: Micros) => {
    const added = {
      faults: all,
      ...lengthFor(scenario, quiet),
      ...(mayVaryLoad(scenario) && load && { clients: { opening: { ...load, until: end } } }),
      ...(swarm?.disk === false && nodeKindOf(protocol).boot !== undefined && { disk: { loseUnsynced: false } }),
    };
    return planOf(
      scenario,
      withConditions(scenario, seed, added, end),
      isFree && !checksFinalState(scenario) ? quiet + 1 : undefined,
    );
  };
  return runWithRecovery(run, planFor, withinFaultsMax(scenario, faults), end);
}

/**
 * Runs faults that have all ended at `end`. A system that merely recovers late from a longer run than its scenario's
 * passes.
 *
 * @param planFor returns the plan of faults that last until `quiet`
 */
export function runWithRecovery(
  run: SearchContext['run'],
  planFor: (faults: readonly Fault[], quiet: Micros) => SwarmPlan,
  faults: readonly Fault[],
  end: Micros,
): Attempt {
  const attempt = runLoaded(run, planFor(faults, end));
  const [violation] = attempt.run.violations;
  if (violation === undefined || attempt.plan.added.until === undefined) return attempt;
  if (!isLivenessViolation(attempt.run, violation)) return attempt;
  if (violation.property === STUCK || violation.cause === SERVICE_CAUSES.stuck) return attempt;
  // The scenario's time limits were chosen for shorter runs, and an exponential back-off can last as long again as the
  // outage. A `heal` that finds nothing to end restarts those limits, so that only a system that is stuck fails.
  // It names a partition that does not exist if it would otherwise end a lasting one.
  const sparesLasting = faults.some(isEndless) && { name: 'none' };
  const patient = run(planFor([...faults, { do: 'heal', ...sparesLasting, at: 2 * end }], 2 * end));
  const { allowed, families, drawn } = attempt.plan;
  if (patient.run.verdict === 'violation') return attempt;
  return withLimits({ ...patient, plan: { ...patient.plan, allowed, families, drawn } }, [
    {
      check: `the time limit of ${violation.property} after long outages`,
      reason: 'a run that outlasted "until" recovered late; raise "until" to enforce the limit',
    },
  ]);
}

/**
 * Runs a plan that may add load. The progress limit does not allow for the backlog that this load leaves, so if service
 * is merely late, the same faults with the scenario's own workload decide.
 */
export function runLoaded(run: SearchContext['run'], plan: SwarmPlan): Attempt {
  const attempt = run(plan);
  const { clients, ...added } = plan.added;
  if (clients === undefined || attempt.run.violations[0]?.cause !== SERVICE_CAUSES.late) return attempt;
  // Under a lasting fault, the clients must still avoid the nodes that cannot serve them.
  const { target, opening } = clients;
  const avoiding = target &&
    opening && { target, opening: { until: opening.until, ...definedFields(opening, ['target']) } };
  return withLimits(run({ ...plan, added: { ...added, ...(avoiding && { clients: avoiding }) } }), [
    {
      check: 'the time limit of progress under other loads',
      reason: "a run with a changed workload recovered late, so the scenario's own workload decided",
    },
  ]);
}

/** Lists limits of the search as not checked, if the attempt passed. */
export function withLimits({ plan, run }: Attempt, limits: readonly NotChecked[]): Attempt {
  const coverage = [...run.coverage, ...limits.map((limit) => ({ ...limit, isRequired: false }))];
  return { plan, run: run.verdict === 'ok' ? { ...run, coverage } : run };
}

/** Returns a later end for a run whose faults last until `quiet`, if it would otherwise have no time to recover. */
export function lengthFor(scenario: Scenario, quiet: Micros): Pick<Added, 'until'> {
  return quiet > faultPeriodOf(scenario).last ? { until: quiet + recoveryTimeOf(scenario) } : {};
}

/** A property may allow more time than `progress`, and is checked only if the run lasts that long. */
function recoveryTimeOf(scenario: Scenario): Micros {
  const { until, progress = 0, properties = [] } = scenario;
  const limits = properties.map((property) => ('within' in property ? (property.within ?? 0) : 0));
  return Math.ceil(Math.max(until - faultPeriodOf(scenario).last, 1.2 * Math.max(progress, ...limits)));
}
