// This file is separate from the repro schema, so that importing it does not load zod.

/**
 * The seed from which random choices are drawn during a recovery period. Repro files spell it `recovery` (`peace` in
 * older releases). Internally it is still `peace`, because changing the seed would change the random numbers.
 */
export const RECOVERY_SEED = { written: 'recovery', internal: 'peace' } as const;
