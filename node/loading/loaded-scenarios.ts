import { UsageError } from '../../engine/errors.js';
import { withSettings, type Scenario, type Settings } from '../../harness/index.js';
import type { LoadScenario } from './load.js';

/** A cache for each worker's loader, because a campaign sends many batches for the same scenario. */
const caches = new WeakMap<LoadScenario, Map<string, Scenario>>();

/**
 * Loads a scenario and applies settings, caching the result.
 *
 * @throws UsageError if the target is invalid or is an experiment
 */
export async function loadOnce(target: string, settings: Settings, load: LoadScenario): Promise<Scenario> {
  const loaded = caches.get(load) ?? new Map<string, Scenario>();
  caches.set(load, loaded);
  const key = JSON.stringify([target, settings]);
  const known = loaded.get(key);
  if (known !== undefined) return known;
  const found = await load(target);
  if (found.kind === 'experiment')
    throw new UsageError(
      'experiment-seeds',
      `${target} is an experiment, which already runs many seeds; use \`run\` without --seeds`,
    );
  const scenario = withSettings(found, settings);
  loaded.set(key, scenario);
  return scenario;
}
