import { UsageError } from '../../engine/index.js';
import { ScenarioFileError } from '../schema/yaml.js';
import type { Result } from './actions.js';
import type { ScriptStep } from './read-script.js';
import type { StillRun } from './scripted-run.js';

/** @throws ScenarioFileError with the step's line, if its action is impossible */
export function executeStep({ command, line }: ScriptStep, run: StillRun, file: string): Result {
  try {
    return command(run);
  } catch (error) {
    if (!(error instanceof UsageError) || error instanceof ScenarioFileError) throw error;
    if (error.code === 'no-effect')
      return { lines: [`nothing happens: ${error.message}`], unmatched: 'it had no effect' };
    const message = error.hint === undefined ? error.message : `${error.message}; ${error.hint}`;
    throw new ScenarioFileError(file, [{ line, column: 1, message }]);
  }
}
