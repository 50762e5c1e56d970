/** The kinds of finding, from the most harmful to the least. */
export const FINDING_KINDS = [
  'corrupted state',
  'background race',
  'half-finished request',
  'no recovery',
  'deadlock',
  'wrong reply',
  'error',
  'side effect',
  'minor difference',
] as const;

/** The results of experiments, in the order in which they decide a cell of the request matrix. */
export const CELL_STATUSES = ['violation', 'warning', 'undecided', 'accepted', 'ok', 'not compared'] as const;
