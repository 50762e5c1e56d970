import type { HostServices, NotChecked } from '../../../engine/index.js';
import type {
  Added,
  Attempt,
  ReachRecord,
  RunPlan,
  Scenario,
  ScenarioRun,
  SwarmPlan,
} from '../../../harness/search-entry.js';
import type { Proposal, SeedResult } from './proposal.js';
import type { ViolationLog } from '../fuzz/ledger-entry.js';

/**
 * A way to search for a failure. It turns a seed into explicit plans, which `judgeProposals` runs and judges.
 *
 * A plan may depend on the scenario, the code, the seed, profiling runs with fixed seeds, and earlier runs of the
 * same seed.
 * It must not depend on other seeds or on real time, or shards and resumed campaigns would differ from a local campaign.
 */
export interface Strategy {
  /** The name in `swarm.strategies` and in reports. */
  readonly name: string;
  /** Present if the plan follows from the scenario and the seed alone, so that it need not be stored. */
  readonly plan?: (scenario: Scenario, seed: string) => SwarmPlan;
  /**
   * Returns the strategy's number of seeds in each round of the default portfolio, as a small integer. With 0, it gets
   * seeds only if `swarm.strategies` names it. A strategy without a weight is a follow-up: it has no seeds of its own,
   * and is called after every search that passed.
   */
  weight?(scenario: Scenario): number;
  /** Returns the reason why the strategy has nothing to try in a scenario, if that is certain without a run. */
  obstacle?(scenario: Scenario): string | undefined;
  /**
   * Yields the runs of a seed, and receives each one that has not decided the seed. A strategy that steers its own runs
   * returns their sum. If a strategy has nothing to try, the seed gets the plan of `dense`.
   */
  propose(context: SearchContext): Proposals;
  /** Lists what the runs of a seed that has passed could not show. */
  limits?(context: SearchContext): readonly NotChecked[];
}

export type Proposals = Generator<Proposal, SeedResult | void, Attempt>;

export interface SearchContext {
  readonly scenario: Scenario;
  readonly seed: string;
  /** Counts the seeds of this strategy from 0, so that a sweep can map consecutive seeds to consecutive points. */
  readonly turn: number;
  /** The planted bug. It is part of the code, so a cache of profiling runs needs it in its key. */
  readonly bug: string | undefined;
  readonly host: HostServices;
  /** The seed's reach. A strategy adds the runs that it steers. */
  readonly reach: ReachRecord;
  /** Has the violations of all the seed's runs. */
  readonly ledger: ViolationLog;
  /** For a follow-up, the attempt that passed. */
  readonly passed?: Attempt;
  /** Runs a plan with a fixed seed, and returns the run with its events. */
  readonly probe: (plan: SwarmPlan, hooks?: HostServices) => ScenarioRun;
  /**
   * Declares that the seed's runs are decided step by step. Announcing each step is slow, so the function that does so
   * is returned only when the seed is repeated after it has lost its worker.
   */
  readonly startSteering: () => ((run: PlannedRun) => void) | undefined;
}

/** A run that is about to happen. It becomes the repro if a handler never returns. */
export interface PlannedRun extends Added {
  readonly seed: string;
  readonly plan?: RunPlan;
  /** True if the run has further steps, which were not announced. */
  readonly isPartial?: true;
}
