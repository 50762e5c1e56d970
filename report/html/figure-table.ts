import type { Estimate } from './estimate.js';

/** A published or predicted value, and the measurement that it is compared with. */
export interface FigureRow {
  readonly name: string;
  readonly unit: string;
  readonly expected: number;
  /** Null if some run did not produce this metric. */
  readonly estimate: Estimate | null;
  /** The lower end of the accepted range. */
  readonly from: number;
  readonly to: number;
  readonly holds: boolean;
}

export interface FigureTable {
  /** The experiment's name and settings. */
  readonly name: string;
  /** The paper that the expected values come from. */
  readonly source: string;
  readonly notes: readonly string[];
  readonly rows: readonly FigureRow[];
}
