import type { ClientIndex } from '../kernel/numbers.js';
import type { Value } from '../history.js';
import type { Plain } from '../protocol/shape.js';
import type { Micros } from '../time.js';
import type { Operation } from './workload.js';

/** An operation under way. */
export interface Open {
  readonly client: ClientIndex;
  readonly process: number;
  readonly operation: Operation;
  readonly args: Plain;
  /** Its arguments as the history shows them. */
  readonly value: Value;
  readonly key: Value | undefined;
  /** Number of the operation among its client's: with the client, its idempotency key. */
  readonly sequence: number;
  readonly deadline: Micros;
  /** The nodes that its attempts ask, in this order. None: as the policy of the clients has it. */
  readonly targets: readonly number[];
  /** Issued while another operation of this client was open. */
  readonly beside: boolean;
  attempt: number;
  /** Attempts whose fate is unknown: any of them may have had, or may yet have, an effect. */
  doubtful: number;
  /** Is the present attempt still waiting for an answer? */
  waiting: boolean;
  asked: number;
  /** What came back. */
  result: Plain;
}

/** One client: its open operations, and the leader that it knows of. */
export interface Client {
  readonly name: string;
  readonly queue: { operation: Operation; targets: readonly number[] }[];
  process: number;
  sequence: number;
  leader: number;
  open: Map<number, Open>;
  /** Is its next operation of the closed loop already planned? */
  thinking: boolean;
}
