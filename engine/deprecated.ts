/*
 * Names that `splitbrain` had when its inner parts were still exported. Programs that use them go on working; our own rooms import
 * such parts from their files.
 */

export { readEntry, readItem, readOnly } from './protocol/read-only.js';
export {
  /** @deprecated Handlers return `void`. */
  type Nothing,
} from './protocol/protocol.js';
export {
  /** @deprecated Use `ms(1)`. */
  US_PER_MS,
  /** @deprecated Use `seconds(1)`. */
  US_PER_SECOND,
  /** @deprecated `parseDuration` says whether it can read a text. */
  DURATION_UNITS,
} from './time.js';
export {
  /** @deprecated Throw an `Error` of your own. */
  assert,
  /** @deprecated The engine itself makes a finding of what a handler throws: see `RunResult.violations`. */
  asProtocolFault,
  /** @deprecated The engine itself makes a finding of it: see `RunResult.violations`. */
  isOutlived,
  /** @deprecated The engine itself makes a finding of it: see `RunResult.violations`. */
  OUTLIVED,
} from './errors.js';
export {
  /** @deprecated Protocols draw from `node.random`; `SimulationConfig.choices` records, replays and overrides choices. */
  Choices,
  /** @deprecated Protocols draw from `node.random`. */
  type Stream,
  /** @deprecated Use `node.random.integer`. */
  toInteger,
} from './random/choices.js';
export {
  /** @deprecated Distributions are data in a configuration, and the engine draws from them. */
  compileDistribution,
  /** @deprecated It is a `UsageError`. */
  DistributionError,
  /** @deprecated Distributions are data in a configuration, and the engine draws from them. */
  type Sampler,
} from './random/distribution.js';
export {
  /** @deprecated Use the type `FaultFamily`. */
  FAULT_FAMILIES,
  /** @deprecated A fault in a trace names its family: see `FaultNote`. */
  familyOf,
} from './faults/fault.js';
export {
  /** @deprecated Compare `RunResult.digest`. */
  Digest,
} from './kernel/digest.js';
export {
  /** @deprecated `writeTrace` writes it, and `readTrace` checks it. */
  TRACE_FORMAT,
  /** @deprecated `writeTrace` writes it, and `readTrace` checks it. */
  TRACE_VERSION,
} from './trace/record.js';
export {
  /** @deprecated A trace of level `states` has the `changes` of every event. */
  changesBetween,
  /** @deprecated Use `applyChanges`, which gives whole states. */
  valueAt,
} from './trace/changes.js';
