import { UsageError } from '../../engine/index.js';
import { runScenario, traceFooter, traceHeader, withSettings, type Settings } from '../../harness/index.js';
import { PURPOSE } from '../../harness/run/purpose.js';
import { scenarioNamed } from '../../scenarios/index.js';
import { buildRunModel, type RunModel } from '../../report/model/run-model.js';
import type { Lesson } from './lesson.js';
import { missingIn } from './missing.js';

/**
 * Executes every run in a lesson and checks that it contains the events, nodes and messages that the steps refer to.
 *
 * @throws UsageError listing every problem with its file and line.
 */
export function checkRuns({ steps }: Lesson, file: string): void {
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
      if (!models.has(shown)) models.set(shown, modelOf(shown));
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

function modelOf(run: string): RunModel {
  const {
    scenario,
    seed,
    bug,
    settings = {},
  } = JSON.parse(run) as {
    readonly scenario: string;
    readonly seed: string;
    readonly bug?: string;
    readonly settings?: Settings;
  };
  const known = scenarioNamed(scenario);
  if (known.kind === 'experiment')
    throw new UsageError('lesson', `${scenario} is an experiment, but a lesson step needs a scenario`);
  const checked = runScenario(withSettings(known, settings), {
    seed,
    ...(bug === undefined ? {} : { bug }),
    trace: 'states',
    ...PURPOSE.verdict,
  });
  const { trace, history } = checked.result;
  const header = traceHeader(checked, settings, 'states');
  return buildRunModel({ header, events: [...trace!.events()], history, footer: traceFooter(checked) });
}
