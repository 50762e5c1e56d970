import type { Scenario } from '../../harness/index.js';
import { plannerRulesOf } from '../../harness/swarm/planner-version.js';
import { STUCK } from '../../harness/warnings/warning.js';

/** True if a campaign sets `RunOptions.failsIfStuck`. */
export function failsIfStuck(scenario: Scenario): boolean {
  const { expects } = scenario;
  // A scenario that demonstrates another violation is broken on purpose.
  const expectsAnother = typeof expects === 'object' && expects.violation !== STUCK;
  return plannerRulesOf(scenario).endings && !expectsAnother;
}
