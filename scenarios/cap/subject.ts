import type { Judgement } from '../../checkers/index.js';
import type { Micros } from '../../engine/index.js';
import type { Availability, PinnedOperation } from './availability.js';
import type { CutName } from './cuts.js';

/*
 * CAP is one case of the conflict between safety and liveness in an unreliable network (Gilbert and Lynch, Perspectives on
 * the CAP Theorem, 2012). Every subject of `cap` states both properties, and its runs report on both.
 */

/** The safety property and the service of a store or of another protocol. */
export interface CapTerms {
  /**
   * A `store` keeps changing its data, whereas a `one-shot` protocol decides once. The other kinds have invariants in place
   * of a history: an election has `no data`, and a scenario with requests but without a `check` has `no model`.
   */
  readonly kind: 'store' | 'one-shot' | 'no data' | 'no model';
  /** The property that is checked, such as `linearizable`, or the names of invariants. */
  readonly safety: string;
  /** The end of the sentence "A node is served if it …". */
  readonly service: string;
}

export const STORE_TERMS: CapTerms = { kind: 'store', safety: 'linearizable', service: 'answers reads and writes' };

/** The safety and the service of one run. */
export interface CutOutcome {
  /** Checks the safety property. */
  readonly check: (evidence: boolean) => Pick<Judgement, 'verdict' | 'text'>;
  /** Measures the service of some nodes during the partition. */
  readonly served: (nodes: readonly number[], bound: Micros) => Availability;
  /** The number of client operations. */
  readonly operations: number;
  /** The reads and writes of a store, which also give its uptime and its convergence. Other subjects have none. */
  readonly probes: readonly PinnedOperation[];
}

/** The description of a violation. */
export interface Counterexample {
  readonly text: string;
  /** Present if the same run passes with perfect clocks. */
  readonly cause?: 'clock skew';
}

/** A run with a partition. */
export interface CutRun extends CutOutcome {
  readonly seed: string;
  /** The number of nodes whose service is measured. */
  readonly nodes: number;
  /** The indices of those nodes on each side. */
  readonly sides: readonly (readonly number[])[];
  /** The names of all nodes on each side. */
  readonly groups: readonly (readonly string[])[];
  readonly oneWay: boolean;
  /** Describes the violation in this run. The default is the text of `check`. */
  readonly counterexample?: () => Counterexample;
}

/** A system that `cap` can classify. */
export interface CapSubject {
  readonly terms: CapTerms;
  /** Makes the runs of one seed with one kind of partition. */
  runs(cut: CutName, seed: string): readonly CutRun[];
}
