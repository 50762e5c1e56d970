import type { KeyFindings } from '../../../analysis/diagnosis/explain/explainer.js';
import type { ExaminedFailure } from '../../../analysis/diagnosis/causes/failures-in-run.js';
import type { SignedFailure } from '../../../analysis/diagnosis/causes/signature.js';
import type { LoadTrial } from '../../../harness/experiment/load-trial.js';
import type { StalenessBound } from '../../../checkers/index.js';
import type { Micros, Value } from '../../../engine/index.js';
import type { FollowReport } from '../../../analysis/report/json/follow-report.js';
import type {
  CheckReport,
  ExperimentRunReport,
  ReplayFacts,
  RunReport,
  VerifyReport,
} from '../../../analysis/report/json/reports.js';
import type { MaelstromReport } from '../../../analysis/report/json/maelstrom-report.js';
import type { OwnLesson } from '../../../analysis/report/embed/embed-run.js';
import type { ScriptReport } from '../../../analysis/report/json/script-report.js';
import type { Settings } from '../../../harness/index.js';
import type { CapCosts, CapReport, CutMeasurement } from '../../../scenarios/cap/cap.js';
import type { CutName } from '../../../scenarios/cap/cuts.js';
import type { ControlResult, Limits, TimeToFailure } from '../../../analysis/search/benchmark/time-to-failure.js';
import type { Confirmation, FoundPath } from '../../../analysis/search/explore/confirm/confirm.js';
import type { FixPlan } from '../../../analysis/search/fixes/fix-plan.js';
import type { VariationOutcome } from '../../../analysis/search/fixes/try-variation.js';
import type { ZooFinding } from '../../../analysis/search/fuzz/zoo.js';
import type { CausalChain, ShrinkOutcome, PlacedEvent, Repro, WrittenOut } from '../../../analysis/diagnosis/index.js';
import type { SeedOutcome } from '../../../analysis/search/index.js';
import type { MutantList } from '../../../analysis/search/mutate/mutant.js';
import type { MutantTrial, TrialOutcome } from '../../../analysis/search/mutate/trial.js';
import type { ModelSource } from '../../tasks/explore/load-model.js';
import type { Assignment, Findings } from '../../tasks/grade/assignment.js';
import type { FileReads } from '../../input/loading/file-reads.js';
import type { ReplayedService, ReplayedServiceJob } from '../jobs/replayed-service-job.js';
import type { MaelstromOptions } from '../../programs/real/maelstrom/options.js';
import type { LogFlags } from '../../programs/real/maelstrom/trace-log.js';
import type { RunContext } from '../../tasks/study/fleet/replay.js';
import type { Outline } from '../../tasks/study/fleet/scenario-writer.js';
import type { SurvivorsPlan } from '../../tasks/study/fleet/survivors/survivor-trials.js';
import type { TestedQuorums } from '../../tasks/study/fleet/survivors/test-quorums.js';
import type { ProtocolTraits } from '../../tasks/study/fleet/protocol-traits.js';
import type { TimerRule } from '../../tasks/study/mark-timer.js';
import type { OutageThresholds } from '../../../harness/timeline/fault-free-thresholds.js';
import type { Measurements } from '../../tasks/study/measured.js';
import type { HungRun } from '../../../analysis/search/fuzz/hung-runs.js';
import type { PlannedRun } from '../../../analysis/search/strategies/strategy.js';
import type { PassedRuns } from '../../../analysis/search/invariants/doubt-invariants.js';
import type { DoubtedInvariant } from '../../../analysis/search/invariants/doubted-invariant.js';
import type { ModuleComparison } from '../../../harness/instances/outside-state.js';
import type { ComparedRuns } from '../jobs/compare-modules.js';
import type { WayPast } from '../../../analysis/diagnosis/shallow-bugs/look-past.js';
import type { CheckTotal } from '../../../harness/verdict/check-totals.js';

/** Wraps a history value, so that an explicit `null` can be distinguished from an omitted option. */
export interface GivenValue {
  readonly value: Value;
}

/** The files to which a run is written, and the style of the diagrams in its report. */
export interface RunOutputs {
  readonly traceFile?: string | undefined;
  /** Default: `events`. */
  readonly traceLevel?: 'events' | 'states';
  readonly historyFile?: string | undefined;
  readonly htmlFile?: string | undefined;
  /** True if the page is for another person, to whom a command with the path of a local file is of no use. */
  readonly isExport?: boolean;
  readonly colour: boolean;
  readonly columns: number;
}

