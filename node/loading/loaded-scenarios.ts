import { UsageError } from '../../engine/errors.js';
import { withSettings, type Scenario, type Settings } from '../../scenarios/index.js';
import type { LoadScenario } from './load.js';

/** The jobs of a campaign come in batches, and all are about one scenario. */
const loaded = new Map<string, Scenario>();

/** A scenario with its settings, made once. @throws UsageError for an experiment, too */
export async function loadOnce(target: string, settings: Settings, load: LoadScenario): Promise<Scenario> {
  const key = JSON.stringify([target, settings]);
  const known = loaded.get(key);
  if (known !== undefined) return known;
  const found = await load(target);
  if (found.kind === 'experiment')
    throw new UsageError('experiment-seeds', `${target} is an experiment, which runs many seeds by itself`);
  const scenario = withSettings(found, settings);
  loaded.set(key, scenario);
  return scenario;
}
