import { UsageError } from '../../engine/index.js';
import { startsTwins } from '../../engine/layout/twin-names.js';
import { openRun, traceFooter, traceHeader, withSettings, type LiveRun, type Scenario } from '../../harness/index.js';
import { scenarioNamed } from '../../scenarios/index.js';
import { readRepro } from '../../analysis/diagnosis/index.js';
import { WITH_STATES } from '../../analysis/diagnosis/explain/narrator.js';
import { optionsOf, scenarioOf } from '../../analysis/diagnosis/repro/run-repro.js';
import { applyActions } from '../../analysis/report/model/engine-actions.js';
import type { PageAction } from '../../analysis/report/model/page-action.js';
import { roomForAction, type BranchPosition } from '../../analysis/report/model/room-for-action.js';
import { buildRunModel, type RunModel } from '../../analysis/report/model/run-model.js';
import type { Solution } from './lesson.js';
import { actionOf, solutionPlace } from './solution-action.js';
import type { Attempt } from './task-progress.js';

/** The run of a lesson's step, on which a solution can be tried without a page. */
export class StepRun {
  readonly model: RunModel;

  /**
   * @param own the user's scenarios, by name
   * @throws UsageError if the repro is invalid
   */
  constructor(
    private readonly repro: string,
    private readonly own: ReadonlyMap<string, Scenario>,
  ) {
    this.model = buildRunModel(recordOf(this.open(repro, [])));
  }

  /**
   * Applies a solution, as *show solution* does. Returns null if no event matches `until`.
   *
   * @throws UsageError if an action is impossible
   */
  solved(solution: readonly Solution[], until: string | null): Attempt | null {
    const { model } = this;
    const begin = solutionPlace(model, until);
    if (begin === null) return null;
    const actions = solution.flatMap((item) => actionOf(item, model, begin.at) ?? []);
    const runAt = ({ text, place }: BranchPosition): LiveRun => {
      const run = this.open(text, actions);
      run.simulation.goTo(place);
      return run;
    };
    const run = runAt(roomForAction({ text: this.repro, place: begin.position }, (wanted) => runAt(wanted).simulation));
    const { simulation } = run;
    const sameEvents = simulation.events;
    applyActions(simulation, actions);
    const fork = { from: { record: model.record, fork: null }, sameEvents, changedEvents: simulation.events };
    return { record: recordOf(run), fork };
  }

  /** @param actions the actions that will be applied, which may need room for a twin */
  private open(text: string, actions: readonly PageAction[]): LiveRun {
    const repro = readRepro(text, 'the run');
    const known = this.own.get(repro.scenario) ?? scenarioNamed(repro.scenario);
    if (known.kind === 'experiment')
      throw new UsageError('lesson', `${repro.scenario} is an experiment, but a lesson step needs a scenario`);
    const scenario = scenarioOf(withSettings(known, repro.settings ?? {}), repro);
    // As on the page, a check without input leaves the verdict undecided.
    const { requireChecks: _, ...options } = optionsOf(repro);
    const twins = startsTwins([], [], actions) && { twins: true };
    return openRun(scenario, { ...options, ...twins, ...WITH_STATES });
  }
}

function recordOf(run: LiveRun): RunModel['record'] {
  const checked = run.finish();
  const { trace, history } = checked.result;
  const header = traceHeader(checked, {}, 'states');
  return { header, events: [...trace!.events()], history, footer: traceFooter(checked) };
}