/**
 * A unit of work for an {@link Executor}. Jobs and their results can be copied with `structuredClone`. Executors should
 * pass them on without inspecting them, because the kinds and their fields may change between releases.
 */
export type Job =
  | (RunOutputs & {
      readonly kind: 'run';
      readonly target: string;
      /** The scenario's YAML, if `target` is `-`. */
      readonly source?: string;
      readonly settings: Settings;
      readonly seed: string;
      readonly bug?: string;
      /** Stop the run at the first violation. */
      readonly online?: boolean;
      /** Skip the steady periods between faults. */
      readonly skipsSteady?: boolean;
      /** Report where the slowest requests spent their time. */
      readonly slowest?: boolean;
      /** Keep the console output of programs, even if the scenario has `history: measured`. */
      readonly logs?: boolean;
      /** Add a repro to the result if the run has a violation that the scenario does not expect. */
      readonly withRepro?: boolean;
      readonly evidenceFile?: string | undefined;
    })
  | (RunOutputs & {
      readonly kind: 'replay';
      readonly file: string;
      /** The input in chunks, if `file` is `-`. */
      readonly source?: readonly string[];
      /** Settings that override those of a repro. */
      readonly settings?: Settings | undefined;
      /** Pause in the debugger before the step that contains this event. */
      readonly breakAt?: number | 'violation';
      /** True if a search follows when the repro of a failure passes. */
      readonly maySearch?: boolean;
      /** True to omit the notes on a repro's unused overrides and interventions. */
      readonly isBrief?: boolean;
    })
  | {
      readonly kind: 'seeds';
      readonly target: string;
      readonly settings: Settings;
      readonly bug?: string;
      readonly seeds: readonly string[];
      /** Whether each seed injects extra random faults, as allowed by the scenario's `swarm` setting. */
      readonly swarm: boolean;
      /** Stop each run at the first violation. Runs always stop there if `swarm` is true. */
      readonly online?: boolean;
      /** If `swarm` is true, the time after which the job returns the outcomes so far. Default: 250. */
      readonly limitMs?: number;
      /** Repros of earlier failures of these seeds. See `FuzzOptions.stored`. */
      readonly stored?: readonly Repro[];
      /** See `FuzzOptions.announcesSteps`. */
      readonly announcesSteps?: boolean;
      /** See `FuzzOptions.hung`. */
      readonly hung?: readonly HungRun[];
      /** Gives up on a step after a tenth of the usual time. The caller must confirm a hang that decides a verdict. */
      readonly isImpatient?: boolean;
      /** See `foldTotals`. */
      readonly foldsTotals?: boolean;
      /** See `FuzzOptions.both`. */
      readonly both?: boolean;
      /** See `FuzzOptions.warnings`. */
      readonly warnings?: boolean;
    }
  /** Tries a scenario's invariants on altered states. */
  | ({ readonly kind: 'invariants'; readonly target: string; readonly settings: Settings } & PassedRuns)
  /** Looks for state outside the nodes. */
  | ({ readonly kind: 'outside-state'; readonly target: string; readonly settings: Settings } & ComparedRuns)
  /** Finds out whether a scenario has the field `swarm`. */
  | { readonly kind: 'has-swarm'; readonly target: string; readonly settings: Settings }
  /** Lists the parts of a scenario. */
  | { readonly kind: 'load-trial'; readonly target: string; readonly settings: Settings; readonly seed: string }
  | ReplayedServiceJob
  | { readonly kind: 'part-names'; readonly target: string; readonly settings: Settings }
  | ({ readonly kind: 'protocol-traits'; readonly settings: Settings; readonly replacesMembers: boolean } & Outline)
  | ({ readonly kind: 'test-quorums'; readonly settings: Settings } & SurvivorsPlan & Outline)
  | ({ readonly kind: 'first-leader'; readonly settings: Settings; readonly seed: string } & Outline)
  /** Calls the function `name` of a module that the runner may not import, with `input` and `JobServices`. */
  | { readonly kind: 'module'; readonly url: string; readonly name: string; readonly input: unknown }
  /** Lists the files of a scenario's programs. */
  | { readonly kind: 'program-files'; readonly target: string }
  | { readonly kind: 'repros'; readonly repros: readonly Repro[] }
  | { readonly kind: 'write-out'; readonly repro: Repro }
  | { readonly kind: 'look-past'; readonly repro: Repro }
  | { readonly kind: 'key-steps'; readonly repro: Repro }
  | { readonly kind: 'chain'; readonly repro: Repro; readonly isBrief?: boolean }
  /** See `failuresInRun`. */
  | {
      readonly kind: 'causes';
      readonly repro: Repro;
      readonly failuresMax: number;
      readonly known?: readonly SignedFailure[];
      readonly skipsLongRuns?: boolean;
    }
  /** Describes one event in a repro's run. */
  | { readonly kind: 'event'; readonly repro: Repro; readonly event: number }
  /** Runs a repro in both execution modes. */
  | { readonly kind: 'confirm'; readonly repro: Repro }
  /** See `FixHost`. */
  | { readonly kind: 'fix-plan'; readonly repro: Repro }
  | { readonly kind: 'variation'; readonly repro: Repro }
  /** Repeats a counterexample from exploration on the engine. */
  | {
      readonly kind: 'counterexample';
      readonly source: ModelSource;
      readonly counterexample: FoundPath['counterexample'];
    }
  | {
      readonly kind: 'verify';
      readonly target: string;
      readonly source?: string;
      readonly settings: Settings;
      readonly bug?: string;
      readonly seed: string;
      /** True to report the first reading of a real clock or of randomness, as the playground does, even a harmless one. */
      readonly isStrict?: boolean;
    }
  | {
      readonly kind: 'check';
      readonly file: string;
      /** The input in chunks, if `file` is `-`. */
      readonly source?: readonly string[];
      readonly flags: CheckFlags;
      readonly colour: boolean;
      readonly columns: number;
    }
  | {
      readonly kind: 'cap-cut';
      /** Index of the store in `capStores`. */
      readonly store: number;
      /** The name or the file of a protocol that replaces the store's own. */
      readonly protocol?: string | undefined;
      readonly bug?: string | undefined;
      readonly cut: CutName;
      readonly seeds: readonly string[];
    }
  | {
      readonly kind: 'cap-costs';
      readonly store: number;
      readonly protocol?: string | undefined;
      readonly bug?: string | undefined;
      readonly seeds: readonly string[];
    }
  | {
      readonly kind: 'cap-scenario';
      readonly target: string;
      readonly settings: Settings;
      readonly seeds: readonly string[];
    }
  | {
      readonly kind: 'zoo';
      readonly protocol: string;
      /** Null to test the protocol without a bug. */
      readonly bug: string | null;
      /** The seeds of each campaign. */
      readonly campaigns: readonly (readonly string[])[];
      readonly shrinkRuns: number;
    }
  /** Measures the CPU time to find a planted bug from the generic scenario. */
  | {
      readonly kind: 'generic-bug';
      readonly protocol: string;
      readonly bug: string;
      /** The first seed. */
      readonly seed: string;
      readonly limits: Limits;
    }
  /** Fuzzes the generic scenario with no bug enabled. */
  | { readonly kind: 'generic-control'; readonly protocol: string; readonly seed: string; readonly seeds: number }
  | ({ readonly kind: 'script'; readonly file: string } & Pick<RunOutputs, 'traceFile' | 'htmlFile'>)
  /** Checks a lesson, with its runs and solutions, and collects its files. */
  | { readonly kind: 'lesson'; readonly file: string }
  /** Turns a script into a repro: its own run, or the start of an exploration. */
  | {
      readonly kind: 'script-repro';
      readonly target: string;
      readonly settings: Settings;
      readonly bug?: string;
      readonly isStart: boolean;
    }
  /** Simulates a test of a Maelstrom node. */
  | ({ readonly kind: 'maelstrom' } & MaelstromTest)
  /** Drives a protocol through the steps of a model. */
  | { readonly kind: 'follow'; readonly trace: string; readonly mapping: string; readonly bug?: string }
  /** Runs one seed of one configuration of a study. */
  | (Measuring & { readonly kind: 'measure'; readonly seed: string })
  /** Runs several short seeds of one configuration of a study. */
  | (Measuring & { readonly kind: 'measure-seeds'; readonly seeds: readonly string[] })
  /** Runs one configuration of a study without its faults, to find the default thresholds of its outages. */
  | { readonly kind: 'thresholds'; readonly target: string; readonly settings: Settings; readonly seed: string }
  /** Checks that a student's file loads. */
  | { readonly kind: 'submission'; readonly file: string }
  /** Grades one submission in an isolated process. */
  | ({ readonly kind: 'grade' } & Assignment)
  /** Lists the mutants of a protocol, and the scenarios to test them with. */
  | { readonly kind: 'mutants'; readonly targets: readonly string[] }
  | {
      readonly kind: 'trials';
      readonly targets: readonly string[];
      /** The mutant's index, or -1 for the unmodified code. */
      readonly mutant: number;
      readonly trials: readonly MutantTrial[];
    };

