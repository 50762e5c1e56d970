import { seconds, type Fault, type Micros, type OpeningPhase } from '../../../../engine/index.js';
import { nodeKindOf } from '../../../../engine/protocol/node-kind.js';
import { descriptionOf } from '../../../../harness/description/system-description.js';
import type { Added, Scenario } from '../../../../harness/index.js';
import { withConditions } from '../additions/conditions.js';
import { isUnlimited } from '../dense/opening-phase.js';
import { faultPeriodOf, lengthFor } from '../../../../harness/swarm/plan-frame.js';
import { planOf, withinFaultsMax } from '../plan-of.js';
import type { SearchContext } from '../strategy.js';
import type { SwarmPlan } from '../../../../harness/swarm/swarm-plan.js';

/** The most that a run of programs is made longer. It outlasts the common timeouts of one and two minutes. */
const EXTENSION_MAX = seconds(150);

/** The arguments of `aimedPlan`. */
export interface AimedPlan {
  readonly faults: readonly Fault[];
  readonly end: Micros;
  readonly load?: Omit<OpeningPhase, 'until'>;
}

/** True if a plan may give the clients an opening phase. */
export function mayVaryLoad(scenario: Scenario): boolean {
  const { clients } = scenario;
  return (
    clients !== undefined &&
    !descriptionOf(scenario).keepsWorkload &&
    isUnlimited(clients) &&
    clients.opening === undefined
  );
}

/** True if the scenario's limits and checks let a run be longer than `until`. Its own timeline may still forbid that. */
export function allowsLongerRuns({ clients, protocol, availability, recovery, budget }: Scenario): boolean {
  if ((clients?.stop ?? availability ?? recovery ?? budget) !== undefined) return false;
  if (clients !== undefined && !isUnlimited(clients)) return false;
  // The options of such an invariant often say when the faults have ended.
  return (
    !nodeKindOf(protocol).hasUserHandlers || protocol.invariants?.some(({ atEnd }) => atEnd !== undefined) !== true
  );
}

/** Returns the time by which aimed faults must have ended. It is after `until` if a run may be made longer. */
export function horizonOf(scenario: Scenario): Micros {
  const { protocol } = scenario;
  const hasFixedLength = descriptionOf(scenario).keepsLength || !allowsLongerRuns(scenario);
  // The author of a protocol knows its timers and chooses `until` to suit, unlike the user of a library.
  const extension = nodeKindOf(protocol).hasUserHandlers ? scenario.until : EXTENSION_MAX;
  return faultPeriodOf(scenario).last + (hasFixedLength ? 0 : extension);
}

/**
 * Returns the plan of faults that have all ended at `end`, with the scenario's usual time for recovery after them.
 *
 * @param load the behaviour of the clients until then, if the scenario lets it vary
 * @param settings further additions, such as the size of the cluster
 */
export function aimedPlan(
  { scenario, seed }: SearchContext,
  faults: readonly Fault[],
  end: Micros,
  load?: Omit<OpeningPhase, 'until'>,
  settings: Added = {},
): SwarmPlan {
  const { clients } = scenario;
  const added = {
    ...settings,
    faults: withinFaultsMax(scenario, faults),
    ...lengthFor(scenario, end),
    ...(mayVaryLoad(scenario) && load && { clients: { opening: { ...load, until: end } } }),
  };
  const { keepsLength, checksFinalState } = descriptionOf(scenario);
  const mayEndEarly = clients !== undefined && !keepsLength && !checksFinalState;
  return planOf(scenario, withConditions(scenario, seed, added, end), mayEndEarly ? end + 1 : undefined);
}
