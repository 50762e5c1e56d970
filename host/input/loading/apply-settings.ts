import { jsonOr } from '../../../checkers/values.js';
import { filesOfCheck } from '../../../harness/history/check-files.js';
import { UsageError } from '../../../base/errors.js';
import { withSettings, type Scenario, type Settings } from '../../../harness/index.js';
import { fieldSettings, hasModulesPerNode } from '../../../harness/instances/modules-setting.js';
import { noteAppliedSettings } from '../../workers/applied-secrets.js';
import { isCodeFile } from '../files/files.js';
import { loadCheckFiles } from './check-code.js';
import { checkPermittedSetting } from './permitted-code.js';
import { rememberSourceMap } from './user-sources.js';
import { settingProtocols } from './setting-protocols.js';

/**
 * Like `withSettings`, but also loads the files that the settings name, and applies the setting `modules`.
 *
 * @throws UsageError if a setting is invalid, or the files cannot be loaded once for each node
 */
export async function applySettings(written: Scenario, settings: Settings): Promise<Scenario> {
  noteAppliedSettings(settings);
  for (const path of Object.keys(settings)) checkPermittedSetting(path);
  const scenario = await withLoadedSettings(written, fieldSettings(settings));
  if (!hasModulesPerNode(settings)) return scenario;
  const { reloaded, notChecked } = await (await import('./reload-modules.js')).reloadModules(scenario);
  if (reloaded !== undefined) {
    for (const { path, code } of reloaded.compiled) rememberSourceMap(path, code);
    return reloaded.protocols.perNode();
  }
  if (notChecked === undefined) return scenario;
  throw new UsageError('bad-setting', `cannot apply modules=per-node: ${notChecked}`);
}

/** Like `withSettings`, but also loads the protocols and checks that the settings name. */
export async function withLoadedSettings(written: Scenario, settings: Settings): Promise<Scenario> {
  return withSettings(await withFilesOf(settings, written), { ...settings, ...(await settingProtocols(settings)) });
}

/** Loads the file in a setting such as `check.model=./bank.ts`. As in the scenario, its path is relative to that. */
async function withFilesOf(settings: Settings, scenario: Scenario): Promise<Scenario> {
  const paths = Object.entries(settings).flatMap(([path, text]) => {
    if (/(^|\.)check$/.test(path)) return filesOfCheck(jsonOr(text, null));
    return /(^|\.)check\.(model|history)$/.test(path) && isCodeFile(text) ? text : [];
  });
  if (paths.length === 0) return scenario;
  const parts = { codeFiles: await loadCheckFiles(paths, scenario.file) };
  return { ...scenario, ...parts };
}
