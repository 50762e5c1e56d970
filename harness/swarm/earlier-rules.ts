import type { Settings } from '../schema/settings.js';

/** The setting that selects the planner, as in `--set swarm.planner=1`. */
export const PLANNER_SETTING = 'swarm.planner';
export const RUNTIME_SETTING = 'runtimeVersion';
/** The runtime version of the last release whose clients also called services, and whose campaigns record none. */
export const UNRECORDED_RUNTIME = 2;

/** The versions of the rules that turn a scenario's seeds into runs. */
export interface SeedRules {
  /** Absent if the scenario has no `swarm`. */
  readonly planner?: number;
  /** Absent unless the version decides which nodes the clients call. */
  readonly runtimeVersion?: number;
}

/**
 * Returns the settings for each earlier combination of rules, latest first.
 *
 * Each combination makes a different run of the same seed. A seed that was kept because it failed must therefore also
 * run with these settings, or it may no longer test that failure.
 */
export function earlierRules({ planner = 1, runtimeVersion = UNRECORDED_RUNTIME }: SeedRules): Settings[] {
  const planners = Array.from({ length: planner - 1 }, (_, i) => ({ [PLANNER_SETTING]: String(planner - 1 - i) }));
  if (runtimeVersion <= UNRECORDED_RUNTIME) return planners;
  return [{}, ...planners].map((settings) => ({ ...settings, [RUNTIME_SETTING]: String(UNRECORDED_RUNTIME) }));
}
