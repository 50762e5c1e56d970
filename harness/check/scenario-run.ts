import type { Judgement } from '../../checkers/index.js';
import type {
  ChoicesOptions,
  HostServices,
  Micros,
  NotChecked,
  Observer,
  RunResult,
  Simulation,
  TraceLevel,
  Violation,
} from '../../engine/index.js';
import type { BoundaryJudgement } from './boundaries.js';
import type { CheckCoverage } from './coverage.js';
import type { Progress } from '../liveness/progress.js';
import type { JudgedProperty } from './properties/properties.js';
import type { Stall } from '../liveness/stalls.js';
import type { OnlineFindings } from './watch.js';
import type { Scenario } from '../schema/scenario.js';
import { STUCK, warningKindOf, type Warning, type WarningKind } from '../wording/warning.js';
import type { Added } from './added.js';
import type { ExecutionMode } from '../../engine/config.js';

/** Options for one run of a scenario. */
export interface RunOptions extends Added {
  /** Determines all random choices. The same scenario and seed always give the same run. */
  readonly seed: string;
  /** A planted bug to enable, overriding the scenario's `bug`. */
  readonly bug?: string;
  /** Turns the planted bug off after the event with this number. Default: it stays on. */
  readonly bugUntil?: number;
  /** The execution mode. Both modes give the same run. */
  readonly executionMode?: ExecutionMode;
  /** How much of the run to record in `result.trace`. */
  readonly trace?: TraceLevel;
  /** Passed to the engine; see `SimulationConfig.compare`. */
  readonly compare?: boolean;
  /** Passed to the engine; see `SimulationConfig.recordsQuorum`. */
  readonly recordsQuorum?: boolean;
  /** Overrides for individual random choices. */
  readonly choices?: ChoicesOptions;
  /** Switches to another seed after the event with this number. */
  readonly fork?: { readonly afterEvent: number; readonly seed: string };
  /** Makes the run interactive, so it can be paused, modified and rewound. `openRun` sets this. */
  readonly live?: boolean;
  /** Passed to the engine; see `SimulationConfig.twins`. */
  readonly twins?: boolean;
  /** Services that the host environment provides to the engine. */
  readonly host?: HostServices;
  /** Receives marks, faults, node lifecycle events and client operations as they happen, even without a trace. */
  readonly observer?: Observer;
  /** Whether to search for a minimal counterexample if the history is inconsistent. Default: true. */
  readonly evidence?: boolean;
  /**
   * Stops the run at the first event that violates its consistency check or a property. Default: the scenario's
   * `check.online`, or false.
   */
  readonly online?: boolean;
  /**
   * If true, the run is `undecided` when it produced nothing for one of the scenario's checks to examine.
   *
   * The default is true, except for runs that add faults or interventions to the scenario or that follow a repro's
   * plan. Such changes can leave a check with nothing to examine even in a well-designed scenario. If no majority of
   * the nodes is reachable at the end of the run, the default is always true.
   */
  readonly requireChecks?: boolean | undefined;
  /**
   * If true, a check that passes counts as performed only if it also rejects a corrupted copy of the run, such as one
   * without its writes. The default is true, unless the run has interventions, adds to the scenario or follows a repro's
   * plan. In the last two cases, `requireChecks: true` enables it, and `requireChecks: false` disables it in any run.
   */
  readonly corruptions?: boolean;
  /**
   * Ends the run early, as soon as a few operations that began after this time have succeeded and every subject is
   * served. No fault may be active after this time unless it is permanent. The checks that need a complete run are then
   * reported as not checked.
   */
  readonly endOnRecoveryFrom?: Micros;
  /**
   * The requests that are refused even without faults. The early end accepts a refusal of these as an answer.
   *
   * @internal
   */
  readonly usualRefusals?: readonly string[];
  /** If false, the run looks for no warnings, ignores `strict`, and is continued only for `failsIfStuck`. Default: true. */
  readonly warnings?: boolean;
  /** A kind of warning that is a violation in this run, whatever `warnings` and `strict` say. */
  readonly sought?: WarningKind | undefined;
  /**
   * If true, a kind of request, a key or a replica that is stuck violates the property `progress/stuck`. The run is
   * continued to find that out, whatever `warnings` says. Default: true if the run looks for warnings, unless the
   * scenario expects another violation.
   */
  readonly failsIfStuck?: boolean;
  /**
   * Selects the violations that do not fail the run, unless it has another one too.
   *
   * @internal
   */
  readonly waives?: (violation: Violation, run: JudgedRun) => boolean;
  /**
   * Follows a subject only until it counts as stuck, and looks for no endless messages. The run that is reported uses
   * the whole budget.
   *
   * @internal
   */
  readonly continuesBriefly?: boolean;
  /**
   * Lets a campaign skip or shorten the continuation of a run that has passed.
   *
   * @internal
   */
  readonly shortcuts?: ContinuationShortcuts;
  /**
   * Receives the simulation before it runs, so that `observer` can look at its nodes.
   *
   * @internal
   */
  readonly onSimulation?: (simulation: Simulation) => void;
}

