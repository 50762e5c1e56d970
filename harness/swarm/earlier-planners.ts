import type { Settings } from '../schema/settings.js';

/** The setting that selects the planner, as in `--set swarm.planner=1`. */
export const PLANNER_SETTING = 'swarm.planner';

/**
 * Returns the setting for each planner before this one, latest first.
 *
 * Each planner generates different faults from the same seed. A seed that was kept because it failed must therefore
 * also run with these settings, or it may no longer test that failure.
 */
export function earlierPlanners(planner: number): Settings[] {
  return Array.from({ length: planner - 1 }, (_, i) => ({ [PLANNER_SETTING]: String(planner - 1 - i) }));
}
