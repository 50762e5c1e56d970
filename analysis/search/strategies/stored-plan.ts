import { UsageError, type HostServices } from '../../../engine/index.js';
import { PURPOSE, type Scenario, type ScenarioRun } from '../../../harness/search-entry.js';
import type { Repro } from '../../diagnosis/repro/repro.js';
import { runRepro } from '../../diagnosis/repro/run-repro.js';
import { allowsFamiliesOf } from './plan-of.js';
import { STRATEGIES } from './portfolio.js';

/** The name that reports give in place of a strategy's. */
export const STORED_PLAN = 'stored-plan';

/** True if an edit to the code could give the seed another plan, so that a regression test must store the plan. */
export function needsStoredPlan(strategy: string | undefined): boolean {
  return strategy !== undefined && !STRATEGIES.some(({ name, plan }) => name === strategy && plan !== undefined);
}

/** Returns the run of a stored plan if it still fails. A plan is ignored once the scenario no longer allows it. */
export function storedFailure(scenario: Scenario, stored: Repro, host: HostServices): ScenarioRun | null {
  if (!allowsFamiliesOf(scenario, stored.faults ?? [])) return null;
  // The scenario's present `strict` decides whether a warning fails.
  const { property: _, ...plan } = stored;
  try {
    const run = runRepro(scenario, { ...plan, fuzzed: true }, { host, ...PURPOSE.verdict });
    return run.verdict === 'violation' ? run : null;
  } catch (error) {
    if (error instanceof UsageError) return null;
    throw error;
  }
}
