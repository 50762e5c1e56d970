import { seconds, type Micros } from '../../../engine/index.js';
import { nodeKindOf } from '../../../engine/protocol/node-kind.js';
import { descriptionOf, faultPeriodOf, type Scenario } from '../../../harness/search-entry.js';
import { isUnlimited } from './dense/opening-phase.js';

/** The most that a run of programs is made longer. It outlasts the common timeouts of one and two minutes. */
const EXTENSION_MAX = seconds(150);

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
