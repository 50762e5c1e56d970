import { UsageError } from '../../engine/index.js';
import { runScenario, traceFooter, traceHeader, withSettings, type Scenario } from '../../harness/index.js';
import { PURPOSE } from '../../harness/run/purpose.js';
import { scenarioNamed } from '../../scenarios/index.js';
import { buildRunModel, type RunModel } from '../../analysis/report/model/run-model.js';
import type { Lesson } from './lesson.js';
import { missingIn } from './missing.js';
import { readRepro } from '../../analysis/diagnosis/index.js';
import { optionsOf, scenarioOf } from '../../analysis/diagnosis/repro/run-repro.js';

/**
 * Executes every run in a lesson and checks that it contains the events, nodes and messages that the steps refer to.
 *
 * @param own the user's scenarios, by name
 * @throws UsageError listing every problem with its file and line.
 */
export function checkRuns({ steps }: Lesson, file: string, own: ReadonlyMap<string, Scenario> = new Map()): void {
  const errors: string[] = [];
  /**
   * The indexed run for each repro. The value is null if the run failed to start, so that its error is reported only
   * once.
   */
  const models = new Map<string, RunModel | null>();
  let shown = '';
  for (const step of steps) {
    shown = step.run ?? shown;
    const report = (what: string): void => void errors.push(`${file}:${step.line}:1: ${what}`);
    try {
      if (!models.has(shown)) models.set(shown, modelOf(shown, own));
      const model = models.get(shown);
      if (model) missingIn(model, step).forEach(report);
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
      models.set(shown, null);
      report(error.hint === undefined ? error.message : `${error.message} (${error.hint})`);
    }
  }
  if (errors.length > 0) throw new UsageError('lesson', errors.join('\n'));
}

function modelOf(run: string, own: ReadonlyMap<string, Scenario>): RunModel {
  const repro = readRepro(run, 'the run');
  const { scenario: name, settings = {} } = repro;
  const known = own.get(name) ?? scenarioNamed(name);
  if (known.kind === 'experiment')
    throw new UsageError('lesson', `${name} is an experiment, but a lesson step needs a scenario`);
  const scenario = scenarioOf(withSettings(known, settings), repro);
  const checked = runScenario(scenario, { ...optionsOf(repro), trace: 'states', ...PURPOSE.verdict });
  const { trace, history } = checked.result;
  const header = traceHeader(checked, settings, 'states');
  return buildRunModel({ header, events: [...trace!.events()], history, footer: traceFooter(checked) });
}
