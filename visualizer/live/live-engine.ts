import { UsageError, type PendingLook, type RunPosition, type TraceFile } from '../../engine/index.js';
import { readRepro, type Repro } from '../../analysis/diagnosis/index.js';
import { PURPOSE } from '../../harness/run/purpose.js';
import { catalogueOverview, type CatalogueOverview } from '../../teaching/catalogue/overview.js';
import { excerptOf } from '../../teaching/catalogue/excerpt.js';
import { GOAL_SEEDS } from '../../teaching/exercises/goal-seeds.js';
import { goalName, presentGoalName } from '../../teaching/exercises/goal-names.js';
import { keyFindingsOf } from '../../analysis/diagnosis/explain/chain.js';
import { pageParts } from '../../analysis/search/fuzz/page-parts.js';
import { reproOfTrace } from '../../analysis/diagnosis/repro/repro-of-trace.js';
import { reproText } from '../../analysis/diagnosis/repro/repro-text.js';
import { executeRepro, optionsOf, scenarioOf } from '../../analysis/diagnosis/repro/run-repro.js';
import {
  openRun,
  runScenario,
  traceFooter,
  traceHeader,
  withSettings,
  type LiveRun,
  type Scenario,
} from '../../harness/index.js';
import { catalogueWhere, scenarioNamed } from '../../scenarios/catalogue.js';
import { notesOf } from '../../harness/run/notes.js';
import { planNotes } from '../../harness/run/plan-notes.js';
import { REPRO_FORMAT, REPRO_VERSION } from '../../harness/schema/repro-schema.js';
import type { PageRecord } from '../../analysis/report/embed/embed-run.js';
import { comparisonOf, type Comparison, type PageStory } from '../../analysis/report/embed/page-explanation.js';
import type { PageAction } from '../../analysis/report/model/page-action.js';
import { recordNarration } from '../../analysis/report/model/captions/record-narration.js';
import { describeViolation } from '../../analysis/report/model/sentences.js';
import { shownVerdict } from '../../analysis/report/model/shown-verdict.js';
import { verdictPage } from '../../analysis/report/html/pages/verdict-page.js';
import { DroppedHistory, type HistoryChoices } from './dropped-history.js';
import { endScript, engineActions, isPossible, leaveScript } from '../../analysis/report/model/engine-actions.js';
import { retimedRepro } from './retimed-repro.js';
import { timeToAnswer } from './time-to-answer.js';
import { isIntroductionName } from '../../scenarios/introductions.js';
import { withoutCrashes } from '../../teaching/grading/crash-blame.js';
import type { BrokenRule } from '../../teaching/grading/grade-goal.js';
import { plainSeed } from '../../analysis/search/fuzz/plain-seed.js';
import { verifyScenario } from '../../analysis/search/fuzz/verify.js';
import type { SeedOutcome } from '../../analysis/search/index.js';
import { withPoisonedBuiltIns } from '../../base/poison-globals.js';
import type { PairedRun } from './paired-run.js';
import { keepQueuedRequests } from './queued-requests.js';
import { reproduceLine } from './reproduce-line.js';
import { roomForAction, withDuration, type BranchPosition } from '../../analysis/report/model/room-for-action.js';
import { setupOf, type RunSetup } from './run-setup.js';
import { shrunkFailure } from './shrunk-failure.js';
import { exerciseOf, type ExerciseSource } from './student-code.js';
import type { Lesson } from '../../teaching/reader/lesson.js';
import { readLesson, readText } from '../../teaching/reader/read-lesson.js';
import type { TextNode } from '../../teaching/reader/rich-text.js';
import { startsTwins } from '../../engine/layout/twin-names.js';
import { fieldSettings, hasModulesPerNode } from '../../harness/instances/modules-setting.js';
import { ReloadedProtocols, type Evaluation } from '../../harness/instances/reloaded-protocols.js';
import { asBuiltIn } from '../../harness/wording/edit-advice.js';
import { withNodesOfState, withoutSplitVote } from './nodes-of-state.js';
import { continuedRepro } from '../interactive/changed-repro.js';
import type { RunVerdict } from '../../harness/check/scenario-run.js';
import { fileKind, unknownFileError } from '../../analysis/diagnosis/repro/file-kind.js';
import { differenceFromRepro } from '../../analysis/diagnosis/repro/saved-run-difference.js';
import { needsCommand, readDroppedScenario } from './dropped-scenario.js';
import { readShownTrace } from '../../harness/run/trace-frame.js';
import { requireUnits } from '../../harness/schema/duration-units.js';
import { SettingProtocols } from './setting-protocols.js';

