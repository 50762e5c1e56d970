/*
 * Names that `splitbrain/fuzz` had when its inner parts were still exported. Programs that use them go on working; our own rooms import
 * such parts from their files.
 */

export {
  /** @deprecated `CampaignState` has the faults of a campaign. */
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
