import { existsSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { makeRepro, readRepro, type Repro } from '../../../analysis/diagnosis/index.js';
import { reproText } from '../../../analysis/diagnosis/repro/repro-text.js';
import { UsageError } from '../../../base/errors.js';
import { runScenario, type Scenario } from '../../../harness/index.js';
import { REPRO_FORMAT, REPRO_VERSION } from '../../../harness/schema/repro-schema.js';
import { continuedScript } from '../../../harness/script/continued-script.js';
import { runScript } from '../../../harness/script/run-script.js';
import type { Lesson } from '../../../teaching/reader/lesson.js';
import type { LoadScenario } from '../loading/load.js';
import { loadOnce, loadScenarioOf } from '../loading/loaded-scenarios.js';
import { programOfRun } from '../loading/own-program.js';
import { isScript, readText, shown, storedPath } from './files.js';
import { isReplayed } from './is-replayed.js';
import { withLocatedScenario } from './scenario-location.js';
import { protocolOfScript } from './script-file.js';
import { settingFiles } from '../../../harness/protocol-settings.js';
import type { Settings } from '../../../harness/index.js';

/** The runs of the user's files that a lesson names. */
export interface LessonRuns {
  /** A repro for each name in the lesson. */
  readonly runs: Record<string, string>;
  /** The user's scenarios, by the name that those repros have for them. */
  readonly scenarios: Map<string, Scenario>;
  /** A script that registers the scenarios in the visualizer. */
  readonly own: string;
}

/**
 * Loads the scenarios, scripts and repros that the steps of a lesson name. Paths are relative to the lesson.
 *
 * @throws UsageError with the line of the step, if a file cannot be shown
 */
export async function lessonRuns({ steps }: Lesson, lessonFile: string, load: LoadScenario): Promise<LessonRuns> {
  const runs: Record<string, string> = {};
  const scenarios = new Map<string, Scenario>();
  const programs = new Set<string>();
  for (const { run, line } of steps) {
    const name = run === null ? '' : (JSON.parse(run) as Repro).scenario;
    // The name of a built-in scenario has no dot.
    if (!name.includes('.') || Object.hasOwn(runs, name)) continue;
    const fail = (message: string): never => {
      throw new UsageError('lesson', `${lessonFile}:${line}:1: ${name}: ${message}`);
    };
    const file = resolve(dirname(lessonFile), name);
    if (!existsSync(file))
      fail('expected a scenario, a script or a repro beside the lesson, but there is no such file');
    const { repro, source, settings } = await runOf(file, load);
    runs[name] = repro;
    const program =
      programOfRun(source, settings) ?? fail('a browser cannot run this scenario, because it needs other packages');
    if (program !== '') programs.add(program);
    if (source === undefined) continue;
    const scenario = await loadOnce(source, {}, load);
    if ((scenarios.get(scenario.name) ?? scenario).file !== scenario.file)
      fail(`another file of the lesson also has a scenario named ${scenario.name}; rename one of them`);
    scenarios.set(scenario.name, scenario);
  }
  return { runs, scenarios, own: [...programs].join('\n') };
}

/** Returns the repro of a file's run, and the file of its scenario unless that is built in. */
async function runOf(
  file: string,
  load: LoadScenario,
): Promise<{ readonly repro: string; readonly source: string | undefined; readonly settings?: Settings | undefined }> {
  const text = readText(file);
  if (isScript(file)) {
    const protocolNamed = await protocolOfScript(text, file, load);
    const { run, seed, bug } = runScript(text, { file: shown(file), protocolNamed });
    const { scenario, interventions } = continuedScript(run);
    const continued = runScenario(scenario, { seed, interventions, ...(bug !== undefined && { bug }) });
    return { repro: reproText(makeRepro(continued, {})), source: file };
  }
  if (isReplayed(file)) {
    const repro = withLocatedScenario(readRepro(text, shown(file)), file);
    if (repro.file !== undefined || settingFiles(repro.settings).length > 0) await loadScenarioOf(repro, load);
    return {
      repro: reproText(repro),
      source: repro.file === undefined ? undefined : storedPath(repro.file),
      settings: repro.settings,
    };
  }
  const loaded = await loadOnce(file, {}, load);
  const repro = {
    format: REPRO_FORMAT,
    version: REPRO_VERSION,
    scenario: loaded.name,
    seed: '1',
  };
  return { repro: JSON.stringify(repro), source: file };
}
