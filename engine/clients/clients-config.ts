import type { NodeSelector } from '../selectors/node-selector.js';
import type { Plain } from '../protocol/shape.js';
import type { Distribution } from '../random/distribution.js';
import type { Micros } from '../time.js';
import type { LoadShape } from './load-curve.js';
import type { ClientSession, SessionChoices } from '../sessions/session.js';

/**
 * The action that a client takes after an unsuccessful request: `continue` with the next request, `repeat` the same
 * request, or `restart`, which skips the remaining requests and chooses a new operation.
 */
export type AfterRequest = 'continue' | 'repeat' | 'restart';

/** One client request, and how the client handles its outcome. */
export interface RequestSpec {
  /** The request's name, as in the protocol's `onRequest`. */
  readonly request: string;
  /**
   * The request's arguments. Strings that start with `$` are variables:
   *
   * - `$key`: one of the workload's keys
   * - `$unique`: an integer that no other operation in the run uses
   * - `$seen`: the value that the client last saw for this key
   * - `$context`: the `context` field of the client's last reply for this key, or null
   * - `$node`: a random node
   * - `$client`: the client's name
   *
   * A variable may also stand within a string, as in `/tasks/$key`. `{ $oneOf: [1, 2, 5] }` draws one of its values.
   *
   * `read`, `write`, `cas` and `append` have default arguments. Other requests default to whichever of `key`, `value`
   * and `context` the protocol declares in `requests`, or else to `{}`.
   */
  readonly args?: Plain;
  /**
   * Sends the request to this node, or to a random one of these nodes, whatever `clients.target` is. After a redirect or
   * for a retry, the client asks the next node of the list. In a composed system, it may also name a part or a copy.
   */
  readonly target?: string | readonly string[];
  /**
   * Saves the result under this name. The client's later requests can use it as `$name`, or one of its fields as
   * `$name.field`.
   */
  readonly keep?: string;
  /**
   * The client's next action if the request definitely had no effect: a node rejected it or replied `false`, or no node
   * accepted it before the timeout. Default `restart`.
   */
  readonly ifFailed?: AfterRequest;
  /**
   * The client's next action if the request timed out with an unknown outcome (it may have taken effect, or may do so
   * later). Default `restart`.
   */
  readonly ifUnknown?: AfterRequest;
}

/** A kind of operation that clients issue: a single request or a sequence of requests. */
export interface OperationSpec extends RequestSpec {
  /** Relative frequency, default 1. */
  readonly weight?: number;
  /**
   * Follow-up requests that the client issues before it chooses its next operation. `$key` has the same value in all of
   * them.
   */
  readonly then?: readonly NextRequest[];
  /** How many times each client completes this operation. Default: unlimited. */
  readonly times?: number;
  /** The clients that may choose this operation, such as `c1`. Default: all. */
  readonly by?: readonly string[];
}

/** A follow-up request within an operation. */
export interface NextRequest extends RequestSpec {
  /** The think time before this request. Default: `clients.think`. */
  readonly think?: Distribution;
}

/** How a client chooses the node for a request. */
export type TargetPolicy =
  /** Follows redirects to the leader, and picks a random node if no leader is known. */
  | 'leader'
  | 'random'
  /** Each client always uses the same node: the first client uses the first node, and so on. */
  | 'sticky'
  /** Like `sticky`, but follows a redirect for the current operation. */
  | 'pinned'
  /** Asks the running node with the lowest mean latency, and the next nearest on each retry. Follows redirects like `pinned`. */
  | 'nearest'
  /**
   * Like `pinned`, but passes over the nodes that are down or cut off from the client, as if connecting to them failed at
   * once. A retry goes to the next node.
   */
  | 'failover'
  /** Uses only the selected nodes, such as one side of a partition. */
  | {
      readonly nodes: NodeSelector;
      /**
       * Applies the policy `pinned` to these nodes.
       *
       * @internal
       */
      readonly isPinned?: true;
    };

