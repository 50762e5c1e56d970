import { PLANNER_SETTING } from '../../harness/swarm/earlier-planners.js';
import { plannerOf } from '../../harness/swarm/planner-version.js';
import type { LoadScenario } from '../loading/load.js';
import { loadOnce } from '../loading/loaded-scenarios.js';
import type { Job } from '../pool/jobs.js';

/** Returns the version of the planner that a campaign uses, or null if the scenario has no `swarm`. */
export async function executePlanner(
  { target, settings }: Extract<Job, { kind: 'planner' }>,
  load: LoadScenario,
): Promise<number | null> {
  // If the scenario has no swarm, the planner setting adds one. It must then count as an ordinary setting, or the
  // campaign would match one that ran without random faults.
  const { [PLANNER_SETTING]: _, ...others } = settings;
  if ((await loadOnce(target, others, load)).swarm === undefined) return null;
  return plannerOf(await loadOnce(target, settings, load));
}
