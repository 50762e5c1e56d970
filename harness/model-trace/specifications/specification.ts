import type { z } from 'zod';
import type { Plain } from '../../../engine/index.js';
import type { StillRun } from '../../script/scripted-run.js';
import type { Named } from '../model-steps.js';
import type { ModelShapes } from './model-shapes.js';

/**
 * A built-in mapping for a published specification. Unlike a mapping file, it is code: it reads the action and its
 * message from the change of state, which TLC does not print, and it may look ahead in the trace.
 */
export interface Specification<State = unknown> {
  /** The name for `--map`. */
  readonly name: string;
  readonly title: string;
  /** The names that traces use for the actions. */
  readonly actions: readonly string[];
  /** Other names that traces use for the variables. */
  readonly aliases?: Readonly<Record<string, string>>;
  /** A variable that is a function on the servers. Each server becomes a node of the same name. */
  readonly servers: string;
  /** Describes the variables that the mapping reads. */
  state(shapes: ModelShapes): z.ZodType<State>;
  /** Returns the settings of a script. */
  settings(trace: SpecificationTrace<State>): Named;
  translate(trace: SpecificationTrace<State>, run: StillRun): Translation;
}

export interface SpecificationTrace<State> {
  readonly file: string;
  readonly servers: readonly string[];
  readonly states: readonly State[];
  /** The action that the trace names for each state, if it is one of the specification's. */
  readonly actions: readonly (NamedAction | null)[];
}

export interface NamedAction {
  readonly name: string;
  readonly args: readonly Plain[];
}

/** The translation of one trace. */
export interface Translation {
  /** Is called once for each state, in order. */
  move(index: number): Move;
  /** Returns the values that must be equal after a move. */
  compared(index: number): Iterable<Compared>;
  /** The variables that are compared only in part, with a description of the rest. */
  readonly partial: Readonly<Record<string, string>>;
  /** The first state that violates an invariant, if the model records that in its variables. Null if there is none. */
  readonly violation?: { readonly index: number; readonly invariant: string } | null;
  /** Returns the script lines to perform after that state. */
  aftermath?(): Iterable<string>;
}

/** One step of the specification. */
export interface Move {
  /** The action with its arguments; null if the step changes none of the variables that the mapping reads. */
  readonly action: string | null;
  readonly isFault?: boolean;
  /** The script lines. Each is performed before the next one is read. */
  readonly lines?: Iterable<string>;
  /** Returns the values that must be equal after this move only, such as the fields of a reply. */
  compared?(): Iterable<Compared>;
  /** Checks the model's own invariants on the protocol, where the protocol has no equivalent. */
  violations?(): readonly string[];
  /** Returns sentences on a behaviour of the specification that the step needs, and the protocol is known to lack. */
  limit?(): readonly string[] | undefined;
}

/** A value of the model, and the protocol's value in the model's terms. */
export interface Compared {
  readonly variable: string;
  /** A node, or a description of a message. */
  readonly of: string;
  readonly model: Plain;
  readonly ours: Plain;
}
