import type { Aftermath } from '../../engine/control/aftermath.js';
import type {
  Fault,
  Micros,
  NotChecked,
  ObservedEvent,
  RunResult,
  SimulationConfig,
  Violation,
} from '../../engine/index.js';
import type { Added } from './added.js';
import type { JudgedRun, RunEvidence, RunOptions } from './scenario-run.js';
import type { Scenario } from '../schema/scenario.js';
import type { CheckCoverage, RemovalResult } from './coverage.js';

/** Returns the checks of one kind that a scenario has. `checks.ts` lists the kinds. */
export type CheckKind = (scenario: Scenario) => readonly Check[];

/**
 * One thing that a scenario requires of every run, apart from the invariants, which the engine checks.
 *
 * Most checks have only `name`, `stage`, `judge` and `corruptions`. For example, `progress` judges a run by whether a
 * request succeeded after the faults. Its corruption is the same run with every request timed out, which `judge` must
 * reject, or the pass would mean nothing. Only `model: self`, which makes runs of its own, has the other members.
 */
export interface Check {
  /** The name in reports. Absent if `judge` examines nothing that the scenario asks for. */
  readonly name?: string | undefined;
  /**
   * Orders the violations of a run, of which the first names the failure. Those of the stage `service` are reported only
   * if there are no others.
   */
  readonly stage: 'history' | 'outcomes' | 'events' | 'service';
  judge(run: FinishedRun): CheckResult;
  /** Returns altered copies of a run that has passed, to show that the check can fail. Only a deferred check omits it, and tries its own corruptions. */
  corruptions?(run: FinishedRun, passed: CheckResult): Corruptions;
  /**
   * For a check that makes runs of its own. It is called while the nodes still exist, unless the caller has only a
   * result. The function that it returns is called after the run has released its real servers.
   */
  defer?(aftermath: Aftermath | undefined): DeferredCheck;
  /** Returns the engine's configuration for a run, with the changes that the check needs. */
  configure?(config: SimulationConfig): SimulationConfig;
  /** Present if the check chooses the operations and faults of each run, in place of the workload and the swarm. */
  readonly experiments?: Experiments | undefined;
  /** Present if the check compares every request, and so decides which faults and requests a campaign has tried. */
  readonly reach?: CheckReach;
}

/** The runs that a check chooses. `analysis/search/strategies/self-model/` adds what a campaign needs. */
export interface Experiments {
  /** Returns the run of a seed outside a campaign. */
  plainRun(seed: string): Added;
}

/** Corrections to the record of what a campaign has tried. */
export interface CheckReach {
  /** True if a fault only chooses an interleaving, and so does not count as a fault. */
  isInterleaving(fault: Fault): boolean;
  /** The requests that count as retried if a script sends them again after a fault. */
  readonly idempotent: readonly string[];
  /** The requests that are not sent, because they have never succeeded. */
  readonly neverSucceeded: readonly string[];
}

/** The test of a check that has passed. If the check fails it, a report lists the check as not checked. */
export interface Corruptions {
  /** Copies of a passing run that a broken system could have produced. `judge` must reject at least one. */
  readonly copies: Iterable<FinishedRun>;
  /** Explains why `judge` rejects none. */
  readonly unnoticed: () => Unnoticed;
  /** For each request that updates, copies that lack its effect. They show whether a lost `append` would be seen. */
  readonly removals?: Iterable<Omit<RemovalResult, 'isNoticed'> & { readonly copies: Iterable<FinishedRun> }>;
}

interface Unnoticed {
  /** The likely cause. */
  readonly reason: string;
  /** True if the run is evidently not meant for this check, as with a consistency level and a read-only workload. */
  readonly isIncidental?: boolean;
  /** Further copies. If `judge` rejects one, the check counts as performed, and only `gap` is listed as not checked. */
  readonly lesser?: { readonly copies: Iterable<FinishedRun>; readonly gap: NotChecked };
}

/** The second half of `Check.defer`. It returns the run with the check's violations and coverage added. */
export type DeferredCheck = (run: RunEvidence, config: SimulationConfig, options: RunOptions) => RunEvidence;

/** The facts about a run that checks examine. */
export interface FinishedRun {
  /** The scenario, with the size, options and length of this run. */
  readonly scenario: Scenario;
  /** The faults that were added to the scenario's own. */
  readonly addedFaults: readonly Fault[];
  readonly result: RunResult;
  /** The result as it was before the final reads. */
  readonly workload: RunResult;
  /** The marks and other events of the workload; undefined if they were not collected. */
  readonly events: readonly ObservedEvent[] | undefined;
  /** The start of the recovery period; Infinity if there is none. */
  readonly recoveryFrom: Micros;
  /** Returns that start for a property with a limit of its own. See `recoveryStart`. */
  readonly recoveryFromFor: (within: Micros | undefined) => Micros;
  /** True if the run finished, or was ended because the system had recovered. */
  readonly isComplete: boolean;
  /** True if replicas that disagree are a violation only after a quiet period. */
  readonly needsQuietPeriod: boolean;
  /** If set, the reason why liveness is not required in this run. */
  readonly livenessWaived: string | undefined;
  /** Whether to search for minimal counterexamples. */
  readonly evidence: boolean;
  /** True for a corrupted copy of the events. It tests a property as if the run had met its precondition. */
  readonly isCorrupted?: boolean;
}

/** The answer of `Check.judge`. */
export interface CheckResult {
  readonly violations: readonly Violation[];
  /** The check's own entry, followed by those of its limits. */
  readonly coverage: readonly CheckCoverage[];
  /** If set, the reason why the checker gave up. The run is then undecided, even in a campaign. */
  readonly unfinished?: string | undefined;
  /** True if the run contradicts the check without proving a violation, for example because it ends before a deadline. */
  readonly hasDoubt?: boolean;
  /** The check's contribution to the public result of the run. The lists of all checks are concatenated. */
  readonly details?: Partial<Pick<JudgedRun, 'judgement' | 'boundaries' | 'properties' | 'progress'>>;
}
