import {
  checksOfRun,
  hasExhaustedEvents,
  PURPOSE,
  ReachRecord,
  runScenario,
  type RunOptions,
  type Scenario,
  type Settings,
} from '../../../harness/search-entry.js';
import { makeRepro } from '../../diagnosis/repro/repro.js';
import { NO_FAULTS } from './fault-tally.js';
import type { SeedOutcome } from './seed-outcome.js';
import { warningsOfSeed } from './seed-warnings.js';

/** Runs a seed without adding random faults, and compares the result with the scenario's expected outcome. */
export function plainSeed(
  scenario: Scenario,
  seed: string,
  settings: Settings,
  options: Pick<RunOptions, 'host' | 'bug' | 'online'> = {},
): SeedOutcome {
  const run = runScenario(scenario, { seed, ...PURPOSE.verdict, ...options });
  return {
    seed,
    // Another seed may close this run's gaps, so they are left to its checks.
    verdict: run.outcome === 'undecided' ? run.verdict : run.outcome,
    property: run.violations[0]?.property ?? null,
    message:
      run.violations[0]?.message ?? run.undecided ?? (run.expected ? null : 'the expected violation did not happen'),
    ...(hasExhaustedEvents(run.result) && { isEndless: true }),
    digest: run.result.digest,
    events: run.result.events,
    faults: NO_FAULTS,
    marks: Object.fromEntries(run.result.marks),
    checks: checksOfRun(run),
    reach: new ReachRecord(scenario).takeRun(run).reach(),
    ...warningsOfSeed(run, settings),
    repro: run.expected || run.verdict !== 'violation' ? null : makeRepro(run, settings),
  };
}
