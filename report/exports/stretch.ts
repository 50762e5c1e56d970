/** A stretch of a run, in microseconds. */
export interface Stretch {
  readonly from: number;
  readonly until: number;
}
