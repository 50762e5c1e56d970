import { nodeKindOf } from '../../engine/protocol/node-kind.js';
import type { Fault } from '../../engine/index.js';
import type { Added } from '../check/added.js';
import type { AssumptionName } from '../description/assumptions.js';
import type { Claim } from '../description/claims.js';
import { descriptionOf } from '../description/system-description.js';
import { hasUnrepairedFault, permanentCrashesIn, unrepairedFaults } from '../faults/unrepaired-faults.js';
import type { Scenario } from '../schema/scenario.js';
import type { EndingName } from '../schema/swarm-schema.js';
import { stallsDisk } from '../swarm/time-scales.js';

/** The faults that one run has had. */
export interface Injected {
  readonly faults: readonly Fault[];
  /** The rows of the table of assumptions that the run has tried. */
  readonly assumptions: readonly AssumptionName[];
  /** The fuzzer's additions. Absent for a run that was decided step by step, and so has no ending. */
  readonly added?: Added | undefined;
}

/** True if a run has had the fault that a claim asks for. Only the search knows which strategy has made a run. */
export function hasTakenEffect(claim: Claim, scenario: Scenario, injected: Injected): boolean {
  const { faults, assumptions } = injected;
  switch (claim.kind) {
    case 'assumption':
      if (claim.name === 'permanentOutages') return losesClaimedNode(scenario, faults);
      // A brief hold only gathers writes for a crash.
      if (claim.name === 'slowSyncs' && !faults.some((fault) => stallsDisk(scenario, fault))) return false;
      return assumptions.includes(claim.name);
    case 'disk':
      return assumptions.includes(worstEffectOfDisk(scenario));
    case 'fault':
      // The fault `fsync` only waits for a sync that it can fail.
      return claim.name === 'fsync' ? assumptions.includes('failedSyncs') : faults.some((one) => one.do === claim.name);
    case 'ending':
      return hasEnding(claim.name, injected);
    case 'strategy':
      return false;
  }
}

/**
 * Returns the fault that settles `swarm.disk: true`. A torn write is also lost in part. The files of programs tear in
 * every power failure, unless their storage is atomic.
 */
export function worstEffectOfDisk(scenario: Scenario): 'lostWrites' | 'tornWrites' {
  const mayTear = descriptionOf(scenario).faults.torn && nodeKindOf(scenario.protocol).boot === undefined;
  return mayTear ? 'tornWrites' : 'lostWrites';
}

function losesClaimedNode(scenario: Scenario, faults: readonly Fault[]): boolean {
  const { selected } = descriptionOf(scenario).outages;
  return permanentCrashesIn(faults).some(({ nodes }) => nodes.some((node) => selected?.includes(node) ?? true));
}

function hasEnding(ending: EndingName, { faults, added }: Injected): boolean {
  if (added?.faults === undefined || added.explored !== undefined || faults.length === 0) return false;
  const lastingShapes = (): object[] =>
    unrepairedFaults(faults).flatMap(({ fault }) => (fault.do === 'partition' ? [fault.shape] : []));
  switch (ending) {
    case 'heal':
      return added.clients?.stop === undefined && !hasUnrepairedFault(added.faults);
    case 'idle':
      return added.clients?.stop !== undefined;
    case 'crash':
      return permanentCrashesIn(faults).length > 0;
    case 'deaf':
      return lastingShapes().some((shape) => 'to' in shape);
    case 'partial-partition':
      return lastingShapes().some((shape) => 'groups' in shape);
  }
}
