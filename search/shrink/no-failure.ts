import type { Outcome } from './outcome.js';

/** What comes of a repro that makes no sense. It stands here because the command needs it, and loads no engine. */
export const NO_FAILURE: Outcome = { cause: null, at: 0, isMissing: false, peaceFrom: 0, marks: [], events: 0 };
