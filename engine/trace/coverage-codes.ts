/**
 * The kinds of entry in a list of checks that can bear on an outcome. Code reads these, and never an entry's wording. An
 * entry without a code is an ordinary check or a limit.
 */
export const COVERAGE_CODES = [
  'real-reading',
  'disabled-bug',
  'unknown-node',
  'unchanged-members',
  'unrequested-change',
  'no-effect',
  'written-fault',
  'unmeasured',
  'unseen-value',
  'claim',
  'request',
  'cut-off',
  'to-do',
  'no-check-needed',
] as const;

/** The kind of an entry under `not checked`. The page "The command" defines each code. */
export type CoverageCode = (typeof COVERAGE_CODES)[number];
