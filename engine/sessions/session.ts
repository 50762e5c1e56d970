import type { Random } from '../protocol/node.js';
import type { ArgsOf, DeepReadonly, NodeId, Plain, RequestName, ResultOf } from '../protocol/shape.js';
import type { Micros } from '../time.js';

// A session without a protocol shape may send anything, and so may one whose `yield` lacks the star.
// oxlint-disable-next-line typescript/no-explicit-any
type Untyped = any;
type IsUntyped<P> = 0 extends 1 & P ? true : false;
type NameIn<P> = IsUntyped<P> extends true ? string : RequestName<P>;
type ArgsIn<P, K> = IsUntyped<P> extends true ? Plain : K extends RequestName<P> ? DeepReadonly<ArgsOf<P, K>> : never;
type ResultIn<P, K> = IsUntyped<P> extends true ? Untyped : K extends RequestName<P> ? ResultOf<P, K> : never;

/**
 * The behaviour of a client, as a generator function. It starts again whenever it returns. It must depend only on its
 * `client` and on the outcomes of its requests, because shrinking, rewinding and exploration run it again.
 * @example
 * ```ts
 * import { ms, type ClientSession } from 'splitbrain';
 *
 * interface Counter {
 *   requests: { read: { args: object; result: number }; write: { args: { value: number }; result: null } };
 * }
 *
 * export const increment: ClientSession<Counter> = function* (client) {
 *   const read = yield* client.request('read', {});
 *   if (read.outcome !== 'ok') return;
 *   yield* client.sleep(ms(client.random.integer('work', 0, 50)));
 *   yield* client.request('write', { value: read.value + 1 });
 * };
 * ```
 */
export type ClientSession<P = Untyped> = (client: SessionClient<P>) => Generator<SessionAction<unknown>, void, Untyped>;

/** The argument of a `ClientSession`. */
export interface SessionClient<P = Untyped> {
  /** The client's name, such as `c1`. */
  readonly id: string;
  /** The nodes that the client normally calls: those of its group, or of the part that `clients.to` names. */
  readonly nodes: readonly NodeId[];
  /** One of the workload's `keys`. It stays the same until the session returns. */
  readonly key: string;
  /** Seeded random choices. Use this instead of `Math.random`. */
  readonly random: Random;
  /** Returns an integer that no other call in the run returns. */
  unique(): number;
  /** Sends a request when it is yielded, and waits for its outcome. */
  request<K extends NameIn<P>>(
    name: K,
    args: ArgsIn<P, K>,
    options?: {
      /** The destination, as in `RequestSpec.target`. */
      readonly target?: string | readonly string[];
    },
  ): SessionAction<SessionOutcome<ResultIn<P, K>>>;
  /** Waits when it is yielded. The sleeps before a request replace the think time. */
  sleep(duration: Micros): SessionAction<void>;
}

/** A request or a sleep. `yield*` performs it, and returns its result. */
export interface SessionAction<Result> {
  /** Yields the action itself. */
  [Symbol.iterator](): Iterator<SessionAction<unknown>, Result, Untyped>;
}

/** The outcome of a session's request: it was answered, it definitely had no effect, or it may take effect at any time. */
export type SessionOutcome<Result> =
  | { readonly outcome: 'ok'; readonly value: Result }
  | { readonly outcome: 'failed' | 'unknown'; readonly reason: string };

/**
 * The values that a session has drawn since its previous request, by label. `chance` gives 0 or 1, and `pick` an index.
 * `$key` has the index of `client.key`, and `$unique` the results of `client.unique`.
 */
export type SessionChoices = Readonly<Record<string, readonly number[]>>;
