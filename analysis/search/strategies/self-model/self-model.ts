import type { HostServices } from '../../../../engine/index.js';
import { experimentsOf, type Experiments, type Scenario } from '../../../../harness/search-entry.js';
import type { Repro } from '../../../diagnosis/repro/repro.js';
import type { SearchContext, Strategy } from '../strategy.js';
import type { SeedResult } from '../proposal.js';

/** All of a check's `experiments`. The harness may not import the search, so it declares only its own part. */
export interface ExperimentSearch extends Experiments {
  /** Makes the experiments of a seed. The check steers them, because each depends on the replies to the earlier ones. */
  search(context: SearchContext): SeedResult;
  /** Lists the seeds that are most likely to show a repro's failure again after an edit. */
  relatedSeeds(repro: Repro, host: HostServices): string[];
}

export function experimentSearchOf(scenario: Scenario): ExperimentSearch | undefined {
  return experimentsOf(scenario) as ExperimentSearch | undefined;
}

/** Leaves each seed to the check that chooses the scenario's runs. Repros store this strategy's name. */
export const selfModel: Strategy = {
  name: 'self-model',
  weight: () => 0,
  *propose(context) {
    return experimentSearchOf(context.scenario)?.search(context);
  },
};
