import type { Scenario, Settings } from '../../../harness/index.js';

/** A run of a study, as far as its scenario depends on it. */
interface ScenarioKey {
  readonly target: string;
  readonly settings: Settings;
  readonly attempt?: string | undefined;
}

/** The runs take turns among all configurations, so a full cache gains nothing by replacing its entries. */
const SCENARIOS_MAX = 256;

/** The scenarios of one attempt at a study. The files may be edited before the next one. */
let kept: { readonly attempt: string; readonly scenarios: Map<string, Scenario> } | undefined;

/**
 * Returns the scenario of a study's configuration, and loads it only once in this thread. Loading a file and applying settings
 * take longer than a short run.
 */
export async function studyScenario(
  { target, settings, attempt }: ScenarioKey,
  load: () => Promise<Scenario>,
): Promise<Scenario> {
  if (attempt === undefined) return load();
  if (kept?.attempt !== attempt) kept = { attempt, scenarios: new Map() };
  const { scenarios } = kept;
  const key = JSON.stringify([target, settings]);
  const scenario = scenarios.get(key) ?? (await load());
  if (scenarios.size < SCENARIOS_MAX) scenarios.set(key, scenario);
  return scenario;
}