/**
 * The knowledge with which a campaign avoids continuations that would show nothing new.
 *
 * @internal
 */
export interface ContinuationShortcuts {
  /** True if another run will replace this one, so that its warnings are not needed. */
  isSuperseded(run: JudgedRun): boolean;
  /**
   * True if a symptom of `SteadyContinuation` outlasts whole continuations in this scenario. It may make sample runs, which
   * programs allow only between two runs.
   */
  isLasting(symptom: string): boolean;
  /** False if `isLasting` is already known to be false. It makes no runs. */
  mayBeLasting(symptom: string): boolean;
  /** True for a run that is repeated only as a sample, so that its hangs need no source lines. */
  readonly isSample?: boolean;
}

/** The result of a run or a search. `undecided` means that a budget ran out or that a required check had no input. */
export type RunVerdict = 'ok' | 'violation' | 'undecided';

/** A finished run of a scenario, with the results of its checks. */
export interface ScenarioRun {
  readonly scenario: Scenario;
  readonly seed: string;
  readonly bug: string | undefined;
  readonly added: Added;
  /**
   * The result that `splitbrain run` gives: `ok` for ✓, `violation` for ✗ and `undecided` for ?. Unlike `verdict`, it
   * heeds the scenario's `expects`, and is `undecided` if a written fault never took effect.
   */
  readonly outcome: RunVerdict;
  /** The main reason for an `undecided` outcome; null for other outcomes. */
  readonly whyUndecided: string | null;
  /** The result of the checks alone. */
  readonly verdict: RunVerdict;
  /** True if the verdict matches the scenario's `expects`. */
  readonly expected: boolean;
  readonly violations: readonly Violation[];
  /** The reason for an `undecided` verdict; null for other verdicts. */
  readonly undecided: string | null;
  /** With `model: self`, the kind of the run's finding, such as `corrupted state`, and its requests unless it is accepted. */
  readonly finding?: { readonly kind: string; readonly isAccepted: boolean; readonly requests: readonly string[] };
  /** Everything that went wrong without a fault to excuse it, unless `strict` has made it a violation. */
  readonly warnings: readonly Warning[];
  /** The requests, keys, replicas and parts that did not recover, with the likely cause first. Each is also a warning. */
  readonly stalls: readonly Stall[];
  /**
   * In a run with `shortcuts`, the number of cases of each symptom of `SteadyContinuation` that have outlasted the
   * continuation. It is 0 if any case has ended.
   *
   * @internal
   */
  readonly symptoms?: ReadonlyMap<string, number>;
  /**
   * The run that asked more than the scenario claims, if it caused one of this run's warnings. If a node stayed down,
   * `claim` has the settings under which it fails.
   *
   * @internal
   */
  readonly trial?: {
    readonly warning: Warning;
    readonly claim?: Readonly<Record<string, string>>;
    readonly run: ScenarioRun;
  };
  /** @internal For the run of a milder plan, the limits that its excuses have added to `coverage`. */
  readonly excuses?: readonly NotChecked[];
  /** @internal See `Liveness.traffic`. */
  readonly stallTraffic?: readonly string[];
  /** Every check that the protocol or the scenario defines. Each check that was not performed comes with a reason. */
  readonly coverage: readonly CheckCoverage[];
  /** The result of checking the client history; null if the scenario has no `check` or the history is empty. */
  readonly judgement: Judgement | null;
  /** In a composed system, the result of each part's own `check`, for each of its copies. */
  readonly boundaries?: readonly BoundaryJudgement[];
  /** The results of the scenario's `properties`. */
  readonly properties: readonly JudgedProperty[];
  /** The result of the `progress` check; null if the scenario has no `progress` requirement. */
  readonly progress: Progress | null;
  /** The results of the checks made during the run; null if the run was not `online`. */
  readonly online: OnlineFindings | null;
  /** The engine's result, with the history, trace, digest and statistics. */
  readonly result: RunResult;
}

/** All that is known about a run. It has no verdict: `decide` adds that. */
export interface RunEvidence extends Omit<ScenarioRun, 'outcome' | 'whyUndecided' | 'verdict' | 'expected'> {
  /** The findings of the continuation that fail the run, if its checks have passed. */
  readonly defects?: readonly Violation[];
}

/** A run whose checks are done, but whose operations have not been accounted for. */
export type JudgedRun = Omit<RunEvidence, 'warnings'>;

export function violates({ violations }: Pick<ScenarioRun, 'violations'>, property: string): boolean {
  return violations.some((violation) => violation.property === property);
}

/** Returns the options under which a run can violate a property that is otherwise only a warning. */
export function optionsToShow(property: string | undefined): Pick<RunOptions, 'sought' | 'failsIfStuck'> {
  return property === STUCK ? { failsIfStuck: true } : { sought: warningKindOf(property) };
}
