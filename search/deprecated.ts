/*
 * Internal names that earlier versions of `splitbrain/fuzz` exported. They are kept for compatibility; code in this
 * repository imports them from their own files.
 */

export {
  /** @deprecated Use `CampaignState.faults`. */
  NO_FAULTS,
} from './fuzz/fault-tally.js';
export {
  /** @deprecated Use `fuzzSeed`. */
  runSwarm,
} from './fuzz/fuzz-seed.js';
export {
  /** @deprecated Use `makeRepro`. */
  reproOf,
} from './repro/repro.js';
export {
  /** @deprecated Use `ShrinkOutcome`. */
  type ShrinkOutcome as Outcome,
} from './shrink/outcome.js';
