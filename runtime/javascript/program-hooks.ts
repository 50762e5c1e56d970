import type { Backend, Session } from '../../engine/index.js';
import type { ClientContext } from '../program.js';

/** The options of `splitbrain.call`. */
export interface ProgramCallOptions {
  /** The name of a backend or of one of its nodes. It is required if the port has several backends. */
  readonly to?: string | undefined;
  /** The time after which the outcome is unknown. Default 1,000. */
  readonly timeoutMs?: number | undefined;
  /** The idempotency key by which a store recognizes a retry, such as that of the request being served. Default: none. */
  readonly session?: Session | null | undefined;
}

/** The error with which `splitbrain.call` rejects. */
export interface CallError extends Error {
  /** True if the request had no effect. If false, it may have taken effect, or may still do so. */
  readonly definite: boolean;
  /** The backend's reason, or `timed out`. */
  readonly reason: string;
  /** The node that was asked last. */
  readonly node: string;
}

/**
 * The value of `globalThis.splitbrain` in a simulated program. The global is undefined elsewhere, so a call such as
 * `globalThis.splitbrain?.mark('elected')` can stay in production code.
 */
export interface ProgramHooks {
  /** Records a mark, which properties can check and which can trigger faults. */
  mark(name: string, detail?: unknown): void;
  /**
   * Registers a function that returns the state to show to invariants and in the visualizer, as the node's `volatile`
   * state. It is called after every step, and must not change anything. The fields `role` and `term` set the node's
   * role. The results of several functions are merged.
   */
  expose(state: () => object): void;
  /**
   * Sends a request to the part that the scenario's `uses` connects to a port, and returns the reply. It follows
   * redirects, but does not retry. If the request fails or times out, the promise rejects with a `CallError`.
   */
  call<Result = unknown>(port: string, request: string, args?: unknown, options?: ProgramCallOptions): Promise<Result>;
  /** Lists the parts or copies behind a port. The list is empty if the port is not connected. */
  backends(port: string): readonly Backend[];
  /**
   * Starts to serve the declared `requests`, with one function for each. The function's result is the reply. If it
   * throws, the outcome is unknown, unless the error has `definite: true` to say that the request had no effect.
   */
  serve(functions: Readonly<Record<string, (args: never, context: ClientContext) => unknown>>): void;
}

declare global {
  var splitbrain: ProgramHooks | undefined;
}
