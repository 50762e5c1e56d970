import type { Plain } from './protocol/shape.js';
import type { Micros } from './time.js';

/** A value that a client sent or received. Imported histories use `bigint` for integers that do not fit in a double. */
export type Value = null | boolean | number | bigint | string | readonly Value[] | { readonly [key: string]: Value };

/** A client process number, or `nemesis`, Jepsen's name for the process that injects faults. */
export type ProcessId = number | 'nemesis';

/**
 * One entry of a Jepsen-style history. A process has at most one open operation at a time. An `invoke` entry opens the
 * operation, and one of three entries completes it: `ok` (it took effect), `fail` (it definitely had no effect) or
 * `info` (the outcome is unknown, and the process never acts again).
 */
export interface HistoryEvent {
  /** The zero-based position in the history. */
  readonly index: number;
  readonly time: Micros;
  readonly type: 'invoke' | 'ok' | 'fail' | 'info';
  readonly process: ProcessId;
  /** The operation's name: `read`, `write`, `cas`, `append`, … */
  readonly f: string;
  /** The key of the object that the operation accesses, if there are several objects. */
  readonly key?: Value;
  /**
   * The argument (in `invoke`) or the result (in `ok`), in Jepsen's form. For example, a `write` has only the written
   * value, and its `ok` repeats that value.
   */
  readonly value: Value;
  /** The reason for a `fail` or an `info`. */
  readonly error?: string;
  /** The node that received or answered the request, if known. */
  readonly node?: string;
  /**
   * In a run with several independent groups of nodes: the first node of the group that got the request.
   *
   * @internal
   */
  readonly nodeGroup?: string;
  /** In the `invoke` entries of a run: all arguments of the request, as the node got them. */
  readonly args?: Plain;
  /** In the completions of a run: the value with which the node replied, if it did. `undefined` is recorded as null. */
  readonly reply?: Plain;
  /**
   * In the first event of a run's history file: the settings and facts with which the run was checked.
   *
   * @internal
   */
  readonly run?: Value;
  /**
   * Set on a `fail` whose error the scenario's model specifies, such as a lock's `taken`.
   *
   * @internal
   */
  readonly isAnswer?: true;
}

/** A complete history, ordered by `index`. */
export type History = readonly HistoryEvent[];
