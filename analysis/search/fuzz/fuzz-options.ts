import type { HostServices } from '../../../engine/index.js';
import type { Settings } from '../../../harness/search-entry.js';
import type { Repro } from '../../diagnosis/repro/repro.js';
import type { SeedAssignment } from '../strategies/portfolio.js';
import type { PlannedRun } from '../strategies/strategy.js';
import type { HungRun } from './hung-runs.js';

/** Options for `fuzzSeed`. */
export interface FuzzOptions {
  /** The name of a planted bug to enable. */
  readonly bug?: string;
  /**
   * The `--set` overrides that were already applied to the scenario. They are recorded in the repro and are not applied
   * again.
   */
  readonly settings: Settings;
  readonly host?: HostServices;
  /** Runs the seed in both execution modes, and reports any difference as a failure. */
  readonly both?: boolean;
  /** If false, a run that passes is not examined for warnings, which can take longer than the run. Default: true. */
  readonly warnings?: boolean;
  /** A repro of an earlier failure of this seed. It runs first, because an edit can change the plan of a seed. */
  readonly stored?: Repro | undefined;
  /**
   * Called before each run whose plan depends on the code, so that the plan is known even if a handler never returns.
   *
   * @internal
   */
  readonly onRun?: (run: PlannedRun) => void;
  /**
   * Calls `onRun` before each step of a run that is decided step by step.
   *
   * @internal
   */
  readonly announcesSteps?: boolean | undefined;
  /**
   * The runs of this seed that are known to hang, and that are therefore not made again.
   *
   * @internal
   */
  readonly hung?: readonly HungRun[] | undefined;
  /**
   * Replaces the strategy that the portfolio gives the seed, so that two portfolios can be compared on the same runs.
   *
   * @internal
   */
  readonly assignment?: SeedAssignment;
}
