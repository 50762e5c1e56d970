import type { NotChecked } from '../../engine/index.js';
import type { StillRun } from '../script/scripted-run.js';
import type { InferredStep } from './infer-steps.js';
import type { ScriptLine } from './step-lines.js';

/** One trace under one mapping, which is either a user's file or built in. `follow` performs its steps in order. */
export interface Replay {
  readonly run: StillRun;
  /** The name of the mapping, for error messages. */
  readonly mapping: string;
  /** The number of steps to perform, including the initial state. It may be less than the length of the trace. */
  readonly length: number;
  /** Is called once for each step, after the step before it has been performed. */
  step(index: number): ReplayStep;
  /** Returns the lines that lead from the model's counterexample to a violation that the protocol's invariants detect. */
  aftermath?(): Iterable<ScriptLine>;
  /** Describes the steps that have been performed. */
  account(): ReplayAccount;
}

export interface ReplayStep {
  /** The action with its arguments. */
  readonly action: string;
  /** The script lines. Each is performed before the next one is read, so they may depend on the run. */
  readonly lines: Iterable<ScriptLine>;
  /** Compares the nodes with the model, after the lines have been performed. */
  differences(): readonly string[];
  /** Checks the model's own invariants on the protocol, where the protocol has no equivalent. */
  violations?(): readonly string[];
  /** Returns sentences on a behaviour of the specification that this step needs, and the protocol is known to lack. */
  limit?(): readonly string[] | undefined;
}

export interface ReplayAccount {
  /** The variables of the model that were compared at least once. */
  readonly checked: readonly string[];
  readonly notChecked: readonly NotChecked[];
  /** The reason why the trace proves nothing even if every step matches; null if there is none. */
  readonly undecided: string | null;
  readonly inferred: readonly InferredStep[];
  /** True if the trace is known to violate nothing in the model. */
  readonly isPassing: boolean;
}
