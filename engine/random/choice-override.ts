/** Selects the default choice, such as "not lost". */
export const DEFAULT = 'default';

/** A fixed value for one random choice: a number in [0, 1), or the default choice. */
export type ChoiceOverride = number | typeof DEFAULT;
