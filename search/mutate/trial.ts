import type { HostServices } from '../../engine/index.js';
import { runSwarm } from '../fuzz/fuzz-seed.js';
import { runScenario, type Scenario, type ScenarioRun } from '../../harness/index.js';
import { drawSwarm } from '../../harness/swarm/swarm.js';
import { atFullLength } from '../../harness/swarm/swarm-plan.js';
import { twins } from '../strategies/twins/twins.js';
import { seedIndex } from '../fuzz/seed-index.js';

/**
 * One run of a scenario with one seed. The limits are many times higher than the unmutated protocol needs, so a mutant
 * that exceeds them is assumed never to terminate.
 */
export interface Trial {
  /** An index into the list of scenarios. */
  readonly scenario: number;
  readonly seed: string;
  readonly eventsMax: number;
  /**
   * The maximum number of times that the run may execute instrumented code. This limit stops a mutant that loops
   * forever.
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
  readonly events: number;
  readonly steps: number;
  /** The `SEEN` flags of each mutant, if requested. */
  readonly seen: Uint8Array | null;
}

/**
 * Starts the nodes with tracing on, which calls the protocol's `role` function. Fuzzing may never call that function,
 * and it would then be mistaken for handler code that no scenario reaches.
 */
export function exerciseRoles(scenario: Scenario, host: HostServices): void {
  runScenario({ ...scenario, until: 1 }, { seed: '1', trace: 'states', executionMode: 'recorded', host });
}

export function attempt(
  scenario: Scenario,
  { seed, eventsMax, both }: Trial,
  host: HostServices,
): Omit<TrialOutcome, 'steps' | 'seen'> {
  const hasTwins = scenario.swarm !== undefined && seedIndex(seed) % 2 === 1 && twins.weight(scenario) > 0;
  const swarm = atFullLength((hasTwins ? twins.plan : drawSwarm)(scenario, seed));
  const within = { ...scenario, budget: { ...scenario.budget, events: eventsMax } };
  const run = runSwarm(within, seed, swarm, { host }, 'direct', false);
  const { digest, events, ending } = run.result;
  const [violation] = run.violations;
  const found = (property: string, message: string): ReturnType<typeof attempt> => {
    return { verdict: 'violation', property, message, digest, events };
  };
  if (violation !== undefined) return found(violation.property, violation.message);
  if (ending !== 'finished') return found('termination', `the run did not finish within ${eventsMax} events`);
  if (both && runSwarm(within, seed, swarm, { host }, 'recorded', false).result.digest !== digest)
    return found('determinism', 'the direct and recorded execution modes produce different digests');
  return { verdict: run.verdict, property: null, message: run.undecided, digest, events };
}
