/**
 * The seed for the random choices made during the recovery period, after the faults have ended. Repro files call this
 * seed `recovery`, and older releases called it `peace`. The internal value is still `peace`, because a different seed
 * string would produce different random numbers.
 */
export const RECOVERY_SEED = { written: 'recovery', internal: 'peace' } as const;

/** Returns the seed that a `reseed` intervention stands for, whether it comes from a file or from code. */
export function internalSeed(seed: string): string {
  return seed === RECOVERY_SEED.written ? RECOVERY_SEED.internal : seed;
}
