import type { Repro } from '../../analysis/diagnosis/index.js';
import { fileKind, unknownFileError } from '../../analysis/diagnosis/repro/file-kind.js';
import { reproText } from '../../analysis/diagnosis/repro/repro-text.js';
import { optionsOf } from '../../analysis/diagnosis/repro/run-repro.js';
import type { PageRecord } from '../../analysis/report/embed/embed-run.js';
import type { Comparison, PageStory } from '../../analysis/report/embed/page-explanation.js';
import { verdictPage } from '../../analysis/report/html/pages/verdict-page.js';
import type { PageAction } from '../../analysis/report/model/page-action.js';
import type { SeedOutcome } from '../../analysis/search/index.js';
import { UsageError, type PendingLook, type RunPosition } from '../../engine/index.js';
import { runScenario, type Scenario } from '../../harness/index.js';
import type { Evaluation } from '../../harness/instances/reloaded-protocols.js';
import { requireUnits } from '../../harness/schema/duration-units.js';
import { REPRO_FORMAT, REPRO_VERSION } from '../../harness/schema/repro-schema.js';
import { isIntroductionName } from '../../scenarios/introductions.js';
import { excerptOf } from '../../teaching/catalogue/excerpt.js';
import { catalogueOverview, type CatalogueOverview } from '../../teaching/catalogue/overview.js';
import type { BrokenRule } from '../../teaching/grading/grade-goal.js';
import type { Lesson } from '../../teaching/reader/lesson.js';
import { readLesson } from '../../teaching/reader/read-lesson.js';
import { BranchEditor, type ForkPoint } from './branch-editor.js';
import { DroppedHistory, type HistoryChoices } from './dropped-history.js';
import { needsCommand, readDroppedScenario } from './dropped-scenario.js';
import { droppedTrace } from './dropped-trace.js';
import { failureStory, nearestPassingRun } from './failure-story.js';
import { brokenRule, gradedRun, shownExercise, type ShownExercise } from './graded-runs.js';
import { KnownScenarios } from './known-scenarios.js';
import { withNodesOfState, withoutSplitVote } from './nodes-of-state.js';
import { otherSeed, type SeedVerdict } from './other-seed.js';
import type { PairedRun } from './paired-run.js';
import { retimedRepro } from './retimed-repro.js';
import { withDuration } from '../../analysis/report/model/room-for-action.js';
import { derivedRecord, savedRecord, type LiveRecord } from './run-records.js';
import { setupOf, type RunSetup } from './run-setup.js';
import { shrunkFailure } from './shrunk-failure.js';
import type { ExerciseSource } from './student-code.js';
import { timeToAnswer } from './time-to-answer.js';

export type { LiveRecord, ShownExercise };

/** The run that results when the user intervenes, for example by crashing a node. */
export interface ChangedRun extends ForkPoint {
  readonly record: LiveRecord;
}

/** The content of a file that the user has dropped. */
export type FileContent = PageRecord | HistoryChoices | Lesson;

/**
 * The requests that the visualizer's worker answers. The page identifies a run and each of its branches by passing the
 * corresponding repro as JSON text. This class uses no browser APIs.
 */
export class LiveEngine {
  /** See `PageRecord.sourceAdvice`. */
  private advice: Pick<PageRecord, 'sourceAdvice'> = {};
  private readonly scenarios = new KnownScenarios();
  private readonly editor = new BranchEditor(this.scenarios);
  /** The latest history that could be opened. */
  private history: DroppedHistory | null = null;

  /**
   * @param texts the Markdown source of the available lessons, by name
   * @param verdictProgram the browser script of the `check --html` report
   * @param beforeRun called before each run of the shrinker
   * @param lessonRuns the repros of the files that a user's lesson names
   */
  constructor(
    private readonly texts: Readonly<Record<string, string>> = {},
    private readonly verdictProgram = '',
    private readonly beforeRun = (): void => {},
    private readonly lessonRuns: Readonly<Record<string, string>> = {},
  ) {}

