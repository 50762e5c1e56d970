import type { NodeView } from './node.js';
import type { RequestName, RequestsOf } from './shape.js';

/** A service that shows in a node's state, such as having a leader or having decided. */
export interface StateService<P> {
  /** The end of the sentence "A node is served if it …", such as `follows a leader that it can reach`. */
  readonly says: string;
  /**
   * Returns the node on which this node's service depends, such as its leader, or null if it has no service. A node that
   * needs no other returns its own name. A node is served if it can reach its provider, and the provider names itself.
   */
  provider(node: NodeView<P>): string | null | undefined;
}

/** A service that shows in the replies to clients. */
export interface ReplyService<P> {
  /** The end of the sentence "A node is served if it …", such as `answers a proposal`. */
  readonly says: string;
  /** The requests that count. Each function returns false for a reply that is a refusal, such as `abort`. */
  readonly answers: {
    readonly [K in RequestName<P>]?: (
      reply: RequestsOf<P>[K] extends { readonly result: infer Reply } ? Reply : unknown,
    ) => boolean;
  };
}

/** The liveness property that `splitbrain cap` measures during a partition, for a protocol that is no store. */
export type ProtocolService<P> = StateService<P> | ReplyService<P>;