/** The limits that a pool enforces on a job, apart from those on a single step. */
export interface JobBudget {
  /**
   * The heap limit does not cover `Buffer`s and typed arrays. A job is therefore also out of memory once the resident
   * memory has grown by this multiple of that limit.
   */
  readonly residentPerHeap: number;
  /** The CPU time in which a cancelled job must return its partial result. If it is 0, the thread is terminated. */
  readonly stoppingMs: number;
}

const USUAL_BUDGET: JobBudget = { residentPerHeap: 2, stoppingMs: 0 };
const STOPS_EARLY: JobBudget = { ...USUAL_BUDGET, stoppingMs: Infinity };
const BUDGETS: Partial<Record<Job['kind'], JobBudget>> = {
  seeds: STOPS_EARLY,
  trials: STOPS_EARLY,
  zoo: STOPS_EARLY,
  'generic-bug': STOPS_EARLY,
  'generic-control': STOPS_EARLY,
  // The checkers enforce `CheckFlags.memory` themselves.
  check: { residentPerHeap: Infinity, stoppingMs: 500 },
};

export function budgetOf({ kind }: Job): JobBudget {
  return BUDGETS[kind] ?? USUAL_BUDGET;
}

/** A configuration of a study, and the way in which its runs are measured. */
export interface Measuring {
  readonly target: string;
  readonly listedAs: 'scenario' | 'experiment';
  readonly settings: Settings;
  /** Jobs with the same value may share the scenario that one of them has loaded. */
  readonly attempt?: string;
  readonly timers: readonly TimerRule[];
  /** In microseconds. */
  readonly outageAfter?: number;
  readonly thresholds?: OutageThresholds;
  readonly context?: RunContext;
  readonly skipsSteady?: boolean;
}

