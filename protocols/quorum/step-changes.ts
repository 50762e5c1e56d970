import type { NodeView } from '../../engine/index.js';
import type { Answered, Begun, Quorum } from './shape.js';

/** The events of one step that matter to the invariants. */
export interface StepChange {
  /** The keys that the step changed in the store. */
  readonly touched: readonly string[];
  /** The request that the node started to coordinate, if any. */
  readonly begun: Begun | null;
  /** The request that the node answered, if any. */
  readonly answered: Answered | null;
}

interface Reported {
  touched: readonly string[];
  touchedCount: number;
  begunRef: string | null;
  answeredRef: string | null;
}

const NO_KEYS: readonly string[] = [];

/**
 * Detects what a step changed. A node keeps `touched`, `begun` and `answered` in its volatile state until a later step
 * overwrites them, so this class remembers which values it has reported, and reports each one once.
 */
export class StepChanges {
  private readonly reported = new Map<string, Reported>();

  /** Returns the changes since the previous call for this node, or null if there are none. Most steps have none. */
  of({ id, volatile: { touched, begun, answered } }: NodeView<Quorum>): StepChange | null {
    let last = this.reported.get(id);
    if (last === undefined) {
      last = { touched: NO_KEYS, touchedCount: 0, begunRef: null, answeredRef: null };
      this.reported.set(id, last);
    }
    const hasTouched = touched.length > 0 && (touched !== last.touched || touched.length !== last.touchedCount);
    const hasBegun = begun !== null && begun.ref !== last.begunRef;
    const hasAnswered = answered !== null && answered.ref !== last.answeredRef;
    if (!hasTouched && !hasBegun && !hasAnswered) return null;
    last.touched = touched;
    last.touchedCount = touched.length;
    if (hasBegun) last.begunRef = begun.ref;
    if (hasAnswered) last.answeredRef = answered.ref;
    return {
      touched: hasTouched ? touched : NO_KEYS,
      begun: hasBegun ? begun : null,
      answered: hasAnswered ? answered : null,
    };
  }
}