/** The run that results when the user intervenes, for example by crashing a node. */
export interface ChangedRun {
  readonly record: LiveRecord;
  /** The number of events shared with the parent branch. */
  readonly sameEvents: number;
  /** The number of events just after the intervention, before the run continues. */
  readonly changedEvents: number;
  /** The time of the intervention, in microseconds. */
  readonly time: number;
}

export interface SeedVerdict {
  readonly seed: string;
  readonly verdict: 'ok' | 'violation' | 'undecided';
  readonly shown: RunVerdict;
  readonly expected: boolean;
  /** The first violation, the reason for an undecided verdict, or the first warning, if any. */
  readonly says: string | null;
}

/** The content of a file that the user has dropped. */
export type FileContent = PageRecord | HistoryChoices | Lesson;

export type LiveRecord = PageRecord & { readonly repro: string };

/** An exercise in the form that the in-browser code editor (the playground) uses, with a repro for each goal. */
export interface ShownExercise {
  readonly source: ExerciseSource;
  readonly name: string;
  readonly title: string;
  readonly task: readonly TextNode[];
  readonly start: string;
  /** The number of seeds, starting from 1, with which each goal is tested. */
  readonly seeds: number;
  readonly goals: readonly { readonly says: string; readonly run: string }[];
}

/** One branch of the current run. */
interface Branch {
  readonly run: LiveRun;
  readonly repro: Repro;
  readonly number: number;
}

/**
 * The engine behind the visualizer. It holds one run at a time, and can apply the user's interventions at any position
 * in that run. The page identifies the run and each of its branches by passing the corresponding repro as JSON text.
 * This class runs in a worker and uses no browser APIs.
 */
