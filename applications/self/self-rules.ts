import { defineRules } from '../../engine/programs/runtime-version.js';

/** The versioned rules of `model: self`. */
export const selfRules = defineRules({
  /** `model: self` judges the requests that follow a recovery, races between background jobs, and bursts. */
  laterWorkIsJudged: 5,
  /** `model: self` finds the fields that hold numbers from a sequence by experiment, and not only by their names. */
  tracedSequences: 5,
  /** For `model: self`, two deletions that both succeed are a minor difference. Otherwise, they are a wrong reply. */
  minorDoubleDeletions: 5,
  /** `model: self` knows logouts, so two that both succeed are a minor difference. Otherwise, they are a wrong reply. */
  knownLogouts: 6,
  /** `model: self` never takes a request with status 201 for a deletion. Otherwise, a double booking can pass as one. */
  knownCreations: 6,
});

export type SelfRules = ReturnType<typeof selfRules>;
