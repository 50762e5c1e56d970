import { compareText } from '../../checkers/values.js';

/** The sets in which a run records what it did. `gaps.ts` describes the difference in each of them. */
export const REACH_DIMENSIONS = [
  'compared',
  'sent',
  'succeeded',
  'succeededAfterFault',
  'failed',
  'retried',
  'faults',
  'interleavings',
  'temporaryFaults',
  'permanentFaults',
  'restarted',
  'powerFailures',
  'effects',
  'repeatedEffects',
  'transactions',
  'logMarks',
  'setAside',
  'assumptions',
  'recoveryMarks',
  'secondExecutions',
  // The `setting` of each claim. A claim that `--set` has ruled out is only among the possible `ruledOutClaims`.
  'claims',
  'ruledOutClaims',
  // These describe only the scenario, and select the words of a short report.
  'targetPolicy',
  'excludedFaults',
  'guarantees',
  'uniqueValues',
  'withoutMessages',
] as const;
export type ReachDimension = (typeof REACH_DIMENSIONS)[number];

/** The quantities of which a run records the maximum. */
export const SCALE_METRICS = ['servers', 'answeringServers', 'clients', 'overlappingRequests', 'keys'] as const;
export type ScaleMetric = (typeof SCALE_METRICS)[number];

/** Sorted names for each dimension. An empty dimension is left out. */
export type ReachSets = { readonly [Dimension in ReachDimension]?: readonly string[] };

/** The requests and faults that a scenario allows, and those that some runs have tried. */
export interface Reach {
  /** The number of seeds that have contributed. */
  readonly runs: number;
  readonly possible: ReachSets;
  readonly done: ReachSets;
  /** The maximum in one run. A metric is absent if it does not apply, such as `keys` for requests without a key. */
  readonly scale: { readonly [Metric in ScaleMetric]?: number };
  /** True if the scenario is built in, so that a gap comes without advice to edit it. */
  readonly isBuiltIn?: boolean | undefined;
}

/** Adds the reach of two sets of runs. The sum does not depend on their order, so shards equal a local campaign. */
export function addedReach(one: Reach | undefined, other: Reach): Reach {
  if (one === undefined) return other;
  const scale: Partial<Record<ScaleMetric, number>> = {};
  for (const metric of SCALE_METRICS) {
    const most = Math.max(one.scale[metric] ?? -1, other.scale[metric] ?? -1);
    if (most >= 0) scale[metric] = most;
  }
  return {
    runs: one.runs + other.runs,
    possible: unitedSets(one.possible, other.possible),
    done: unitedSets(one.done, other.done),
    scale,
    ...((one.isBuiltIn === true || other.isBuiltIn === true) && { isBuiltIn: true }),
  };
}

/** Builds sets in the form that reports and campaign files use. */
export function reachSets(namesIn: (dimension: ReachDimension) => Iterable<string>): ReachSets {
  const sets: Partial<Record<ReachDimension, string[]>> = {};
  for (const dimension of REACH_DIMENSIONS) {
    const names = [...new Set(namesIn(dimension))];
    if (names.length > 0) sets[dimension] = names.sort(compareText);
  }
  return sets;
}

function unitedSets(one: ReachSets, other: ReachSets): ReachSets {
  // After the first few seeds, a seed hardly ever adds a name.
  const isKnown = (dimension: ReachDimension): boolean =>
    other[dimension]?.every((name) => one[dimension]?.includes(name)) ?? true;
  if (REACH_DIMENSIONS.every(isKnown)) return one;
  return reachSets((dimension) => [...(one[dimension] ?? []), ...(other[dimension] ?? [])]);
}
