import type { Plain } from '../protocol/shape.js';

/** The marks that `splitbrain.applied` and `splitbrain.installedSnapshot` record. */
export const APPLIED_MARK = 'applied';
export const SNAPSHOT_MARK = 'installed-snapshot';

/** The field of a program's exposed state that holds its last few `AppliedCommand`s, for the visualizer. */
export const RECENTLY_APPLIED = 'recentlyApplied';

/** The detail of an `applied` mark. */
export type AppliedCommand = { readonly index: number; readonly command: Plain };
