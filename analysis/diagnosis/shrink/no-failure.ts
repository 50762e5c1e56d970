import type { ShrinkOutcome } from './outcome.js';

/**
 * The outcome used for an invalid repro. This constant has its own file so that the CLI can import it without loading
 * the engine.
 */
export const NO_FAILURE: ShrinkOutcome = {
  cause: null,
  at: 0,
  isLiveness: false,
  recoveryStart: 0,
  marks: [],
  events: 0,
};
