/**
 * Selects the default choice, such as "not lost". Files and input say `default`, and parsed repros have this value.
 */
export const DEFAULT = 'dull';

/** A fixed value for one random choice: a number in [0, 1), or the default choice. */
export type ChoiceOverride = number | typeof DEFAULT;

export function isDefault(value: unknown): value is 'default' | typeof DEFAULT {
  return value === 'default' || value === DEFAULT;
}
