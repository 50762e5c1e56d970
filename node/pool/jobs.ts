import type { StalenessBound } from '../../checkers/index.js';
import type { Micros, Value } from '../../engine/index.js';
import type { CausalChain, Outcome, PlacedEvent, Repro, SeedOutcome, WrittenOut } from '../../search/index.js';
import type { ZooFinding } from '../../search/fuzz/zoo.js';
import type { CapReport, Settings } from '../../scenarios/index.js';
import type { FollowReport } from '../../report/json/follow-report.js';
import type { MutantList } from '../../search/mutate/mutant.js';
import type { Trial, TrialOutcome } from '../../search/mutate/trial.js';
import type {
  CheckReport,
  ExperimentRunReport,
  ReplayReport,
  RunReport,
  VerifyReport,
} from '../../report/json/reports.js';
import type { ScriptReport } from '../../report/json/script-report.js';

/** A history value in a wrapper, so that `null` differs from an absent option. */
export interface GivenValue {
  readonly value: Value;
}

/** A task for a worker thread. The task and its result are plain data. */
export type Job =
  | {
      readonly kind: 'run';
      readonly target: string;
      /** The text of the scenario, where `target` is standard input. */
      readonly source?: string;
      readonly settings: Settings;
      readonly seed: string;
      readonly bug?: string;
      readonly speed?: 'direct' | 'recorded';
      /** End the run as soon as its history or a property is refuted. */
      readonly online?: boolean;
      /** Tell where the slowest requests spent their time. */
      readonly slowest?: boolean;
      /** Add a repro to the result if the run has a violation that the scenario does not expect. */
      readonly withRepro?: boolean;
      readonly traceFile?: string;
      readonly traceLevel?: 'events' | 'states';
      readonly historyFile?: string;
      readonly evidenceFile?: string;
      readonly htmlFile?: string;
      readonly colour: boolean;
      readonly columns: number;
    }
  | {
      readonly kind: 'replay';
      readonly file: string;
      /** The text, in pieces, where `file` is standard input. */
      readonly source?: readonly string[];
      readonly htmlFile?: string;
      readonly traceFile?: string;
      /** Default: `events`. */
      readonly traceLevel?: 'events' | 'states';
      readonly historyFile?: string;
      readonly colour: boolean;
      readonly columns: number;
    }
  | {
      readonly kind: 'seeds';
      readonly target: string;
      readonly settings: Settings;
      readonly bug?: string;
      readonly seeds: readonly string[];
      /** With the swarm that each seed draws, or just the scenario. */
      readonly swarm: boolean;
      /** End each run as soon as its history or a property is refuted; with a swarm this is always so. */
      readonly online?: boolean;
    }
  | { readonly kind: 'repros'; readonly repros: readonly Repro[] }
  | { readonly kind: 'write-out'; readonly repro: Repro }
  | { readonly kind: 'chain'; readonly repro: Repro }
  /** Tells one event of a repro's run. */
  | { readonly kind: 'event'; readonly repro: Repro; readonly event: number }
  /** Runs a repro at both speeds. */
  | { readonly kind: 'confirm'; readonly repro: Repro }
  | {
      readonly kind: 'verify';
      readonly target: string;
      readonly source?: string;
      readonly settings: Settings;
      readonly bug?: string;
      readonly seed: string;
    }
  | {
      readonly kind: 'check';
      readonly file: string;
      /** The text, in pieces, where `file` is standard input. */
      readonly source?: readonly string[];
      readonly flags: CheckFlags;
      readonly colour: boolean;
      readonly columns: number;
    }
  | {
      readonly kind: 'cap';
      /** Index of the store in `capStores`. */
      readonly store: number;
      readonly seeds: readonly string[];
    }
  | {
      readonly kind: 'zoo';
      readonly protocol: string;
      /** Null: the protocol as it is. */
      readonly bug: string | null;
      /** The seeds of each. */
      readonly campaigns: readonly (readonly string[])[];
      readonly shrinkRuns: number;
    }
  | { readonly kind: 'script'; readonly file: string; readonly traceFile?: string; readonly htmlFile?: string }
  /** Drives a protocol through the steps of a model. */
  | { readonly kind: 'follow'; readonly trace: string; readonly mapping: string; readonly bug?: string }
  /** Loads a student's file. */
  | { readonly kind: 'submission'; readonly file: string }
  /** Lists what `mutate` alters, and the scenarios that it runs. */
  | { readonly kind: 'mutants'; readonly targets: readonly string[] }
  | {
      readonly kind: 'trials';
      readonly targets: readonly string[];
      /** Its number in the list; -1 for the code as it is. */
      readonly mutant: number;
      readonly trials: readonly Trial[];
    };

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
  replay: ReplayReport;
  seeds: readonly SeedOutcome[];
  repros: readonly Outcome[];
  'write-out': WrittenOut;
  chain: CausalChain;
  event: PlacedEvent | null;
  /** The digest of the run; null where the speeds differ. */
  confirm: string | null;
  verify: VerifyReport;
  check: CheckedHistory;
  cap: CapReport;
  zoo: ZooFinding;
  /** Why it cannot be judged, in words that follow its name; null if it can. */
  submission: string | null;
  script: ScriptReport;
  follow: FollowReport;
  mutants: MutantList;
  trials: readonly TrialOutcome[];
}

/** The outcome of a check, ready to be shown. */
export interface CheckedHistory {
  readonly verdict: CheckReport['verdict'];
  /** For people, or one JSON value where `--json` asks for it. */
  readonly text: string;
  readonly takenForPairs: boolean;
}

export type ResultOf<J extends Job> = JobResults[J['kind']];

/** Places in the memory that the main thread shares with a worker: the main thread sees the handler that runs, and can ask to stop. */
export const SHARED = {
  /** Counts steps. */
  steps: 0,
  /** A key of the handler that runs; 0 between steps, `LOADING` while a scenario's own code is loaded. */
  handler: 1,
  /** Index of the seed that runs, in a job of several. */
  seed: 2,
  /** 1 asks a job of several seeds, or the check of a history, to end early with the results that it has. */
  stop: 3,
  /** The number that the operating system gave the worker's thread, where it is known. */
  thread: 4,
  length: 5,
} as const;

export const LOADING = -1;

/** A message from a worker to the main thread. */
export type WorkerMessage =
  | { readonly type: 'announce'; readonly key: number; readonly handler: string }
  /** A part of the whole, from 0 to 1; and of one run, the virtual time that it has reached. */
  | { readonly type: 'progress'; readonly done: number; readonly time?: Micros }
  /** Protocol code has printed something. */
  | { readonly type: 'printed'; readonly text: string }
  | { readonly type: 'result'; readonly result: unknown }
  | { readonly type: 'error'; readonly error: CarriedError };

/** An error on its way between threads. */
export interface CarriedError {
  /** `late`: code that a handler had left behind went on when the run was over. */
  readonly kind: 'usage' | 'late' | 'internal';
  readonly code: string;
  readonly message: string;
  readonly hint?: string;
  readonly stack?: string;
}
