import type { RecordedViolation, RunResult } from '../../../engine/index.js';
import type { RunOptions, Scenario, SwarmPlan } from '../../../harness/search-entry.js';
import type { FaultOutcome } from '../fuzz/fault-tally.js';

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