/** The client workload. All times are in microseconds. */
export interface ClientsConfig {
  /** The number of clients. They are named `c1`, `c2`, … */
  readonly count: number;
  /** The operations from which clients choose at random, by weight. */
  readonly operations: readonly OperationSpec[];
  /**
   * The code that each client runs, in place of `operations`. A scenario and its plans are plain data, so they have
   * `true` here, and `Scenario.session` has the function.
   */
  readonly session?: ClientSession | true;
  /** Number of keys, named `x`, `y`, `z`, then `k4`, `k5`, … Default 1. */
  readonly keys?: number;
  /** Zipf exponent from 0 to 10: key n is requested 1/n^skew as often as the first key. Default 0 (uniform). */
  readonly skew?: number;
  /**
   * Selects an open loop with this many operations per second across all clients (Poisson arrivals). Without it,
   * clients run in a closed loop with `think`.
   */
  readonly rate?: number;
  /** Makes `rate` vary over time. */
  readonly load?: LoadShape;
  /** Prepares the system before `start`. */
  readonly warmUp?: WarmUpConfig;
  /**
   * A function of the client program that runs once, when the nodes are ready. It must finish by `start`. Until then, the
   * network is fast and reliable, and faults and scripted operations wait.
   */
  readonly setup?: string;
  /** In a closed loop, the time that a client waits between operations. Default: exponential with a mean of 50 ms. */
  readonly think?: Distribution;
  /** In a composed system, the part that clients call. Default: the first part that no other part uses. */
  readonly to?: string;
  /** How clients choose a node. Default `leader`. */
  readonly target?: TargetPolicy;
  /**
   * In a composed system, the node that a call between parts asks first, unless the call names one: the last known
   * `leader` of the backend, or a `random` node. Redirects are followed either way. Default `leader`.
   */
  readonly calls?: 'leader' | 'random';
  /**
   * The timeout of an operation. An operation with no reply by then is recorded as unknown, and its process is retired.
   * Default 1 s.
   */
  readonly timeout?: Micros;
  /**
   * If true, a client retries a request that has had no reply after `attemptTimeout`, using the same idempotency key.
   * Default false.
   */
  readonly retry?: boolean;
  /** The time to wait for a reply before retrying, if `retry` is set. Default 200 ms. */
  readonly attemptTimeout?: Micros;
  /** Clients start operations between `start` and `stop`. The defaults are 0 and the end of the run. */
  readonly start?: Micros;
  readonly stop?: Micros;
  /** The maximum number of operations across all clients. */
  readonly operationsMax?: number;
  /** A first phase of the run, in which the clients behave differently. */
  readonly opening?: OpeningPhase;
}

/**
 * Requests that are sent for every key before the workload starts. Each is repeated until it is served, so caches are
 * then filled, and the stores behind them have leaders.
 */
export interface WarmUpConfig {
  /** The requests for each key, in order. Default: `read`. */
  readonly operations?: readonly Pick<RequestSpec, 'request' | 'args'>[];
  /** The number of clients that share the keys. Default 1. */
  readonly concurrency?: number;
  /** If false, one answer to each request is enough, whichever nodes `target` allows. Default: true. */
  readonly everyNode?: boolean;
}

/** Client settings that apply from the start of a run until a given time. Omitted settings keep their usual values. */
export interface OpeningPhase extends Pick<ClientsConfig, 'keys' | 'think' | 'target' | 'calls' | 'timeout'> {
  /** The time at which the phase ends. */
  readonly until: Micros;
  /** The number of additional closed-loop clients, which start no operation after the phase. Default 0. */
  readonly extraClients?: number;
  /** Replaces the weights of the operations that begin with these requests. A weight of 0 leaves them out. */
  readonly weights?: Readonly<Record<string, number>>;
  /** The probability that a `$oneOf` repeats a value of a recent request, from 0 to 1. Default 0. */
  readonly collisions?: number;
}

/** An operation issued at a fixed time, in addition to or instead of the generated ones. */
export interface ScriptedOperation {
  readonly at: Micros;
  /** The client's name: `c1`, `c2`, … */
  readonly client: string;
  readonly request: string;
  /** The request's arguments, as in `RequestSpec.args`. */
  readonly args?: Plain;
  /** Saves the result under this name, as in `RequestSpec.keep`. */
  readonly keep?: string;
  /**
   * Lets the client's session make the request with these choices, in place of `args`. The entry waits for the session's
   * sleeps, and is skipped if the session would send another request.
   */
  readonly session?: SessionChoices;
  /**
   * Sends the request to this node, overriding the target policy. With a list, each attempt goes to the next node, and
   * any further attempts go to the last one. In a composed system, it may also name a part or one of its copies.
   */
  readonly target?: string | readonly string[];
}
