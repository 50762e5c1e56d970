import type { Scenario } from '../../schema/scenario.js';
import { withOutcomeCheck } from '../../self/check-run.js';
import type { Check } from '../check.js';

const selfCheck: Check = {
  stage: 'history',
  judge: () => ({ violations: [], coverage: [] }),
  defer(aftermath) {
    const seen = aftermath?.observe();
    return (run, config, options) => withOutcomeCheck(run, seen, config, options);
  },
};

/** A `check` with `model: self`, which compares the run with serial runs. */
export function selfChecks(scenario: Scenario): Check[] {
  return scenario.selfCheck === undefined ? [] : [selfCheck];
}
