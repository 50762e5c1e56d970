import { withSettings, type Scenario } from '../../../harness/index.js';
import { genericScenario } from '../../../scenarios/shared/generic-scenarios.js';

/** Returns a protocol's generic scenario with another swarm. */
export function genericWithSwarm(protocol: string, swarm: object): Scenario {
  return withSettings(genericScenario(protocol)!, { swarm: JSON.stringify(swarm) });
}
