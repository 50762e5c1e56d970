/** A version of the planner. */
export type PlannerVersion = 1 | 2 | 3 | 4 | 5 | 6 | 7 | 8 | 9 | 10 | 11;

/** A version of the rules by which a run proceeds. Repros and traces record it, so that they replay by their own rules. */
export type RuntimeVersion = 1 | 2 | 3 | 4 | 5 | 6 | 7 | 8 | 9 | 10;

/** The default rules of a release. */
interface Release {
  readonly planner: PlannerVersion;
  readonly runtimeVersion: RuntimeVersion;
}

/**
 * All releases, oldest first. Every list of planners, runtimes and resumable versions is derived from this table, and
 * its last row has the defaults. The commits before 1.0.0 had the version 0.1.0, with the rules from 1 to 3.
 */
export const RELEASES = {
  '0.1.0': { planner: 3, runtimeVersion: 3 },
  '1.0.0': { planner: 4, runtimeVersion: 4 },
  '1.1.0': { planner: 5, runtimeVersion: 5 },
  '1.2.0': { planner: 6, runtimeVersion: 6 },
  '1.3.0': { planner: 7, runtimeVersion: 7 },
  '1.4.0': { planner: 8, runtimeVersion: 8 },
  '1.5.0': { planner: 9, runtimeVersion: 9 },
  '1.6.0': { planner: 10, runtimeVersion: 9 },
  '1.7.0': { planner: 11, runtimeVersion: 10 },
} as const satisfies Record<string, Release>;

export const LATEST_RELEASE: Release = Object.values(RELEASES).at(-1)!;

/** Returns all versions of the planner or of the runtime, in ascending order. */
export function versionsOf<Rules extends keyof Release>(rules: Rules): readonly Release[Rules][] {
  return Array.from({ length: LATEST_RELEASE[rules] }, (_, i) => (i + 1) as Release[Rules]);
}
