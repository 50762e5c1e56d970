import { UsageError } from '../../engine/index.js';
import { runScenario, withSettings } from '../../harness/index.js';
import { overridesNode, type Sabotage } from '../laws/index.js';
import { named } from '../scenarios/catalogue-runs.js';

/** Runs a scenario with seed 1 and returns the invariants that are reported as not checked. */
export function notCheckedIn(scenario: string, settings: Record<string, string> = {}): string[] {
  const { result } = runScenario(withSettings(named(scenario), settings), { seed: '1', evidence: false });
  return result.invariantsNotChecked.map(({ check }) => check);
}

/** Makes the handlers behave as if they had these options, regardless of the scenario's settings. */
export function withOptions(options: object): Sabotage {
  return overridesNode<{ options: object }>((node) => ({ options: { ...node.options, ...options } }));
}

/** Returns the error message for an option value, or an empty string if the value is accepted. */
export function refusalOf(scenario: string, option: string, value: string): string {
  try {
    withSettings(named(scenario), { [`options.${option}`]: value });
    return '';
  } catch (error) {
    if (error instanceof UsageError) return error.message;
    throw error;
  }
}
