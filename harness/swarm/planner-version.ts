import type { Scenario } from '../schema/scenario.js';

/** The version of the planner that scenarios use by default. A seed has a different fault plan in each version. */
export const PLANNER_VERSION = 5;

/** A version of the planner. */
export type PlannerVersion = 1 | 2 | 3 | 4 | 5;

/** Returns the version of the planner that turns a scenario's seeds into fault plans. */
export function plannerOf({ swarm }: Pick<Scenario, 'swarm'>): PlannerVersion {
  return swarm?.planner ?? PLANNER_VERSION;
}
