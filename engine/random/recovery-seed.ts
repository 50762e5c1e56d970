/**
 * The seed for the random choices made during the recovery period, after the faults have ended. Repro files call this
 * seed `recovery`, whereas the random numbers are drawn from the string `peace`.
 */
export const RECOVERY_SEED = { written: 'recovery', internal: 'peace' } as const;

/** Returns the seed that a `reseed` intervention stands for, whether it comes from a file or from code. */
export function internalSeed(seed: string): string {
  return seed === RECOVERY_SEED.written ? RECOVERY_SEED.internal : seed;
}
