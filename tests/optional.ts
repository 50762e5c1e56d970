import type { TestOptions } from 'vitest';

declare module 'vitest' {
  interface TaskMeta {
    needs?: string;
  }
}

/** Returns the options of a test or suite that CI may skip. `.ci/run` prints the need, and fails on any other skip. */
export function optional(needs: string, isAvailable: boolean): TestOptions {
  return { skip: !isAvailable, meta: { needs } };
}

const IS_DEFAULT_TIER = process.env['SPLITBRAIN_TEST_MODE'] === 'default-tier';

/** The options of a test or suite that only `.ci/run all` runs in CI. A whole file goes into tests/subjects.ts instead. */
export const NIGHTLY: TestOptions = IS_DEFAULT_TIER ? optional('`.ci/run all`', false) : {};

/** Returns `reduced` in the default tier of CI, and `full` in every other run. Use it for the size of a sweep. */
export function byTier<T>(reduced: T, full: T): T {
  return IS_DEFAULT_TIER ? reduced : full;
}

/**
 * Returns all cases, except in the default tier of CI, which gets at least one. For example, `{ every: 3, from: 1 }`
 * leaves it the cases with the indexes 1, 4, 7 and so on.
 */
export function sampled<T>(cases: readonly T[], { every, from = 0 }: { every: number; from?: number }): readonly T[] {
  const first = from % Math.min(every, cases.length);
  const sample = cases.filter((_, index) => index % every === first);
  return byTier(sample, cases);
}
