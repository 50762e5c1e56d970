import type { RecordedViolation, RunResult } from '../../../engine/index.js';
import type {
  Attempt,
  CheckCoverage,
  ScenarioRun,
  Settings,
  RunOptions,
  Scenario,
  SwarmPlan,
} from '../../../harness/search-entry.js';
import type { FaultOutcome } from '../fuzz/fault-tally.js';
import type { RequestMatrix } from '../fuzz/request-matrix.js';

/** A run that a strategy asks for. `judgeProposals` makes it, and decides what it means. */
export type Proposal = PlanProposal | SteeredProposal;

export interface PlanProposal {
  readonly plan: SwarmPlan;
  /**
   * The checks that the plan leaves time for. Default: `all`.
   *
   * - `service`: all checks, but with so many faults that they would excuse nearly every warning.
   * - `safety`: the run has no time to recover, so a lack of service means nothing.
   * - `history`: only the check of the history, because other checks may expect the time that the plan removes.
   * - `none`: the strategy only wants to see the run's events.
   */
  readonly checks?: 'all' | 'service' | 'safety' | 'history' | 'none';
  /** Set for a run that does not count towards the seed's totals, unless it fails or raises a question. */
  readonly isExtra?: true;
  /** With `safety`, returns the same faults with time to recover. A corrected system passes that plan in full. */
  readonly withRecovery?: () => SwarmPlan;
}

/** A run that a strategy has decided step by step, and in which it has seen a violation or a broken rule. */
export interface SteeredProposal {
  readonly checks: 'steered';
  /** The scenario and the options with which an ordinary run takes the same steps. */
  readonly scenario: Scenario;
  readonly options: RunOptions;
  /** The totals of the seed's steered runs so far. */
  readonly totals: SeedTotals;
  readonly seen?: {
    readonly violation: RecordedViolation;
    /** Steers the same run again. */
    readonly recurs: () => boolean;
  };
}

/** A seed's contribution to the totals of its campaign. */
export interface SeedTotals extends Pick<RunResult, 'events' | 'digest' | 'marks'> {
  readonly faults: FaultOutcome;
}

/** The runs that represent a seed: one run, the sum of several, or a sum with its worst run. */
export interface SeedResult {
  readonly attempt?: Attempt | undefined;
  /** No follow-up comes after a sum. */
  readonly sum?: RunSum | undefined;
}

/** The sum of a seed's short or steered runs, none of which shows all that the seed has covered. */
export interface RunSum {
  readonly coverage: readonly CheckCoverage[];
  /** If a run represents the seed, only the faults of these totals count. */
  readonly totals?: SeedTotals;
  /** A passing run whose warnings the seed reports. */
  readonly warned?: ScenarioRun | undefined;
  /** Returns the seed's part of the request matrix, whose repros record the settings. */
  readonly matrix?: (settings: Settings) => RequestMatrix;
}
