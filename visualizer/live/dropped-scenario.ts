import { shellWord } from '../../analysis/report/shell-words.js';
import { UsageError } from '../../engine/index.js';
import type { Scenario } from '../../harness/index.js';
import { readYamlWith } from '../../harness/schema/yaml.js';
import { protocolNamed } from '../../harness/built-in-protocols.js';

/** A field, outside of comments, that names programs or a file with code. */
const NAMES_CODE = /^programs\s*:|^[^#\n]*\b(?:protocol|model|check|file)["']?\s*:[^#\n]*\.[cm]?[jt]s\b/m;

export interface DroppedScenario {
  readonly scenario: Scenario;
  readonly warnings: readonly string[];
  /** The script that registers the scenario in another worker. See `PageRecord.own`. */
  readonly own: string;
}

/** @throws UsageError if the scenario is invalid, or needs other files */
export function readDroppedScenario(text: string, file: string): DroppedScenario {
  const warnings: string[] = [];
  try {
    const scenario = readYamlWith(text, file, { protocolNamed, warn: (warning) => void warnings.push(warning) });
    return { scenario, warnings, own: `ownText(${JSON.stringify(text)}, ${JSON.stringify(file)}, []);` };
  } catch (error) {
    throw NAMES_CODE.test(text)
      ? needsCommand('the scenario names code, which the visualizer cannot load', file)
      : error;
  }
}

/** Returns the error for a file that only the command can open. */
export function needsCommand(reason: string, file: string): UsageError {
  return new UsageError('scenario-file', reason, `use: npx splitbrain open ${shellWord(file)}`);
}
