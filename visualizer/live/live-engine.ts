import {
  readTrace,
  UsageError,
  type HandAction,
  type PendingLook,
  type Place,
  type TraceFile,
} from '../../engine/index.js';
import { TRACE_FORMAT } from '../../engine/trace/record.js';
import { readRepro, type Repro } from '../../search/index.js';
import { GOAL_SEEDS } from '../../teaching/exercises/goal-seeds.js';
import { exercises, goalName } from '../../teaching/exercises/index.js';
import { pageParts } from '../../search/fuzz/page-parts.js';
import { reproOfTrace } from '../../search/repro/repro-of-trace.js';
import { optionsOf, scenarioOf } from '../../search/repro/run-repro.js';
import {
  catalogue,
  openRun,
  readYamlScenario,
  runScenario,
  scenarioNamed,
  traceFooter,
  traceHeader,
  withSettings,
  type LiveRun,
  type Scenario,
  type ScenarioRun,
  type Settings,
} from '../../scenarios/index.js';
import { notesOf } from '../../scenarios/run/notes.js';
import { planNotes } from '../../scenarios/run/plan-notes.js';
import { REPRO_FORMAT, REPRO_VERSION } from '../../scenarios/schema/repro-schema.js';
import type { PageRecord } from '../../report/embed/embed-run.js';
import type { MessageAction, PageAction } from '../../report/model/page-action.js';
import { describeViolation } from '../../report/model/sentences.js';
import { verdictPage } from '../../report/html/verdict-page.js';
import { DroppedHistory, type HistoryChoices } from './dropped-history.js';
import { exerciseNamed, programOf } from './student-code.js';
import type { Lesson } from '../../teaching/reader/lesson.js';
import { readLesson, readText } from '../../teaching/reader/read-lesson.js';
import type { Words } from '../../teaching/reader/words.js';

/** A run as it goes after a change by hand. */
export interface ChangedRun {
  readonly record: LiveRecord;
  /** So many events are the same as before the change. */
  readonly sameEvents: number;
  /** So many there are when the change is made, and the run goes on by itself. */
  readonly changedEvents: number;
}

export interface SeedVerdict {
  readonly seed: string;
  readonly verdict: 'ok' | 'violation' | 'undecided';
  readonly expected: boolean;
  /** What is broken, in a sentence. */
  readonly says: string | null;
}

export type LiveRecord = PageRecord & { readonly repro: string };

export interface ListedLesson {
  readonly name: string;
  readonly title: string;
}

/** What a student is shown, and the repros that judge the code. */
export interface ShownExercise {
  readonly name: string;
  readonly title: string;
  readonly task: readonly Words[];
  readonly start: string;
  /** Each goal must be reached with the seeds from 1 to this number. */
  readonly seeds: number;
  readonly goals: readonly { readonly says: string; readonly run: string }[];
}

export interface ListedScenario {
  readonly name: string;
  readonly summary: string;
}

/** One of the ways that the run has gone. */
interface Way {
  readonly run: LiveRun;
  readonly repro: Repro;
  readonly future: number;
}

/**
 * The engine behind a page. It has one run at a time, which can be changed by hand at any place. The page names the run, and each way that
 * it has gone, by the text of its repro. The engine knows no browser, and lives in a worker.
 */
export class LiveEngine {
  /** By their repros. */
  private readonly ways = new Map<string, Way>();
  /** Scenarios that came from files. */
  private readonly own = new Map<string, Scenario>();
  /** The history that was read last. */
  private history: DroppedHistory | null = null;

  /**
   * @param texts lessons in Markdown, by name: those that the page has
   * @param verdictProgram what the page of a verdict runs
   */
  constructor(
    private readonly texts: Readonly<Record<string, string>> = {},
    private readonly verdictProgram = '',
  ) {}

  /** Every scenario that a page can run. */
  list(): readonly ListedScenario[] {
    return catalogue.flatMap((one) => (one.kind === 'experiment' ? [] : [{ name: one.name, summary: one.summary }]));
  }

  exercises(): readonly ListedLesson[] {
    return exercises.map(({ name, title }) => ({ name, title }));
  }

  /** An exercise as a page shows it. @throws UsageError for one that is not there */
  exercise(name: string): ShownExercise {
    const { title, task, start, goals } = exerciseNamed(name);
    const runs = goals.map(({ says }) => ({ says, run: reproOf(goalName(name, says)) }));
    return { name, title, task: readText(task), start, seeds: GOAL_SEEDS, goals: runs };
  }

  /** The program of an engine that knows this student's protocol. @throws UsageError with the line of a mistake */
  programOf(exercise: string, code: string): string {
    return programOf(exercise, code);
  }

  lessons(): readonly ListedLesson[] {
    return Object.keys(this.texts).map((name) => ({ name, title: this.lesson(name).title }));
  }

  /** @throws UsageError for one that is not there */
  lesson(name: string): Lesson {
    const text = this.texts[name];
    if (text === undefined) throw new UsageError('lesson', `there is no lesson ${name}`);
    return readLesson(text, name.endsWith('.md') ? name : `${name}.md`, name);
  }

  /** A lesson from a file. @throws UsageError that names the place of a mistake */
  readLesson(text: string, file: string): Lesson {
    return readLesson(text, file);
  }

  /** Runs what a repro describes to its end. @throws UsageError for one that makes no sense. */
  open(text: string): LiveRecord {
    const { scenario, repro } = this.readRun(text);
    const run = openRun(scenario, { ...runOptionsOf(repro), trace: 'states', speed: 'recorded' });
    this.ways.clear();
    const way = { run, repro, future: 0 };
    this.ways.set(text, way);
    return this.finished(way);
  }

