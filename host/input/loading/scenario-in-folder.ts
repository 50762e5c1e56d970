import { join, parse } from 'node:path';
import { UsageError } from '../../../base/errors.js';
import { isCodeFile, isFolder, isYaml, namesIn, textIfReadable } from '../files/files.js';
import { shellWord } from '../../../analysis/report/shell-words.js';

/** The folder into which `init` writes its scenario. */
const INIT_FOLDER = 'splitbrain';
/** A YAML file with one of these top-level keys is a scenario, rather than a study or a compose file. */
const SCENARIO_KEY = /^["']?(protocol|programs|parts)["']?\s*:/m;
const SCENARIO_CALL = /\bdefineScenario\s*\(/;
const TEST_FILE = /\.(test|spec)\.\w+$/;

/**
 * Returns the path of the one scenario in a folder, or in its subfolder `splitbrain`. Among several, a file called
 * `scenario` is taken. No file is executed.
 *
 * @returns undefined if the target is not a folder, or if it has no scenario and `mayBeEmpty` is set
 * @throws UsageError if the folder has several scenarios, or none
 */
export function scenarioInFolder(target: string, { mayBeEmpty = false } = {}): string | undefined {
  if (isYaml(target) || isCodeFile(target) || !isFolder(target)) return undefined;
  const own = scenarioFiles(target);
  const files = own.length > 0 ? own : scenarioFiles(join(target, INIT_FOLDER));
  if (files.length === 1 || (files.length === 0 && mayBeEmpty)) return files[0];
  if (files.length === 0)
    throw new UsageError(
      'scenario-file',
      `the folder ${target} has no scenario file`,
      `to write one for an application or for Go tests, run: splitbrain init ${shellWord(target)}`,
    );
  throw new UsageError(
    'scenario-file',
    `the folder ${target} has ${files.length} scenarios`,
    `name one of ${files.join(', ')}`,
  );
}

function scenarioFiles(folder: string): string[] {
  const files = namesIn(folder)
    .filter((name) => (isYaml(name) || isCodeFile(name)) && !TEST_FILE.test(name))
    .map((name) => join(folder, name));
  const conventional = files.filter((file) => parse(file).name === 'scenario');
  if (conventional.length > 0) return conventional;
  return files.filter((file) => (isYaml(file) ? SCENARIO_KEY : SCENARIO_CALL).test(textIfReadable(file) ?? ''));
}
