import type { Added, Scenario } from '../../harness/index.js';
import { mayUseFewerNodes } from '../../harness/swarm/dense-plan.js';
import { FEW_NODES, SMALLER } from '../../harness/swarm/plan-frame.js';
import type { PlanRandom } from '../../harness/swarm/plan-random.js';
import { SeededDraws } from '../../harness/swarm/seeded-draws.js';
import { drawEnvironment } from '../../harness/swarm/swarm-environment.js';

/**
 * Varies the size and the options as `dense` does, and often shrinks the cluster to three nodes.
 *
 * @param key determines the options; usually the seed
 */
export function drawSmallEnvironment(
  scenario: Scenario,
  key: string,
  random: PlanRandom,
): Pick<Added, 'nodes' | 'options'> {
  const isSmaller = mayUseFewerNodes(scenario) && random.chance(SMALLER);
  return { ...drawEnvironment(new SeededDraws(key), scenario), ...(isSmaller && { nodes: FEW_NODES }) };
}
