import type { FaultFamily } from './fault.js';

/**
 * The faults that a protocol is designed to tolerate. Fuzzing injects no others, unless the scenario's `swarm` field
 * asks for them. For example, three-phase commit assumes a reliable network, so it declares `{ families: ['crash'] }`.
 */
export interface FaultModel {
  /** The tolerated fault families. Default: `crash`, `pause`, `partition`, `link` and `clock`. */
  readonly families?: readonly FaultFamily[];
  /** False if the network must not duplicate messages. Default true. */
  readonly duplicates?: boolean;
  /** False if a crash must not lose or tear writes that have not been synced. Default true. */
  readonly disk?: boolean;
  /**
   * Whether the protocol keeps serving requests while a minority of its nodes stays down for good. The default is true
   * if the scenario gives `nodes` as a number. It is false if the nodes have names, because named nodes often have
   * different jobs.
   */
  readonly permanent?: boolean;
}
