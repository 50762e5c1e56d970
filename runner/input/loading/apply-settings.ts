import { UsageError } from '../../../engine/errors.js';
import { withSettings, type Scenario, type Settings } from '../../../harness/index.js';
import { fieldSettings, hasModulesPerNode } from '../../../harness/instances/modules-setting.js';
import { rememberSourceMap } from './user-sources.js';

/**
 * Like `withSettings`, but also applies the setting `modules`, which needs the scenario's files.
 *
 * @throws UsageError if a setting is invalid, or the files cannot be loaded once for each node
 */
export async function applySettings(written: Scenario, settings: Settings): Promise<Scenario> {
  const scenario = withSettings(written, fieldSettings(settings));
  if (!hasModulesPerNode(settings)) return scenario;
  const { reloaded, notChecked } = await (await import('./reload-modules.js')).reloadModules(scenario);
  if (reloaded !== undefined) {
    for (const { path, code } of reloaded.compiled) rememberSourceMap(path, code);
    return reloaded.protocols.perNode();
  }
  if (notChecked === undefined) return scenario;
  throw new UsageError('bad-setting', `cannot apply modules=per-node: ${notChecked}`);
}