  /** Shows what a file holds: a trace, a repro, a scenario in YAML, or a history. @throws UsageError that names the place of a mistake. */
  read(text: string, file: string): PageRecord | HistoryChoices {
    if (text.startsWith('{') && text.slice(0, 100).includes(TRACE_FORMAT)) return ofTrace(readTrace(text.split('\n')));
    if (text.includes(REPRO_FORMAT)) return this.open(text);
    if (/\.m?[jt]s$/i.test(file))
      throw new UsageError('scenario-file', 'a page cannot follow the imports of code', `npx splitbrain open ${file}`);
    if (!/\.ya?ml$/i.test(file)) {
      this.history = new DroppedHistory(text, file);
      return this.history.choices();
    }
    const scenario = readYamlScenario(text, file);
    // Only its name is known here, not its folder.
    this.learn({ ...scenario, file: undefined });
    return this.open(reproOf(scenario.name));
  }

  /** The page of the verdict on the history that was read last. @throws UsageError where it does not fit the model */
  judgeHistory(model: string, level: string): string {
    if (this.history === null) throw new Error('the history is gone: drop its file again');
    return verdictPage(this.history.evidence(model, level), this.verdictProgram);
  }

  /** Makes a scenario of one's own known by its name. A repro names its file, so that the command finds it again. */
  learn(scenario: Scenario): void {
    this.own.set(scenario.name, scenario);
  }

  /** Does these things, one after the other, at a place of one of the ways of the run. @throws UsageError for what cannot be done there. */
  change(text: string, place: Place, actions: readonly PageAction[]): ChangedRun {
    const { run, repro } = this.goTo(text, place);
    const { simulation } = run;
    const sameEvents = simulation.events;
    for (const action of actions)
      simulation.intervene('sentBy' in action ? this.named(action, simulation.pendingEvents()) : action);
    const changedEvents = simulation.events;
    const record = this.finished({ run, repro, future: simulation.future!.number });
    return { record, sameEvents, changedEvents };
  }

  /** What comes of the same run with another seed. */
  judge(text: string, seed: string): SeedVerdict {
    const { scenario, repro } = this.readRun(text);
    const { verdict, expected, violations, undecided } = runScenario(scenario, {
      ...runOptionsOf({ ...repro, seed }),
      evidence: false,
    });
    const [first] = violations;
    return { seed, verdict, expected, says: first === undefined ? (undecided ?? null) : describeViolation(first) };
  }

  /** What is still to come at a place. */
  pending(text: string, place: Place): readonly PendingLook[] {
    return this.goTo(text, place).run.simulation.pendingEvents();
  }

  private readRun(text: string): { readonly scenario: Scenario; readonly repro: Repro } {
    const repro = readRepro(text, 'the run');
    const known = this.own.get(repro.scenario) ?? scenarioNamed(repro.scenario);
    if (known.kind === 'experiment') throw new Error(`${known.name} is an experiment: only the command can run it`);
    return { scenario: scenarioOf(withSettings(known, repro.settings ?? {}), repro), repro };
  }

  private goTo(text: string, place: Place): Way {
    if (!this.ways.has(text)) this.open(text);
    const way = this.ways.get(text)!;
    way.run.simulation.goTo(place, way.future);
    return way;
  }

  private named({ sentBy, ...action }: MessageAction, pending: readonly PendingLook[]): HandAction {
    const message = pending.find(({ kind, cause }) => kind === 'message' && cause === sentBy);
    if (message === undefined) throw new Error('this message is not on its way at this moment');
    return { ...action, message: message.what } as HandAction;
  }

  private finished({ run, repro, future }: Way): LiveRecord {
    const judged = run.finish();
    const { settings = {} } = repro;
    const parts = pageParts(judged, settings, repro);
    this.ways.set(parts.repro, { run, repro, future });
    return {
      header: traceHeader(judged, settings, 'states'),
      events: [...judged.result.trace!.events()],
      history: judged.result.history,
      footer: traceFooter(judged),
      ...parts,
      ...reproduceLine(judged, settings),
      notes: [...planNotes(judged), ...notesOf(judged.result)],
    };
  }
}

function reproOf(scenario: string): string {
  return JSON.stringify({ format: REPRO_FORMAT, version: REPRO_VERSION, scenario, seed: '1' });
}

/** Words that mean the same to every shell. */
const PLAIN_WORD = /^[\w./=:+-]+$/;

/** The command line of a run that has nothing but a scenario, a seed and settings. Others are saved as repros. */
function reproduceLine({ scenario, seed, bug, added }: ScenarioRun, settings: Settings): Pick<PageRecord, 'reproduce'> {
  const set = Object.entries(settings).flatMap(([name, value]) => ['--set', `${name}=${value}`]);
  const words = [scenario.file ?? scenario.name, '--seed', seed, ...set, ...(bug === undefined ? [] : ['--bug', bug])];
  const isWhole = scenario.plan === undefined && Object.keys(added).length === 0;
  return isWhole && words.every((word) => PLAIN_WORD.test(word))
    ? { reproduce: `npx splitbrain run ${words.join(' ')}` }
    : {};
}

/** A trace of a scenario of the catalogue can be run again; any other can be looked at. */
function ofTrace(trace: TraceFile): PageRecord {
  const { header, events, history, footer } = trace;
  const record = { header, events, history, footer };
  return header.file === undefined ? { ...record, repro: JSON.stringify(reproOfTrace(trace)) } : record;
}

/** The visualizer describes every run as a repro, but reports a check without input as `run` does. */
function runOptionsOf(repro: Parameters<typeof optionsOf>[0]): ReturnType<typeof optionsOf> {
  const { requireChecks: _, ...options } = optionsOf(repro);
  return options;
}
