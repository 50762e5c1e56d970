import type { HostServices } from '../../engine/index.js';
import { runSwarm } from '../fuzz/fuzz-seed.js';
import type { Scenario, ScenarioRun } from '../../scenarios/index.js';
import { drawSwarm } from '../../scenarios/swarm/swarm.js';

/** One seed of one scenario. A mutant that needs many times as much as the protocol itself is ended, and counts as one that never ends. */
export interface Trial {
  /** Its number in the list of scenarios. */
  readonly scenario: number;
  readonly seed: string;
  readonly eventsMax: number;
  /** How often handlers may come by a switch. */
  readonly stepsMax: number;
  /** At both speeds, which must give the same? */
  readonly both: boolean;
}

export interface TrialOutcome {
  readonly verdict: ScenarioRun['verdict'];
  readonly property: string | null;
  readonly message: string | null;
  /** Null where the run did not come to its end. */
  readonly digest: string | null;
  readonly events: number;
  readonly steps: number;
  /** By mutant, where that is asked for: the bits of `SEEN`. */
  readonly seen: Uint8Array | null;
}

export function attempt(
  scenario: Scenario,
  { seed, eventsMax, both }: Trial,
  host: HostServices,
): Omit<TrialOutcome, 'steps' | 'seen'> {
  const swarm = drawSwarm(scenario, seed);
  const within = { ...scenario, budget: { ...scenario.budget, events: eventsMax } };
  const run = runSwarm(within, seed, swarm, { host }, 'direct', false);
  const { digest, events, ending } = run.result;
  const [violation] = run.violations;
  const found = (property: string, message: string): ReturnType<typeof attempt> => {
    return { verdict: 'violation', property, message, digest, events };
  };
  if (violation !== undefined) return found(violation.property, violation.message);
  if (ending !== 'finished') return found('termination', `not over after ${eventsMax} events`);
  if (both && runSwarm(within, seed, swarm, { host }, 'recorded', false).result.digest !== digest)
    return found('determinism', 'the two speeds end with different digests');
  return { verdict: run.verdict, property: null, message: run.undecided, digest, events };
}
