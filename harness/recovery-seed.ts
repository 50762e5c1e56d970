// This file is separate from the repro schema, so that importing it does not load zod.

/**
 * The seed for the random choices made during the recovery period, after the faults have ended. Repro files call this
 * seed `recovery`, and older releases called it `peace`. The internal value is still `peace`, because a different seed
 * string would produce different random numbers.
 */
export const RECOVERY_SEED = { written: 'recovery', internal: 'peace' } as const;
