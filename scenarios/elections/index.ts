import type { Experiment } from '../../harness/experiment/experiment.js';
import type { ScenarioDefinition } from '../../harness/schema/scenario.js';
import { bullyComplexity } from './experiments/bully-complexity.js';
import { bullyIntro } from './bully-intro.js';
import { bullyScenarios } from './bully.js';
import { changRobertsScenarios } from './chang-roberts.js';
import { floodMaxComplexity } from './experiments/flood-max-complexity.js';
import { floodMaxScenarios } from './flood-max.js';
import { lcrScenarios } from './lcr.js';
import { changRobertsComplexity, lcrComplexity } from './experiments/ring-complexity.js';

export const scenarios: readonly (ScenarioDefinition | Experiment)[] = [
  ...bullyScenarios,
  bullyComplexity,
  bullyIntro,
  ...changRobertsScenarios,
  changRobertsComplexity,
  ...lcrScenarios,
  lcrComplexity,
  ...floodMaxScenarios,
  floodMaxComplexity,
];
