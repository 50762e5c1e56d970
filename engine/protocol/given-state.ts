import type { PicturedNode } from './narration.js';
import type { DurableOf, NodeId, OptionsOf, VolatileOf } from './shape.js';

/** A protocol's support for the scenario field `state`. Without it, a scenario can still give the fields of `durable`. */
export interface GivenStateHooks<P> {
  readonly notation?: StateNotation<P>;
  /**
   * A durable state without nulls, and with one element in each list. Given values must have its fields and types,
   * which the initial state cannot show.
   */
  readonly example?: object;
  /** Returns each reason why no run could have led to these states. They are reported as violations at time 0. */
  impossibility?(nodes: readonly PicturedNode<P>[]): readonly ImpossibleState[] | ImpossibleState | null | undefined;
  /**
   * Describes the events without which a possible state is unreachable, although it does not show them, such as the election
   * of a later leader. Returns whole sentences, or undefined if the state needs no such events.
   */
  unseenEvents?(nodes: readonly PicturedNode<P>[]): string | undefined;
}

/** A short way to write each node's state on one line. */
export interface StateNotation<P> {
  /** A few lines that use every kind of clause. The visualizer shows them beside the text. */
  readonly example: string;
  /** Converts the lines of all nodes at once, because a default may depend on the other nodes. */
  expand(lines: readonly StateLine[]): ExpandedState<P>;
}

/** One node's line, such as `n1: 1 1 2, term 3`. */
export interface StateLine {
  readonly id: NodeId;
  /** The parts between the commas, such as `1 1 2` and `term 3`. The clause `down` has been removed. */
  readonly clauses: readonly string[];
  /** Throws an error with the line's location. `expected` is a noun phrase, such as `a term from 1 on`. */
  refuse(text: string, expected: string): never;
}

/** The meaning of the lines of a `StateNotation`. */
export interface ExpandedState<P> {
  /** One state for each line, in order. Its fields replace the initial ones before `onStart` runs. */
  readonly nodes: readonly {
    readonly durable: Partial<DurableOf<P>>;
    readonly volatile?: Partial<VolatileOf<P>>;
  }[];
  /** The options that the state implies. The scenario's own options take precedence. */
  readonly options?: Partial<OptionsOf<P>>;
  /** A sentence that tells the user which values were chosen for the omitted ones, if those are not the usual defaults. */
  readonly assumption?: string;
  /**
   * The same lines with other choices for the omitted values. If this state is impossible or needs unseen events, the first
   * better alternative replaces it. A generator avoids computing the others.
   */
  readonly alternatives?: Iterable<ExpandedState<P>>;
}

/** The reason why no run could have led to a given state. */
export interface ImpossibleState {
  /** The name of the violated invariant. */
  readonly property: string;
  readonly message: string;
  /** The log entries to mark on the Stage. The first entry of a log has the index 1. */
  readonly entries?: readonly { readonly node: string; readonly index: number }[];
}

/** The complete states in which a run begins, by node. */
export interface GivenState {
  readonly nodes: ReadonlyMap<string, GivenNode>;
  /** The first of `violations`, or null if the state may be possible. */
  readonly impossibility: ImpossibleState | null;
  readonly violations?: readonly ImpossibleState[];
  /** See `GivenStateHooks.unseenEvents`. */
  readonly unseenEvents?: string;
  /** See `ExpandedState.assumption`. */
  readonly assumption?: string;
}

export interface GivenNode {
  readonly durable: object;
  /** The fields that replace those of the initial volatile state, at the first start only. */
  readonly volatile: object;
  readonly isDown: boolean;
}

/** The reason in the `crash` event of a node that is down in a given state. */
export const DOWN_AT_START = 'down in the given state';
