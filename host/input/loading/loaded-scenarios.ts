import { warnOfScenario } from './scenario-warnings.js';
import { UsageError } from '../../../base/errors.js';
import type { Scenario, Settings } from '../../../harness/index.js';
import type { Repro } from '../../../analysis/diagnosis/index.js';
import type { LoadScenario } from './load.js';
import { isScript } from '../files/files.js';
import { applySettings } from './apply-settings.js';

/** A cache for each worker's loader, because a campaign sends many batches for the same scenario. */
const caches = new WeakMap<LoadScenario, Map<string, Scenario>>();

/**
 * Loads a scenario or a script and applies settings, caching the result.
 *
 * @throws UsageError if the target is invalid or is an experiment
 */
export async function loadOnce(target: string, settings: Settings, load: LoadScenario): Promise<Scenario> {
  const loaded = caches.get(load) ?? new Map<string, Scenario>();
  caches.set(load, loaded);
  // A relative path names another file after the working directory has changed.
  const key = JSON.stringify([process.cwd(), target, settings]);
  const known = loaded.get(key);
  if (known !== undefined) return known;
  const found = await (isScript(target)
    ? (await import('../files/script-file.js')).scenarioOfScript(target, load)
    : load(target));
  if (found.kind === 'experiment')
    throw new UsageError(
      'experiment-seeds',
      `${target} is an experiment, which already runs many seeds; use \`run\` without --seeds`,
    );
  const changed = await applySettings(found, settings);
  const scenario = found.prefix === undefined ? changed : { ...changed, prefix: found.prefix };
  loaded.set(key, scenario);
  return scenario;
}

/**
 * Loads the scenario of a repro with its settings, caching the result.
 *
 * @throws UsageError if the scenario is invalid
 */
export async function loadScenarioOf(
  repro: Repro,
  load: LoadScenario,
  settings = repro.settings ?? {},
): Promise<Scenario> {
  const scenario = await loadOnce(repro.file ?? repro.scenario, settings, load);
  warnIfRenamed(repro, scenario);
  return scenario;
}

/** A file has one scenario, so another name means that it was renamed, or that the command found another file. */
export function warnIfRenamed({ scenario, file }: Pick<Repro, 'scenario' | 'file'>, { name }: Scenario): void {
  if (file === undefined || name === scenario) return;
  warnOfScenario(
    `the run was saved for the scenario ${JSON.stringify(scenario)}, but ${file} holds ${JSON.stringify(name)}; ` +
      `if you have not renamed it, run the command in the folder of ${scenario}`,
  );
}