export class LiveEngine {
  /** See `PageRecord.sourceAdvice`. */
  private sourceAdvice: string | undefined;
  /** Branches, keyed by repro. */
  private readonly branches = new Map<string, Branch>();
  /** Scenarios loaded from user files. */
  private readonly own = new Map<string, Scenario>();
  private readonly evaluators = new WeakMap<Scenario, () => Evaluation>();
  private readonly settingProtocols = new SettingProtocols();
  /** The most recently read history. */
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
    const { name, title, task, start, goals, seeds = GOAL_SEEDS } = exerciseOf(source);
    const runs = goals.map(({ says }) => ({ says, run: reproOf(goalName(name, says)) }));
    return { source, name, title, task: readText(task), start, seeds, goals: runs };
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
    const { scenario, repro } = this.readRun(text);
    const run = openRun(scenario, { ...runOptionsOf(repro), trace: 'states', executionMode: 'recorded' });
    this.branches.clear();
    const branch = { run, repro, number: 0 };
    this.branches.set(text, branch);
    return this.finished(branch);
  }

  /** Like `open`, for a repro that was stored. If the run is no longer the same, its record says so. */
  openSaved(text: string): LiveRecord {
    const record = this.open(text);
    const { footer, about } = record;
    if (about?.earlierRules !== undefined) return record;
    return { ...record, difference: differenceFromRepro(readRepro(text, 'the run'), footer, footer.digest) };
  }

  /**
   * Opens a trace, a repro, a YAML scenario, a lesson or a history.
   *
   * @throws UsageError with the location of an error in the file.
   */
  read(text: string, file: string): FileContent {
    switch (fileKind(file, text)) {
      case 'trace': {
        const trace = readShownTrace(text.split('\n'));
        const hasScenario = trace.header.file === undefined || this.own.has(trace.header.scenario);
        return ofTrace(trace, hasScenario && this.settingProtocols.missingFile(trace.header.settings) === undefined);
      }
      case 'repro':
        this.requireScenario(readRepro(text, file), file);
        return this.openSaved(text);
      case 'scenario': {
        const { scenario, warnings, own } = readDroppedScenario(text, file);
        this.register(scenario);
        const record = this.open(reproOf(scenario.name));
        return { ...record, own, notes: [...warnings, ...(record.notes ?? [])] };
      }
      case 'lesson':
        return readLesson(text, file);
      case 'history':
        this.history = new DroppedHistory(text, file);
        return this.history.choices();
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
    if (evaluate !== undefined) this.evaluators.set(scenario, evaluate);
    this.own.set(scenario.name, scenario);
  }

  /** Registers the file of a protocol that a setting names. */
  registerFork(file: string, evaluate: () => Evaluation): void {
    this.settingProtocols.register(file, evaluate);
  }

  /** Registers the goals' scenarios with a student's protocol. */
  registerAnswer(goals: readonly Scenario[], sourceAdvice: string): void {
    for (const scenario of goals) this.register(scenario);
    this.sourceAdvice = sourceAdvice;
  }

  /**
   * Forks a new branch from an existing one. It goes to `wanted` in the branch identified by `parent`, applies the
   * actions in order, and then runs the new branch to completion.
   *
   * @param takesOver true if the actions end the script of an introduction, which then lasts until they have a result
   * @throws UsageError if an action is not possible at that position.
   */
  change(parent: string, wanted: RunPosition, actions: readonly PageAction[], takesOver = false): ChangedRun {
    const { text, place } = this.positionForAction(parent, wanted, takesOver);
    const branch = this.goTo(text, place);
    const { repro, number } = branch;
    if ('event' in place) keepQueuedRequests(branch.run.simulation, place, number);
    const run = this.withRoomForTwins(text, branch.run, place, actions);
    const { simulation } = run;
    const sameEvents = simulation.events;
    const dropped = simulation.interventions.slice(simulation.madeInterventions.length);
    for (const action of actions) {
      const translated = engineActions(simulation, action);
      if ('refusal' in translated) throw new UsageError('no-effect', translated.refusal);
      for (const step of translated.actions) simulation.intervene(step);
    }
    leaveScript(simulation, dropped);
    const isTakenOver = takesOver && isIntroductionName(repro.scenario);
    if (isTakenOver) endScript(simulation);
    const [changedEvents, time] = [simulation.events, simulation.now];
    const record = this.finished({ run, repro, number: simulation.branch!.number });
    return { record: isTakenOver ? this.untilAnswered(record) : record, sameEvents, changedEvents, time };
  }

  /** Returns, for each action, whether it would work at a position. */
  possible(parent: string, wanted: RunPosition, actions: readonly PageAction[], takesOver = false): boolean[] {
    const { text, place } = this.positionForAction(parent, wanted, takesOver);
    const { simulation } = this.goTo(text, place).run;
    return actions.map((action) => isPossible(simulation, action));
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
    const { scenario, repro } = this.readRun(changed.includes('state') ? withNodesOfState(text) : text);
    if (!isIntroductionName(scenario.name)) return this.open(text);
    const seeded = changed.includes('state') ? withoutSplitVote(scenario, repro) : repro;
    const record = this.open(JSON.stringify(retimedRepro(scenario, seeded, changed)));
    return changed.includes('until') ? record : this.untilAnswered(record);
  }

  /** Runs the repro `other` beside the current run `text`, whose branches stay open. */
  pairedRun(text: string, other: string): PairedRun {
    const { protocol, options } = this.readRun(text).scenario;
    return { record: new LiveEngine().open(other), options: { ...(protocol.options as object), ...options } };
  }

  /** Describes the settings and the requests that a run accepts. */
  setup(text: string): RunSetup {
    return setupOf(this.readRun(text).scenario);
  }

  /** Returns the verdict of the same run with a different seed. */
  checkSeed(text: string, seed: string): SeedVerdict {
    const { scenario, repro } = this.readRun(text);
    const run = runScenario(scenario, { ...runOptionsOf({ ...repro, seed }), evidence: false });
    const { verdict, expected, violations, undecided, warnings } = run;
    const says = violations[0] ? describeViolation(violations[0]) : (undecided ?? warnings[0]?.message ?? null);
    return { seed, verdict, shown: shownVerdict(traceFooter(run)), expected, says };
  }

  /** Runs a goal's seed for `GoalRunner`. Returns null if the crashes are to be left out, but the goal has none. */
  gradedRun(text: string, seed: string, hasCrashes: boolean): SeedOutcome | null {
    const { scenario } = this.readRun(text);
    if (hasCrashes) return plainSeed(scenario, seed, {});
    const others = withoutCrashes(scenario.input.faults);
    if (others === undefined) return null;
    const settings = { faults: JSON.stringify(others) };
    return plainSeed(withSettings(scenario, settings), seed, settings);
  }

  /** See `GoalRunner.digestOf`. */
  recordedDigest(text: string, seed: string): string {
    return runScenario(this.readRun(text).scenario, { seed, executionMode: 'recorded' }).result.digest;
  }

  /** See `GoalRunner.brokenRule`. */
  brokenRule(text: string, seed: string): BrokenRule | null {
    const [finding] = verifyScenario(this.readRun(text).scenario, seed, withPoisonedBuiltIns).findings;
    return finding === undefined ? null : { property: finding.property, message: finding.message };
  }

  /** Returns the repro of a seed's run, shrunk if possible. */
  async shrunk(text: string, seed: string): Promise<string> {
    const { scenario, repro } = this.readRun(text);
    return reproText((await shrunkFailure(scenario, seed, this.beforeRun, repro.settings)) ?? { ...repro, seed });
  }

  /** Returns the key steps of a failing run. The engine is minified, so they have no source lines. */
  keySteps(text: string): PageStory {
    const { steadyState, keySteps } = keyFindingsOf(...this.readUnchanged(text), {});
    const facts = steadyState?.facts.map(({ position: _, ...fact }) => fact) ?? [];
    return {
      ...(steadyState && { steadyState: { ...steadyState, facts } }),
      keySteps: keySteps.map(({ event, says }) => ({ event, says })),
    };
  }

  /** Searches for the passing run that is nearest to a failing one. */
  comparison(text: string): Comparison {
    return comparisonOf(...this.readUnchanged(text));
  }

  /** Returns the events that are pending at a position. */
  pending(text: string, place: RunPosition): readonly PendingLook[] {
    return this.goTo(text, place).run.simulation.pendingEvents();
  }

  /** @throws UsageError if a repro's scenario is in a file that this page does not have */
  private requireScenario({ scenario, file, settings }: Repro, toOpen = file): void {
    const missing = this.settingProtocols.missingFile(settings);
    if (missing !== undefined)
      throw needsCommand(`this page does not contain the protocol ${missing}`, toOpen ?? scenario);
    if (file === undefined || this.own.has(scenario) || this.own.has(presentGoalName(scenario))) return;
    if (catalogueWhere(({ name }) => name === scenario).length > 0) return;
    throw needsCommand(`this page does not contain ${file}, which defines the scenario ${scenario}`, toOpen!);
  }

  private readRun(text: string): { readonly scenario: Scenario; readonly repro: Repro } {
    const repro = readRepro(text, 'the run');
    this.requireScenario(repro);
    const own = this.own.get(repro.scenario) ?? this.own.get(presentGoalName(repro.scenario));
    const known = own ?? scenarioNamed(repro.scenario);
    if (known.kind === 'experiment') throw new Error(`${known.name} is an experiment; run it from the command line`);
    const settings = this.settingProtocols.loaded(fieldSettings(repro.settings));
    const shared = withSettings(own === undefined ? asBuiltIn(known) : known, settings);
    const evaluate =
      hasModulesPerNode(repro.settings) && this.settingProtocols.evaluator(repro.settings, this.evaluators.get(known));
    const scenario = scenarioOf(evaluate ? new ReloadedProtocols(shared, evaluate).perNode() : shared, repro);
    return { scenario, repro };
  }

  /** @throws Error if the repro no longer gives the run from which it was made */
  private readUnchanged(text: string): [Scenario, Repro] {
    const { scenario, repro } = this.readRun(text);
    const { digest } = executeRepro(scenario, repro, { executionMode: 'recorded', ...PURPOSE.observation }).result;
    if (digest !== (repro.digest ?? digest))
      throw new Error(`re-executing this run gives a different digest (${digest})`);
    return [scenario, repro];
  }

  private goTo(text: string, place: RunPosition): Branch {
    if (!this.branches.has(text)) this.open(text);
    const branch = this.branches.get(text)!;
    branch.run.simulation.goTo(place, branch.number);
    return branch;
  }

  /**
   * Returns a run at the same position that has rows for twins if and only if the new branch starts one. Otherwise the
   * branch's repro would have another digest.
   */
  private withRoomForTwins(text: string, run: LiveRun, place: RunPosition, actions: readonly PageAction[]): LiveRun {
    const { system, madeInterventions: interventions } = run.simulation;
    const twins = startsTwins(system.config.faults, interventions, actions);
    if (twins === system.nodes.count > system.nodes.originals) return run;
    const { scenario, repro } = this.readRun(text);
    const other = openRun(scenario, {
      ...runOptionsOf(repro),
      interventions,
      twins,
      trace: 'states',
      executionMode: 'recorded',
    });
    other.simulation.goTo(place);
    if ('event' in place) keepQueuedRequests(other.simulation, place, 0);
    return other;
  }

  private positionForAction(text: string, place: RunPosition, takesOver: boolean): BranchPosition {
    const visit = (position: BranchPosition): LiveRun['simulation'] =>
      this.goTo(position.text, position.place).run.simulation;
    const isLecture = takesOver && isIntroductionName((JSON.parse(text) as Repro).scenario);
    const { ending, now } = visit({ text, place });
    const isPastViolation = isLecture && ending === 'violation';
    return roomForAction(
      isPastViolation ? { text: continuedRepro(text), place: { time: now } } : { text, place },
      visit,
    );
  }

  private untilAnswered(record: LiveRecord): LiveRecord {
    if (record.footer.ending !== 'finished') return record;
    const { scenario, repro } = this.readRun(record.repro);
    const duration = timeToAnswer(scenario, runOptionsOf(repro));
    return duration === null ? record : this.open(withDuration(record.repro, duration));
  }

  private finished({ run, repro, number }: Branch): LiveRecord {
    const checked = run.finish();
    const { settings = {} } = repro;
    const parts = pageParts(checked, settings, repro);
    this.branches.set(parts.repro, { run, repro, number });
    return {
      header: traceHeader(checked, settings, 'states'),
      events: [...checked.result.trace!.events()],
      history: checked.result.history,
      footer: traceFooter(checked),
      ...recordNarration(checked),
      ...parts,
      ...reproduceLine(checked, settings),
      ...(this.sourceAdvice !== undefined && { sourceAdvice: this.sourceAdvice }),
      notes: [...planNotes(checked), ...notesOf(checked.result)],
    };
  }
}

/** Returns the first seed of a scenario. */
function reproOf(scenario: string): string {
  return JSON.stringify({
    format: REPRO_FORMAT,
    version: REPRO_VERSION,
    scenario,
    seed: '1',
  });
}

/** @param isKnown true if the engine has the trace's scenario. Otherwise the run is read-only. */
function ofTrace(trace: TraceFile, isKnown: boolean): PageRecord {
  const { header, events, history, footer } = trace;
  const record = { header, events, history, footer };
  return isKnown ? { ...record, repro: JSON.stringify(reproOfTrace(trace)) } : record;
}

/**
 * Returns the run options for a repro, leaving out the usual `requireChecks: false`. As a result, a check that had no
 * input can make the verdict `undecided`, just as it does in `splitbrain run`.
 */
function runOptionsOf(repro: Parameters<typeof optionsOf>[0]): ReturnType<typeof optionsOf> {
  const { requireChecks: _, ...options } = optionsOf(repro);
  return options;
}
