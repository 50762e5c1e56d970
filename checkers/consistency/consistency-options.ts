import type { Micros } from '../../engine/time.js';
import type { Budget } from '../budget.js';
import type { ConsistencyLevel } from './levels.js';
import type { StalenessBound } from './registers/staleness.js';

/** The options that determine when all reads must agree. */
export type Settling = Pick<ConsistencyOptions, 'settleUs' | 'quietSinceUs'>;

/** Returns the time from which every read must reflect an update that took effect at `landedAt`. */
export function settledAt(landedAt: Micros, { settleUs = 0, quietSinceUs = 0 }: Settling): Micros {
  return Math.max(landedAt, quietSinceUs) + settleUs;
}

/** The options of `consistency`. */
export interface ConsistencyOptions {
  /** The levels to check. Defaults to `CONSISTENCY_LEVELS`. */
  readonly levels?: readonly ConsistencyLevel[];
  /**
   * The budget for each level. Every level gets the full budget, so its verdict does not depend on which other levels
   * are checked.
   */
  readonly budget?: Partial<Budget>;
  /** The bound for `bounded-staleness`. Without a bound, staleness is only measured. */
  readonly staleness?: StalenessBound;
  /**
   * For the `eventual` level: how long replicas have to converge after a key's last write, in microseconds. After that,
   * all reads of the key must agree. If omitted, only the clients' last reads must agree.
   */
  readonly settleUs?: Micros;
  /**
   * Used with `settleUs`: the earliest time at which replicas can be expected to learn of a write, for example the end
   * of a partition.
   */
  readonly quietSinceUs?: Micros;
  /** Whether to search for a minimal sub-history that demonstrates each violation. Defaults to true. */
  readonly evidence?: boolean;
  /** Polled every few thousand steps. Return true to cancel the check. */
  readonly shouldStop?: () => boolean;
}
