import type { Micros } from '../time.js';
import type { NodeId, Plain, Session } from './shape.js';

/** A dependency of a protocol on other parts of a system. A scenario connects it with the part's `uses` field. */
export interface Port {
  /** What the protocol uses the port for, in a few words. */
  readonly summary: string;
  /** True if the protocol also works while the port is not connected. Default false. */
  readonly optional?: boolean;
  /** True if the port accepts several backends: a list of parts, or a part with copies. Default false. */
  readonly many?: boolean;
  /** True if the protocol accepts, in `onAnyRequest`, every request that a backend of this port handles. */
  readonly forwards?: boolean;
  /** The requests that every backend must handle. A scenario that connects any other part is rejected. */
  readonly needs?: readonly string[];
}

/** A group of nodes behind a port: a part, or one copy of a part. */
export interface Backend {
  /** The name of the part, such as `db`, or of the copy, such as `db2`. */
  readonly name: string;
  readonly part: string;
  /** All of its nodes, including those on standby. */
  readonly nodes: readonly NodeId[];
  /** The names of the requests that it handles. */
  readonly requests: readonly string[];
}

/** A request of any kind, as received by `onAnyRequest`. It is plain data, so it can wait in a node's state. */
export interface AnyRequest {
  /** Pass this to `node.relay`. */
  readonly ref: string;
  readonly name: string;
  readonly args: Plain;
  readonly session: Session | null;
}

/** The options of `node.call` and `node.forward`. */
export interface CallOptions {
  /**
   * The name of a backend or of one of its nodes. It is required if the port has several backends. Within a backend,
   * the default is the node that last answered if the backend redirects its callers, and otherwise a random node.
   */
  readonly to?: string;
  /** The time after which the outcome is `unknown`, in microseconds of true time. Default 1 s. */
  readonly timeout?: Micros;
  /**
   * The idempotency key by which a store recognizes a retry. A store executes only one request per key, and ignores a
   * request once it has seen a higher sequence number from the same client. Default: none for `call`, and the
   * request's own for `forward`.
   */
  readonly session?: Session | null;
  /** Reports the call separately from the backend's load. Default: true if the request is named `health`. */
  readonly isHealthCheck?: boolean;
}

/** The outcome of a request: it took effect, it definitely had no effect, or it may take effect at any time. */
export type RequestOutcome =
  | { readonly outcome: 'ok'; readonly value: Plain }
  | { readonly outcome: 'failed' | 'unknown'; readonly reason: string };

/** The outcome of a call, with the node that was asked last. */
export type CallResult = RequestOutcome & { readonly node: NodeId };
