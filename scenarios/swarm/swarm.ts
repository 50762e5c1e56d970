import type { FaultFamily, Micros } from '../../engine/index.js';
import type { Added } from '../run/added.js';
import type { Scenario } from '../schema/scenario.js';
import { densePlan } from './dense-plan.js';
import { plannerOf } from './planner-version.js';
import { uniformPlan } from './uniform-plan.js';

/** The faults and settings that the fuzzer adds to a scenario for one seed. */
export interface Swarm {
  /** The fault families that the scenario allows. */
  readonly allowed: readonly FaultFamily[];
  /** The fault families that were enabled for this seed. */
  readonly families: readonly FaultFamily[];
  /** The family of each fault that was generated for this seed. */
  readonly drawn: readonly FaultFamily[];
  readonly added: Added;
  /** If set, a passing run ends once the system has recovered. See `RunOptions.endOnRecoveryFrom`. */
  readonly endOnRecoveryFrom?: Micros;
}

/**
 * Generates the faults for a seed using swarm testing (Groce et al., ISSTA 2012). Each run enables only a random subset
 * of the possible faults, because if all of them are enabled, one fault can mask a bug that another would expose.
 *
 * @param scenario the scenario, whose `swarm` field lists the faults that may be added. Nothing is added if that field
 *   is missing.
 */
export function drawSwarm(scenario: Scenario, seed: string): Swarm {
  if (scenario.swarm === undefined) return { allowed: [], families: [], drawn: [], added: {} };
  return plannerOf(scenario) === 1 ? uniformPlan(scenario, seed) : densePlan(scenario, seed);
}

/** Returns the same plan without its early end. */
export function atFullLength({ endOnRecoveryFrom: _, ...swarm }: Swarm): Swarm {
  return swarm;
}