/** One run of the `maelstrom` command. */
export interface MaelstromTest {
  readonly options: MaelstromOptions;
  readonly seed: string;
  /** The command line that repeats the run. */
  readonly reproduce: string;
  readonly log: LogFlags;
  readonly outputs: RunOutputs;
}

/** The options of `check`. */
export interface CheckFlags {
  readonly model?: string;
  readonly consistency?: string;
  readonly format: string;
  readonly independent?: boolean;
  readonly staleness?: StalenessBound;
  readonly settle?: Micros;
  readonly initial?: GivenValue;
  readonly nil?: 'absent' | 'unknown';
  readonly time?: number;
  readonly steps?: number;
  readonly memory?: number;
  readonly everyKey?: boolean;
  readonly certify?: boolean;
  readonly explain?: boolean;
  readonly history?: string;
  readonly html?: string;
  readonly svg?: string;
  readonly json?: boolean;
}

export interface JobResults {
  run: (RunReport & { readonly repro?: Repro }) | ExperimentRunReport;
  /** `searchFrom` is the repro with which a search should start. */
  replay: ReplayFacts & { readonly searchFrom?: Repro };
  'fix-plan': FixPlan;
  variation: VariationOutcome | null;
  seeds: readonly SeedOutcome[];
  'has-swarm': boolean;
  'outside-state': ModuleComparison;
  invariants: readonly DoubtedInvariant[];
  'load-trial': LoadTrial;
  'protocol-traits': ProtocolTraits;
  'replayed-service': ReplayedService;
  'test-quorums': TestedQuorums;
  'first-leader': number | null;
  'part-names': readonly string[];
  'program-files': readonly string[];
  repros: readonly ShrinkOutcome[];
  'write-out': WrittenOut;
  'key-steps': KeyFindings;
  chain: CausalChain;
  causes: ExaminedFailure[];
  'look-past': WayPast | null;
  event: PlacedEvent | null;
  /** The digest of the run, or null if the execution modes disagree. */
  confirm: string | null;
  counterexample: Confirmation;
  module: unknown;
  verify: VerifyReport & { readonly checks: readonly CheckTotal[] };
  check: FormattedHistoryCheck;
  'cap-cut': CutMeasurement;
  'cap-costs': CapCosts;
  'cap-scenario': CapReport;
  zoo: ZooFinding;
  /** The result behind the part, if there is one, and that of the bare protocol. Null if the job was cancelled. */
  'generic-bug': readonly TimeToFailure[] | null;
  'generic-control': ControlResult;
  /** The reason why the file cannot be graded, worded to be printed after the file name. Null if the file is valid. */
  submission: string | null;
  /** Null if the job was cancelled. */
  grade: Findings | null;
  script: ScriptReport;
  lesson: { readonly lesson: OwnLesson; readonly notes: readonly string[] };
  /** `at` is the number of events of the script. */
  'script-repro': { readonly repro: Repro; readonly at: number; readonly violated?: string | undefined };
  maelstrom: MaelstromReport & { readonly repro?: Repro };
  follow: FollowReport;
  measure: Measurements;
  'measure-seeds': Measurements[];
  /** Null if nothing is served without faults. */
  thresholds: OutageThresholds | null;
  mutants: MutantList;
  trials: readonly TrialOutcome[];
}

