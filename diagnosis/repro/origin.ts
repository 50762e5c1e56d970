import type { Repro } from './repro.js';

/** The search that found a repro's failure. It does not affect the repro's run. */
export interface ReproOrigin {
  /** The seed of the campaign. Shrinking may give the repro's own run another seed. */
  readonly seed: string;
  /** The search strategy of that seed. */
  readonly strategy?: string;
  /** The number of seeds that the campaign had run, including this one. */
  readonly runs?: number;
  /** Set if the run is this variation of an earlier repro, so that the seed does not repeat it. */
  readonly variation?: number;
}

/** The shrinker derives seeds such as `7/1` from the seed `7`, and `7/1/4` if it shrinks that repro again. */
const SHRINKER_SUFFIX = /(?<=.)(?:\/\d+)+$/;

/** Returns a repro's origin. If the repro records none, only the seed is known. */
export function originOf({ origin, seed, plan }: Pick<Repro, 'origin' | 'seed' | 'plan'>): ReproOrigin {
  return origin ?? { seed: plan === undefined ? seed : seed.replace(SHRINKER_SUFFIX, '') };
}

/** Names a run in a report. A seed is named only if it repeats the failure. */
export function originText(origin: { readonly seed: string; readonly variation?: number | undefined }): string {
  return origin.variation === undefined ? `seed ${origin.seed}` : `variation ${origin.variation}`;
}
