import type { Node, NodeId, RequestRef } from 'splitbrain';

/** A write, or a deletion if its value is null. The primary numbers operations from 1. */
export interface Operation {
  seq: number;
  key: string;
  value: number | null;
}

export interface DocReplicas {
  durable: {
    /** The primary's operations, in order. */
    log: Operation[];
    /** A replica's latest operation on each key. */
    docs: Record<string, Operation>;
    /** A replica has stored every operation up to `checkpoint`, and also those in `ahead`. */
    checkpoint: number;
    ahead: number[];
  };
  volatile: {
    /** The primary's view of each replica's checkpoint. */
    checkpoints: Record<string, number>;
    waiting: { ref: RequestRef<DocReplicas>; seq: number; result: number | null }[];
    /** A replica's operations that await the next flush. */
    buffer: Operation[];
    /** Every replica has stored the operations up to this one. */
    globalCheckpoint: number;
  };
  messages: {
    Replicate: { operation: Operation; globalCheckpoint: number };
    Stored: { checkpoint: number };
  };
  timers: { resend: undefined; flush: undefined; prune: undefined };
  requests: {
    read: { args: { key: string }; result: number | null };
    write: { args: { key: string; value: number | null }; result: number | null };
  };
  bugs: string;
}

export type Self = Node<DocReplicas>;

export const PRIMARY = 'p' as NodeId;
