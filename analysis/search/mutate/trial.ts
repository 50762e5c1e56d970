import type { HostServices } from '../../../engine/index.js';
import { PURPOSE, runScenario, type Scenario, type ScenarioRun } from '../../../harness/search-entry.js';
import { fuzzSeed } from '../fuzz/fuzz-seed.js';

/** One seed of a campaign. */
export interface MutantTrial {
  /** An index into the list of scenarios. */
  readonly scenario: number;
  readonly seed: string;
  /**
   * The number of times that one run may execute a handler or instrumented code. It is many times what the unmutated
   * protocol needs, so a mutant that exceeds it is assumed never to terminate.
   */
  readonly stepsMax: number;
  /** Whether to run in both execution modes and compare the digests. */
  readonly both: boolean;
}

export interface TrialOutcome {
  readonly verdict: ScenarioRun['verdict'];
  readonly property: string | null;
  readonly message: string | null;
  /** Null if the run did not finish. */
  readonly digest: string | null;
  /** The steps of the seed's longest run. */
  readonly steps: number;
  /** The `SEEN` flags of each mutant, if requested. */
  readonly seen: Uint8Array | null;
}

/**
 * Makes the runs of the unmutated code that a seed may omit. Most seeds end early, and so would give too low a limit of
 * steps. Only tracing calls the protocol's `role`, which would otherwise pass for handler code that no scenario reaches.
 */
export function exerciseInFull(scenario: Scenario, host: HostServices): void {
  const options = { ...PURPOSE.observation, seed: '1', host };
  runScenario(scenario, options);
  runScenario({ ...scenario, until: 1 }, { ...options, trace: 'states', executionMode: 'recorded' });
}

/** Runs a seed as `fuzz` does. A warning kills no mutant, so only a strict scenario looks for them. */
export function attempt(
  scenario: Scenario,
  { seed, both }: MutantTrial,
  host: HostServices,
): Omit<TrialOutcome, 'steps' | 'seen'> {
  const { strict = false } = scenario;
  const { verdict, property, message, digest } = fuzzSeed(scenario, seed, {
    settings: {},
    host,
    both,
    warnings: strict !== false,
  });
  return { verdict, property, message, digest };
}
