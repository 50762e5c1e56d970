import { runScenario, type Scenario, type ScenarioRun } from '../../harness/index.js';
import { scenarioNamed } from '../../scenarios/index.js';

export const SEEDS = ['1', '2', '3'] as const;

/** Returns a built-in scenario; throws for an experiment. */
export function named(name: string): Scenario {
  const found = scenarioNamed(name);
  if (found.kind !== 'scenario') throw new Error(`${name} is an experiment`);
  return found;
}

/** Runs the scenario once for each seed. */
export function runs(scenario: Scenario, bug?: string, seeds: readonly string[] = SEEDS): ScenarioRun[] {
  return seeds.map((seed) => runScenario(scenario, { seed, evidence: false, ...(bug === undefined ? {} : { bug }) }));
}