/** The result of a history check, formatted for output. */
export interface FormattedHistoryCheck {
  readonly verdict: CheckReport['verdict'];
  /** Human-readable text, or JSON with `--json`. */
  readonly text: string;
  readonly takenForPairs: boolean;
}

/** The result type of a {@link Job}. */
export type ResultOf<J extends Job> = JobResults[J['kind']];

/**
 * Indices into the memory shared with a worker. The main thread uses this memory to see which handler is running and to
 * cancel the job.
 */
export const SHARED = {
  /** The number of steps so far. */
  steps: 0,
  /**
   * The numeric key of the running handler. The value is 0 between steps, and `LOADING` while a scenario file loads.
   */
  handler: 1,
  /** The index of the current seed, if the job has several seeds. */
  seed: 2,
  /** Set to 1 to make the job return early with partial results. */
  stop: 3,
  /** The operating system's id for the worker thread, or 0 if unknown. */
  thread: 4,
  /** One more than the number of the latest step that has computed a password hash, or 0. */
  hashing: 5,
  /** The number of files that the loader of programs has read. */
  files: 6,
  /** The number of calls of a user's model, history function or session. They are no steps of a run. */
  checkCalls: 7,
  length: 8,
} as const;

export const LOADING = -1;
/** The keys of programs' steps are above this number, and the keys of other protocol code are below it. */
export const PROGRAM_KEYS = 1 << 24;

/** A message from a worker to the main thread. */
export type WorkerMessage =
  | { readonly type: 'announce'; readonly key: number; readonly handler: string }
  /** `done` is the fraction completed, from 0 to 1. `time` is the virtual time that a single run has reached. */
  | { readonly type: 'progress'; readonly done: number; readonly time?: Micros }
  /** The test that a program has begun. */
  | { readonly type: 'test'; readonly test: string }
  /** The run that a seed is about to make. */
  | { readonly type: 'planned'; readonly seedIndex: number; readonly run: PlannedRun }
  /** Output from protocol code. */
  | { readonly type: 'printed'; readonly text: string }
  /** A warning about protocol code. The pool prints each distinct warning once. */
  | { readonly type: 'warning'; readonly text: string }
  | { readonly type: 'secrets'; readonly settings: Settings }
  | { readonly type: 'reads'; readonly reads: FileReads }
  | { readonly type: 'result'; readonly result: unknown }
  | { readonly type: 'error'; readonly error: SerializedError };

/** An error, serialized for transfer between threads. */
export interface SerializedError {
  /** `late` means that asynchronous code started by a handler threw after the run had ended. */
  readonly kind: 'usage' | 'late' | 'internal';
  readonly code: string;
  readonly message: string;
  readonly hint?: string;
  readonly stack?: string;
}

/** Tells an idle thread that its scenarios' files have changed. */
export const FORGET_SCENARIOS = 'forget-scenarios';