  /** Lists the built-in scenarios, lessons and exercises. */
  overview(): CatalogueOverview {
    return catalogueOverview(Object.keys(this.texts).map((name) => this.lesson(name)));
  }

  /** Returns the beginning of a built-in scenario's run, for its thumbnail. */
  excerpt(scenario: string): PageRecord {
    return excerptOf(scenario).model.record;
  }

  /** @throws UsageError if there is no such exercise. */
  exercise(source: ExerciseSource): ShownExercise {
    return shownExercise(source);
  }

  /** @throws UsageError if there is no such lesson. */
  lesson(name: string): Lesson {
    const text = this.texts[name];
    if (text === undefined) throw new UsageError('lesson', `unknown lesson "${name}"`);
    return readLesson(text, name.endsWith('.md') ? name : `${name}.md`, name, this.lessonRuns);
  }

  /**
   * Runs a repro to completion.
   *
   * @throws UsageError if the repro is invalid.
   */
  open(text: string): LiveRecord {
    return { ...derivedRecord(this.scenarios.read(text)), ...this.advice };
  }

  /** Like `open`, for a repro that was stored. If the run is no longer the same, its record says so. */
  openSaved(text: string, file?: string): LiveRecord {
    return { ...savedRecord(this.scenarios.read(text, file)), ...this.advice };
  }

  /**
   * Opens a trace, a repro, a YAML scenario, a lesson or a history. After an error, the engine is as it was before.
   *
   * @throws UsageError with the location of an error in the file.
   */
  read(text: string, file: string): FileContent {
    switch (fileKind(file, text)) {
      case 'trace':
        return droppedTrace(this.scenarios, text, file);
      case 'repro':
        return this.openSaved(text, file);
      case 'scenario': {
        const { scenario, warnings, own } = readDroppedScenario(text, file);
        const repro = { format: REPRO_FORMAT, version: REPRO_VERSION, scenario: scenario.name, seed: '1' } as const;
        const record = derivedRecord({ known: scenario, repro });
        this.register(scenario);
        return { ...record, own, notes: [...warnings, ...(record.notes ?? [])] };
      }
      case 'lesson':
        return readLesson(text, file);
      case 'history': {
        const history = new DroppedHistory(text, file);
        const choices = history.choices();
        this.history = history;
        return choices;
      }
      case 'code':
        throw needsCommand('the visualizer cannot load source files, because it cannot resolve their imports', file);
      case 'script':
        throw needsCommand('only the command can run a script', file);
      case undefined:
        throw unknownFileError(file);
    }
  }

  /**
   * Checks the most recently read history and returns the HTML report.
   *
   * @throws UsageError if the history does not match the model.
   */
  checkHistory(model: string, level: string): string {
    if (this.history === null) throw new Error('the history is no longer loaded; drop the file again');
    return verdictPage(this.history.evidence(model, level), this.verdictProgram);
  }

  /**
   * Registers a user's scenario under its name. Repros record the scenario's file path, so that the CLI can load it.
   *
   * @param evaluate evaluates the scenario's files again, for a run in which each node has its own modules
   */
  register(scenario: Scenario, evaluate?: () => Evaluation): void {
    this.scenarios.register(scenario, evaluate);
    this.editor.forget();
  }

  /** Registers the file of a protocol that a setting names. */
  registerFork(file: string, evaluate: () => Evaluation): void {
    this.scenarios.settingProtocols.register(file, evaluate);
  }

  /** Registers the goals' scenarios with a student's protocol, which is the same for the life of an engine. */
  registerAnswer(goals: readonly Scenario[], sourceAdvice: string): void {
    for (const scenario of goals) this.scenarios.register(scenario);
    this.advice = { sourceAdvice };
  }

