import type { SourcePosition } from '../data-flow/source-position.js';

/** A line of code that probably contains the mistake, or is close to it. */
export interface Suspect extends SourcePosition {
  /** The evidence against the line, such as `erased votedFor at n2`. */
  readonly says: string;
  /** The id of the step in which the line ran. */
  readonly event?: number;
}

export const SUSPECTS_MAX = 3;
/** Lines that are at most this far apart count as one place. */
const PLACE_LINES = 5;

/** Returns the first few suspects that are in different places. */
export function distinctPlaces(ranked: readonly Suspect[]): Suspect[] {
  const kept: Suspect[] = [];
  for (const suspect of ranked) {
    const isNear = ({ file, line }: Suspect): boolean =>
      file === suspect.file && Math.abs(line - suspect.line) <= PLACE_LINES;
    if (kept.length < SUSPECTS_MAX && !kept.some(isNear)) kept.push(suspect);
  }
  return kept;
}
