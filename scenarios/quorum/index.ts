import type { Experiment } from '../../harness/experiment/experiment.js';
import type { ScenarioDefinition } from '../../harness/schema/scenario.js';
import { happyPath, levels, minority, refusals } from './basics.js';
import { convergenceScenarios } from './convergence.js';
import { deleteScenarios } from './deletes.js';
import { handoverScenarios } from './handovers.js';
import { pbs } from './experiments/pbs.js';
import { intro } from './intro.js';
import { quorumOverlapScenarios } from './quorums.js';
import { ring } from './experiments/ring.js';
import { storms } from './stormy.js';
import { versionScenarios } from './versions.js';

export const scenarios: readonly (ScenarioDefinition | Experiment)[] = [
  happyPath,
  levels,
  minority,
  refusals,
  ...versionScenarios,
  ...quorumOverlapScenarios,
  ...deleteScenarios,
  ...convergenceScenarios,
  ...handoverScenarios,
  ...storms,
  ring,
  pbs,
  intro,
];