  /**
   * Forks a new branch from an existing one. It goes to `place` in the branch identified by `text`, applies the actions
   * in order, and then runs the new branch to completion.
   *
   * @param takesOver true if the actions end the script of an introduction, which then lasts until they have a result
   * @throws UsageError if an action is not possible at that position.
   */
  change(text: string, place: RunPosition, actions: readonly PageAction[], takesOver = false): ChangedRun {
    const branch = this.editor.edit({ text, place }, actions, takesOver);
    const record = { ...derivedRecord(branch), ...this.advice };
    return { record: branch.isTakenOver ? this.untilAnswered(record) : record, ...branch.fork };
  }

  /** Returns, for each action, whether it would work at a position. */
  possible(text: string, place: RunPosition, actions: readonly PageAction[], takesOver = false): boolean[] {
    return this.editor.possible({ text, place }, actions, takesOver);
  }

  /** Returns the events that are pending at a position. */
  pending(text: string, place: RunPosition): readonly PendingLook[] {
    return this.editor.pending(text, place);
  }

  /**
   * Runs a repro with new settings. An introduction lasts until its question is answered, unless its duration is one of them.
   *
   * @param changed the paths of the new settings
   * @throws UsageError if the repro is invalid.
   */
  restart(text: string, changed: readonly string[]): LiveRecord {
    const { settings = {} } = JSON.parse(text) as Repro;
    requireUnits(Object.entries(settings).filter(([path]) => changed.includes(path)));
    const { scenario, repro } = this.scenarios.read(changed.includes('state') ? withNodesOfState(text) : text);
    if (!isIntroductionName(scenario.name)) return this.open(text);
    const seeded = changed.includes('state') ? withoutSplitVote(scenario, repro) : repro;
    const record = this.open(JSON.stringify(retimedRepro(scenario, seeded, changed)));
    return changed.includes('until') ? record : this.untilAnswered(record);
  }

  /** Runs the repro `other` beside the current run `text`. */
  pairedRun(text: string, other: string): PairedRun {
    const { protocol, options } = this.scenarios.read(text).scenario;
    return { record: this.open(other), options: { ...(protocol.options as object), ...options } };
  }

  /** Describes the settings and the requests that a run accepts. */
  setup(text: string): RunSetup {
    return setupOf(this.scenarios.read(text).scenario);
  }

  /** Returns the verdict of the same faults and requests with a different seed. */
  checkSeed(text: string, seed: string): SeedVerdict {
    return otherSeed(this.scenarios.read(text), seed);
  }

  /** Runs a goal's seed for `GoalRunner`. */
  gradedRun(text: string, seed: string, hasCrashes: boolean): SeedOutcome | null {
    return gradedRun(this.scenarios.read(text).scenario, seed, hasCrashes);
  }

  /** See `GoalRunner.digestOf`. */
  recordedDigest(text: string, seed: string): string {
    return runScenario(this.scenarios.read(text).scenario, { seed, executionMode: 'recorded' }).result.digest;
  }

  /** See `GoalRunner.brokenRule`. */
  brokenRule(text: string, seed: string): BrokenRule | null {
    return brokenRule(this.scenarios.read(text).scenario, seed);
  }

  /** Returns the repro of a seed's run, shrunk if possible. */
  async shrunk(text: string, seed: string): Promise<string> {
    const { scenario, repro } = this.scenarios.read(text);
    return reproText((await shrunkFailure(scenario, seed, this.beforeRun, repro.settings)) ?? { ...repro, seed });
  }

  /** Returns the key steps of a failing run. */
  keySteps(text: string): PageStory {
    return failureStory(this.scenarios.read(text));
  }

  /** Searches for the passing run that is nearest to a failing one. */
  comparison(text: string): Comparison {
    return nearestPassingRun(this.scenarios.read(text));
  }

  private untilAnswered(record: LiveRecord): LiveRecord {
    if (record.footer.ending !== 'finished') return record;
    const { scenario, repro } = this.scenarios.read(record.repro);
    const duration = timeToAnswer(scenario, optionsOf(repro));
    return duration === null ? record : this.open(withDuration(record.repro, duration));
  }
}
