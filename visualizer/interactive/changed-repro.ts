import type { Repro } from '../../analysis/diagnosis/index.js';
import { parseDuration } from '../../engine/index.js';

/** The scene is not legible with more nodes than this, and each change re-executes the whole run. */
const NODES_MAX = 50;

/** The value of the setting `faults` that switches off the scenario's own faults. */
export const NO_FAULTS = '[]';
/** The value for `faults` that restores them. */
export const OWN_FAULTS = 'own';

/**
 * Returns the repro of a fresh run of the same scenario with some values changed. Interventions are dropped, because
 * they refer to events of the old run.
 *
 * @param changes new values by `--set` path, or by the names `seed` and `bug`
 * @throws Error if a value is empty or the node count is too large. The engine checks everything else.
 */
export function changedRepro(text: string, changes: Readonly<Record<string, string>>): string {
  const { format, version, scenario, file, plan, ...old } = JSON.parse(text) as Repro;
  const { seed = old.seed, bug = old.bug, ...changed } = changes;
  const empty = Object.keys(changes).find((path) => changes[path] === '' && path !== 'state');
  if (empty !== undefined) throw new Error(`${empty}: enter a value`);
  if (Number(changed['nodes']) > NODES_MAX)
    throw new Error(`nodes: expected at most ${NODES_MAX} in the visualizer, got ${changed['nodes']}`);
  const { continueAfterViolation: _, ...settings } = { ...old.settings, ...changed };
  // A setting such as `faults.0.at` would refer to a fault that no longer exists.
  if (changed['faults'] === NO_FAULTS)
    for (const path of Object.keys(settings)) if (path.startsWith('faults.')) delete settings[path];
  if (changed['faults'] === OWN_FAULTS) delete settings['faults'];
  const range = /^(.+?)\s+to\s+(.+)$/.exec(changed['network.latency'] ?? '');
  if (range !== null) settings['network.latency'] = latencyRange(range[1]!, range[2]!);
  // A repro without a bug falls back to the scenario's own bug, which only a setting can turn off.
  if (bug === 'none') settings['bug'] = bug;
  else if (bug !== old.bug) delete settings['bug'];
  return JSON.stringify({ format, version, scenario, file, seed, ...(bug === 'none' ? {} : { bug }), plan, settings });
}

/** @throws Error if a bound lacks its unit, or the bounds are in the wrong order. The engine would name a field of its own. */
function latencyRange(lower: string, upper: string): string {
  const bare = [lower, upper].find((bound) => Number(bound) > 0);
  if (bare !== undefined) throw new Error(`network.latency: ${bare} needs a unit, as in 1ms to 10ms`);
  if ((parseDuration(lower) ?? 0) > (parseDuration(upper) ?? Infinity))
    throw new Error(`network.latency: the lower bound comes first, so write ${upper} to ${lower}`);
  return JSON.stringify({ uniform: [lower, upper] });
}

/** Returns the repro of the same run, which does not end at a violation. */
export function continuedRepro(text: string): string {
  const { digest: _, ...repro } = JSON.parse(text) as Repro;
  return JSON.stringify({ ...repro, settings: { ...repro.settings, continueAfterViolation: 'true' } });
}
